import { MemoryDisk, openMemory, type SideFile } from '@dsys/wal';
import { describe, expect, test } from 'vitest';
import { ManualClock } from '../../../../src/driver/time/manual-clock.ts';
import { DIGEST_VERSION } from '../../../../src/replicated/digest.ts';
import type { TimedEntry } from '../../../../src/replicated/service-machine.ts';
import { DigestJournal, MAX_WAIT_MS, PAUSE_MS } from '../../../../src/service/divergence/replay/digest-journal.ts';
import { DigestRecords, RING_RECORDS } from '../../../../src/service/divergence/replay/digest-records.ts';

const entryAt = (index: number): TimedEntry => ({
  index,
  term: 1,
  timeMs: 1,
  wallMs: 5_000,
  bytes: Uint8Array.of(1, 2),
});

/** A journal that has caught up. If `isSlow`, each write ends only when the test says so. */
async function setUp(isSlow = false) {
  const memory = openMemory(new MemoryDisk()).sideFile('digests');
  const clock = new ManualClock(0);
  const errors: unknown[] = [];
  const writes: ((error?: Error) => void)[] = [];
  const state = { isClosed: false };
  const slowWrite: SideFile['write'] = (bytes, offset) =>
    new Promise((resolve, reject) => {
      writes.push((error) => (error ? reject(error) : resolve(memory.write(bytes, offset))));
    });
  const close = () => void (state.isClosed = true);
  const file = { ...memory, ...(isSlow && { write: slowWrite }), close };
  const open = (changes = {}) =>
    DigestJournal.open({ file, diskId: 'disk', clock, onError: (error) => errors.push(error), ...changes });
  const journal = await open();
  journal.onCaughtUp();

  return {
    journal,
    open,
    memory,
    clock,
    errors,
    writes,
    state,
    record(...indexes: number[]) {
      for (const index of indexes) journal.add(entryAt(index), -index);
      journal.write();
    },
    async stored(...indexes: number[]) {
      const records = new DigestRecords('disk', await memory.read());
      return indexes.map((index) => records.find(entryAt(index)));
    },
    async endWrite(error?: Error) {
      writes.shift()!(error);
      await clock.settle();
    },
    /** Returns a function that tells whether a wait has ended. */
    watch(wait: Promise<void> | undefined) {
      let hasEnded = false;
      void wait!.then(() => (hasEnded = true));
      return () => hasEnded;
    },
  };
}

describe('a record', () => {
  test('contradicts another digest of its entry, until the member has caught up', async () => {
    const { record, open } = await setUp();
    record(3, 5);
    const next = await open();
    expect([-3, 0, 7].map((digest) => next.contradicts(entryAt(3), digest))).toEqual([false, true, true]);
    expect([2, 4, 5, 6].map((index) => next.contradicts(entryAt(index), 7))).toEqual([false, false, true, false]);
    next.onCaughtUp();
    expect(next.contradicts(entryAt(3), 7)).toBe(false);
  });

  test.each([
    { index: 3 + RING_RECORDS },
    { wallMs: 5_001 },
    { bytes: Uint8Array.of(1, 3) },
    { bytes: Uint8Array.of(1, 2, 0) },
  ])('is no evidence for an entry with %o', async (change) => {
    const { record, open } = await setUp();
    record(3);
    expect((await open()).contradicts({ ...entryAt(3), ...change }, 7)).toBe(false);
  });

  test('is no evidence on another disk', async () => {
    const { record, open } = await setUp();
    record(3);
    expect((await open({ diskId: 'other' })).contradicts(entryAt(3), 7)).toBe(false);
  });

  test('is no evidence if it is cut, or any bit has changed', async () => {
    const { record, memory } = await setUp();
    record(1);
    const bytes = await memory.read();
    const flipped = Array.from({ length: 64 }, (_, i) =>
      bytes.with(8 + (i >> 3), bytes[8 + (i >> 3)]! ^ (1 << (i & 7))),
    );
    const cut = Array.from(bytes.keys(), (length) => bytes.subarray(0, length));
    for (const file of [...flipped, ...cut]) expect(new DigestRecords('disk', file).find(entryAt(1))).toBeNull();
  });

  test('keeps its bytes within a digest version', async () => {
    const { record, memory } = await setUp();
    record(1);
    expect([DIGEST_VERSION, (await memory.read()).toHex()]).toEqual([1, '0000000000000000ffffffff7519cef3']);
  });
});

describe('the journal', () => {
  test('has nothing to write for a new call before the member has caught up', async () => {
    const journal = await (await setUp()).open();
    journal.add(entryAt(1), 1);
    expect(journal.isBehind).toBe(false);
    journal.onCaughtUp();
    expect(journal.isBehind).toBe(true);
    journal.write();
    expect([journal.isBehind, journal.written()]).toEqual([false, undefined]);
  });

  test('keeps earlier records when it writes later ones', async () => {
    const { record, stored } = await setUp();
    record(1, 2);
    record(5);
    expect(await stored(1, 2, 3, 5)).toEqual([-1, -2, null, -5]);
  });

  test.each([false, true])('continues at the start of the ring (slow disk: %s)', async (isSlow) => {
    const { record, stored, memory, writes, endWrite } = await setUp(isSlow);
    const indexes = [RING_RECORDS - 1, RING_RECORDS, RING_RECORDS + 1];
    record(...indexes);
    while (writes.length > 0) await endWrite();
    expect(await stored(...indexes)).toEqual(indexes.map((index) => -index));
    expect((await memory.read()).length).toBe(8 << 20);
  });

  test('drops the unwritten records that a whole turn of the ring has passed', async () => {
    const { record, stored, memory } = await setUp();
    record(2, RING_RECORDS + 2);
    expect(await stored(RING_RECORDS + 2)).toEqual([-RING_RECORDS - 2]);
    expect((await memory.read()).length).toBe(24);
  });

  test('combines the records that arrive during a write, and waits for both writes', async () => {
    const { journal, record, stored, writes, endWrite, watch } = await setUp(true);
    for (const index of [1, 2, 3]) record(index);
    const hasEnded = watch(journal.written());
    await endWrite();
    expect([hasEnded(), journal.isBehind]).toEqual([false, true]);
    await endWrite();
    expect([hasEnded(), journal.isBehind, writes.length]).toEqual([true, false, 0]);
    expect(await stored(1, 2, 3)).toEqual([-1, -2, -3]);
  });

  test('writes at once for calls of other members, and then once per pause, or when it closes', async () => {
    const { journal, stored, clock, writes, endWrite } = await setUp(true);
    const recordSoon = (index: number) => {
      journal.add(entryAt(index), -index);
      journal.writeSoon();
    };
    recordSoon(1);
    await endWrite();
    for (const index of [2, 3]) recordSoon(index);
    await clock.advanceAsync(PAUSE_MS - 1);
    expect(writes).toHaveLength(0);
    await clock.advanceAsync(1);
    await endWrite();

    recordSoon(4);
    void journal.close();
    await endWrite();
    expect(await stored(1, 2, 3, 4)).toEqual([-1, -2, -3, -4]);
    expect(clock.pending.wakers).toBe(0);
  });

  test('needs no pause if writes complete at once', async () => {
    const { journal, stored, clock } = await setUp();
    journal.add(entryAt(1), -1);
    journal.writeSoon();
    expect([await stored(1), clock.pending.wakers]).toEqual([[-1], 0]);
  });

  test('writes no replayed record on its own, neither after a pause nor when it closes', async () => {
    const { journal, clock, writes, endWrite } = await setUp(true);
    journal.write();
    expect(writes).toHaveLength(0);
    journal.add(entryAt(1), -1);
    journal.writeSoon();
    await endWrite();

    journal.add(entryAt(2), -2);
    await clock.advanceAsync(PAUSE_MS);
    await journal.close();
    expect(writes).toHaveLength(0);
  });

  test('waits for a hung disk only once, and again after the disk has recovered', async () => {
    const { journal, record, clock, endWrite, watch } = await setUp(true);
    record(1);
    const hasEnded = watch(journal.written());
    await clock.advanceAsync(MAX_WAIT_MS - 1);
    expect(hasEnded()).toBe(false);
    await clock.advanceAsync(1);
    record(2);
    expect([hasEnded(), journal.written()]).toEqual([true, undefined]);

    await endWrite();
    const hasEndedAgain = watch(journal.written());
    await endWrite();
    expect(hasEndedAgain()).toBe(true);

    await clock.advanceAsync(MAX_WAIT_MS);
    record(3);
    expect(journal.written()).toBeInstanceOf(Promise);
  });

  test('reports only the first failed write, and keeps trying', async () => {
    const { journal, record, stored, errors, endWrite, watch } = await setUp(true);
    for (const index of [1, 2]) {
      record(index);
      const hasEnded = watch(journal.written());
      await endWrite(new Error(`failure ${index}`));
      expect(hasEnded()).toBe(true);
    }
    record(3);
    await endWrite();
    expect([errors, await stored(2, 3)]).toEqual([[new Error('failure 1')], [null, -3]]);
  });

  test('treats a file that cannot be read as empty', async () => {
    const { record, open, memory, errors } = await setUp();
    record(1);
    const next = await open({ file: { ...memory, read: () => Promise.reject(new Error('EIO')) } });
    expect([next.contradicts(entryAt(1), 7), errors.length]).toEqual([false, 1]);
  });

  test('closes the file after the write in progress, and starts no other', async () => {
    const { journal, record, state, writes, endWrite, watch } = await setUp(true);
    record(1);
    const hasEnded = watch(journal.close());
    record(2);
    expect(state.isClosed).toBe(false);
    await endWrite();
    expect([hasEnded(), state.isClosed, writes.length]).toEqual([true, true, 0]);
  });
});
