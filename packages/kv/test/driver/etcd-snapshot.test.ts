/** Importing and exporting etcd's snapshots. `vectors/etcd-snapshot.sh` made the sample with a real etcd. */
import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { inChunks } from '@dsys/machine-kit';
import { openLog } from '@dsys/wal/file';
import * as fc from 'fast-check';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { reported, storeIn } from '../../src/driver/backup/backup-source.ts';
import { decode, encode } from '../../src/etcd/proto/index.ts';
import { BRANCH, type Item, LEAF, META, metaChecksum, PAGE, PAGE_TYPE } from '../../src/etcd/snapshot/bbolt-format.ts';
import { BboltReader } from '../../src/etcd/snapshot/bbolt-reader.ts';
import { writeBbolt } from '../../src/etcd/snapshot/bbolt-writer.ts';
import { bucketsOf } from '../../src/etcd/snapshot/export.ts';
import { importStore, isAuthEnabled } from '../../src/etcd/snapshot/import.ts';
import { decodeKeyValue, encodeKeyValue, encodeLease, encodeRevision } from '../../src/etcd/snapshot/records.ts';
import { type BackupProgress, exportEtcdSnapshot, openKv, type RestoreOptions, WrongBackup } from '../../src/index.ts';
import type { KeyValue } from '../../src/model.ts';
import { MAX_REQUEST_BYTES } from '../../src/store/request-codec.ts';
import { readSnapshot } from '../../src/store/restore.ts';
import { writeSnapshot } from '../../src/store/snapshot.ts';
import type { Store } from '../../src/store/store.ts';
import { bytesOf, newDir, restore } from '../restore-harness.ts';

const vector = (name: string) =>
  gunzipSync(readFileSync(new URL(`../vectors/etcd-3.5.16.${name}.gz`, import.meta.url)));
const sample = vector('db');
const PAGE_BYTES = 4_096;

const item = (key: string, value: Buffer): Item => ({ key: Buffer.from(key), value });
function put(revision: number, key: string, changes: Partial<KeyValue> = {}): Item {
  const record = { key: Buffer.from(key), value: Buffer.of(), createRevision: revision, modRevision: revision };
  return { key: encodeRevision(revision), value: encodeKeyValue({ ...record, version: 1, lease: 0n, ...changes }) };
}
const tombstone = (revision: number, key: string): Item => ({
  key: Buffer.concat([encodeRevision(revision), Buffer.from('t')]),
  value: encode('KeyValue', { key: Buffer.from(key) }),
});

function database(buckets: Record<string, Item[]>) {
  const all = Object.entries({ key: [], meta: [], ...buckets }).map(([name, items]) => [name, () => items]);
  return Buffer.concat([...writeBbolt(Object.fromEntries(all))]);
}
const sealed = (file: Buffer) => Buffer.concat([file, createHash('sha256').update(file).digest()]);
const restoreFile = (file: Uint8Array, dir = newDir(), options: Partial<RestoreOptions> = {}) =>
  restore(inChunks(file, 10_001), dir, options);

function load(file: Buffer): Store {
  const reader = new BboltReader((position, length) => {
    if (position + length > file.length) throw new Error('The reader left the file.');
    return file.subarray(position, position + length);
  });
  isAuthEnabled(reader);
  const steps = importStore(reader);
  for (;;) {
    const step = steps.next();
    if (step.done) return step.value;
  }
}

const keysOf = ({ index, versions }: Store) =>
  index.leaves.flatMap(({ slots, length }) => Array.from(slots.subarray(0, length), (slot) => versions.read(slot)));

describe('restoreKv', () => {
  test('a snapshot of etcd 3.5 yields the keys, revisions and leases that etcd listed', async () => {
    const listed = decode('RangeResponse', vector('range'));
    const [dir, phases] = [newDir(), new Set<string>()];
    const result = await restoreFile(sample, dir, { onProgress: ({ phase }) => phases.add(phase) });
    expect(result).toMatchObject({ format: 'etcd', revision: listed.header!.revision, keys: 14, leases: 1 });
    expect([...phases]).toEqual(['verifying', 'loading', 'writing']);
    expect(readdirSync(dir).filter((name) => name.includes('etcd'))).toEqual([]);
    const storage = await openLog(dir);
    onTestFinished(() => storage.close());
    const store = await storeIn(reported(storage.snapshots.read('founding-1'), () => undefined));
    expect(keysOf(store)).toEqual(listed.kvs.map((record) => decodeKeyValue(encode('KeyValue', record))));
    expect([...store.leases.values()].map(({ ttlSeconds, slots }) => [ttlSeconds, slots.length])).toEqual([[600, 1]]);
    expect([store.compactRevision, store.usedBytes]).toEqual([result.revision, result.usedBytes]);
  });

  test.each<[string, Uint8Array, string]>([
    ['ends in a page', sample.subarray(0, 10_000), 'it is cut short'],
    ['has no checksum', sample.subarray(0, -32), 'data directory'],
    ['has trailing bytes', Buffer.concat([sample, Buffer.of(0)]), 'does not end with the checksum'],
    ['has a flipped bit in a page', sample.with(9_000, sample[9_000]! ^ 1), 'SHA-256 checksum does not match'],
    ['has a changed meta page', sample.with(META.pageCount + 1, 1), 'checksum of a meta page'],
    ['belongs to another program', sealed(Buffer.concat([...writeBbolt({ logs: () => [] })])), 'not that of etcd'],
  ])('a snapshot that %s is refused, and leaves nothing behind', async (_, file, cause) => {
    const dir = newDir();
    await expect(restoreFile(file, dir)).rejects.toThrow(cause);
    expect(existsSync(dir)).toBe(false);
  });

  test('dropAuth is required only while authentication is enabled', { tags: 'extended' }, async () => {
    const withAuth = (flag: number) => sealed(database({ auth: [item('authEnabled', Buffer.of(flag))] }));
    const dir = newDir();
    await expect(restoreFile(withAuth(1), dir)).rejects.toThrow('dropAuth must be set');
    await expect(restoreFile(withAuth(1), dir, { dropAuth: 'no' as never })).rejects.toThrow('must be a boolean');
    expect(await restoreFile(withAuth(1), dir, { dropAuth: true })).toMatchObject({ keys: 0, revision: 1 });
    expect(await restoreFile(withAuth(0))).toMatchObject({ keys: 0 });
  });

  test.each(['verifying', 'loading', 'writing'])('an abort while %s leaves nothing behind', async (during) => {
    const [dir, controller] = [newDir(), new AbortController()];
    function onProgress({ phase }: BackupProgress) {
      if (phase === during) controller.abort(new Error('stop'));
    }
    await expect(restoreFile(sample, dir, { signal: controller.signal, onProgress })).rejects.toThrow('stop');
    expect(existsSync(dir)).toBe(false);
  });
});

describe('records', () => {
  const tooLarge = put(2, 'large\n', { value: Buffer.alloc(MAX_REQUEST_BYTES) });

  test.each(['finishedCompactRev', 'scheduledCompactRev'])('%s counts if it is the highest revision', (name) => {
    const revisionWith = (at: number) =>
      load(database({ key: [put(5, 'a')], meta: [item(name, encodeRevision(at))] })).revision;
    expect([revisionWith(3), revisionWith(9)]).toEqual([5, 9]);
  });

  test('a tombstone without its key, and a deleted oversized value, are accepted', () => {
    const store = load(database({ key: [tooLarge, put(3, 'z'), tombstone(4, 'a'), tombstone(5, 'large\n')] }));
    expect([keysOf(store).map(({ modRevision }) => modRevision), store.revision]).toEqual([[3], 5]);
  });

  test('a key whose lease is missing stays, without a lease', () => {
    expect(keysOf(load(database({ key: [put(2, 'a', { lease: 7n })] })))).toMatchObject([{ lease: 0n }]);
  });

  test('the highest supported revision is accepted', () => {
    expect(load(database({ key: [put(2 ** 49, 'a')] })).revision).toBe(2 ** 49);
  });

  test('a long history takes no more slots than its current keys', () => {
    const store = load(database({ key: Array.from({ length: 1_000 }, (_, i) => put(i + 1, 'a')) }));
    expect([store.keyCount, store.versions.slotLimit]).toEqual([1, 3]);
  });

  test.each<[string, Record<string, Item[]>, string]>([
    ['an oversized value', { key: [tooLarge] }, 'the key "large%0A"'],
    ['an empty key', { key: [put(2, '')] }, 'inconsistent'],
    ['another modRevision', { key: [put(2, 'a', { modRevision: 3 })] }, 'inconsistent'],
    ['a later createRevision', { key: [put(2, 'a', { createRevision: 3 })] }, 'inconsistent'],
    ['no createRevision', { key: [put(2, 'a', { createRevision: 0 })] }, 'inconsistent'],
    ['no version', { key: [put(2, 'a', { version: 0 })] }, 'inconsistent'],
    ['a huge version', { key: [put(2, 'a', { version: Number.MAX_SAFE_INTEGER })] }, 'inconsistent'],
    ['a huge revision', { key: [put(2 ** 49 + 1, 'a')] }, 'exceeds'],
    ['a short revision', { key: [item('12345678_', Buffer.of())] }, 'unknown format'],
    ['a repeated revision', { key: [put(2, 'a'), put(2, 'b')] }, 'out of order'],
    ['invalid protobuf', { lease: [item('1', Buffer.of(8))] }, 'protobuf'],
    ['lease 0', { lease: [encodeLease({ id: 0n, ttlSeconds: 5 })] }, 'the ID 0'],
    ['a huge TTL', { lease: [encodeLease({ id: 1n, ttlSeconds: 1e10 })] }, 'the TTL'],
    ['300 buckets', Object.fromEntries(Array.from({ length: 300 }, (_, i) => [`b${i}`, []])), 'more than 256'],
  ])('a database with %s is refused', (_, buckets, cause) => expect(() => load(database(buckets))).toThrow(cause));
});

describe('pages', () => {
  /** Pages 3 to 42 are leaves, and page 43 is their parent. */
  const tree = database({ key: Array.from({ length: 40 }, (_, i) => put(i + 2, 'a', { value: Buffer.alloc(3_000) })) });
  const [leaf, branch, element] = [3 * PAGE_BYTES, 43 * PAGE_BYTES, 16];

  test.each<[string, number, number, string]>([
    ['a newer format', META.version, 3, 'format is 3'],
    ['a page size of 0', META.pageBytes, 0, 'pages of 0 bytes'],
    ['a huge page count', META.pageCount + 4, 1, 'it declares'],
    ['an outdated meta page', META.transaction, 0, 'outdated'],
    ['a cycle', branch + element + BRANCH.child, 43, 'used twice'],
    ['a child outside the file', branch + element + BRANCH.child, tree.length / PAGE_BYTES, 'outside the file'],
    ['a meta page as a child', branch + element + BRANCH.child, 0, 'type 4'],
    ['a wrong page ID', leaf + PAGE.id, 4, "another page's ID"],
    ['an overflow into the next page', leaf + PAGE.overflow, 1, 'used twice'],
    ['an overflow beyond the file', leaf + PAGE.overflow, 1_000, 'too long'],
    ['too many elements', leaf + PAGE.count, 256, 'too small'],
    ['overlapping items', leaf + element + LEAF.offset, 0, 'overlap'],
    ['a value beyond its page', leaf + element + LEAF.valueLength, PAGE_BYTES, 'exceeds its page'],
  ])('a file with %s is refused', (_, offset, value, cause) => {
    const file = Buffer.from(tree);
    file.writeUInt32LE(value, offset);
    file.writeBigUInt64LE(metaChecksum(file), META.checksum);
    expect(() => load(file)).toThrow(cause);
  });

  test('a long chain of branches is refused', () => {
    const file = Buffer.from(tree);
    for (let id = 3; id < 42; id++) {
      file.writeUInt16LE(PAGE_TYPE.branch, id * PAGE_BYTES + PAGE.type);
      file.writeBigUInt64LE(BigInt(id + 1), id * PAGE_BYTES + element + BRANCH.child);
    }
    expect(() => load(file)).toThrow('more than 32 levels');
  });

  test('a fuzzed database is refused, or yields a store that a member can load', { tags: 'extended' }, async () => {
    const seed = Number(process.env['DSYS_SEED'] ?? 1);
    const numRuns = 600;
    const original = sample.subarray(0, -32);
    const edit = fc.record({
      page: fc.nat(original.length / PAGE_BYTES - 1),
      offset: fc.oneof(fc.nat(63), fc.nat(1_023), fc.nat(PAGE_BYTES - 1)),
      byte: fc.oneof(fc.nat(16), fc.nat(255)),
    });
    const outcomes = { refused: 0, accepted: 0 };
    const property = fc.property(fc.array(edit, { minLength: 1, maxLength: 6 }), async (edits) => {
      const file = Buffer.from(original);
      for (const { page, offset, byte } of edits) file[page * PAGE_BYTES + offset] = byte;
      try {
        const store = load(file);
        expect((await readSnapshot(writeSnapshot(store))).usedBytes).toBe(store.usedBytes);
        outcomes.accepted++;
      } catch (error) {
        if (!(error instanceof WrongBackup)) throw error;
        outcomes.refused++;
      }
    });
    await fc.assert(property, { seed, numRuns }).catch((cause: unknown) => {
      throw new Error(`Replay: DSYS_SEED=${seed} npx vitest run driver/etcd-snapshot`, { cause });
    });
    expect(Math.min(outcomes.refused, outcomes.accepted)).toBeGreaterThan(numRuns / 10);
  });
});

/** Returns a backup at revision 100. */
async function makeBackup() {
  await using kv = await openKv();
  await kv.backend.grantLease(600, -5n);
  await kv.put('b', 'leased', { lease: -5n });
  for (const key of ['a', 'a', 'gone']) await kv.put(key, '');
  await kv.backend.bumpRevision(94);
  await kv.delete('gone');
  return await bytesOf(await kv.backup());
}
const ownBackup = await makeBackup();

describe('exportEtcdSnapshot', () => {
  test('a deleted key that is still in the history is left out', () => {
    const store = load(database({ key: [put(2, 'kept'), put(3, 'gone')] }));
    store.delete({ key: Buffer.from('gone') });
    expect([...bucketsOf(store, 9)['key']!()]).toEqual([put(2, 'kept')]);
  });

  test('the keys of one transaction get consecutive positions', () => {
    const changes = [...bucketsOf(load(sample), 2_000)['key']!()];
    expect(changes.map(({ key }) => key.at(-1))).toEqual([0, 0, 0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 0, 0]);
  });

  test.each([
    ['is correct', 1_800_000_000_000, 180_000_000_000_000],
    ['is behind the store', 0, 1_000_000_100],
    ['equals the revision', 1, 1_000_000_100],
  ])('the current keys are kept and the revision rises if the clock %s', async (_, nowMs, revision) => {
    const backup = inChunks(ownBackup, 100);
    const clock = vi.spyOn(Date, 'now').mockReturnValue(nowMs);
    const snapshot = await exportEtcdSnapshot({ backup }).finally(() => clock.mockRestore());
    expect(snapshot).toMatchObject({ revision, keys: 2, leases: 1 });
    expect(await restore(snapshot, newDir())).toMatchObject({ revision, keys: 2, leases: 1 });
    expect(keysOf(load(await bytesOf(snapshot)))).toMatchObject([
      { createRevision: 3, modRevision: 4, version: 2, lease: 0n },
      { createRevision: 2, modRevision: 2, version: 1, lease: -5n },
    ]);
  });

  test('a corrupt backup and a snapshot of etcd are refused', async () => {
    const corrupt = ownBackup.with(ownBackup.indexOf('leased'), 1);
    await expect(exportEtcdSnapshot({ backup: inChunks(corrupt, 100) })).rejects.toThrow('checksum does not match');
    await expect(exportEtcdSnapshot({ backup: inChunks(sample, 100) })).rejects.toThrow('already a snapshot of etcd');
  });
});
