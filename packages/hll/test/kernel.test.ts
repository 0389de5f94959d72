import { withHashKernel } from '@dsys/hash/batch';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { KERNEL } from '../src/hyperloglog/kernel.bytes.ts';
import { HyperLogLog } from '../src/index.ts';
import { generator } from './support.ts';

test('the embedded WebAssembly is small', () => {
  expect(Buffer.from(KERNEL, 'base64').length).toBeLessThan(1024);
});

/** Column keys from a seed. */
const column = (seed: number, count: number): BigUint64Array => {
  const next = generator(seed);
  return new BigUint64Array(Uint32Array.from({ length: 2 * count }, next).buffer);
};

describe('WebAssembly and TypeScript raise registers alike, martingale included', () => {
  test.each([4, 5, 8, 12, 14, 15, 16, 18])('at precision %i', { tags: 'extended' }, async (precision) => {
    const law = fc.property(
      fc.array(fc.integer({ min: 1, max: 9000 }), { minLength: 1, maxLength: 4 }),
      fc.nat(),
      fc.boolean(),
      (counts, seed, isMerged) => {
        const [wasm, plain] = [HyperLogLog.create({ precision }), HyperLogLog.create({ precision })];
        const other = HyperLogLog.create({ precision });
        other.addMany(column(seed + 1, 5000));
        const fill = (sketch: HyperLogLog): void => {
          if (isMerged) sketch.merge(other);
          for (const [i, count] of counts.entries()) sketch.addMany(column(seed + 2 + i, count));
        };
        fill(wasm);
        withHashKernel('typescript', () => fill(plain));
        // The martingale is in the bytes.
        expect(Buffer.compare(wasm.toBytes(), plain.toBytes())).toBe(0);
      },
    );
    await fc.assert(law, { numRuns: 15, seed: precision });
  });
});

test('a view is copied before a batch changes it', () => {
  const sketch = HyperLogLog.create({ precision: 10 });
  sketch.addMany(column(1, 3000));
  const bytes = sketch.toBytes();
  const before = bytes.slice();
  const view = HyperLogLog.fromBytes(bytes, { view: true });
  view.addMany(column(2, 3000));
  expect(bytes).toEqual(before);
  sketch.addMany(column(2, 3000));
  expect(view.toBytes()).toEqual(sketch.toBytes());
});
