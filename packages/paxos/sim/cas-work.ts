/**
 * Client workload for CASPaxos simulations. Some registers are written, compared and deleted, with few enough values
 * that comparisons sometimes succeed. The others use a custom append function, which makes duplicated or lost changes
 * visible.
 */
import { keyValue, linearizable } from '@dsys/check';
import { below } from '@dsys/core';
import type { HistoryEvent, Judgement, Workload } from '@dsys/sim';
import { pairOf } from '../src/cas/change.ts';
import { type CasTypes, type Changes, encodeRequest } from '../src/index.ts';
import { textOf } from './decisions.ts';

/** An operation on one register, with string values. */
export type CasOp =
  | { readonly f: 'read' | 'delete'; readonly key: string }
  | { readonly f: 'write' | 'append'; readonly key: string; readonly value: string }
  | { readonly f: 'cas'; readonly key: string; readonly from: string | null; readonly to: string };

/** The custom change functions. */
export const CHANGES: Changes = {
  append: (value, argument) => new Uint8Array([...(value ?? []), ...argument]),
};

const KEYS = 2;
const VALUES = 4;
/**
 * Each client moves to new registers after this many requests. An unknown outcome counts as several, because each one
 * doubles the linearizability checker's search time.
 */
const REQUESTS = 8;
const UNKNOWN_COUNTS = 3;
/** Number of concurrent clients. After an unknown outcome, a client continues under its ID plus this number. */
export const CLIENTS = 8;

const bytesOf = (text: string): Uint8Array => new TextEncoder().encode(text);
const NOTHING = new Uint8Array(0);

export const casWorkload: Workload<CasTypes, CasOp> = {
  next(random, client, count) {
    const place = below(random, 2 * KEYS);
    const unknown = Math.floor(client / CLIENTS);
    const key = `${Math.floor((count + UNKNOWN_COUNTS * unknown) / REQUESTS)}.${place}`;
    const kind = below(random, 10);
    if (kind < 4) return { f: 'read', key };
    if (kind === 4) return { f: 'delete', key };
    if (place >= KEYS) return { f: 'append', key, value: `${client}.${count};` };
    const value = `v${below(random, VALUES)}`;
    if (kind < 7) return { f: 'write', key, value };
    const from = below(random, VALUES + 1);
    return { f: 'cas', key, from: from === VALUES ? null : `v${from}`, to: value };
  },
  describe(op) {
    if (op.f === 'cas') return { f: op.f, key: op.key, value: [op.from, op.to] };
    return 'value' in op ? { f: op.f, key: op.key, value: op.value } : { f: op.f, key: op.key };
  },
  input: (op, ref) => ({ type: 'propose', commands: [{ ref, bytes: requestOf(op) }] }),
  outcome(op, answer) {
    if (answer.outcome === 'unknown') return { type: 'info' };
    if (answer.outcome !== 'decided') return { type: 'fail' };
    if (op.f === 'read') return { type: 'ok', value: answer.value && textOf(answer.value) };
    if (op.f === 'cas') return { type: 'ok', value: answer.isApplied ? [op.from, op.to] : false };
    return { type: 'ok', value: 'value' in op ? op.value : undefined };
  },
};

function requestOf(op: CasOp): Uint8Array {
  const { key } = op;
  switch (op.f) {
    case 'read':
      return encodeRequest({ key, change: 'get', argument: NOTHING });
    case 'delete':
      return encodeRequest({ key, change: 'delete', argument: NOTHING });
    case 'cas':
      return encodeRequest({
        key,
        change: 'compareAndSet',
        argument: pairOf(op.from === null ? null : bytesOf(op.from), bytesOf(op.to)),
      });
    default:
      return encodeRequest({ key, change: op.f === 'write' ? 'set' : 'append', argument: bytesOf(op.value) });
  }
}

/** Checks each register for linearizability. */
export const casJudge = (history: readonly HistoryEvent[]): Judgement => linearizable(history, keyValue);
