/**
 * Detects shards whose data comes from different moments: backups that were taken without a pause, one shard that was
 * restored alone, or one that lost all its disks.
 *
 * Every transaction that a home has committed is, at each participant, either finished or still locked. Both sides
 * count. A new or restored cluster is closed, and opens only once its counts agree with those of every other shard. A
 * closed shard commits and finishes nothing, so the comparison is exact although the two sides are read at different times.
 */
import { type Refused, refused } from './messages.ts';
import { lostOrigin } from './origins.ts';
import type { EntryContext, ShardState } from './state.ts';
import type { Summary } from './summary.ts';

/** Precedes every command. A pause ends too, because it belonged to the backup. */
export function closeIfRestored(state: ShardState, { clusterId }: EntryContext): void {
  if (state.clusterId === clusterId) return;
  state.clusterId = clusterId;
  state.isOpen = false;
  state.inconsistentWith = [];
  state.pauses.clear();
}

/** The reply of a shard for which `isServing` is false. */
export function refusalWhileClosed({ isOpen, inconsistentWith }: ShardState): Refused {
  if (isOpen) return refused('importing');
  return refused(inconsistentWith.length > 0 ? 'inconsistent' : 'opening');
}

/** Records the result of a comparison. */
export function open(state: ShardState, _: EntryContext, inconsistentWith: readonly number[]): void {
  if (state.isOpen) return;
  state.inconsistentWith = [...inconsistentWith];
  state.isOpen = inconsistentWith.length === 0;
}

/** Replaces a home's count, after an operator has accepted the loss. */
export function recount(state: ShardState, _: EntryContext, participant: number, count: number): void {
  state.committed[participant] = count;
  for (const decision of state.decisions.values()) {
    decision.parts = decision.parts.map((part) => (part.shard === participant ? { ...part, sequence: 0 } : part));
  }
}

/** Returns the number of the home's commits that the participant has finished, or still can. */
export function accountedFor(home: Summary, participant: Summary): number {
  const tickets = new Set(participant.locks.map(({ ticket }) => ticket));
  const pending = home.owed.filter(({ shard, ticket }) => shard === participant.status.shard && tickets.has(ticket));
  return participant.finished[home.status.shard]! + pending.length;
}

const agrees = (home: Summary, participant: Summary): boolean =>
  home.committed[participant.status.shard] === accountedFor(home, participant) &&
  lostOrigin(home, participant) === undefined;

export const areConsistent = (a: Summary, b: Summary): boolean => agrees(a, b) && agrees(b, a);

export const RESTORE_REMEDY =
  'Restore all shards from backups that were taken in one pauseTransactions(), or call acceptDataLoss() to continue without the lost data, and with partly applied transactions';
