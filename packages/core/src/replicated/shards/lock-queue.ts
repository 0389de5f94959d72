/**
 * Prevents starvation. A blocked call gets a place in a queue, and a key is not locked again while a call with an earlier
 * place waits for it. The oldest call therefore waits only for the present locks.
 *
 * A call that takes no lock on this shard may overtake the queue, because it delays nobody. The queue affects only
 * progress: a call that is dropped from it returns to its place with its next request. A call that ends gives up its
 * place, and sweeps drop the places of callers that have died.
 */
import type { Blocked, Held } from './messages.ts';
import type { ShardState } from './state.ts';

const MAX_WAITERS = 1_000;
const MAX_IDLE_SWEEPS = 2;

export const isLocked = ({ lockedKeys }: ShardState, keys: readonly string[]): boolean =>
  keys.some((key) => lockedKeys.has(key));

export function waitersAhead({ waiters }: ShardState, keys: readonly string[], place: number): number {
  const wanted = new Set(keys);
  let count = 0;
  for (const [otherPlace, other] of waiters) {
    if (otherPlace < place && other.keys.some((key) => wanted.has(key))) count++;
  }
  return count;
}

export function enqueue(state: ShardState, keys: readonly string[], place: number): Blocked {
  const { waiters } = state;
  waiters.set(place, { keys, idleSweeps: 0 });
  if (waiters.size > MAX_WAITERS) waiters.delete(Math.max(...waiters.keys()));
  return { type: 'blocked', place, ahead: waitersAhead(state, keys, place) };
}

/**
 * Returns the arguments of a `$read` that only gives up a place. Every request removes its place first, and this one is
 * then refused as expired. Unlike a new command, it works on shards of every release.
 */
export function leaveRequest(keys: readonly string[], place: number): [readonly string[], number, Held[]] {
  const transaction = { id: '', home: 0, deadline: { ms: -1, clockEpoch: 0 }, timeoutMs: 0 };
  return [keys, place, [{ type: 'held', transaction, shard: 0, ticket: 0, stateVersion: 0, values: [] }]];
}

/** Drops the calls that have stopped repeating their request. */
export function dropIdleWaiters({ waiters }: ShardState): void {
  for (const [place, waiter] of waiters) {
    waiter.idleSweeps++;
    if (waiter.idleSweeps > MAX_IDLE_SWEEPS) waiters.delete(place);
  }
}
