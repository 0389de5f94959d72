/** Writes the data directory of a new cluster's first member from a backup. */
import { createReadStream } from 'node:fs';
import { mkdir, readdir, rm, rmdir } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { isDecodeError, type OptionNames, outOfRange, requireOptions, resolveOptions, wrongType } from '@dsys/codec';
import * as shared from '@dsys/core/service/internal';
import * as sharedTcp from '@dsys/core/service-tcp/internal';
import { readSessionTable } from '@dsys/core/sessions';
import { recoverFromSurvivor, WrongBackup } from '@dsys/raft';
import { restoreCluster } from '@dsys/raft/driver';
import type { Storage } from '@dsys/wal';
import { openLog } from '@dsys/wal/file';
import { readSnapshot } from '../store/restore.js';
import type { Store } from '../store/store.js';
import { openBackupFile } from './backup-file.js';

/** Options of {@link restoreKv}. */
export interface RestoreOptions {
  /** The path or the chunks of a file from `backup`, `dsys kv backup`, `dsys raft backup` or `etcdctl snapshot save`. */
  readonly backup: string | AsyncIterable<Uint8Array>;
  /** The first member's data directory. It must be empty or not exist. */
  readonly dir: string;
  /** The new cluster's name. It must differ from the old one, so that no old member can join. */
  readonly name: string;
  /** The first member's ID. */
  readonly id: string;
  /** The address at which further members will reach the first, as `host:port`. */
  readonly address: string;
  /**
   * Aborts the restore, which then leaves nothing behind.
   *
   * @defaultValue none
   */
  readonly signal?: AbortSignal;
}

/** The contents of a restored backup. */
export interface RestoreResult {
  /** The cluster name and the member from which the backup was made. */
  readonly from: { readonly name: string; readonly id: string };
  /** The revision of the backup. The member raises it when it starts. */
  readonly revision: number;
  /** Number of keys. */
  readonly keys: number;
  /** Number of leases. */
  readonly leases: number;
}

const OPTION_NAMES: OptionNames<RestoreOptions> = {
  backup: true,
  dir: true,
  name: true,
  id: true,
  address: true,
  signal: true,
};

/**
 * Creates the first member of a new cluster from a backup. Start it with `openKv`, with the same `name`, `id` and `dir`
 * and only itself in `members`, and then add the other members. If the restore fails, it leaves nothing behind.
 *
 * Before the member serves a call, it raises the revision to 100 times the Unix time in milliseconds and compacts the
 * history. New revisions and fencing tokens therefore exceed those that were issued after the backup was made.
 *
 * @throws WrongBackup if the file is truncated or corrupt, or is not a backup of this kind of store.
 * @throws RangeError or TypeError if an option is invalid, or the directory is not empty.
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
  const { backup, dir, name, id, address, signal } = resolveOptions(
    'restoreKv',
    requireOptions(options),
    OPTION_NAMES,
    {
      strict: true,
    },
  );
  shared.checkName(name);
  shared.peerOf('address', id, address);
  // Whether the address needs TLS depends on the options of `openKv`, which checks it again.
  sharedTcp.checkAddress('address', address, null, { insecure: true });
  shared.checkSignal(signal);
  if (typeof dir !== 'string' || dir === '') throw wrongType('dir', 'the path of a data directory', dir);
  if (typeof backup !== 'string' && typeof backup?.[Symbol.asyncIterator] !== 'function')
    throw wrongType('backup', 'a path, or an async iterable of Uint8Arrays', backup);
  const chunks = abortable(typeof backup === 'string' ? createReadStream(backup) : backup, signal);
  try {
    const { from, records, bytes } = await openBackupFile(chunks);
    if (from.cluster === name) throw outOfRange('name', "different from the name of the backup's cluster", name);
    const recovered = recoverFromSurvivor(records, { to: { cluster: name }, member: { id, incarnation: 1, address } });
    const store = await inEmptyDirectory(dir, async (storage) => {
      await restoreCluster(storage, recovered, bytes);
      const [snapshot] = await storage.snapshots.list();
      return storeIn(abortable(storage.snapshots.read(snapshot!.name), signal));
    });
    return {
      from: { name: from.cluster, id: from.id },
      revision: store.revision,
      keys: store.keyCount,
      leases: store.leases.size,
    };
  } finally {
    await chunks.return();
  }
}

async function* abortable(chunks: AsyncIterable<Uint8Array>, signal?: AbortSignal): AsyncGenerator<Uint8Array, void> {
  for await (const chunk of chunks) {
    signal?.throwIfAborted();
    yield chunk;
  }
}

/** Loads the store as a member would, because the backup of any other Raft service has the same file format. */
async function storeIn(snapshot: AsyncGenerator<Uint8Array, void>): Promise<Store> {
  try {
    const sessions = await readSessionTable(snapshot);
    const registry = await readSessionTable(sessions.rest);
    return await readSnapshot(registry.rest);
  } catch (error) {
    if (!isDecodeError(error)) throw error;
    throw new WrongBackup('it holds another Raft service, or a store of a newer release', { cause: error });
  } finally {
    await snapshot.return();
  }
}

/** A new file system has this directory. */
const entriesOf = async (dir: string): Promise<string[]> =>
  (await readdir(dir)).filter((name) => name !== 'lost+found');

/** Opens a log in the directory, and removes it if `write` fails. A mount point could not be renamed into place. */
async function inEmptyDirectory<T>(dir: string, write: (storage: Storage) => Promise<T>): Promise<T> {
  const notEmpty = (): Error => outOfRange('dir', 'an empty directory, or one that does not exist', dir);
  const created = await mkdir(dir, { recursive: true, mode: 0o700 });
  if ((await entriesOf(dir)).length > 0) throw notEmpty();
  const storage = await openLog(dir);
  // Another process may have used the directory before this one locked it.
  if (storage.status().nextPosition > 1 || (await storage.snapshots.list()).length > 0) {
    await storage.close();
    throw notEmpty();
  }
  try {
    const result = await write(storage);
    await storage.close();
    return result;
  } catch (error) {
    await storage.close().catch(() => undefined);
    for (const name of await entriesOf(dir)) await rm(join(dir, name), { recursive: true, force: true });
    if (created !== undefined)
      for (let path = resolve(dir); path.startsWith(resolve(created)); path = dirname(path))
        await rmdir(path).catch(() => undefined); // Another process may have put files into a new parent.
    throw error;
  }
}
