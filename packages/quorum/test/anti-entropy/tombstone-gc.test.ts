/** Tombstones are garbage-collected without resurrecting values. */
import { expect, test } from 'vitest';
import { Harness } from '../harness.ts';

const FIVE = { nodes: ['a', 'b', 'c', 'd', 'e'].map((id) => ({ id })) };
const QUICK = { tombstoneGcIntervalMs: 1_000 };

/** Writes a key and deletes it, on all replicas. */
function writeAndDelete(harness, id, key = 'x') {
  harness.write(id, key, 'one', { w: 3 });
  harness.write(id, key, null, { w: 3, context: harness.read(id, key).seen });
}
const isForgotten = (harness, key = 'x') => harness.copies(key).every((copy) => copy === null);

test('a collected key leaves nothing in memory or on disk', () => {
  const harness = new Harness(FIVE, QUICK);
  for (let i = 0; i < 30; i++) writeAndDelete(harness, 'a', `key ${i}`);
  harness.pass(5_000);
  for (const id of 'abcde') harness.restart(id);
  for (let i = 0; i < 30; i++) expect(isForgotten(harness, `key ${i}`)).toBe(true);
  expect(harness.write('b', 'key 3', 'two')).toBe('stored');
  for (const id of 'abcde') expect(harness.read(id, 'key 3').values).toEqual(['two']);
});

test('the log stays bounded under deletes in a large cluster', { tags: 'extended' }, () => {
  const nodes = Array.from({ length: 12 }, (_, i) => ({ id: `n${i}`, address: `n${i}.shop.example:7000` }));
  const compactAfterBytes = 20_000;
  const harness = new Harness({ nodes }, { ...QUICK, compactAfterBytes });
  const loggedBytes = ({ disk }) => disk.inspect().reduce((sum, { bytes }) => sum + bytes.length, 0);
  let most = 0;
  for (let i = 0; i < 100; i++) {
    writeAndDelete(harness, `n${i % 12}`, `key ${i}`);
    harness.pass(2_500);
    most = Math.max(most, ...[...harness.nodes.values()].map(loggedBytes));
  }
  expect(most).toBeLessThan(3 * compactAfterBytes);
});

test('the log stays bounded on a node that replicates none of the deleted keys', { tags: 'extended' }, () => {
  const harness = new Harness(FIVE, { ...QUICK, compactAfterBytes: 2_000 });
  const loggedBytes = ({ disk }) => disk.inspect().reduce((sum, { bytes }) => sum + bytes.length, 0);
  for (let i = 0; i < 100; i++) {
    writeAndDelete(harness, 'a');
    harness.pass(2_500);
  }
  expect(Math.max(...[...harness.nodes.values()].map(loggedBytes))).toBeLessThan(6_000);
});

test('a key that was rewritten after a delete is not collected', () => {
  const harness = new Harness({}, QUICK);
  writeAndDelete(harness, 'n1');
  harness.write('n2', 'x', 'two', { w: 3 });
  harness.pass(5_000);
  expect(harness.read('n1', 'x').values).toEqual(['two']);
});

test('no tombstone is collected while a node is down', () => {
  const harness = new Harness(FIVE, QUICK);
  writeAndDelete(harness, 'a');
  harness.partition(harness.home('x')[1]);
  harness.pass(5_000);
  expect(isForgotten(harness)).toBe(false);
  harness.heal();
  harness.pass(10_000);
  expect(isForgotten(harness)).toBe(true);
});
