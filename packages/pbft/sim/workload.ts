/** The requests of clients in simulated clusters, and the judgement on the answers. Every fourth client is faulty. */
import { keyValue, linearizable } from '@dsys/check';
import { below, type Random } from '@dsys/core';
import type { HistoryEvent, Judgement, Workload } from '@dsys/sim';
import type { Cluster, PbftTypes } from '../src/index.js';
import { decodeOutcome } from '../src/reply-cache/results.js';
import { bytesOf, type Command, KEYS } from './store.js';
import { askedAs } from './symbolic.js';

/** A command, and the name under which it is asked for. `isAgain`: the same request was asked for before. */
export type Op = Command & { readonly client: number; readonly timestamp: number; readonly isAgain: boolean };

/** So few values that a comparison succeeds now and then, and so many that an old value shows. */
const VALUES = 12;

/** Clients ask these replicas: an answer of one that lies would prove nothing to a client that asks it alone. */
export const workloadOf = (cluster: Cluster, honest: readonly string[]): Workload<PbftTypes, Op> => ({
  next(random, client, count) {
    if (client % 4 !== 3) return draw(random, client, count + 1);
    // A faulty client gives two requests one timestamp (B16); or it repeats one, which is no fault.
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
    const bytes = askedAs(cluster, { client: `c${client}`, timestamp, operation: bytesOf(op) });
    return { type: 'propose', commands: [{ ref, bytes }] };
  },
  outcome(op, answer) {
    if (answer.outcome !== 'applied') return { type: answer.outcome === 'unknown' ? 'info' : 'fail' };
    const said = decodeOutcome(answer.result);
    if (said.outcome === 'reused') return { type: 'fail' };
    if (said.outcome !== 'executed' || op.isAgain) return { type: 'info' };
    const first = said.result[0] ?? 0;
    if (op.f === 'read') return { type: 'ok', value: first === 0 ? null : first };
    return { type: 'ok', value: op.f === 'write' ? op.value : first === 1 ? [op.from, op.to] : false };
  },
});

function draw(random: Random, client: number, timestamp: number): Op {
  const key = below(random, KEYS);
  const kind = below(random, 10);
  if (kind < 4) return { f: 'read', key, client, timestamp, isAgain: false };
  if (kind >= 6) return { f: 'write', key, value: 1 + below(random, VALUES), client, timestamp, isAgain: false };
  const from = 1 + below(random, VALUES);
  return { f: 'cas', key, from, to: 1 + below(random, VALUES), client, timestamp, isAgain: false };
}

/** Registers are linearizable, each by itself. */
export const judge = (history: readonly HistoryEvent[]): Judgement => linearizable(history, keyValue);
