/** Deferred keys produce the same hashes in the same order, and each receiver receives only its own. */
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { deferKey, flushKeys, type HashKernel, withHashKernel } from '../../src/batch/index.ts';
import { xxh64 } from '../../src/index.ts';

/** Takes hashes, and lists them. */
class Taker {
  readonly hashes: bigint[] = [];
  readonly batches: number[] = [];

  /** Defers the key, or hashes it immediately if deferral is suspended. */
  add(key: string): void {
    if (deferKey(this, key)) return;
    flushKeys(this);
    this.hashes.push(xxh64(key));
  }

  takeHashes(lanes: Uint32Array, count: number): void {
    this.batches.push(count);
    for (let i = 0; i < count; i++) this.hashes.push((BigInt(lanes[2 * i + 1]!) << 32n) | BigInt(lanes[2 * i]!));
  }

  settled(): bigint[] {
    flushKeys(this);
    return this.hashes;
  }
}

const manyKeys = (count: number): string[] => Array.from({ length: count }, (_, i) => `key:${i}`);

const kernels: HashKernel[] = ['wasm', 'typescript'];

describe.each(kernels)('with %s', (kernel) => {
  test('interleaved takers each receive their own hashes, in order', { tags: 'extended' }, async () => {
    const key = fc.oneof(
      fc.string({ maxLength: 40 }),
      fc.string({ unit: 'binary', maxLength: 20 }),
      // Halves of surrogate pairs, which are another character where two meet.
      fc.constantFrom('', '\ud83d', '\ude00', 'x'.repeat(128), 'x'.repeat(129), 'ä'.repeat(128), 'y'.repeat(70_000)),
    );
    const step = fc.record({
      receiver: fc.nat(2),
      keys: fc.oneof(fc.array(key, { maxLength: 8 }), fc.integer({ min: 900, max: 1100 }).map(manyKeys)),
      asks: fc.boolean(),
    });
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 12 }), (steps) =>
        withHashKernel(kernel, () => {
          const takers = [new Taker(), new Taker(), new Taker()];
          const expected: bigint[][] = [[], [], []];
          for (const { receiver, keys, asks } of steps) {
            for (const one of keys) {
              takers[receiver]!.add(one);
              expected[receiver]!.push(xxh64(one));
            }
            if (asks) expect(takers[receiver]!.settled()).toEqual(expected[receiver]);
          }
          expect(takers.map((receiver) => receiver.settled())).toEqual(expected);
        }),
      ),
      { numRuns: 12, seed: 20261124 },
    );
  });
});

test('at most 1,024 keys and 32,768 code units are buffered', () => {
  const many = new Taker();
  for (let i = 0; i < 2100; i++) many.add(`key:${i}`);
  expect(many.batches).toEqual([1024, 1024]);
  expect(many.settled().length).toBe(2100);
  const long = new Taker();
  for (let i = 0; i < 600; i++) long.add('x'.repeat(128));
  expect(Math.max(...long.batches) * 128).toBeLessThanOrEqual(32_768);
  expect(long.settled().length).toBe(600);
});

test('a key of more than 128 code units is not deferred, and earlier keys are flushed first', () => {
  const receiver = new Taker();
  receiver.add('a');
  receiver.add('b'.repeat(129));
  expect(receiver.hashes).toEqual([xxh64('a'), xxh64('b'.repeat(129))]);
});

test('a new receiver flushes the previous receiver’s keys', () => {
  const [one, other] = [new Taker(), new Taker()];
  for (let i = 0; i < 10; i++) one.add(`${i}`);
  expect(one.hashes).toEqual([]);
  other.add('x');
  expect(one.hashes.length).toBe(10);
  expect(other.settled()).toEqual([xxh64('x')]);
});

test('deferral is temporarily suspended if takers alternate on every key', () => {
  const [one, other] = [new Taker(), new Taker()];
  for (let i = 0; i < 100; i++) for (const receiver of [one, other]) receiver.add(`${i}`);
  // Eight turns of one key; all others were hashed at once.
  expect(one.batches.length + other.batches.length).toBeLessThan(12);
  for (let i = 0; i < 2000; i++) one.add(`${i}`);
  expect(Math.max(...one.batches)).toBe(1024);
  expect(one.settled().length).toBe(2100);
  expect(other.settled().length).toBe(100);
});

test('keys keep their hashes and order if the caller yields after short and long runs', async () => {
  const receiver = new Taker();
  const added: string[] = [];
  for (const count of [300, 1, 31, 33, 9000, 5, 1100]) {
    for (const key of manyKeys(count)) receiver.add(key);
    added.push(...manyKeys(count));
    await Promise.resolve();
  }
  expect(receiver.settled().join()).toBe(added.map((key) => xxh64(key)).join());
  expect(Math.max(...receiver.batches)).toBe(1024);
});
