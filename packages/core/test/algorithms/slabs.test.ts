import { expect, test } from 'vitest';
import { Slabs } from '../../src/algorithms/slabs.ts';

/** Returns slabs with one record per length. The owners start at 1, and each record is filled with its owner. */
function filled(lengths) {
  const places = new Map();
  const slabs = new Slabs((owner, slab, offset) => places.set(owner, [slab, offset]));
  const add = (owner, length) => {
    slabs.allocate(owner, length);
    const [slab, offset] = places.get(owner);
    slabs.buffers[slab].fill(owner, offset, offset + length);
  };
  const free = (owner) => slabs.free(...places.get(owner), slabs.lengthAt(...places.get(owner)));
  for (const [i, length] of lengths.entries()) add(i + 1, length);
  return { slabs, places, add, free };
}

const bytesOf = ({ buffers }) => buffers.reduce((sum, buffer) => sum + (buffer?.length ?? 0), 0);

test('slabs shrink to twice the live bytes when scattered records are freed', () => {
  const { slabs, free } = filled(Array(10_000).fill(200));
  for (let owner = 1; owner <= 10_000; owner++) if (owner % 10 !== 0) free(owner);
  expect(bytesOf(slabs)).toBeLessThanOrEqual(2 * 1_000 * 206 + 65_536);
});

test('a few small records take only a small slab', () => {
  expect(bytesOf(filled([100, 100]).slabs)).toBe(1_024);
});

test('the length of a record is known from its place, and only a dedicated buffer is frozen from the start', () => {
  const lengths = [0, 300, 8_192, 8_193, 100_000];
  const { slabs, places } = filled(lengths);
  expect(Array.from(places.values(), (place) => slabs.lengthAt(...place))).toEqual(lengths);
  expect(Array.from(places.values(), ([slab]) => slabs.isFrozen(slab))).toEqual([false, false, false, true, true]);
});

test('frozen buffers keep their records after these are freed and other records are allocated', () => {
  const { slabs, places, add, free } = filled(Array(250).fill(2_000));
  const [buffers, before] = [slabs.freeze(), new Map(places)];
  for (const owner of before.keys()) free(owner);
  for (let i = 1; i <= 500; i++) add(256 * i, 2_000);
  for (const [owner, [slab, offset]] of before) expect(buffers[slab][offset]).toBe(owner);
  expect(slabs.isFrozen(places.get(256 * 500)[0])).toBe(false);
});
