/** The client workload of simulated clusters, and its checker. Every fourth client is faulty. */
import { keyValue, linearizable } from '@dsys/check';
import { below, type Random } from '@dsys/core';
import type { HistoryEvent, Judgement, Workload } from '@dsys/sim';
import type { Cluster, PbftTypes } from '../src/index.ts';
import { decodeOutcome } from '../src/reply-cache/results.ts';
import { type Identified, KEYS, operationOf } from './store.ts';
import { askedAs } from './symbolic.ts';

/** A command with its client and timestamp. `isAgain` marks a retry of an earlier request. */
export type Op = Identified & { readonly isAgain: boolean };

/** Few enough values that a compare-and-set sometimes succeeds, and enough that a stale read is detected. */
const VALUES = 12;

/** Clients use only honest replicas, because a simulated client relies on a single reply. */
export const workloadOf = (cluster: Cluster, honest: readonly string[]): Workload<PbftTypes, Op> => ({
  next(random, client, count) {
    if (client % 4 !== 3) return draw(random, client, count + 1);
    // A faulty client reuses a timestamp for a different operation (B16), or legitimately retries a request.
    const isSecond = count % 2 === 1;
    const isAgain = isSecond && below(random, 2) === 0;
    const value = isSecond && !isAgain ? 2 + below(random, VALUES) : 1;
    return { f: 'write', key: client % KEYS, value, client, timestamp: count - (count % 2) + 1, isAgain };
  },
  acceptsClients: (id) => honest.includes(id),
  describe(op) {
    const key = `${op.key}`;
    if (op.f === 'read') return { f: 'read', key };
    return { f: op.f, key, value: op.f === 'write' ? op.value : [op.from, op.to] };
  },
  input(op, ref) {
    const { client, timestamp } = op;
    const bytes = askedAs(cluster, { client: `c${client}`, timestamp, operation: operationOf(op) });
    return { type: 'propose', commands: [{ ref, bytes }] };
  },
  outcome(op, answer) {
    if (answer.outcome !== 'applied') return { type: answer.outcome === 'unknown' ? 'info' : 'fail' };
    const decoded = decodeOutcome(answer.result);
    if (decoded.outcome === 'reused') return { type: 'fail' };
    if (decoded.outcome !== 'executed' || op.isAgain) return { type: 'info' };
    const first = decoded.result[0] ?? 0;
    if (op.f === 'read') return { type: 'ok', value: first === 0 ? null : first };
    return { type: 'ok', value: op.f === 'write' ? op.value : first === 1 ? [op.from, op.to] : false };
  },
});

/** Returns a random operation of an honest client. */
export function draw(random: Random, client: number, timestamp: number): Op {
  const key = below(random, KEYS);
  const kind = below(random, 10);
  if (kind < 4) return { f: 'read', key, client, timestamp, isAgain: false };
  if (kind >= 6) return { f: 'write', key, value: 1 + below(random, VALUES), client, timestamp, isAgain: false };
  const from = 1 + below(random, VALUES);
  return { f: 'cas', key, from, to: 1 + below(random, VALUES), client, timestamp, isAgain: false };
}

/** Checks that each register is linearizable. */
export const judge = (history: readonly HistoryEvent[]): Judgement => linearizable(history, keyValue);
