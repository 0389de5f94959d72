import { packKeys, withHashKernel } from '@dsys/hash/batch';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { SpaceSaving } from '../src/index.ts';
import { holds } from './properties.ts';
import { Zipf } from './zipf.ts';

const encoder = new TextEncoder();
const keyOf = (rank: number): Uint8Array => encoder.encode(`page/${rank}`);
const distinctKeys = (count: number): Uint8Array[] => Array.from({ length: count }, (_, i) => keyOf(i));

/** Adds the keys to `top` as a packed batch and to a copy one by one, and expects the same list. */
function expectSameAsOneByOne(top: SpaceSaving, keys: readonly Uint8Array[]): void {
  const expected = top.clone();
  for (const key of keys) expected.add(key);
  const packed = packKeys(keys);
  expect(top.addMany(packed)).toBe(keys.length);
  packed.bytes.fill(0);
  expect(top.maxError).toBe(expected.maxError);
  expect(top.toJSON()).toEqual(expected.toJSON());
}

test('packed batches of any size give the same list as single keys, also between weighted keys', async () => {
  const step = fc.record({ length: fc.nat(150), rank: fc.nat(40), weight: fc.nat(30) });
  await holds(
    fc.property(
      fc.integer({ min: 1, max: 20 }),
      fc.nat(),
      fc.array(step, { maxLength: 4 }),
      (capacity, seed, steps) => {
        const top = SpaceSaving.create({ capacity });
        const zipf = new Zipf({ keys: 60, exponent: 0.8, seed });
        for (const { length, rank, weight } of steps) {
          const keys = Array.from({ length }, () => keyOf(zipf.next()));
          expectSameAsOneByOne(top, keys);
          top.add(keyOf(rank), weight);
        }
      },
    ),
    40,
  );
});

test('a batch of several thousand keys gives the same list as single keys', () => {
  expectSameAsOneByOne(SpaceSaving.create({ capacity: 300 }), distinctKeys(4500));
});

test('a batch is counted whole when one slot lags far behind the others', () => {
  const top = SpaceSaving.create({ capacity: 50 });
  for (let i = 1; i < 50; i++) top.add(`heavy/${i}`, 1e6);
  expectSameAsOneByOne(top, distinctKeys(2500));
});

test('a key that is too long is rejected, and the keys before it are counted', () => {
  const top = SpaceSaving.create({ capacity: 2 });
  const keys = packKeys([...'aaaaaaaab', 'x'.repeat(65_537), 'a']);
  expect(() => top.addMany(keys)).toThrow('at most 65536 bytes');
  expect(top.total).toBe(9);
  expect(top.top()).toMatchObject([
    { key: encoder.encode('a'), estimate: 8 },
    { key: encoder.encode('b'), estimate: 1 },
  ]);
});

test('a batch stops at the key that would overflow the total', () => {
  const top = SpaceSaving.create({ capacity: 2 });
  top.add('a', Number.MAX_SAFE_INTEGER - 3);
  expect(() => top.addMany(packKeys([...'bbbbbbbbbb']))).toThrow('must stay below 2^53');
  expect([top.total, top.count('b').estimate]).toEqual([Number.MAX_SAFE_INTEGER, 3]);
});

test('a batch with invalid offsets is rejected, and nothing is counted', () => {
  const top = SpaceSaving.create({ capacity: 1 });
  const keys = { bytes: new Uint8Array(8), offsets: Uint32Array.of(0, 1, 2, 3, 4, 5, 9) };
  expect(() => top.addMany(keys)).toThrow('non-decreasing offsets');
  expect([top.total, top.top()]).toEqual([0, []]);
});

/** Unlike a clone, the twin does not share the state after a batch, so it also checks the rebuilt table and heap. */
function expectSameAsTwin(capacity: number, rounds: number): void {
  const [top, twin] = [SpaceSaving.create({ capacity }), SpaceSaving.create({ capacity })];
  const zipf = new Zipf({ keys: 20 * capacity, exponent: 0.8, seed: capacity });
  const draw = (length: number): Uint8Array[] => Array.from({ length }, () => keyOf(zipf.next()));
  for (let round = 0; round < rounds; round++) {
    const [batch, singles] = [draw(5 * capacity), draw(capacity)];
    top.addMany(packKeys(batch));
    for (const key of singles) top.add(key);
    for (const key of [...batch, ...singles]) twin.add(key);
    expect(top.toJSON()).toEqual(twin.toJSON());
  }
}

test.each(['wasm', 'typescript'] as const)('single keys between batches evict the same keys, in %s', (kernel) => {
  for (const capacity of [64, 1, 31]) withHashKernel(kernel, () => expectSameAsTwin(capacity, 3));
});

test('large lists give the same results as with single keys', { tags: 'extended' }, () => {
  for (const capacity of [1_000, 16_384, 16_385, 70_000, 1_023]) expectSameAsTwin(capacity, 2);
});
