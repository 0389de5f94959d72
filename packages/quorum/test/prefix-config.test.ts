/** A range of keys may have a number of copies of its own. */
import { memoryNetwork } from '@dsys/transport';
import { openMemory } from '@dsys/wal';
import { expect, test } from 'vitest';
import { QuorumNode } from '../src/driver/index.js';
import { ClusterConfigMismatch, quorum } from '../src/index.js';
import { Hand } from './harness.js';

const FIVE = ['n1', 'n2', 'n3', 'n4', 'n5'];
const nodes = FIVE.map((id) => ({ id }));
const prefixes = { 'cache/': { n: 1 }, 'cache/hot/': 'newest', 'lock/': { rule: 'linearizable', n: 5 } };
const COPIES = { 'cache/a': 1, 'cache/hot/a': 3, 'lock/a': 5, a: 3 };
const countsIn = (hand) =>
  Object.fromEntries(Object.keys(COPIES).map((key) => [key, hand.copies(key).filter((copy) => copy !== null).length]));

function filled(of = {}) {
  const hand = new Hand({ nodes, prefixes, ...of });
  for (const key of Object.keys(COPIES)) expect(hand.write('n1', key, 'one', { w: 0 })).toBe('stored');
  return hand;
}

test('each key has the copies of its longest prefix, also after replicas have compared their keys', () => {
  const hand = filled();
  hand.pass(60_000);
  expect(countsIn(hand)).toEqual(COPIES);
});

test('each key gets the copies of its range when nodes join, and all nodes keep it while there are fewer', () => {
  const hand = filled({ nodes: nodes.slice(0, 2) });
  expect(countsIn(hand)).toEqual({ 'cache/a': 1, 'cache/hot/a': 2, 'lock/a': 2, a: 2 });
  for (const id of FIVE.slice(2)) hand.join(id);
  const changed = hand.change('n1', FIVE);
  hand.pass(10_000);
  expect(changed()).toEqual({ outcome: 'changed' });
  expect(countsIn(hand)).toEqual(COPIES);
});

test('a linearizable key with five copies is written by any three nodes, and by no two', () => {
  const hand = filled();
  const home = hand.home('lock/a');
  hand.part(...home.slice(0, 2));
  expect(hand.write(home[0], 'lock/a', 'two', { w: 0 })).toBe(null);
  expect(hand.write(home[4], 'lock/a', 'three', { w: 0 })).toBe('stored');
});

test('a node does not leave where the only new home of a range with one copy is given up', () => {
  const hand = filled();
  hand.change('n2', ['n2', 'n3', 'n4', 'n5', 'n6']);
  hand.pass(1_000);
  expect(hand.change('n2', FIVE.slice(1), { lost: ['n6'] })()).toEqual({ outcome: 'other-change' });
});

test('a disk refuses other copies of a range, and takes the same ones in other words', () => {
  const hand = filled();
  const restartWith = (others) => {
    hand.protocol = quorum({ ...hand.of, prefixes: { ...prefixes, ...others } });
    hand.restart('n1');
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

test('R and W go up to the copies of the key’s range', async () => {
  const node = await bootstrap({ prefixes: { 'cache/': { n: 1 }, 'wide/': { n: 5 } } });
  await expect(node.get('cache/a', { r: 2 })).rejects.toThrow('r must be 1..1');
  await expect(node.put('wide/a', Uint8Array.of(1), { w: 6 })).rejects.toThrow('w must be 1..5');
  await node.close();
});

test.each([
  [{ n: 0 }, 'ranges["a"].n must be 1..32'],
  [{ n: '2' }, 'ranges["a"].n must be a number'],
  [{ n: 6 }, 'ranges["a"].n must be 1..5'],
  [{ rule: 'oldest' }, 'ranges["a"].rule must be siblings'],
  [{ copies: 2 }, 'ranges["a"] must be { rule?, n? }'],
  [null, 'ranges["a"] must be siblings'],
])('the range %j is refused', async (range, message) => {
  await expect(bootstrap({ prefixes: { a: range } })).rejects.toThrow(message);
});
