import { expect, test } from 'vitest';
import { virtualCluster } from './cluster.ts';

const address = { city: 'Paris' };
const nested = (depth: number, leaf: unknown) => Array.from({ length: depth }).reduce((inner) => [inner], leaf);

function circular(name: string) {
  const value = { name, self: {} };
  value.self = value;
  return value;
}

async function openSet() {
  const { member, run } = await virtualCluster({ members: ['n1'], n: 1, prefixes: { '': 'set' } });
  return { set: member('n1').getSet('k'), raw: member('n1').node.getSet('k'), run };
}

// biome-ignore format: one case per line
test.each([
  ['another order of keys', { a: 1, b: [{ c: 1, d: 2 }] }, { b: [{ d: 2, c: 1 }], a: 1 }],
  ['no prototype', { a: 1 }, Object.assign(Object.create(null), { a: 1 })],
  ['copies of a shared object', { to: address, from: address }, { to: { ...address }, from: { ...address } }],
  ['another order in a Set', new Set([{ a: 1 }, { b: 2 }]), new Set([{ b: 2 }, { a: 1 }])],
  ['another order in a Map', new Map([[1n, 'a'], [2n, 'b']]), new Map([[2n, 'b'], [1n, 'a']])],
  ['the same cycle', circular('a'), circular('a')],
  ['a depth of 490', nested(490, { a: 1, b: 2 }), nested(490, { b: 2, a: 1 })],
])('an equal element with %s is the same element', async (_, added, equal) => {
  const { set, run } = await openSet();
  await run(set.add(added));
  await run(set.remove(equal));
  expect((await run(set.get())).length).toBe(0);

  await run(Promise.all([set.add(added), set.add(equal)]));
  expect((await run(set.get())).length).toBe(1);
  await run(set.remove(equal));
  expect((await run(set.get())).length).toBe(0);
});

// biome-ignore format: one case per line
test.each([
  [[1, 2], [2, 1]],
  [{ a: 1, b: 2 }, { a: 2, b: 1 }],
  [{ a: 'b' }, { b: 'a' }],
  [{ a: 1 }, { a: '1' }],
  [[1], [1n]],
  [[0], [-0]],
  [[], {}],
  [{ a: 1 }, new Map([['a', 1]])],
  [new Map([[1, 1]]), new Map([[1, 2]])],
  [new Set([1]), new Set([2])],
  [new Date(1), new Date(2)],
  [Uint8Array.of(1, 2), Uint8Array.of(2, 1)],
  [circular('a'), circular('b')],
])('%o and %o are different elements', async (kept, removed) => {
  const { set, run } = await openSet();
  await run(Promise.all([set.add(kept), set.add(removed)]));
  expect(await run(set.get())).toHaveLength(2);
  await run(set.remove(removed));
  expect(await run(set.get())).toEqual([kept]);
});

test('an element keeps the order of its keys, and raw bytes in the set do not prevent its removal', async () => {
  const { set, raw, run } = await openSet();
  await run(set.add({ b: 1, a: 2 }));
  expect(JSON.stringify(await run(set.get()))).toBe('[{"b":1,"a":2}]');

  await run(raw.add(Uint8Array.of(0xff)));
  await run(set.remove({ a: 2, b: 1 }));
  expect((await run(raw.read())).elements).toEqual([Uint8Array.of(0xff)]);
});
