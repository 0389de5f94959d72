/** Replication factors per key prefix. */
import { memoryNetwork } from '@dsys/transport';
import { openMemory } from '@dsys/wal';
import { expect, test } from 'vitest';
import { QuorumNode } from '../../src/driver/index.ts';
import { ClusterConfigMismatch, quorum } from '../../src/index.ts';
import { Harness, PreEpochHarness } from '../harness.ts';

const FIVE = ['n1', 'n2', 'n3', 'n4', 'n5'];
const nodes = FIVE.map((id) => ({ id }));
const prefixes = { 'cache/': { n: 1 }, 'cache/hot/': 'newest', 'lock/': { rule: 'linearizable', n: 5 } };
const COPIES = { 'cache/a': 1, 'cache/hot/a': 3, 'lock/a': 5, a: 3 };
const countsIn = (harness) =>
  Object.fromEntries(
    Object.keys(COPIES).map((key) => [key, harness.copies(key).filter((copy) => copy !== null).length]),
  );

function filled(of = {}, Cluster = Harness) {
  const harness = new Cluster({ nodes, prefixes, ...of });
  for (const key of Object.keys(COPIES)) expect(harness.write('n1', key, 'one', { w: 0 })).toBe('stored');
  return harness;
}

test('each key has the replication factor of its longest prefix, also after anti-entropy', () => {
  const harness = filled();
  harness.pass(60_000);
  expect(countsIn(harness)).toEqual(COPIES);
});

test('keys are on all nodes in a small cluster, and reach their replication factor as nodes join', () => {
  const harness = filled({ nodes: nodes.slice(0, 2) });
  expect(countsIn(harness)).toEqual({ 'cache/a': 1, 'cache/hot/a': 2, 'lock/a': 2, a: 2 });
  for (const id of FIVE.slice(2)) harness.join(id);
  const changed = harness.change('n1', FIVE);
  harness.pass(10_000);
  expect(changed()).toEqual({ outcome: 'changed' });
  expect(countsIn(harness)).toEqual(COPIES);
});

test('a linearizable key with five replicas can be written by any three nodes, but not by two', () => {
  const harness = filled();
  const home = harness.home('lock/a');
  harness.partition(...home.slice(0, 2));
  expect(harness.write(home[0], 'lock/a', 'two', { w: 0 })).toBe(null);
  expect(harness.write(home[4], 'lock/a', 'three', { w: 0 })).toBe('stored');
});

test('every key keeps its replication factor if a joining node is lost while another node leaves', () => {
  const harness = filled();
  harness.change('n2', ['n2', 'n3', 'n4', 'n5', 'n6']);
  harness.pass(1_000);
  const changed = harness.change('n2', FIVE.slice(1), { lost: ['n6'] });
  harness.pass(3_000);
  expect([changed(), countsIn(harness)]).toEqual([{ outcome: 'changed' }, { ...COPIES, 'lock/a': 4 }]);
});

test('in format version 1, a node does not leave if the only new replica of a prefix with n = 1 is lost', () => {
  const harness = filled({}, PreEpochHarness);
  harness.change('n2', ['n2', 'n3', 'n4', 'n5', 'n6']);
  harness.pass(1_000);
  expect(harness.change('n2', FIVE.slice(1), { lost: ['n6'] })()).toEqual({ outcome: 'other-change' });
});

test('a restart rejects a different n for a prefix, and accepts an equivalent configuration', () => {
  const harness = filled();
  const restartWith = (others) => {
    harness.protocol = quorum({ ...harness.of, prefixes: { ...prefixes, ...others } });
    harness.restart('n1');
  };
  restartWith({ 'cache/': { rule: 'siblings', n: 1 }, 'cache/hot/': { rule: 'newest', n: 3 } });
  expect(() => restartWith({ 'cache/': { n: 2 } })).toThrow(ClusterConfigMismatch);
});

const bootstrap = (more) =>
  QuorumNode.bootstrap({
    cluster: 'ranges',
    nodes,
    id: 'n1',
    transport: memoryNetwork().join('n1'),
    storage: openMemory(),
    ...more,
  });

test('R and W are bounded by the replication factor of the prefix', async () => {
  const node = await bootstrap({ prefixes: { 'cache/': { n: 1 }, 'wide/': { n: 5 } } });
  await expect(node.get('cache/a', { r: 2 })).rejects.toThrow('r must be 1..1');
  await expect(node.put('wide/a', Uint8Array.of(1), { w: 6 })).rejects.toThrow('w must be 1..5');
  await node.close();
});

test.each([
  [{ n: 0 }, 'prefixes["a"].n must be 1..32'],
  [{ n: '2' }, 'prefixes["a"].n must be a number'],
  [{ n: 6 }, 'prefixes["a"].n must be 1..5'],
  [{ rule: 'oldest' }, 'prefixes["a"].rule must be siblings'],
  [{ copies: 2 }, 'prefixes["a"]: unknown option "copies"'],
  [null, 'prefixes["a"] must be siblings'],
])('the prefix configuration %j is rejected', async (range, message) => {
  await expect(bootstrap({ prefixes: { a: range } })).rejects.toThrow(message);
});
