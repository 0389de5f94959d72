/** Deleted keys are forgotten, and nothing brings their values back. */
import { expect, test } from 'vitest';
import { Hand } from './harness.js';

const FIVE = { nodes: ['a', 'b', 'c', 'd', 'e'].map((id) => ({ id })) };
const QUICK = { tombstoneGcIntervalMs: 1_000 };

/** Writes a key and deletes it, on all replicas. */
function writeAndDelete(hand, id, key = 'x') {
  hand.write(id, key, 'one', { w: 3 });
  hand.write(id, key, null, { w: 3, context: hand.read(id, key).seen });
}
const isForgotten = (hand, key = 'x') => hand.copies(key).every((copy) => copy === null);

test('a deleted key leaves nothing behind, neither in memory nor on disk', () => {
  const hand = new Hand(FIVE, QUICK);
  for (let i = 0; i < 30; i++) writeAndDelete(hand, 'a', `key ${i}`);
  hand.pass(5_000);
  for (const id of 'abcde') hand.restart(id);
  for (let i = 0; i < 30; i++) expect(isForgotten(hand, `key ${i}`)).toBe(true);
  expect(hand.write('b', 'key 3', 'two')).toBe('stored');
  for (const id of 'abcde') expect(hand.read(id, 'key 3').values).toEqual(['two']);
});

test('a log grows no further than it may where keys are deleted, and there are many nodes', () => {
  const nodes = Array.from({ length: 12 }, (_, i) => ({ id: `n${i}`, address: `n${i}.shop.example:7000` }));
  const compactAfterBytes = 20_000;
  const hand = new Hand({ nodes }, { ...QUICK, compactAfterBytes });
  const loggedBytes = ({ disk }) => disk.inspect().reduce((sum, { bytes }) => sum + bytes.length, 0);
  let most = 0;
  for (let i = 0; i < 100; i++) {
    writeAndDelete(hand, `n${i % 12}`, `key ${i}`);
    hand.pass(2_500);
    most = Math.max(most, ...[...hand.nodes.values()].map(loggedBytes));
  }
  expect(most).toBeLessThan(3 * compactAfterBytes);
});

test('nor does that of a node which none of these keys has as its home', () => {
  const hand = new Hand(FIVE, { ...QUICK, compactAfterBytes: 2_000 });
  const loggedBytes = ({ disk }) => disk.inspect().reduce((sum, { bytes }) => sum + bytes.length, 0);
  for (let i = 0; i < 100; i++) {
    writeAndDelete(hand, 'a');
    hand.pass(2_500);
  }
  expect(Math.max(...[...hand.nodes.values()].map(loggedBytes))).toBeLessThan(6_000);
});

test('a key that was written again stays', () => {
  const hand = new Hand({}, QUICK);
  writeAndDelete(hand, 'n1');
  hand.write('n2', 'x', 'two', { w: 3 });
  hand.pass(5_000);
  expect(hand.read('n1', 'x').values).toEqual(['two']);
});

test('while a node is away, nothing is forgotten', () => {
  const hand = new Hand(FIVE, QUICK);
  writeAndDelete(hand, 'a');
  hand.part(hand.home('x')[1]);
  hand.pass(5_000);
  expect(isForgotten(hand)).toBe(false);
  hand.heal();
  hand.pass(10_000);
  expect(isForgotten(hand)).toBe(true);
});
