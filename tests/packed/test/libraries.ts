/** Valid argument values for codecs, checkers, logs and simulations, and the excluded cases with reasons. */
import { register, type TransitionSystem } from '@dsys/check';
import { ByteReader, ByteWriter } from '@dsys/codec';
import type { CodecUnderTest } from '@dsys/codec/testing';
import { seededRandom } from '@dsys/core';
import { phaseKing } from '@dsys/generals';
import { raft } from '@dsys/raft';
import { Summary } from '@dsys/sim';

const system: TransitionSystem<number> = { initial: () => [0], next: () => [] };
const codec: CodecUnderTest<number> = {
  encode: (value) => Uint8Array.of(value),
  decode: ([byte]) => byte!,
  samples: [1],
};

const cores = { name: 'cores', nodes: ['n1'], protocol: {} };
const services = { name: 'services', nodes: ['n1'], start: () => ({}) };
const run = { seed: 1, options: { fused: true, clocks: {} }, actions: [], violation: null };
const result = {
  ...run,
  profile: { name: 'mild' },
  end: 'peace',
  acknowledged: 0,
  faults: {},
  sometimes: {},
  history: [],
};

/** Factories, because a call may consume its arguments. */
export const GOOD_IN_LIBRARIES: readonly (readonly [type: RegExp, make: () => unknown])[] = [
  [/^ByteReader$/, () => new ByteReader(Uint8Array.of(3, 1, 1, 1))],
  [/^ByteWriter$/, () => new ByteWriter()],
  [/^CodecUnderTest/, () => codec],
  [/^readonly HistoryEvent\[\]$/, () => []],
  [/^Model</, () => register],
  [/^Rounds</, () => phaseKing({ traitors: 1 })],
  [/^TransitionSystem</, () => system],
  [/^Lasso$/, () => ({ from: 0, path: [], loop: [] })],
  [/^Protocol</, () => raft({ cluster: 'c' })],
  [/^(?:System<|{ readonly name)/, () => cores],
  [/^ServiceSystem</, () => services],
  [/^SystemModule$/, () => ({ system: cores })],
  [/^(?:Run|Replayable|Shrinkable|Traceable|Pick<Run.*)$/, () => run],
  [/^SimulationResult$/, () => result],
  [/^Simulate\w*Options$/, () => ({ seed: 1 })],
  [/^ReadyTestOptions$/, () => ({ from: './system.js' })],
  [/^LivenessPlan$/, () => ({ core: ['n1'], outside: [], faults: [], flushUs: {}, idleUs: null })],
  [/^Totals$/, () => new Summary().totals()],
  [/^ProfileInputs$/, () => ({ seed: 1, scaleUs: 1000 })],
  [/^Random$/, () => seededRandom(1)],
  [/^readonly Uint8Array\[\]$/, () => [Uint8Array.of(1)]],
  [/^Position$/, () => 1],
  [/^LogSource$/, () => ({ logId: new Uint8Array(16), segmentBytes: 16384, segments: [], read: () => undefined })],
];

/** Patterns of `call(parameter) value`. */
const LEFT_OUT: readonly (readonly [reason: string, what: RegExp])[] = [
  [
    'codecs pass readers, writers, fields and limits on every line, so a check would be in every hot loop',
    /^@dsys\/codec (?:read\w+\(|write\w+\((?:writer|write|maxBytes|byteCount)\))/,
  ],
  [
    'internal helpers that create errors or allocate memory',
    /^@dsys\/codec (?:assert|keepFrom|mustBe|outOfRange|wrongType|writers)\(/,
  ],
  [
    'any value is truthy or falsy',
    /^@dsys\/codec writeBool\(value\)|^@dsys\/wal \w+\.(?:setFull|crash)\((?:full|issuedSurvive)\)/,
  ],
  ['any value is allowed', /^@dsys\/codec writeNullable\(value\)/],
  ['an array of numbers is accepted as bytes', /^@dsys\/codec \w+\((?:value|payload)\) \[\]$/],
  ['record layout helpers in the hot loops of the log', /^@dsys\/wal (?:bytesOnDisk|writeData|writeMark)\(/],
  ['called for every frame and action of a simulation', /^@dsys\/sim (?:digestOf|named)\(/],
  ['a function has a name too', /^@dsys\/sim runOf\(system\) a function$/],
  ['the checker may be null', /^@dsys\/sim reportOf\(judge\) null$/],
  ['options that are left out have their defaults', /^@dsys\/sim \w+\((?:tolerated|show|minimumActivity)\) {}$/],
  ['an empty log is valid', /^@dsys\/wal \w+\.\w+\((?:records|carry)\) \[\]$/],
  ['a harness may have no capabilities', /^@dsys\/wal\/testing storageCases\(abilities\) {}$/],
  ['text is a list of characters', /^@dsys\/codec writeList\(items\) "x"$/],
];

export const isTried = (what: string): boolean => !LEFT_OUT.some(([, pattern]) => pattern.test(what));
