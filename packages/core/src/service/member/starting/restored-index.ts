/**
 * Keeps `this.index`, and with it IDs and fencing tokens, from going backwards after a restore or a forced recovery.
 *
 * A command's `this.index` is its log index plus an offset in the registry. The first member of a restored cluster raises
 * that offset before it publishes its commands, and so before it serves any call. Until that publication the registry
 * has the old cluster's ID, so a member that crashes in between starts over.
 *
 * The new index comes from the wall clock, like the revisions of `@dsys/kv`, because a fixed increment would repeat the
 * indexes of an earlier restore of the same backup.
 */

import { indexFloorAt } from '../../../replicated/index-floor.ts';
import type { DiskRecord } from '../../cluster/disk-record.ts';
import type { FormatFloor } from '../levels/format-floor.ts';
import type { Replica } from '../replica.ts';

export type RestoreContext = Pick<Replica, 'clock' | 'id' | 'registry' | 'runner' | 'settings' | 'trySystem'>;

/** Makes one attempt to raise the index if this member has restored the cluster. Returns whether it may publish. */
export async function raiseRestoredIndex(
  context: RestoreContext,
  { clusterId, initialMembers }: DiskRecord,
  floor: Pick<FormatFloor, 'reach'>,
): Promise<boolean> {
  const { id, runner, clock, settings } = context;
  const isRestored = context.registry().clusterId !== clusterId && initialMembers.length === 0;
  if (!isRestored || runner === null) return true;

  // An old backup can be at a level that has no offset.
  if (!(await floor.reach())) return false;

  const to = indexFloorAt(clock.wallNow?.() ?? Date.now());
  if (!(await context.trySystem({ type: 'raiseIndex', to }))) return false;

  settings.log('info', 'raised this.index in a restored cluster', { node: id, by: context.registry().indexOffset });
  return true;
}
