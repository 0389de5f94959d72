/** The disk of a new store's first node, made from a backup. */
import { resolveOptions, wrongType } from '@dsys/codec';
import { appendAll, checkNewDisk } from '@dsys/core/snapshots';
import type { Storage } from '@dsys/wal';
import { inNewStore, type StoreBackup } from '../backup.js';
import { checkCluster, identityOf, planOf, type QuorumMember } from '../cluster.js';
import { encodeRecords } from '../codec/records.js';
import { firstRings } from '../ring-transition.js';

/** A new store, and its only node. Others can join once it runs. */
export interface RestoreTarget {
  /** Another name than that of the store that was backed up, so that nodes of the two never talk to each other. */
  readonly cluster: string;
  readonly member: QuorumMember;
}

/**
 * Writes a backup to an empty storage, as a store of its own. `QuorumNode.restart` goes on from there, with `nodes: [member]` and the `n`, `ranges`
 * and `maxValueBytes` of the old store. Rejects with `RangeError` for a storage that holds something and for the old name. After any failure nothing that
 * was written is of use: throw the storage away.
 */
export async function restoreStore(storage: Storage, target: RestoreTarget, backup: StoreBackup): Promise<void> {
  if (!(backup?.records instanceof Map)) throw wrongType('backup', 'a StoreBackup', backup);
  const { cluster, member } = resolveOptions('restoreStore', target, { cluster: true, member: true });
  const placement = checkCluster({ cluster, nodes: [member] });
  checkNewDisk(storage, { cluster, old: backup.cluster });
  const { id } = placement.members[0]!;
  const rings = { ...firstRings(placement, 'member'), now: planOf(placement), next: null };
  const memory = { life: storage.boot, losses: 0, hasForgotten: false };
  function* all(): Generator<Uint8Array> {
    for (const [key, old] of backup.records) {
      const record = inNewStore(old, id);
      if (record !== null) yield* encodeRecords([{ type: 'keep', home: null, key, record }]);
    }
    // The identity comes last: a crash before it leaves a disk that is nobody's.
    const identity = identityOf(placement, id, 1);
    yield* encodeRecords([
      { type: 'rings', rings },
      { type: 'identity', identity, mark: backup.mark, memory },
    ]);
  }
  await appendAll(storage, all());
}
