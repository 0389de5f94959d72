/** Converts a backup into a snapshot that etcd can restore. */
import { Buffer } from 'node:buffer';
import { createHash } from 'node:crypto';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { resolveOptions } from '@dsys/codec';
import { WrongBackup } from '@dsys/raft';
import { type Buckets, writeBbolt } from '../../etcd/snapshot/bbolt-writer.ts';
import { bucketsOf } from '../../etcd/snapshot/export.ts';
import { REVISIONS_PER_MS } from '../../revisions.ts';
import { SLICE_BYTES } from '../../store/slices.ts';
import { openBackupFile } from './backup-file.ts';
import { FALLBACK_INCREMENT } from './backup-revisions.ts';
import {
  type BackupSourceOptions,
  chunksOf,
  reported,
  reporterOf,
  SOURCE_OPTION_NAMES,
  storeIn,
} from './backup-source.ts';

/** The chunks of a snapshot in etcd's format. */
export interface EtcdSnapshot extends AsyncIterable<Uint8Array> {
  /** The revision at which etcd will start. */
  readonly revision: number;
  /** Number of keys. */
  readonly keys: number;
  /** Number of leases. */
  readonly leases: number;
}

const MAX_PAGES_PER_CHUNK = 128;

/**
 * Converts a backup of `@dsys/kv` into a file for `etcdutl snapshot restore`. Keys keep their revisions, versions and
 * leases. As in a restore, the store's revision rises to 100 times the Unix time in milliseconds and the history is
 * compacted, so etcd's revisions exceed all that the cluster issued before this call. Stop the cluster first.
 *
 * @throws WrongBackup if the file is truncated or corrupt, or is not a backup of this kind of store.
 * @throws RangeError or TypeError if an option is invalid.
 * @example
 * ```ts
 * import { writeFile } from 'node:fs/promises';
 * import { exportEtcdSnapshot } from '@dsys/kv';
 *
 * const snapshot = await exportEtcdSnapshot({ backup: 'monday.backup' });
 * await writeFile('etcd.db', snapshot, { mode: 0o600, flush: true });
 * ```
 */
export async function exportEtcdSnapshot(options: BackupSourceOptions): Promise<EtcdSnapshot> {
  const given = resolveOptions('exportEtcdSnapshot', options, SOURCE_OPTION_NAMES);
  const chunks = chunksOf(given);
  try {
    const file = await openBackupFile(chunks);
    if (file.format === 'etcd') throw new WrongBackup('it is already a snapshot of etcd');

    const store = await storeIn(reported(file.bytes, reporterOf(given, 'loading', file.snapshot.bytes)));
    const byClock = Date.now() * REVISIONS_PER_MS;
    const revision = byClock > store.revision ? byClock : store.revision + FALLBACK_INCREMENT;
    const report = reporterOf(given, 'writing', store.usedBytes);
    return {
      revision,
      keys: store.keyCount,
      leases: store.leases.size,
      [Symbol.asyncIterator]: () => reported(etcdSnapshotOf(bucketsOf(store, revision)), report),
    };
  } finally {
    await chunks.return();
  }
}

/** Yields the database, followed by its SHA-256. */
export async function* etcdSnapshotOf(buckets: Buckets): AsyncGenerator<Uint8Array, void> {
  const digest = createHash('sha256');
  let pages: Uint8Array[] = [];
  let bytes = 0;
  for (const page of writeBbolt(buckets)) {
    digest.update(page);
    pages.push(page);
    bytes += page.length;
    if (pages.length < MAX_PAGES_PER_CHUNK && bytes < SLICE_BYTES) continue;
    yield Buffer.concat(pages);
    pages = [];
    bytes = 0;
    await nextTurn();
  }
  yield Buffer.concat([...pages, digest.digest()]);
}
