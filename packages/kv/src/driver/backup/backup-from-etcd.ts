/** Turns a snapshot of etcd into the log of a new cluster's first member. */
import { Buffer } from 'node:buffer';
import { readSync } from 'node:fs';
import { open, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { outOfRange } from '@dsys/codec';
import * as shared from '@dsys/core/service/internal';
import { appendAll } from '@dsys/core/snapshots';
import { encodeRecords, type SnapshotPoint } from '@dsys/raft';
import type { Storage } from '@dsys/wal';
import { BboltReader } from '../../etcd/snapshot/bbolt-reader.ts';
import { importStore, isAuthEnabled } from '../../etcd/snapshot/import.ts';
import { KvMachine } from '../../store/machine.ts';
import { SLICE_BYTES } from '../../store/slices.ts';
import type { Store } from '../../store/store.ts';
import type { EtcdDatabase } from './backup-file.ts';
import { CLUSTER_ID } from './backup-revisions.ts';
import { type BackupSourceOptions, reported, reporterOf } from './backup-source.ts';

interface ImportOptions extends BackupSourceOptions {
  readonly dir: string;
  readonly name: string;
  readonly id: string;
  readonly address: string;
  readonly dropAuth?: boolean;
}

/** Writes to empty storage, and returns the imported store. */
export async function restoreFromEtcd(storage: Storage, file: EtcdDatabase, options: ImportOptions): Promise<Store> {
  // The trees need random access, which a stream lacks. A private copy also cannot change after it has been verified.
  const path = join(options.dir, 'etcd-snapshot.tmp');
  const copy = await open(path, 'wx+', 0o600);
  let store: Store;
  try {
    await rm(path); // Without a name, the copy disappears even if the process is killed.
    await writeFile(copy, reported(file.bytes, reporterOf(options, 'verifying', file.byteLength)));
    store = await load(copy.fd, file.byteLength, options);
  } finally {
    await copy.close();
  }

  // A foreign cluster ID makes the member raise the revision before it serves; see `backup-revisions.ts`.
  store.metadata.set(CLUSTER_ID, 'etcd');
  await writeLog(storage, store, options);
  return store;
}

/** It reads synchronously and pauses after each slice, because the pages are small and were just written. */
async function load(descriptor: number, byteLength: number, options: ImportOptions): Promise<Store> {
  const report = reporterOf(options, 'loading', byteLength);
  let bytesRead = 0;
  const database = new BboltReader((position, length) => {
    const bytes = Buffer.allocUnsafe(length);
    if (readSync(descriptor, bytes, 0, length, position) < length) {
      throw new Error(`The copy of the snapshot could not be read. Check the disk of ${options.dir}.`);
    }
    bytesRead += length;
    return bytes;
  });

  if (isAuthEnabled(database) && !options.dropAuth) {
    const reason =
      'the snapshot has authentication enabled, and without its users and roles every client has full access';
    throw outOfRange('dropAuth', `set, because ${reason}`, false);
  }

  const steps = importStore(database);
  let pauseAt = 0;
  for (;;) {
    const step = steps.next();
    if (step.done) return step.value;
    if (bytesRead < pauseAt) continue;
    pauseAt = bytesRead + SLICE_BYTES;
    await nextTurn();
    report(bytesRead);
  }
}

/** Writes the log of a sole voter whose first entry is covered by a snapshot of the store. */
async function writeLog(storage: Storage, store: Store, options: ImportOptions): Promise<void> {
  const { name: cluster, id, address } = options;
  const machine = new KvMachine({ awaiting: () => undefined, onChanged: () => undefined });
  machine.store = store;

  const writer = await storage.snapshots.create('founding-1');
  for await (const chunk of reported(
    shared.initialSnapshot(machine),
    reporterOf(options, 'writing', store.usedBytes),
  )) {
    await writer.write(chunk);
  }

  const { name, bytes, checksum } = await writer.finish();
  const snapshot: SnapshotPoint = {
    name,
    bytes,
    checksum,
    index: 1,
    term: 1,
    timeMs: 0,
    configuration: { voters: [{ id, incarnation: 1, address }], outgoing: null, learners: [] },
    configurationIndex: 1,
    version: { spoken: 1, readable: 1 },
  };

  // The identity comes last, so that no member can start from the partial records that a crash would leave.
  const records = encodeRecords([
    { type: 'hardState', term: 1, votedFor: null },
    { type: 'snapshot', snapshot },
    { type: 'identity', identity: { cluster, group: 0, id, incarnation: 1 } },
  ]);
  await appendAll(storage, records);
}
