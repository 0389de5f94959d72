/** Tests the conformance suite with storages that each violate one guarantee. */
import { expect, test } from 'vitest';
import type { SnapshotStore, SnapshotWriter, Storage, StorageStatus, StoredRecord } from '../src/index.ts';
import { type StorageHarness, storageCases } from '../src/testing/index.ts';
import { memoryHarness } from './harnesses.ts';

type Break = (storage: Storage, harness: StorageHarness) => Partial<Storage>;

function overriding<T extends object>(sound: T, broken: Partial<T>): T {
  return new Proxy(sound, {
    get(target, name) {
      const own = (broken as Record<string | symbol, unknown>)[name];
      if (own !== undefined) return own;
      const value: unknown = Reflect.get(target, name);
      return typeof value === 'function' ? value.bind(target) : value;
    },
  });
}

const inStore =
  (breakIt: (store: SnapshotStore) => Partial<SnapshotStore>): Break =>
  ({ snapshots }) => ({ snapshots: overriding(snapshots, breakIt(snapshots)) });

const inWriter = (breakIt: (writer: SnapshotWriter, store: SnapshotStore) => Partial<SnapshotWriter>): Break =>
  inStore((store) => ({
    create: (name) => store.create(name).then((writer) => overriding(writer, breakIt(writer, store))),
  }));

const inStatus =
  (fields: Partial<StorageStatus>): Break =>
  (storage) => ({ status: () => ({ ...storage.status(), ...fields }) });

const withOwnChecksum = (info) => ({ ...info, checksum: [...info.checksum].reverse().join('') });

const BROKEN: Record<string, Break> = {
  'uses another snapshot checksum': inStore((store) => ({
    list: async () => (await store.list()).map(withOwnChecksum),
    async create(name) {
      const writer = await store.create(name);
      return overriding(writer, { finish: () => writer.finish().then(withOwnChecksum) });
    },
  })),
  'copies a snapshot chunk with slice, which shares a Buffer': inWriter((writer) => ({
    write: async (chunk) => writer.write(await chunk.slice()),
  })),
  'does not count a snapshot’s bytes': inWriter(() => ({ bytes: 0 })),
  'removes a finished snapshot on abort': inWriter((writer, store) => {
    let finished: { name: string } | undefined;
    return {
      finish: async () => (finished = await writer.finish()),
      abort: () => (finished ? store.remove(finished.name) : writer.abort()),
    };
  }),
  'sorts snapshots by file name': inStore((store) => ({
    list: async () => (await store.list()).sort((a, b) => (`${a.name}.snap` < `${b.name}.snap` ? -1 : 1)),
  })),
  'accepts any snapshot name': inStore((store) => ({ create: (name) => store.create(name.replace('a/', 'a-')) })),
  'rejects long snapshot names': inStore((store) => ({ create: (name) => store.create(name.length > 64 ? '' : name) })),
  'ends a read when its snapshot is removed': inStore((store) => ({
    async *read(name, options) {
      for await (const chunk of store.read(name, options)) if ((await store.list()).length > 0) yield chunk;
    },
  })),
  'verifies a snapshot only after yielding it': inStore((store) => ({
    async *read(name, options) {
      try {
        yield* store.read(name, options);
      } catch (error) {
        yield Uint8Array.of(0xee);
        throw error;
      }
    },
  })),
  'copies records with slice, which shares a Buffer': (storage) => ({
    async append(records, options) {
      const slices = records.map((record) => record.slice());
      if (Buffer.isBuffer(records[0])) await null;
      return storage.append(slices, options);
    },
  }),
  'ignores maxAppendBytes': (storage) => ({ maxAppendBytes: storage.maxAppendBytes >> 2 }),
  'rejects an oversized record with a plain Error': (storage) => ({
    append: (records, options) =>
      storage.append(records, options).catch(({ code }) => Promise.reject(Object.assign(new Error(code), { code }))),
  }),
  'resolves an empty append at once': (storage) => ({
    append: async (records, options) =>
      records.length === 0 ? { first: 1, last: 0 } : storage.append(records, options),
  }),
  'loads all records into one buffer': (storage) => ({
    async *load() {
      const buffer = new Uint8Array(storage.maxRecordBytes);
      for await (const { position, bytes } of storage.load()) {
        buffer.set(bytes);
        yield { position, bytes: buffer.subarray(0, bytes.length) };
      }
    },
  }),
  'drops the carried records if there is nothing to free': (storage) => ({
    compact: (upTo, carry) => storage.compact(upTo, upTo > storage.status().firstPosition ? carry : []),
  }),
  'lets any compaction discard corruption': (storage) => ({
    compact: (upTo, carry) => storage.compact(storage.status().damage?.resumeAt ?? upTo, carry),
  }),
  'does not advance durablePosition': inStatus({ durablePosition: 1 }),
  'hides its corruption in the status': inStatus({ damage: null }),
  'hides its failure in the status': inStatus({ failure: null }),
  'stays open when it is disposed': () => ({ [Symbol.asyncDispose]: async () => undefined }),
  'acknowledges before the flush has completed (R20)': (storage) => ({
    async append(records, options) {
      const first = storage.status().nextPosition;
      storage.append(records, options).catch(() => undefined);
      return { first, last: first + records.length - 1 };
    },
  }),
  'mistakes corruption for the end of the log (R42)': (storage) => ({
    async *load(): AsyncGenerator<StoredRecord> {
      try {
        yield* storage.load();
      } catch {
        // Pretend that the log ends here.
      }
    },
  }),
  'swallows a failed flush': (storage) => ({
    append: (records, options) =>
      storage
        .append(records, options)
        .catch(() => ({ first: storage.status().nextPosition, last: storage.status().nextPosition })),
  }),
  'frees records before the carried ones are durable (R19)': (storage) => ({
    async compact(upTo, carry) {
      await storage.compact(upTo, []);
      return storage.append(carry);
    },
  }),
  'numbers positions from 0': (storage) => ({
    async append(records, options) {
      const { first, last } = await storage.append(records, options);
      return { first: first - 1, last: last - 1 };
    },
  }),
  'keeps the caller’s bytes instead of copying them': (storage) => ({
    async append(records, options) {
      await null;
      return storage.append(records, options);
    },
  }),
  'does not count boots (R5)': () => ({ boot: 1 }),
  'rejects essential records on a full disk': (storage) => ({ append: (records) => storage.append(records) }),
  'writes records out of order (R18)': (storage) => {
    let held: readonly Uint8Array[] | null = null;
    return {
      async append(records, options) {
        if (held === null && records.length === 1) {
          held = records.map((record) => record.slice());
          await null;
          await null;
        }
        held = null;
        return storage.append(records, options);
      },
    };
  },
};

async function failedCases(breakIt: Break): Promise<string[]> {
  async function harness(): Promise<StorageHarness> {
    const sound = await memoryHarness();
    return {
      ...sound,
      async open() {
        const storage = await sound.open();
        return overriding(storage, breakIt(storage, sound));
      },
    };
  }
  const failed: string[] = [];
  for (const { name, run } of storageCases(harness, await harness()))
    await run().catch((error: Error) => {
      expect(error.name, `${name}: ${error.stack}`).toBe('ConformanceError');
      failed.push(name);
    });
  return failed;
}

test.each(Object.entries(BROKEN))('the suite detects a storage that %s', async (_name, breakIt) => {
  expect(await failedCases(breakIt)).not.toEqual([]);
});

test('the suite accepts a storage that rejects an invalid snapshot name with any error', async () => {
  const ownError = (error) => Promise.reject(error.code === 'bad-option' ? new Error('invalid name') : error);
  expect(await failedCases(inStore((store) => ({ create: (name) => store.create(name).catch(ownError) })))).toEqual([]);
});
