/** Creates the storage of a new cluster's first node from a backup. */
import { isMap, resolveOptions, wrongType } from '@dsys/codec';
import { appendAll, checkNewDisk } from '@dsys/core/snapshots';
import type { Storage } from '@dsys/wal';
import { encodeRecords } from '../codec/records.ts';
import { checkCluster, checkNewNames, identityOf, planOf, type QuorumMember } from '../configuration/cluster.ts';
import { firstRings } from '../rebalancing/ring-transition.ts';
import { inNewStore, type StoreBackup } from '../storage/backup.ts';

/** The single-node cluster that a restore creates. More nodes can join once it runs. */
export interface RestoreTarget {
  /** Name of the new cluster. It must differ from the old name, so that old and new nodes never exchange data. */
  readonly cluster: string;
  /** The only initial member. */
  readonly member: QuorumMember;
}

/**
 * Writes a backup to empty storage, as the only node of a new cluster. Then start the node with
 * {@link QuorumNode.restart}, passing `nodes: [member]` and the `n`, `prefixes` and `maxValueBytes` of the old cluster.
 * If the restore fails, discard the storage.
 *
 * @throws RangeError if the storage is not empty, or if the cluster name equals the name in the backup.
 * @example
 * ```ts
 * import { createReadStream } from 'node:fs';
 * import { openStoreBackup } from '@dsys/quorum';
 * import { restoreStore } from '@dsys/quorum/driver';
 * import type { Storage } from '@dsys/wal';
 *
 * declare const emptyStorage: Storage;
 * const backup = await openStoreBackup(createReadStream('shop.backup'));
 * await restoreStore(emptyStorage, { cluster: 'shop-restored', member: { id: 'n1' } }, backup);
 * ```
 */
export async function restoreStore(storage: Storage, target: RestoreTarget, backup: StoreBackup): Promise<void> {
  if (!isMap(backup?.records)) throw wrongType('backup', 'a StoreBackup', backup);

  const { cluster, member } = resolveOptions('restoreStore', target, { cluster: true, member: true });
  const placement = checkCluster({ cluster, nodes: [member] });
  checkNewNames([member]);
  checkNewDisk(storage, { cluster, old: backup.cluster });

  const { id } = placement.members[0]!;
  const rings = { ...firstRings(placement, 'member'), now: planOf(placement), next: null };

  // The node counts its writes from 1 again. Under its old actor ID, a context from the old cluster would cover them.
  const life = 1_000_000 + Math.floor(Math.random() * 9_000_000);
  const memory = { life, losses: 0, hasForgotten: false };

  function* all(): Generator<Uint8Array> {
    for (const [key, old] of backup.records) {
      const record = inNewStore(old, id);
      if (record !== null) yield* encodeRecords([{ type: 'keep', home: null, key, record }]);
    }
    // The identity is written last, so that no node can restart from a partial restore.
    const identity = identityOf(placement, id, 1);
    yield* encodeRecords([
      { type: 'rings', rings },
      { type: 'identity', identity, mark: backup.mark, memory },
    ]);
  }

  await appendAll(storage, all());
}
