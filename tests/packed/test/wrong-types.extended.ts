/**
 * Passes values of the wrong type to every argument of every call, as untyped JavaScript can. The call must throw an
 * error with a `code`, unless the parameter accepts the value. A call that hangs fails by timeout.
 */
import { expect, test } from 'vitest';
import { type Call, callsOf, type Parameter } from './calls.ts';
import { GOOD_IN_LIBRARIES, isTried } from './libraries.ts';
import { isRight, isUnchecked, PARTS } from './nodes.ts';

/** Valid values for the other arguments. The first pattern that matches the parameter's type is used. */
const GOOD: readonly (readonly [type: RegExp, value: unknown])[] = [
  ...PARTS,
  [/^(?:Key|RecordKey|RedisKey|string)\b/, 'user:42'],
  [/^number$/, 3],
  [/^bigint$/, 3n],
  [/^Uint8Array$/, Uint8Array.of(1, 2, 3)],
  [/^(?:Uint32Array|Hash64)/, new Uint32Array(4)],
  [/Iterable<|KeyBatch|\[\]$/, ['a', 'b']],
  [/=>/, () => 0],
];

/** Test values, and the types that accept each. */
const OTHERS: readonly (readonly [name: string, value: unknown, takes: RegExp])[] = [
  ['null', null, /null/],
  ['true', true, /boolean/],
  ['"x"', 'x', /string|Key|NodeId|'|ParquetValue|Iterable<string>/],
  ['7', 7, /number(?!>)|\bKey\b|ParquetValue/],
  ['2n', 2n, /bigint|\bKey\b|ParquetValue/],
  ['{}', {}, /Options|Limits|Which|FrameFilter|^\{|Partial|Parts|Parameters|Change|skip/],
  ['[]', [], /\[\]|Iterable|Batch|ArrayLike|Chunks/],
  ['a symbol', Symbol('x'), /^$/],
  ['a function', () => 1, /=>|^RecoveryGenerator/],
];

/** Types that a caller chooses, and calls that our packages make of each other. */
const ANY = /^(?:any|unknown|never|[A-Z])$/;
const INTERNAL =
  / (?:xxh32Series|xxh32Signed|lanesOf|abortable|builtinModule|spacedHex|maskAddress|maskMessage|maskedAddressProblem|unmaskMembers|unmaskTarget|checkOneArgument|refuseExtraArguments|resolveStructureOptions|callOptions|builtInClassOf|describeCauses|hideProperties|addressText|integerWithin|checkInteger|oncePerListener|checkBytes|sendOtherType|sharedLookup|dnsDelayOf|(?:de|en)codeBase64|isJsonOf|jsonIntegers|logRoutes|metricsRoute|statusEnvelope|suspendResume\w+|Driver\.startOn|Driver\.rescueHost|Driver\.replaceLostSnapshots|PbftClient\.useService|PbftClient\.proposeWithin|customTransport|deferKey|flushKeys|withHashKernel|wasmExports|defaultSnapshotAfterEntries|campaignDelayMs|electionTimeoutOf|extendContact|lastContactAt|maxTransferMs|nextBackoffMs|recordFlush|expireDiskBackoff|electionRangeOf|overlappingRoundAt|notCommittingReason|callEntriesAfterSnapshot|writeRestoredLog|withoutUndefined|hasSafetyMark|Driver\.log|Driver\.onStep|\w+\.(?:ackedRoundOf|setDirectory|addDirectoryRemedy|adopt|takeHashes|recordIn|insertHash|insertBatch|sideFile|hintLeaderDown|hintStarting))$/;
/** A drop-in replacement, which accepts whatever the original does. */
const DROP_IN = / npmHashring$/;

function goodFor(type: string): unknown {
  const inLibraries = GOOD_IN_LIBRARIES.find(([pattern]) => pattern.test(type));
  return inLibraries === undefined ? GOOD.find(([pattern]) => pattern.test(type))?.[1] : inLibraries[1]();
}

async function faultsOf({ name, parameters, run }: Call): Promise<string[]> {
  const faults: string[] = [];
  for (const [i, parameter] of parameters.entries())
    for (const [what, value, takes] of OTHERS) {
      if (ANY.test(parameter.type) || takes.test(parameter.type) || !isTried(`${name}(${parameter.name}) ${what}`))
        continue;
      const good = parameters.map(({ type, isOptional }) => (isOptional ? undefined : goodFor(type)));
      const ended = await endOf(() => run(good.with(i, value)));
      const fault = `${name}: ${what} as ${describe(parameter)} ${ended}`;
      if (ended !== null && !isRight(fault)) faults.push(fault);
    }
  return faults;
}

const describe = ({ name, type }: Parameter): string => `${name}: ${type}`.slice(0, 60);

async function endOf(call: () => unknown): Promise<string | null> {
  try {
    const result = await call();
    // Protocols report a rejection as a return value.
    if ((result as { outcome?: unknown } | undefined)?.outcome === 'refused') return null;
    // A generator only runs when iterated.
    if (typeof (result as Iterator<unknown> | undefined)?.next === 'function')
      await (result as Iterator<unknown>).next();
    return `gives ${typeof result}`;
  } catch (error) {
    return typeof (error as { code?: unknown }).code === 'string' ? null : `throws ${String(error).slice(0, 100)}`;
  }
}

test.each([
  'hash',
  'hashring',
  'hll',
  'bloom',
  'cms',
  'codec',
  'check',
  'wal',
  'core',
  'transport',
  'raft',
  'paxos',
  'pbft',
  'quorum',
  'sim',
  'generals',
  'theorems',
  'chaos',
])('every call of @dsys/%s rejects a value of the wrong type', async (library) => {
  const isLeftOut = (name: string) => INTERNAL.test(name) || DROP_IN.test(name) || isUnchecked(name);
  const calls = (await callsOf(library)).filter(({ name }) => !isLeftOut(name));
  expect(calls.length).toBeGreaterThan(5);
  const faults: string[] = [];
  for (const call of calls) faults.push(...(await faultsOf(call)));
  expect(faults).toEqual([]);
});
