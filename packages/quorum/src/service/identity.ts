/**
 * A store's use of the disk record. The node's own log has the rest of its identity.
 *
 * `peers` are the `nodes` of the first start, which a restart must repeat until the membership changes. A sole member that
 * has stopped because of a second cluster has the record that `replicate()` has in that case: `initialMembers` is the
 * member itself, and `peers` are the members of the other cluster.
 *
 * A restored disk is also marked as `replicate()` marks it: `diskId` equals `clusterId`. Its `peers` include other nodes
 * only if its first start found a second restore on them.
 */
import type { Peer } from '@dsys/core';
import { StartupFailed } from '@dsys/core/service';
import * as shared from '@dsys/core/service/internal';
import type { SnapshotStore } from '@dsys/wal';
import type { Settings } from './options.ts';

/** Marks the disk record and the connections of a store. The topology has the cluster's random ID. */
export const STORE = 'quorum';

export const recordOf = ({ name, id }: Settings, nodes: readonly Peer[]): shared.DiskRecord => ({
  type: 'identity',
  cluster: name,
  id,
  clusterId: STORE,
  peers: nodes,
  diskId: '',
  stage: 'started',
  incarnation: 1,
  initialMembers: [],
});

/** Returns the record of a sole member that another cluster, with these members, counts as its own. */
export function splitRecordOf(settings: Settings, members: readonly Peer[]): shared.DiskRecord {
  const { id, address } = settings;
  return { ...recordOf(settings, shared.mergePeers(id, members)), initialMembers: [{ id, address, diskId: '' }] };
}

/** Returns the record of a restored disk. `others` are the nodes on which it has found a second restore. */
export function restoredRecordOf(settings: Settings, others: readonly Peer[]): shared.DiskRecord {
  const { id, address } = settings;
  return { ...recordOf(settings, [{ id, address }, ...shared.mergePeers(id, others)]), diskId: STORE };
}

export const isRestored = (record: shared.DiskRecord | null): boolean => record?.diskId === STORE;

/** @throws StartupFailed if the first start of a restored disk has found a second restore. */
export function checkRestoredOnce(record: shared.DiskRecord): void {
  const others = shared.mergePeers(record.id, record.peers);
  if (isRestored(record) && others.length > 0) throw shared.restoredTwice(record.id, others);
}

/**
 * Returns the record of a used disk. A log without one was restored from a backup, or written by a `QuorumNode`.
 *
 * @throws StartupFailed if the disk belongs to another node, or to a second cluster while the first one answers.
 */
export async function openRecord(
  settings: Settings,
  snapshots: SnapshotStore,
  sender: shared.Sender,
): Promise<shared.DiskRecord | null> {
  const { name, id, address } = settings;
  const record = await shared.readRecord(snapshots);
  if (record === null) return null;
  if (record.cluster !== name || record.id !== id) throw shared.wrongDirectory(record, settings);
  if (record.clusterId !== STORE) {
    throw new StartupFailed('wrong-directory', 'The data directory belongs to replicate(). Correct the dir option.');
  }

  checkRestoredOnce(record);
  if (record.initialMembers.length === 0) return record;

  await shared.checkNotSplit(record, sender, { type: 'introduce', id, clusterId: STORE, lastIndex: 0, members: [] });
  sender.signal.throwIfAborted();
  const alone = recordOf(settings, [{ id, address }]);
  await shared.writeRecord(snapshots, alone);
  return alone;
}
