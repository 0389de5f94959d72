import { describe, expect, test } from 'vitest';
import { DataSketchesHyperLogLog } from '../src/compat/datasketches/index.ts';
import { PostgresHyperLogLog } from '../src/compat/postgres/index.ts';
import { RedisHyperLogLog } from '../src/compat/redis/index.ts';
import { HyperLogLog, intersection, type Joinable, jaccard, joint, UltraLogLog } from '../src/index.ts';
import { generator, keys } from './support.ts';

const of = (from: number, to: number, precision = 12): HyperLogLog => {
  const sketch = HyperLogLog.create({ precision });
  sketch.addMany(keys(from, to));
  return sketch;
};

test('small sets are counted one by one', () => {
  const found = joint(of(0, 30), of(20, 40));
  expect(found.both).toEqual({ estimate: 10, error: 0 });
  expect(found.onlyA).toEqual({ estimate: 20, error: 0 });
  expect(found.onlyB).toEqual({ estimate: 10, error: 0 });
  expect(found.jaccard).toEqual({ estimate: 0.25, error: 0 });
  const sparse = joint(of(0, 1000, 14), of(990, 1500, 14));
  expect(sparse.both.estimate).toBeCloseTo(10, 1);
  expect(sparse.both.error).toBeLessThan(0.1);
  expect(joint(of(0, 0), of(0, 0)).jaccard).toEqual({ estimate: 0, error: 0 });
  expect(intersection(of(0, 20), of(10, 300)).estimate).toBeCloseTo(10, 3);
});

test('identical sets overlap completely, and disjoint sets do not', () => {
  const a = of(0, 100_000);
  const same = joint(a, a.clone());
  expect(same.jaccard.estimate).toBeGreaterThan(0.999);
  expect(same.both.estimate).toBeCloseTo(a.estimate('improved'), -3);
  const apart = joint(a, of(100_000, 200_000));
  expect(apart.both.estimate).toBeLessThan(4 * apart.both.error);
  expect(apart.both.error).toBeLessThan(2000);
});

describe('reported errors match seeded trials', () => {
  test.each([
    [20_000, 20_000, 20_000],
    [50_000, 50_000, 2_000],
    [1_000, 50_000, 3_000],
    [300, 300, 300],
    [200_000, 50_000, 20_000],
  ])('only A %i, only B %i, both %i', { tags: 'extended' }, (onlyA, onlyB, both) => {
    const trials = 25;
    let [sum, squares, jaccards, expected] = [0, 0, 0, 0];
    let plain = 0;
    for (let trial = 0; trial < trials; trial++) {
      const random = generator(1000 + trial);
      const [a, b] = [
        HyperLogLog.create({ precision: 9, hash: 'other' }),
        HyperLogLog.create({ precision: 9, hash: 'other' }),
      ];
      for (let i = 0; i < onlyA; i++) a.addHash(random(), random());
      for (let i = 0; i < onlyB; i++) b.addHash(random(), random());
      for (let i = 0; i < both; i++) {
        const [low, high] = [random(), random()];
        a.addHash(low, high);
        b.addHash(low, high);
      }
      const found = joint(a, b);
      const z = (found.both.estimate - both) / found.both.error;
      sum += z;
      squares += z * z;
      jaccards += ((found.jaccard.estimate - both / (onlyA + onlyB + both)) / found.jaccard.error) ** 2;
      expected += found.both.error ** 2;
      plain += (a.estimate('improved') + b.estimate('improved') - a.clone().merge(b).estimate() - both) ** 2;
    }
    expect(Math.abs(sum / trials)).toBeLessThan(0.6);
    expect(Math.sqrt(squares / trials)).toBeGreaterThan(0.6);
    expect(Math.sqrt(squares / trials)).toBeLessThan(1.5);
    expect(Math.sqrt(jaccards / trials)).toBeLessThan(1.5);
    // Better than |A| + |B| − |A ∪ B|, whose errors add up.
    expect(expected).toBeLessThan(1.25 * plain);
  });

  test('a small set hidden by a much larger one has a non-zero error', { tags: 'extended' }, () => {
    const trials = 25;
    let [squares, jaccards] = [0, 0];
    for (let trial = 0; trial < trials; trial++) {
      const random = generator(2000 + trial);
      const [few, many] = [
        HyperLogLog.create({ precision: 8, hash: 'other' }),
        HyperLogLog.create({ precision: 8, hash: 'other' }),
      ];
      for (let i = 0; i < 100; i++) few.addHash(random(), random());
      for (let i = 0; i < 60_000; i++) many.addHash(random(), random());
      const { onlyA, jaccard: likeness } = joint(few, many);
      squares += ((onlyA.estimate - 100) / onlyA.error) ** 2;
      jaccards += (likeness.estimate / likeness.error) ** 2;
    }
    expect(Math.sqrt(squares / trials)).toBeLessThan(1.5);
    expect(Math.sqrt(jaccards / trials)).toBeLessThan(1.5);
  });
});

test('sketches are compared at the lower precision', () => {
  const found = joint(of(0, 60_000, 14), of(30_000, 90_000, 11));
  expect(Math.abs(found.both.estimate - 30_000)).toBeLessThan(4 * found.both.error);
});

test.each([
  ['Redis', () => RedisHyperLogLog.create()],
  ['PostgreSQL', () => PostgresHyperLogLog.create({ precision: 12 })],
  ['DataSketches', () => DataSketchesHyperLogLog.create({ precision: 12 })],
] as [string, () => Joinable & { addMany(k: string[]): number }][])(
  'sketches of %s have intersections too',
  (_, make) => {
    const [a, b] = [make(), make()];
    a.addMany(keys(0, 20_000));
    b.addMany(keys(15_000, 35_000));
    const found = joint(a, b);
    expect(Math.abs(found.both.estimate - 5000)).toBeLessThan(4 * found.both.error);
    expect(Math.abs(jaccard(a, b).estimate - 5 / 35)).toBeLessThan(0.05);
  },
);

test('sketches of different dialects are rejected', () => {
  expect(() => intersection(of(0, 5), RedisHyperLogLog.create())).toThrow(
    expect.objectContaining({ code: 'different-dialects' }),
  );
  expect(() => joint(of(0, 5), HyperLogLog.create({ hash: 'other' }))).toThrow(
    expect.objectContaining({ code: 'different-dialects' }),
  );
});

describe('of UltraLogLogs', () => {
  const ultra = (from: number, to: number, precision = 12): UltraLogLog => {
    const sketch = UltraLogLog.create({ precision });
    sketch.addMany(keys(from, to));
    return sketch;
  };

  test('one item in common is one item', () => {
    expect(intersection(ultra(0, 1), ultra(0, 1)).estimate).toBeCloseTo(1, 1);
  });

  test.each([
    [12, 12],
    [12, 20],
    [19, 20],
  ])('with precisions %i and %i, as of the HyperLogLogs of the same items', (one, other) => {
    const { both } = joint(ultra(0, 20_000, one), ultra(10_000, 30_000, other));
    expect(Math.abs(both.estimate - 10_000)).toBeLessThan(4 * both.error);
    const plain = HyperLogLog.create({ precision: 14 });
    plain.addMany(keys(10_000, 30_000));
    expect(Math.abs(intersection(ultra(0, 20_000, one), plain).estimate - 10_000)).toBeLessThan(4 * both.error + 500);
  });

  test('a value that is not a sketch throws a descriptive error', () => {
    expect(() => joint(undefined as never, ultra(0, 1))).toThrow('a must be a sketch, got undefined');
    expect(() => joint(ultra(0, 1), {} as never)).toThrow('b must be a sketch');
  });
});
