import { memoryNetwork } from '@dsys/transport';
import { MemoryDisk, openMemory } from '@dsys/wal';
import { expect, onTestFinished, test, vi } from 'vitest';
import { QuorumNode } from '../src/driver/index.js';
import { quorumWithRefill } from '../src/protocol.js';
import { describeRefill, isRefilling } from '../src/refill.js';
import { Hand } from './harness.js';

const IDS = ['n1', 'n2', 'n3'];
const KEYS = Array.from({ length: 200 }, (_, i) => `key/${i}`);

function filledCluster(cluster = {}) {
  const hand = new Hand(cluster);
  for (const key of KEYS) hand.write('n2', key, 'value', { w: 3 });
  return hand;
}

/** Starts the node as `QuorumNode` does. */
function replaceDisk(hand, id, disk = new MemoryDisk()) {
  if (hand.nodes.has(id)) hand.stop(id);
  hand.releases.set(id, quorumWithRefill(hand.of));
  hand.start(id, disk, { incarnation: 2 });
  hand.step(id, { type: 'timeout' });
}

const keyCount = (hand, id) => hand.state(id).shelves.get(id).size;
const untilRefilled = (hand, id) => hand.until(() => hand.state(id).refill === null);

test('replacing every disk in turn loses no key and waits for no timer', () => {
  const hand = filledCluster();
  for (const id of IDS) {
    replaceDisk(hand, id);
    untilRefilled(hand, id);
    expect(keyCount(hand, id)).toBe(KEYS.length);
  }
  expect(hand.now).toBe(0);
});

test('a node that restarts during its refill finishes the refill', () => {
  const hand = filledCluster();
  replaceDisk(hand, 'n1');
  hand.until(() => keyCount(hand, 'n1') >= 50);
  replaceDisk(hand, 'n1', hand.stop('n1'));
  expect(isRefilling(hand.state('n1'))).toBe(true);
  expect(keyCount(hand, 'n1')).toBeLessThan(KEYS.length);
  untilRefilled(hand, 'n1');
  expect(keyCount(hand, 'n1')).toBe(KEYS.length);
});

test('a refill waits for an unreachable peer, which may hold the only copy of a write', () => {
  const hand = filledCluster();
  hand.part('n3');
  hand.write('n1', 'rare', 'value', { w: 2 });
  hand.part('n2');
  replaceDisk(hand, 'n1');
  hand.pass(1_000);
  expect(describeRefill(hand.state('n1'))).toContain('50% verified, 200 keys stored, waiting for n2');
  hand.heal();
  untilRefilled(hand, 'n1');
  expect(keyCount(hand, 'n1')).toBe(KEYS.length + 1);
});

test.each(['sums', 'keys', 'store'])('a refill recovers from lost %s messages', (type) => {
  const hand = filledCluster();
  replaceDisk(hand, 'n1');
  let lost = 0;
  hand.until(() => {
    if (lost < 20) lost += hand.take({ type }).length;
    return hand.state('n1').refill === null;
  });
  expect(lost).toBeGreaterThanOrEqual(20);
  expect(keyCount(hand, 'n1')).toBe(KEYS.length);
});

test('a refill finishes when its unreachable peer is declared lost', () => {
  const hand = filledCluster({ nodes: [...IDS, 'n4'].map((id) => ({ id })) });
  hand.stop('n4');
  replaceDisk(hand, 'n1');
  hand.pass(1_000);
  expect(isRefilling(hand.state('n1'))).toBe(true);
  const change = hand.change('n2', IDS, { lost: ['n4'] });
  hand.pass(3_000);
  expect(change()).toEqual({ outcome: 'changed' });
  expect([hand.state('n1').refill, keyCount(hand, 'n1')]).toEqual([null, KEYS.length]);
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
  expect([n1.health().ready, n2.health().ready]).toEqual([true, true]);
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
