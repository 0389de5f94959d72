/**
 * The commands of a transaction's home, which is its highest shard. A call on one shard has only a home.
 *
 * Calls are strictly serializable, because each takes effect in one command here, between its start and its end. At that
 * moment its keys here are unlocked, and it holds the locks on all its other keys:
 *
 * - The caller releases a lock only once it will send no further commit. Recovery does so only after `resolve` has found a
 *   decision or a passed deadline, and either of them refuses every later commit.
 * - A participant applies the writes before it unlocks, and every operation on a locked key waits, even a read.
 * - A decision keeps a participant's writes until that participant has finished, and stays until the deadline has passed.
 *
 * Only the home's own log compares the deadline with a clock, so wrong clocks affect nothing but progress.
 *
 * `docs/decisions/0090-shards.md` has the reasons for the design of shards.
 */
import { assert } from '@dsys/codec';
import { checkKeys, MAX_TRANSACTION_TIMEOUT_MS } from './limits.ts';
import { enqueue, isLocked } from './lock-queue.ts';
import {
  type Blocked,
  type Committed,
  type Held,
  type Refused,
  type Resolution,
  refused,
  type Values,
} from './messages.ts';
import { refusalWhileClosed } from './restore-check.ts';
import {
  type EntryContext,
  hasPassed,
  holdsWrites,
  isServing,
  type KeyValue,
  type ShardState,
  type ShardTime,
  type Transaction,
  timeOf,
} from './state.ts';
import { checkOwned, readValues, shardOf, writeValues } from './store.ts';

/** Runs the application's command on copies, and returns its encoded result and the values that it has changed. */
type Execute = (values: readonly KeyValue[]) => {
  readonly result: Uint8Array;
  readonly writes: readonly KeyValue[];
};

/** A deadline that a caller has derived from this shard's clock is within the bound. Others could keep a decision forever. */
const isBounded = (deadline: ShardTime, { now, clockEpoch }: EntryContext): boolean =>
  deadline.clockEpoch <= clockEpoch && deadline.ms <= now + 2 * MAX_TRANSACTION_TIMEOUT_MS;

const isOver = (state: ShardState, context: EntryContext, { id, deadline }: Transaction): boolean =>
  state.decisions.has(id) || hasPassed(deadline, context) || !isBounded(deadline, context);

/** Returns the current values of all keys of a call. Those of other shards come from its locks. */
export function read(
  state: ShardState,
  context: EntryContext,
  keys: readonly string[],
  earlierPlace: number | null,
  held: readonly Held[],
): Values | Blocked | Refused {
  const { stateVersion } = context.release;
  const place = earlierPlace ?? context.index;
  checkKeys(keys);

  const values: KeyValue[] = [];
  for (const lock of held) values.push(...lock.values);
  const ownKeys = keys.filter((key, i) => keys.indexOf(key) === i && !values.some(([locked]) => locked === key));
  checkOwned(state, ownKeys);
  state.waiters.delete(place);
  if (!isServing(state)) return refusalWhileClosed(state);
  if (held.some((lock) => isOver(state, context, lock.transaction))) return refused('expired');
  if (held.some((lock) => lock.stateVersion !== stateVersion)) return refused('migrating');
  if (isLocked(state, ownKeys)) return enqueue(state, ownKeys, place);

  values.push(...readValues(state, ownKeys));
  return { type: 'values', stateVersion, values };
}

/** The commit point. A call on one shard needs no decision, and returns only its encoded result. */
export function commit(
  state: ShardState,
  context: EntryContext,
  keys: readonly string[],
  earlierPlace: number | null,
  held: readonly Held[],
  execute: Execute,
): Uint8Array | Committed | Blocked | Refused {
  const current = read(state, context, keys, earlierPlace, held);
  if (current.type !== 'values') return current;
  if (holdsWrites(state, context)) return refused('migrating');
  if (state.frozenAt !== undefined) return refused('frozen');

  assert(state.isOpen, 'a closed shard commits nothing');
  if (held.length === 0) {
    const { result, writes } = execute(current.values);
    writeValues(state, writes);
    return result;
  }

  const { id, deadline } = held[0]!.transaction;
  assert(!state.decisions.has(id), 'a transaction is decided only once');

  // If the command throws, this decision remains, and the transaction has aborted.
  state.decisions.set(id, { deadline, parts: [] });
  const { result, writes } = execute(current.values);
  const writesOn = (shard: number): KeyValue[] => writes.filter(([key]) => shardOf(key, state.shardCount) === shard);
  writeValues(state, writesOn(state.shard));
  for (const { shard } of held) state.committed[shard]!++;

  const parts = held.map(({ shard, ticket }) => ({
    shard,
    ticket,
    sequence: state.committed[shard]!,
    writes: writesOn(shard),
  }));

  state.decisions.set(id, { deadline, parts });
  return { type: 'committed', result, parts, time: timeOf(context) };
}

/**
 * Returns how to finish a lock. It is a command and not a query, so that no later commit has an earlier time.
 *
 * @param mustDecide - Whether to abort a transaction that could still commit.
 */
export function resolve(
  state: ShardState,
  context: EntryContext,
  { transaction, shard, ticket }: Pick<Held, 'transaction' | 'shard' | 'ticket'>,
  mustDecide: boolean,
): Resolution | 'undecided' {
  const { id, home, deadline } = transaction;
  if (!state.isOpen || home !== state.shard) return 'undecided';
  if (isOver(state, context, transaction)) {
    return (
      state.decisions.get(id)?.parts.find((part) => part.shard === shard && part.ticket === ticket)?.writes ?? null
    );
  }
  if (!mustDecide) return 'undecided';
  state.decisions.set(id, { deadline, parts: [] });
  return null;
}

/**
 * Drops the writes that a participant has applied.
 *
 * @param lockedTickets - The participant's locks at a time after the commit with the number `sequence`.
 */
export function forget(
  state: ShardState,
  _: EntryContext,
  participant: number,
  sequence: number,
  lockedTickets: readonly number[],
): void {
  const locked = new Set(lockedTickets);
  for (const decision of state.decisions.values()) {
    decision.parts = decision.parts.filter(
      (part) => part.shard !== participant || part.sequence > sequence || locked.has(part.ticket),
    );
  }
}

export function dropFinishedDecisions({ decisions }: ShardState, context: EntryContext): void {
  for (const [id, { deadline, parts }] of decisions) {
    if (parts.length === 0 && hasPassed(deadline, context)) decisions.delete(id);
  }
}
