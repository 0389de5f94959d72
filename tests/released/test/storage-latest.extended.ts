/** The latest release and the current code use each other's directories. */

import { newFolder } from '@dsys/machine-kit';
import { MemoryDisk, openMemory } from '@dsys/wal';
import { expect, onTestFinished, test, vi } from 'vitest';
import { freeAddresses } from './addresses.ts';
import { apis } from './apis.ts';
import { NO_TIMEOUT_MS, until } from './clusters-0.0.0-beta.ts';
import { RELEASED_LEVEL } from './releases.ts';
import { createLog } from './rolling-upgrade.ts';

const COUNTER = { state: { count: 0 }, commands: { add: (state) => ++state.count } };

const HELD = { maxFormatLevel: RELEASED_LEVEL };

const REPLICATE_NAMES = ['replicateOnRaft', 'replicateOnPaxos'] as const;

test.each(REPLICATE_NAMES)('%s: the release reads a new directory without help from peers', async (protocol) => {
  const [dir, members] = [newFolder('released-rollback-'), await freeAddresses(['n1'])];
  const options = { ...COUNTER, name: 'counter', id: 'n1', dir, members, create: 'if-all-empty', log() {} };
  await createLog('current', dir);

  for (const [i, version] of (['current', 'released', 'current'] as const).entries()) {
    const db = await apis[version][protocol]({ ...options, ...HELD, timeoutMs: NO_TIMEOUT_MS });
    onTestFinished(() => db.close());

    // One call is in a snapshot, and one in the log.
    await db.call.add();
    await db.snapshot();
    expect(await db.call.add(), version).toBe(2 * (i + 1));
    await db.close();
  }
});

test.each([
  ['released', 'current'],
  ['current', 'released'],
] as const)('a directory that the %s code has open is refused by the %s code', async (holder, other) => {
  const folder = newFolder('released-lock-');
  await createLog(holder, folder);

  const log = await apis[holder].openLog(folder);
  await expect(apis[other].openLog(folder)).rejects.toThrow(/in use|is open/);
  await log.close();

  await (await apis[other].openLog(folder)).close();
});

test.each(REPLICATE_NAMES)(
  '%s: both releases start after a crash at each step of replacing an unreadable snapshot',
  async (protocol) => {
    const members = { n1: (await freeAddresses()).n1 };
    const options = { ...COUNTER, name: 'counter', id: 'n1', members, create: 'if-all-empty', checkIntervalMs: 0 };
    const start = (api, storage) => api[protocol]({ ...options, ...HELD, storage, timeoutMs: NO_TIMEOUT_MS, log() {} });

    const disk = new MemoryDisk();
    const storage = openMemory(disk);
    const db = await start(apis.current, storage);
    await db.call.add();
    const { index } = await db.snapshot();

    const crashed: MemoryDisk[] = [];
    const steps = [
      [disk.snapshots, 'finish'],
      [disk, 'flush'],
      [disk, 'flushed'],
      [disk.snapshots, 'remove'],
    ] as const;
    for (const [target, name] of steps) {
      const step = target[name].bind(target);
      vi.spyOn(target, name).mockImplementation((...args) => {
        const result = step(...args);
        crashed.push(disk.clone());
        return result;
      });
    }

    // The file stays intact, so that the member can also start from it.
    vi.spyOn(storage.snapshots, 'read').mockImplementationOnce(() => {
      throw new Error('EIO');
    });
    await expect(db.node.backup()).rejects.toThrow('EIO');
    await until(() => disk.snapshots.remove.mock.calls.length > 0);
    expect([db.node.status().snapshotIndex, crashed.length]).toEqual([index, 6]);
    vi.restoreAllMocks();
    await db.close();

    for (const image of crashed) {
      image.crash();
      for (const api of [apis.released, apis.current]) {
        const restarted = await start(api, openMemory(image.clone()));
        expect(await restarted.call.add().finally(() => restarted.close())).toBe(2);
      }
    }
  },
);

test('the release reads a snapshot file that took several writes', async () => {
  const folder = newFolder('released-snapshot-');
  const bytes = Buffer.alloc(3_500_000, 'a pattern of 21 bytes');
  const log = await apis.current.openLog(folder);
  const writer = await log.snapshots.create('a');
  for (let at = 0; at < bytes.length; at += 300_001) await writer.write(bytes.subarray(at, at + 300_001));
  await writer.finish();
  await log.close();

  const reopened = await apis.released.openLog(folder);
  const chunks: Uint8Array[] = [];
  for await (const chunk of reopened.snapshots.read('a')) chunks.push(chunk);
  await reopened.close();
  expect(Buffer.concat(chunks).equals(bytes)).toBe(true);
});
