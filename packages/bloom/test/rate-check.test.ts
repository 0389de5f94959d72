import { afterEach, expect, test, vi } from 'vitest';
import { realRate } from '../src/filter/rate-check.ts';
import { planBloomFilter } from '../src/filter/sizing.ts';

/** Loads the package again, because it warns only once. */
async function load() {
  vi.resetModules();
  return { ...(await import('../src/index.ts')), warn: vi.spyOn(console, 'warn').mockImplementation(() => {}) };
}

afterEach(() => vi.restoreAllMocks());

test('a tiny filter warns once, and the suggested parameters meet the rate', async () => {
  const { BloomFilter, warn } = await load();
  const options = { expected: 4, falsePositiveRate: 1e-5 };
  for (const falsePositiveRate of [0.1, 1e-3, 1e-6]) BloomFilter.forItems({ expected: 300, falsePositiveRate });
  expect(warn).not.toHaveBeenCalled();
  const absent = BigUint64Array.from({ length: 20_000 }, (_, i) => BigInt(i));
  function rateOf(create: () => InstanceType<typeof BloomFilter>): number {
    let positives = 0;
    for (let round = 0; round < 50; round++) {
      const filter = create();
      for (let i = 0; i < options.expected; i++) filter.add(`${round}:${i}`);
      for (const answer of filter.hasMany(absent)) positives += answer;
    }
    return positives / 50 / absent.length;
  }
  expect(rateOf(() => BloomFilter.forItems(options))).toBeGreaterThan(2e-5);
  expect(warn.mock.calls).toEqual([[expect.stringContaining('bitCount: 256, hashCount: 17')]]);
  expect(rateOf(() => BloomFilter.create({ layout: 'classic', bitCount: 256, hashCount: 17 }))).toBeLessThan(1e-5);
});

test.each(['counterCount', 'raise expected', 'raise initialCapacity'])(
  'another tiny filter suggests "%s"',
  async (remedy) => {
    const { CountingBloomFilter, RotatingBloomFilter, ScalableBloomFilter, warn } = await load();
    const options = { expected: 3, falsePositiveRate: 1e-8 };
    if (remedy === 'counterCount') CountingBloomFilter.forItems(options);
    else if (remedy === 'raise expected') RotatingBloomFilter.forItems(options);
    else ScalableBloomFilter.create({ initialCapacity: 3, falsePositiveRate: 1e-8 }).add('a');
    expect(warn.mock.calls).toEqual([[expect.stringContaining(remedy)]]);
  },
);

test('a classic filter above 2^31 bits is estimated to miss its rate, and one of 2^32 bits to meet it', () => {
  const plan = planBloomFilter({ expected: 150e6, falsePositiveRate: 1e-4 });
  expect(realRate(plan, 150e6)).toBeGreaterThan(1.5e-4);
  expect(realRate({ ...plan, bitCount: 2 ** 32 }, 150e6)).toBeLessThan(1e-4);
});
