/** The client workload of simulated clusters, and the check of its history. */
import { keyValue, linearizable } from '@dsys/check';
import { below, type Random } from '@dsys/core';
import type { HistoryEvent, Judgement, Workload } from '@dsys/sim';
import { decodeResult, type RaftTypes } from '../src/index.ts';
import { bytesOf, type Command, KEYS, SESSIONS, valueIn } from './store.ts';

/** Commands are proposed. A read goes to any node, and reads its state machine once the node returns `readable`. */
export type Op = Command | { readonly f: 'read'; readonly key: number };

/** Few enough values that a `cas` sometimes succeeds, and enough that a stale value is detected. */
const VALUES = 12;

export const workload: Workload<RaftTypes, Op> = {
  next(random, client, count) {
    const place = client % SESSIONS;
    const pair = count >> 1;
    // The second of a pair repeats the command, whether or not the first succeeded.
    if ((pair + place) % 4 === 0) return { f: 'add', session: place + 1, sequence: 2 * pair + 1 };
    const key = below(random, KEYS);
    const kind = below(random, 10);
    if (kind < 5) return { f: 'read', key };
    if (kind < 7) return { f: 'cas', key, from: drawValue(random), to: drawValue(random) };
    return { f: 'write', key, value: drawValue(random) };
  },
  describe(op) {
    switch (op.f) {
      case 'read':
        return { f: 'read', key: `${op.key}` };
      case 'write':
        return { f: 'write', key: `${op.key}`, value: op.value };
      case 'cas':
        return { f: 'cas', key: `${op.key}`, value: [op.from, op.to] };
      case 'add':
        return { f: 'add', key: `${op.session}.${op.sequence}` };
    }
  },
  input(op, ref) {
    return op.f === 'read' ? { type: 'read', ref } : { type: 'propose', commands: [{ ref, bytes: bytesOf(op) }] };
  },
  outcome(op, answer, machine) {
    switch (answer.outcome) {
      case 'readable':
        return { type: 'ok', value: op.f === 'read' ? valueIn(machine, op.key) : null };
      case 'applied':
        return resultOf(op, answer.result);
      case 'unknown':
        return { type: 'info' };
      default:
        return { type: 'fail' };
    }
  },
};

/** Clients that mostly read two keys and rarely repeat a value, so that stale reads are detected. */
export const readers: Workload<RaftTypes, Op> = {
  ...workload,
  next(random) {
    const key = below(random, 2);
    return below(random, 3) > 0 ? { f: 'read', key } : { f: 'write', key, value: 1 + below(random, 255) };
  },
};

const drawValue = (random: Random): number => 1 + below(random, VALUES);

function resultOf(op: Op, result: Uint8Array): ReturnType<Workload<RaftTypes, Op>['outcome']> {
  switch (op.f) {
    case 'cas':
      return { type: 'ok', value: result[0] === 1 ? [op.from, op.to] : false };
    case 'add': {
      const decoded = decodeResult(result);
      return decoded.outcome === 'applied' ? { type: 'ok', value: decoded.result.join() } : { type: 'fail' };
    }
    default:
      return { type: 'ok', value: op.f === 'write' ? op.value : null };
  }
}

/** Checks each register for linearizability. The state machine and a monitor check the session tokens. */
export const judge = (history: readonly HistoryEvent[]): Judgement =>
  linearizable(
    history.filter(({ f }) => f !== 'add'),
    keyValue,
  );
