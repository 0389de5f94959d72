import { memoryNetwork } from '@dsys/transport';
import { MemoryDisk, openMemory } from '@dsys/wal';
import { expect, onTestFinished, test } from 'vitest';
import { QuorumNode } from '../../src/driver/index.ts';
import { virtualCluster } from '../service/cluster.ts';
import { scenario } from '../service/scenario.ts';

const VALUE = Uint8Array.of(1);

async function start(options = {}, how = 'bootstrap', disk = new MemoryDisk()) {
  const parts = { id: 'n1', transport: memoryNetwork().join('n1'), storage: openMemory(disk) };
  const node = await QuorumNode[how]({ cluster: 'c', nodes: [{ id: 'n1' }], ...parts, ...options });
  onTestFinished(() => node.close());
  return node;
}

test.each([
  ['ranges', { ranges: { 'lock/': 'linearizable' } }, 'prefixes'],
  ['replicationFactor', { replicationFactor: 1 }, 'n'],
  ['zones', { nodes: [{ id: 'n1', zones: 'east' }] }, 'zone'],
])(
  'a node with the unknown option %s writes nothing, and the error names the right one',
  async (option, given, name) => {
    const disk = new MemoryDisk();
    const message = expect.stringContaining(`Did you mean "${name}"?`);
    await expect(start(given, 'bootstrap', disk)).rejects.toMatchObject({ code: 'bad-option', option, message });
    expect(disk.load().records).toEqual([]);
  },
);

test('a write with an unknown option has no effect', async () => {
  const node = await start();
  await expect(node.put('a', VALUE, { writeQuorum: 1 })).rejects.toThrow('Did you mean "w"?');
  expect((await node.get('a')).values).toEqual([]);
});

test('a member with an unknown limit fails before it waits for its peers', async () => {
  const s = scenario();
  const started = s.start('n1', ['n1', 'n2'], { nodeOptions: { limits: { outstandng: 1 } } });
  await expect(s.run(started)).rejects.toThrow('Did you mean "outstanding"?');
});

test("a test cluster's restart with an unknown option leaves the node running", async () => {
  const { cluster, run } = await virtualCluster();
  await expect(run(cluster.restart('n1', { prefix: {} }))).rejects.toThrow('Did you mean "prefixes"?');
  expect(cluster.member('n1').health().ready).toBe(true);
});

test('storage that was written with the rule newest restarts with last-write-wins', async () => {
  const disk = new MemoryDisk();
  const before = await start({ prefixes: { a: 'newest', b: { rule: 'newest' } } }, 'bootstrap', disk);
  await before.put('a', VALUE);
  await before.close();
  const after = await start({ prefixes: { a: 'last-write-wins', b: { rule: 'last-write-wins' } } }, 'restart', disk);
  expect((await after.get('a')).values).toEqual([VALUE]);
});
