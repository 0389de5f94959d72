import { ManualClock } from '@dsys/core/driver';
import { expect, test } from 'vitest';
import { BackupStream } from '../../src/driver/snapshots/backup-stream.ts';

async function heldBackup(ended = new Promise<void>(() => undefined)) {
  const clock = new ManualClock();
  const snapshot = { readers: 0, exists: true };
  const stream = new BackupStream(Uint8Array.of(0), async function* () {
    if (!snapshot.exists) throw new Error('the snapshot is gone');
    snapshot.readers++;
    try {
      yield* [Uint8Array.of(1), Uint8Array.of(2)];
    } finally {
      snapshot.readers--;
    }
  });
  await stream.holdSnapshot(clock, ended);

  const pass = async (ms: number) => {
    clock.advance(ms);
    await clock.settle();
  };
  const readAll = async () => {
    const bytes: number[] = [];
    for await (const chunk of stream) bytes.push(...chunk);
    return bytes;
  };
  return { snapshot, stream, pass, readAll };
}

test.each([0, 1])(
  'after %i chunks and a minute, the snapshot is closed, and a late reader gets the rest',
  async (count) => {
    const { snapshot, stream, pass, readAll } = await heldBackup();
    if (count === 1) await stream.next();
    await pass(59_999);
    expect(snapshot.readers).toBe(1);
    await pass(1);
    expect(snapshot.readers).toBe(0);
    expect(await readAll()).toEqual([0, 1, 2].slice(count));
  },
);

test('a late reader gets an error if the snapshot has been replaced', async () => {
  const { snapshot, pass, readAll } = await heldBackup();
  snapshot.exists = false;
  await pass(60_000);
  await expect(readAll()).rejects.toThrow('the snapshot is gone');
});

test('a slow reader keeps a snapshot that has been replaced', async () => {
  const { snapshot, stream, pass, readAll } = await heldBackup();
  snapshot.exists = false;
  await stream.next();
  await stream.next();
  await pass(600_000);
  expect(await readAll()).toEqual([2]);
  expect(snapshot.readers).toBe(0);
});

test.each([0, 1, 2, 3])('a reader that leaves after %i chunks releases the snapshot at once', async (count) => {
  const { snapshot, stream } = await heldBackup();
  for (let i = 0; i < count; i++) await stream.next();
  await stream.return();
  expect(snapshot.readers).toBe(0);
  expect(await stream.next()).toMatchObject({ done: true });
});

test('a stopped node has no timer, and its backup stays readable', async () => {
  const { snapshot, pass, readAll } = await heldBackup(Promise.resolve());
  snapshot.exists = false;
  await pass(60_000);
  expect(await readAll()).toEqual([0, 1, 2]);
});
