/**
 * Finds a second restore of a backup that the first start has missed, because the members could not reach each other.
 *
 * A restored member keeps asking the members that it lists for as long as it is alone. Nothing is recorded, because both
 * clusters may have served calls: the member that stops must be able to start in isolation, so that its data can be read.
 */
import type { Part } from '../member/part.ts';
import type { Replica } from '../member/replica.ts';
import { configuredMembers } from '../protocol.ts';
import type { DiskRecord } from './disk-record.ts';
import { askAll, mergePeers } from './peer-queries.ts';
import { secondRestore } from './startup-errors.ts';

/** A restored cluster takes its ID from its first disk. */
export const isRestoredDisk = ({ diskId, clusterId, initialMembers }: DiskRecord): boolean =>
  initialMembers.length === 0 && clusterId === diskId;

type RestoredMember = Pick<Replica, 'clusterId' | 'node' | 'sender' | 'settings'>;

export const restoreGuardOf = (member: RestoredMember): Part => ({
  intervalMs: 1_000,
  start: () => checkOnlyRestore(member, 'starting'),
  tick: () => checkOnlyRestore(member, 'serving'),
  isPending: () => true,
});

/**
 * Throws if this member must give way to another cluster that serves calls. A member that is starting always does. Of
 * two that serve, the one with further members continues, or else the one with the lower ID.
 */
async function checkOnlyRestore(
  { settings: { id, members, log }, clusterId, node, sender }: RestoredMember,
  stage: 'starting' | 'serving',
): Promise<void> {
  if (configuredMembers(node).length > 1) return;
  for (const [other, answer] of await askAll(sender, mergePeers(id, members), { type: 'describe' })) {
    if (answer.type !== 'view' || !answer.isReady || answer.clusterId === clusterId) continue;
    if (stage === 'serving' && answer.members.length === 1 && id < other) continue;
    const error = secondRestore(id, other);
    log('error', error.message, { node: id });
    throw error;
  }
}
