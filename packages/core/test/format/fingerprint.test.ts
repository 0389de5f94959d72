import { expect, test } from 'vitest';
import { byWrite, cached, context, labeled, node, nodes, omit, structural } from '../../src/format/fingerprint.ts';

const plain = (value: unknown, now = 0): string => structural({})(value, context(undefined, now));
const swap = (id: string): string => (id === 'n1' ? 'n2' : 'n1');

test('values that differ in any property have different fingerprints', () => {
  const values = [
    ...[{ a: 1 }, { b: 1 }, { a: '1' }, { a: null }, { a: '-' }, { a: 1, b: 1 }, { a: { a: 1 } }],
    ...[['a,b'], ['a', 'b'], ['b', 'a'], [1], Uint8Array.of(1), new Map([[1, 2]]), new Set([2, 1]), 2n ** 60n],
  ];
  expect(new Set(values.map((value) => plain(value))).size).toBe(values.length);
});

test('the order of properties is ignored', () => {
  expect(plain({ a: 1, b: 2 })).toBe(plain({ b: 2, a: 1 }));
});

test('a property whose name ends in At or AtMs is relative to now', () => {
  expect(plain({ retryAt: 15, wakeAtMs: 12 }, 10)).toBe(plain({ retryAt: 5, wakeAtMs: 2 }, 0));
  expect(plain({ retryAt: 15 }, 10)).not.toBe(plain({ retryAt: 15 }, 0));
});

test('rules apply at every depth, unless another function takes the inner values', () => {
  const [a, b] = [{ inner: { id: 1 } }, { inner: { id: 2 } }];
  const deep = structural({ id: omit });
  const shallow = structural({ id: omit }, structural({}));
  expect(deep(a, context())).toBe(deep(b, context()));
  expect(shallow(a, context())).not.toBe(shallow(b, context()));
});

test('node IDs are renamed and sorted by their new names, also in cached values', () => {
  const print = cached(structural({ leader: node, votes: nodes }));
  const state = { leader: 'n1', votes: ['n1', 'n2'] };
  expect(print(state, context())).not.toBe(print(state, context(swap)));
  expect(print(state, context(swap))).toBe(print({ ...state, leader: 'n2' }, context()));
});

test('write IDs are relative to the last write', () => {
  const print = (id: number, lastId: number) => byWrite(structural({ id: omit }))([{ id }], context(), { lastId });
  expect(print(1, 2)).toBe(print(8, 9));
  expect(print(1, 2)).not.toBe(print(2, 2));
});

test('a labeled fingerprint is readable, with the type first', () => {
  expect(labeled({})({ term: 2, type: 'vote', granted: true }, context())).toBe('{type:"vote" granted:true term:2}');
});
