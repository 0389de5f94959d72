/**
 * Detects a shard that has lost all its disks, even if it never took part in a transaction.
 *
 * A shard's origin is the ID of the cluster in which it first ran at format level 5. It is part of the state, so a
 * restored shard keeps it, and an emptied one does not. Every shard records the origins of all others. A closed shard does
 * not open while a record differs from the origin that it describes.
 */
import type { EntryContext, ShardState } from './state.ts';
import type { Summary } from './summary.ts';

/** Adds the origins that are not recorded yet, and returns this shard's own. */
export function recordOrigins(
  state: ShardState,
  { clusterId }: EntryContext,
  added: readonly (readonly [shard: number, origin: string])[],
): string {
  state.origins ??= new Map([[state.shard, clusterId]]);
  for (const [shard, origin] of added) if (!state.origins.has(shard)) state.origins.set(shard, origin);
  return state.origins.get(state.shard)!;
}

/** Deletes a record after an operator has accepted the loss. A late request does not delete its successor. */
export function forgetOrigin({ origins }: ShardState, _: EntryContext, shard: number, origin: string): void {
  if (origins?.get(shard) === origin) origins.delete(shard);
}

export const originOf = ({ origins, status }: Summary): string | undefined => origins?.get(status.shard);

/** Returns the origin that `witness` has recorded for a shard, if that shard no longer has it. */
export function lostOrigin(witness: Summary, shard: Summary): string | undefined {
  const recorded = witness.origins?.get(shard.status.shard);
  return recorded === originOf(shard) ? undefined : recorded;
}
