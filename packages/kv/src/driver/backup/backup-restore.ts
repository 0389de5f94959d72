/** Writes the data directory of a new cluster's first member from a backup. */
import { type OptionNames, outOfRange, resolveOptions, wrongType } from '@dsys/codec';
import * as shared from '@dsys/core/service/internal';
import * as sharedTcp from '@dsys/core/service-tcp/internal';
import { recoverFromSurvivor } from '@dsys/raft';
import { restoreCluster } from '@dsys/raft/driver';
import { writeRestoredLog } from '@dsys/wal/file';
import type { Store } from '../../store/store.ts';
import { openBackupFile } from './backup-file.ts';
import { restoreFromEtcd } from './backup-from-etcd.ts';
import {
  type BackupSourceOptions,
  chunksOf,
  reported,
  reporterOf,
  SOURCE_OPTION_NAMES,
  storeIn,
} from './backup-source.ts';

/** Options of {@link restoreKv}. */
export interface RestoreOptions extends BackupSourceOptions {
  /** The first member's data directory. It must be empty or not exist. */
  readonly dir: string;
  /** The new cluster's name. It must differ from the old one, so that no old member can join. */
  readonly name: string;
  /** The first member's ID. */
  readonly id: string;
  /** The address at which further members will reach the first, as `host:port`. */
  readonly address: string;
  /**
   * Whether to accept a snapshot of an etcd that has authentication enabled. Its users and roles are dropped, so every
   * client that can connect has full access.
   *
   * @defaultValue `false`
   */
  readonly dropAuth?: boolean;
}

/** The contents of a restored backup. */
export interface RestoreResult {
  /** The system that wrote the file. */
  readonly format: 'dsys' | 'etcd';
  /** The cluster name and the member from which the backup was made. Both are empty for a snapshot of etcd. */
  readonly from: { readonly name: string; readonly id: string };
  /** The revision of the backup. The member raises it when it starts. */
  readonly revision: number;
  /** Number of keys. */
  readonly keys: number;
  /** Number of leases. */
  readonly leases: number;
  /** Size of the store, in bytes. The members accept writes only if their `quotaBytes` is higher. */
  readonly usedBytes: number;
}

const OPTION_NAMES: OptionNames<RestoreOptions> = {
  ...SOURCE_OPTION_NAMES,
  dir: true,
  name: true,
  id: true,
  address: true,
  dropAuth: true,
};

/**
 * Creates the first member of a new cluster from a backup. Start it with `openKv`, with the same `name`, `id` and `dir`
 * and only itself in `members`, and then add the other members. If the restore fails, it leaves nothing behind. If
 * its process is killed, no member starts on the directory, and the next restore says what to delete.
 *
 * The backup may also be a snapshot of etcd 3.4 or 3.5. Its keys keep their revisions, versions and leases.
 *
 * Before the member serves a call, it raises the revision to 100 times the Unix time in milliseconds and compacts the
 * history. New revisions and fencing tokens therefore exceed those that were issued after the backup was made. If the clock
 * would not give a higher revision, it rises by 10⁹.
 *
 * @throws WrongBackup if the file is truncated or corrupt, or is not a backup of this kind of store.
 * @throws RangeError or TypeError if an option is invalid, the directory is not empty, or `dropAuth` is required.
 * @example
 * ```ts
 * import { openKv, restoreKv } from '@dsys/kv';
 *
 * const first = { dir: './data', name: 'shop-2', id: 'n1' };
 * await restoreKv({ ...first, backup: 'monday.backup', address: '127.0.0.1:7000' });
 * const kv = await openKv({ ...first, members: { n1: '127.0.0.1:7000' } });
 * await kv.members.add('n2', '127.0.0.1:7001');
 * ```
 */
export async function restoreKv(options: RestoreOptions): Promise<RestoreResult> {
  const given = resolveOptions('restoreKv', options, OPTION_NAMES);
  const { dir, name, id, address, dropAuth = false } = given;
  shared.checkName(name);
  shared.peerOf('address', id, address);

  // Whether the address needs TLS depends on the options of `openKv`, which checks it again.
  sharedTcp.checkAddress('address', address, null, { insecure: true });
  if (typeof dir !== 'string' || dir === '') throw wrongType('dir', 'the path of a data directory', dir);
  if (typeof dropAuth !== 'boolean') throw wrongType('dropAuth', 'a boolean', dropAuth);

  const chunks = chunksOf(given);
  try {
    const file = await openBackupFile(chunks);
    if (file.format === 'etcd') {
      const store = await writeRestoredLog(dir, (storage) => restoreFromEtcd(storage, file, given));
      return { format: 'etcd', from: { name: '', id: '' }, ...contentsOf(store) };
    }

    const { from, records, bytes } = file;
    if (from.cluster === name) throw outOfRange('name', "different from the name of the backup's cluster", name);

    const recovered = recoverFromSurvivor(records, { to: { cluster: name }, member: { id, incarnation: 1, address } });
    const store = await writeRestoredLog(dir, async (storage) => {
      await restoreCluster(storage, recovered, reported(bytes, reporterOf(given, 'verifying', file.snapshot.bytes)));
      const [snapshot] = await storage.snapshots.list();
      return storeIn(reported(storage.snapshots.read(snapshot!.name), reporterOf(given, 'loading', snapshot!.bytes)));
    });
    return { format: 'dsys', from: { name: from.cluster, id: from.id }, ...contentsOf(store) };
  } finally {
    await chunks.return();
  }
}

function contentsOf({ revision, keyCount, leases, usedBytes }: Store): Omit<RestoreResult, 'format' | 'from'> {
  return { revision, keys: keyCount, leases: leases.size, usedBytes };
}
