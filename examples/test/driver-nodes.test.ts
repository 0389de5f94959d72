/** Tests complete ping counter nodes on `@dsys/core/driver` with the real clock. */
import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { StateMachine } from '@dsys/core';
import { Driver } from '@dsys/core/driver';
import { memoryNetwork } from '@dsys/transport';
import { MemoryDisk, openMemory, type Storage } from '@dsys/wal';
import { openLog } from '@dsys/wal/file';
import { describe, expect, test } from 'vitest';
import { PING_DEFAULTS, type PingWords, pingCounter } from '../advanced/ping-counter/protocol.ts';

const counter: StateMachine = {
  apply: (entries) => entries.map(() => new Uint8Array(0)),
  async *snapshot() {},
  async restore() {},
};

describe('three ping counter nodes', () => {
  const options = { ...PING_DEFAULTS, timeoutMs: 30, spreadMs: 30 };

  const startAll = async (storageOf: (id: string) => Storage | Promise<Storage>) => {
    const network = memoryNetwork({ delivery: setImmediate });
    const drivers = await Promise.all(
      options.nodes.map(async (id) =>
        Driver.start<PingWords>({
          protocol: pingCounter,
          options,
          id,
          transport: network.join(id),
          storage: await storageOf(id),
          stateMachine: counter,
        }),
      ),
    );
    /** Asks the nodes in turn, because two of them may have elected a leader before the third has started. */
    const ping = async (): Promise<number> => {
      for (let attempt = 0; ; attempt++) {
        const answer = await drivers[attempt % drivers.length]!.propose(new Uint8Array(0));
        if (answer.outcome === 'applied') return answer.index;
        await new Promise((resolve) => setImmediate(resolve));
      }
    };
    return { network, drivers, ping };
  };

  test('issue each number once with in-memory storage, across restarts', async () => {
    const disks = new Map(options.nodes.map((id) => [id, new MemoryDisk()]));
    const counted: number[] = [];
    for (let boot = 1; boot <= 3; boot++) {
      const { drivers, ping } = await startAll((id) => openMemory(disks.get(id)));
      for (let i = 0; i < 20; i++) counted.push(await ping());
      expect(drivers.map((driver) => driver.status().boot)).toEqual([boot, boot, boot]);
      await Promise.all(drivers.map((driver) => driver.close()));
    }
    expect(new Set(counted).size).toBe(60);
    expect(counted).toEqual([...counted].sort((a, b) => a - b));
  });

  test('count with file storage', { tags: 'extended' }, async () => {
    await using folder = await mkdtempDisposable(join(tmpdir(), 'driver-'));
    const counted: number[] = [];
    for (let boot = 1; boot <= 2; boot++) {
      const { drivers, ping } = await startAll((id) => openLog(join(folder.path, id), { segmentBytes: 64 * 1024 }));
      counted.push(...(await Promise.all(Array.from({ length: 20 }, ping))));
      await Promise.all(drivers.map((driver) => driver.close()));
    }
    expect(new Set(counted).size).toBe(40);
  });
});
