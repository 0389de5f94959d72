/** A replica whose storage has a lower `maxRecordBytes` than that of its peer. */
import { NodeCluster } from '@dsys/scenario-kit/manual-time';
import { memoryNetwork } from '@dsys/transport';
import { MemoryDisk, openMemory } from '@dsys/wal';
import { expect, onTestFinished, test } from 'vitest';
import { QuorumNode } from '../../src/driver/index.ts';

test('a replica logs dropped records once a minute, and stores them once its limit is raised', async () => {
  const cluster = new NodeCluster<QuorumNode>();
  onTestFinished(() => cluster.close());
  const [network, { clock }] = [memoryNetwork(), cluster];
  const lines: object[] = [];
  const log = (_: string, message: string, fields: object) => message.includes('maxRecordBytes') && lines.push(fields);
  const start = (id: string, how: 'bootstrap' | 'restart', disk: MemoryDisk, limits = {}) => {
    const storage = Object.create(openMemory(disk), limits);
    const nodes = [{ id: 'n1' }, { id: 'n2' }];
    const parts = { cluster: 'carts', nodes, n: 2, id, transport: network.join(id), storage, clock, log };
    return cluster.keep(parts, QuorumNode[how](parts));
  };

  const disk = new MemoryDisk();
  const large = await start('n1', 'bootstrap', new MemoryDisk());
  const small = await start('n2', 'bootstrap', disk, { maxRecordBytes: { value: 128 * 1_024 } });
  const put = (key: string, bytes: number) => cluster.during(large.put(key, new Uint8Array(bytes), { w: 2 }));

  expect(await put('fits', 1_000)).toEqual({ outcome: 'stored' });
  expect(lines).toEqual([]);

  for (const key of ['a', 'b', 'c']) await put(key, 150_000);
  expect(lines).toMatchObject([{ node: 'n2', from: 'n1', valueBytes: 150_000, since: 1 }]);

  clock.stall(60_000);
  await cluster.until(() => lines.length > 1, 'anti-entropy to offer the records again');
  expect(lines).toHaveLength(2);

  await cluster.stop(small);
  const raised = await start('n2', 'restart', disk);
  clock.stall(60_000);
  await cluster.until(() => [...raised.keys()].length === 4, 'all records');
  expect(lines).toHaveLength(2);
});
