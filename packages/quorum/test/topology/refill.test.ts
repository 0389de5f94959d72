import { memoryNetwork } from '@dsys/transport';
import { MemoryDisk, openMemory } from '@dsys/wal';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { QuorumNode } from '../../src/driver/index.ts';
import { isFilled } from '../../src/topology/own-disk.ts';
import { describeRefill } from '../../src/topology/pre-epoch-refill.ts';
import { Harness, PreEpochHarness } from '../harness.ts';

const IDS = ['n1', 'n2', 'n3'];
const KEYS = Array.from({ length: 200 }, (_, i) => `key/${i}`);

const RELEASES = [
  {
    release: 'the current release',
    Cluster: Harness,
    isRefilled: isFilled,
    messages: ['offer', 'lacks', 'move', 'progress'],
  },
  {
    release: 'format version 1',
    Cluster: PreEpochHarness,
    isRefilled: ({ refill }) => refill === null,
    messages: ['sums', 'keys', 'store'],
  },
];

describe.each(RELEASES)('in $release', ({ Cluster, isRefilled, messages }) => {
  function filledCluster(cluster = {}) {
    const harness = new Cluster(cluster);
    for (const key of KEYS) harness.write('n2', key, 'value', { w: 3 });
    return harness;
  }

  function replaceDisk(harness, id, disk = new MemoryDisk()) {
    if (harness.nodes.has(id)) harness.stop(id);
    harness.start(id, disk, { incarnation: 2 });
    harness.step(id, { type: 'timeout' });
  }

  const keyCount = (harness, id) => harness.state(id).tables.get(id).size;
  const untilRefilled = (harness, id) => harness.until(() => isRefilled(harness.state(id)));

  test('replacing every disk in turn loses no key and waits for no timer', { tags: 'extended' }, () => {
    const harness = filledCluster();
    for (const id of IDS) {
      replaceDisk(harness, id);
      untilRefilled(harness, id);
      expect(keyCount(harness, id)).toBe(KEYS.length);
    }
    expect(harness.now).toBe(0);
  });

  test('a node that restarts during its refill finishes the refill', () => {
    const harness = filledCluster();
    replaceDisk(harness, 'n1');
    harness.until(() => keyCount(harness, 'n1') >= 50);
    replaceDisk(harness, 'n1', harness.stop('n1'));
    expect(isRefilled(harness.state('n1'))).toBe(false);
    expect(keyCount(harness, 'n1')).toBeLessThan(KEYS.length);
    untilRefilled(harness, 'n1');
    expect(keyCount(harness, 'n1')).toBe(KEYS.length);
  });

  test('a refill waits for an unreachable peer, which may hold the only copy of a write', () => {
    const harness = filledCluster();
    harness.partition('n3');
    harness.write('n1', 'rare', 'value', { w: 2 });
    harness.partition('n2');
    replaceDisk(harness, 'n1');
    harness.pass(1_000);
    expect(isRefilled(harness.state('n1'))).toBe(false);
    if (Cluster === PreEpochHarness)
      expect(describeRefill(harness.state('n1'))).toContain('50% verified, 200 keys stored, waiting for n2');
    harness.heal();
    untilRefilled(harness, 'n1');
    expect(keyCount(harness, 'n1')).toBe(KEYS.length + 1);
  });

  test.each(messages)('a refill recovers from lost %s messages', (type) => {
    const harness = filledCluster();
    replaceDisk(harness, 'n1');
    let lost = 0;
    harness.until(() => {
      if (lost < 20) lost += harness.take({ type }).length;
      return isRefilled(harness.state('n1'));
    });
    expect(lost).toBeGreaterThanOrEqual(20);
    expect(keyCount(harness, 'n1')).toBe(KEYS.length);
  });

  test('a refill finishes when its unreachable peer is declared lost', () => {
    const harness = filledCluster({ nodes: [...IDS, 'n4'].map((id) => ({ id })) });
    harness.stop('n4');
    replaceDisk(harness, 'n1');
    harness.pass(1_000);
    expect(isRefilled(harness.state('n1'))).toBe(false);
    const change = harness.change('n2', IDS, { lost: ['n4'] });
    harness.pass(3_000);
    expect(change()).toEqual({ outcome: 'changed' });
    expect([isRefilled(harness.state('n1')), keyCount(harness, 'n1')]).toEqual([true, KEYS.length]);
  });
});

test('health() is ready after a first bootstrap without one node, but not during a refill', async () => {
  const network = memoryNetwork();
  const nodes = IDS.map((id) => ({ id }));
  const start = async (how, id, disk, incarnation) => {
    const parts = { transport: network.join(id), storage: openMemory(disk) };
    const node = await QuorumNode[how]({ cluster: 'refill', nodes, id, incarnation, ...parts });
    onTestFinished(() => node.close());
    return node;
  };
  const eventually = (check) => vi.waitFor(check, { timeout: 60_000, interval: 5 });
  const n1 = await start('bootstrap', 'n1', new MemoryDisk(), 1);
  const n2 = await start('bootstrap', 'n2', new MemoryDisk(), 1);
  await eventually(() => expect([n1.health().ready, n2.health().ready]).toEqual([true, true]));
  await n1.put('key', Uint8Array.of(1));
  await n1.close();

  const disk = new MemoryDisk();
  const waiting = { code: 'lagging', detail: expect.stringContaining('50% verified, 1 keys stored, waiting for n3') };
  const replaced = await start('bootstrap', 'n1', disk, 2);
  expect(replaced.health().ready).toBe(false);
  await eventually(() => expect(replaced.health()).toMatchObject({ ready: false, reasons: [waiting] }));
  await replaced.close();
  const restarted = await start('restart', 'n1', disk, 2);
  expect(restarted.health().ready).toBe(false);
  await start('bootstrap', 'n3', new MemoryDisk(), 1);
  await eventually(() => expect(restarted.health().ready).toBe(true));
});
