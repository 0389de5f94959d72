/** A release at format level 6 starts from the snapshots that the current code writes. */
import { newFolder } from '@dsys/machine-kit';
import { MemoryDisk, openMemory } from '@dsys/wal';
import { expect, test, vi } from 'vitest';
import { until } from './clusters-0.0.0-beta.js';
import { type Apis, freeAddresses, NO_TIMEOUT_MS } from './rolling-upgrade.js';
import type * as api from './service-api-0.6.0.js';

const COUNTER = { state: { count: 0 }, commands: { add: (state) => ++state.count } };
const DOWNGRADE_GUARD = 'service-identity.Infinity';

export function testSnapshots(apis: Apis<typeof api>): void {
  test.each(['replicateOnRaft', 'replicateOnPaxos'] as const)(
    '%s: both releases start after a crash at each step of replacing an unreadable snapshot',
    async (protocol) => {
      const members = { n1: (await freeAddresses()).n1 };
      const options = { ...COUNTER, name: 'counter', id: 'n1', members, create: 'if-all-empty', checkIntervalMs: 0 };
      const start = (api, storage) => api[protocol]({ ...options, storage, timeoutMs: NO_TIMEOUT_MS, log() {} });

      const disk = new MemoryDisk();
      const storage = openMemory(disk);
      const db = await start(apis.current, storage);

      // A new member writes its downgrade guard in the background. That write must not be among the recorded steps.
      await until(() => disk.snapshots.list().some(({ name }) => name === DOWNGRADE_GUARD));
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
}
