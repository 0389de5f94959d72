/**
 * A service on four replicas, one of them Byzantine, with clients that sign arbitrary bytes. `npm run sim -- pbft-service`
 *
 * It runs the service's executor. Snapshots are synchronous here, so `test/service` covers the time-sliced ones.
 */
import { below, pick, type Random } from '@dsys/core';
import { decodeCallResult, decodeValue, encodeCall, encodeValue, RESULT_KIND } from '@dsys/core/service/internal';
import type { SynchronousMachine } from '@dsys/core/sessions';
import type { System } from '@dsys/sim';
import { checkCluster, type PbftEntry, type PbftTypes } from '../src/index.ts';
import { decodeOutcome, encodeOutcome } from '../src/reply-cache/results.ts';
import { defineService, pbftHandlersOf } from '../src/service/replicated/definition.ts';
import { Executor } from '../src/service/replicated/executor.ts';
import { encodeOperation } from '../src/service/replicated/operation.ts';
import { serviceRulesOf } from '../src/service/replicated/signed-results.ts';
import { anyAttack } from './byzantine.ts';
import { clientMachine } from './client-machine.ts';
import { clusterOf, pbftSystem } from './cluster.ts';
import { stepMonitor } from './request-monitors.ts';
import { askedAs } from './symbolic.ts';
import type { Op } from './workload.ts';

export { MINIMUM_ACTIVITY as minimumActivity, RUN as options, SHOW as show } from './cluster.ts';
export { judge } from './workload.ts';

const cluster = checkCluster(clusterOf(4));
/** `pbft-ledger` covers the later format versions. */
const rules = serviceRulesOf(3);
const NO_TAGS: readonly string[] = [];
const HOSTILE = 'hostile';

/** The registers return arrays, because the shared monitor takes a result whose second byte is 1 for a repeat. */
const handlers = pbftHandlersOf(
  defineService({
    state: { registers: new Map<number, { value: number; tags: readonly string[] }>(), notes: [] as unknown[] },
    commands: {
      write({ registers }, key: number, value: number) {
        registers.set(key, { value, tags: NO_TAGS });
        return [0];
      },
      cas({ registers }, key: number, from: number, to: number) {
        if (registers.get(key)?.value !== from) return [0];
        registers.get(key)!.value = to;
        return [1];
      },
      note({ notes }, value: unknown) {
        notes.push([this.caller, this.random(), value]);
        return [JSON.parse(JSON.stringify(value)).length];
      },
    },
    queries: { read: ({ registers }, key: number) => [registers.get(key)?.value ?? 0] },
  }),
);

const accept = (caller: string, name: string): boolean => name === 'note' || !caller.startsWith(HOSTILE);

function machineOf(isReloading: boolean, state = handlers.initialState): SynchronousMachine {
  const executor = new Executor({ handlers: { ...handlers, initialState: state }, accept, clusterName: cluster.name });
  const encode = () => encodeValue(executor.runner.state, 'state', true);
  const restore = (bytes: Uint8Array) => {
    executor.runner.state = decodeValue(bytes);
  };
  return {
    apply: (entries) => entries.map((entry) => executor.execute(entry as PbftEntry)),
    snapshot() {
      const bytes = encode();
      if (isReloading) restore(bytes);
      return bytes;
    },
    restore,
    clone: () => machineOf(isReloading, encode()),
    fingerprint: () => encode().join(),
  };
}

/** Random bytes, or a call with a dangerous argument and up to two changed bytes. */
function arbitraryBytes(random: Random): number[] {
  if (below(random, 5) === 0) return Array.from({ length: below(random, 40) }, () => below(random, 256));
  const cycle: unknown[] = [];
  cycle.push(cycle);
  const deep = Array.from({ length: pick(random, [32, 33, 498]) }).reduce((inner) => [inner], 0);
  const mixed = new Map<unknown, unknown>([[Number.NaN, new Set([-0, '\ud800', new Date(0), Uint8Array.of(1)])]]);
  const value = pick<unknown>(random, [cycle, deep, mixed, 1n, null, JSON.parse('{"__proto__":[1]}')]);
  const call = below(random, 4) === 0 ? encodeCall('write', [below(random, 16), 99]) : encodeCall('note', [value]);
  const bytes = [1, 1, 0, 0, 0, 0, ...call]; // Version, kind, nonce and call.
  for (let left = pick(random, [0, 0, 1, 2]); left > 0; left--) bytes[below(random, bytes.length)] = below(random, 256);
  return bytes;
}

function operationOf(op: Op): Uint8Array {
  if (op.f === 'read') return encodeOperation('queries', op.f, [op.key]);
  return encodeOperation('commands', op.f, op.f === 'write' ? [op.key, op.value] : [op.key, op.from, op.to]);
}

const OUTCOMES: Readonly<Record<number, string>> = {
  [RESULT_KIND.value]: 'arbitrary bytes are executed',
  [RESULT_KIND.threw]: 'arbitrary bytes make a command throw',
  [RESULT_KIND.unsupported]: 'arbitrary bytes are refused',
};

const coverage = stepMonitor(
  cluster.ids.slice(1),
  { name: 'arbitrary bytes', only: ['applied'], sometimes: Object.values(OUTCOMES) },
  ({ input }, _, report) => {
    if (input?.type !== 'applied') return;
    for (const [i, bytes] of (input.results ?? []).entries()) {
      const decoded = decodeOutcome(bytes);
      if (decoded.outcome === 'executed' && (input.entries![i] as PbftEntry).client.startsWith(HOSTILE))
        report.sometimes(OUTCOMES[decoded.result[0]!]!);
    }
  },
);

const plain = pbftSystem({ name: 'pbft-service', liars: ['n1'], tamper: anyAttack, monitors: [coverage] });

/** In the history, arbitrary bytes count as a failed read, so they must not change a register. */
export const system: System<PbftTypes, Op & { readonly bytes?: readonly number[] }> = {
  ...plain,
  machine: () => clientMachine(machineOf(true), rules),
  workload: {
    ...plain.workload,
    next(random, client, count) {
      if (client % 4 !== 2) return plain.workload.next(random, client, count);
      return { f: 'read', key: 0, client, timestamp: count + 1, isAgain: false, bytes: arbitraryBytes(random) };
    },
    input(op, ref) {
      const client = `${op.bytes ? HOSTILE : 'c'}${op.client}`;
      const operation = op.bytes ? Uint8Array.from(op.bytes) : operationOf(op);
      return {
        type: 'propose',
        commands: [{ ref, bytes: askedAs(cluster, { client, timestamp: op.timestamp, operation }) }],
      };
    },
    outcome(op, answer) {
      if (op.bytes) return { type: 'fail' };
      if (answer.outcome !== 'applied') return plain.workload.outcome(op, answer);
      const decoded = decodeOutcome(answer.result);
      if (decoded.outcome !== 'executed') return plain.workload.outcome(op, answer);
      const result = Uint8Array.from(decodeCallResult(op.f, decoded.result) as number[]);
      return plain.workload.outcome(op, { ...answer, result: encodeOutcome({ ...decoded, result }) });
    },
  },
};

export const variants = {
  'no-reload': { ...system, name: 'pbft-service-no-reload', machine: () => clientMachine(machineOf(false), rules) },
};
