import { peekEnvelope } from '@dsys/codec';
import { codecLaws, insideEnvelope } from '@dsys/codec/testing';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { RotatingBloomFilter } from '../src/index.ts';
import { withPeriods } from './samples.ts';
import { fileOf, holds, keysOf } from './support.ts';

function filterAt(period: number | undefined, ...keys: string[]): RotatingBloomFilter {
  const filter = RotatingBloomFilter.forItems({ expected: 100, falsePositiveRate: 1e-5, generations: 3 });
  if (period !== undefined) filter.advanceTo(period);
  filter.addMany(keys);
  return filter;
}

const present = (filter: RotatingBloomFilter, ...keys: string[]): string[] => keys.filter((key) => filter.has(key));
const refusal = (code: string, text: string): unknown =>
  expect.objectContaining({ name: 'BloomError', code, message: expect.stringContaining(text) });

describe('advancing', () => {
  test('expires a key after `generations` periods, also in one large step', () => {
    const [stepped, jumped] = [filterAt(40, 'a'), filterAt(40, 'a')];
    stepped.advanceTo(42);
    stepped.advanceTo(42);
    expect(stepped.has('a')).toBe(true);
    stepped.advanceTo(43);
    jumped.advanceTo(Number.MAX_SAFE_INTEGER);
    expect([stepped.has('a'), jumped.has('a')]).toEqual([false, false]);
  });

  test('for the first time keeps the keys and their ages', () => {
    const filter = filterAt(undefined, 'old');
    filter.rotate();
    filter.add('young');
    expect(filter.newest).toBeUndefined();
    filter.advanceToAtLeast(1_000);
    expect(present(filter, 'old', 'young')).toEqual(['old', 'young']);
    filter.advanceToAtLeast(1_002);
    expect(present(filter, 'old', 'young')).toEqual(['young']);
  });

  test('backward throws in advanceTo, and is ignored by advanceToAtLeast', () => {
    const filter = filterAt(40, 'a');
    expect(() => filter.advanceTo(39)).toThrow(refusal('outside-window', 'newest period is 40, got 39'));
    filter.advanceToAtLeast(0);
    expect(filter.toBytes()).toEqual(filterAt(40, 'a').toBytes());
  });

  test('with rotate moves to the next period, and clear keeps it', () => {
    const filter = filterAt(0);
    filter.rotate();
    filter.clear();
    expect(filter.newest).toBe(1);
  });

  test.each([-1, 1.5, Number.NaN, 2 ** 53, '41'])('to %o throws and changes nothing', (value) => {
    const [filter, period] = [filterAt(40, 'a'), value as number];
    expect(() => filter.advanceTo(period)).toThrow('period must be');
    expect(() => filter.advanceToAtLeast(period)).toThrow('period must be');
    expect(() => new RotatingBloomFilter({ ...filter.toParts(), newest: period })).toThrow('newest must be');
    expect(filter.toBytes()).toEqual(filterAt(40, 'a').toBytes());
  });
});

describe('merging', () => {
  test('gives the filter of both streams, and leaves the other filter unchanged', async () => {
    const periods = fc.array(fc.nat(8), { minLength: 1, maxLength: 6 });
    const filled = (events: readonly (readonly [number, string])[]): RotatingBloomFilter => {
      const filter = filterAt(0);
      for (const [period, key] of [...events].sort(([a], [b]) => a - b)) {
        filter.advanceTo(period);
        filter.add(key);
      }
      return filter;
    };
    await holds(
      fc.property(periods, periods, (first, second) => {
        const ours = first.map((period, i) => [period, `a${i}`] as const);
        const theirs = second.map((period, i) => [period, `b${i}`] as const);
        const [a, b] = [filled(ours), filled(theirs)];
        a.advanceToAtLeast(Math.max(0, b.newest! - 1));
        expect(JSON.stringify([a.merge(b), b])).toBe(JSON.stringify([filled([...ours, ...theirs]), filled(theirs)]));
      }),
      60,
    );
  });

  test('between the advances of two instances does not keep a key alive', () => {
    const [a, b] = [filterAt(0, 'first'), filterAt(0)];
    for (let period = 1; period <= 3; period++) {
      expect(b.merge(a).has('first')).toBe(true);
      a.advanceToAtLeast(period);
      a.merge(b);
      b.merge(a);
      b.advanceToAtLeast(period);
    }
    expect([a.has('first'), b.has('first')]).toEqual([false, false]);
  });

  test.each([42, 1e12])('a filter at period %i into one at 40 throws, until that one is advanced', (period) => {
    const [ours, theirs] = [filterAt(40, 'a'), filterAt(period, 'b')];
    expect(() => ours.merge(theirs)).toThrow(refusal('outside-window', `at period ${period}, more than one ahead`));
    expect(ours.toBytes()).toEqual(filterAt(40, 'a').toBytes());
    ours.advanceTo(period);
    expect(ours.merge(theirs).has('b')).toBe(true);
  });

  test('filters with and without periods throws, until both have them', () => {
    const [timed, counted] = [filterAt(0, 'a'), filterAt(undefined, 'b')];
    expect(() => timed.merge(counted)).toThrow(refusal('unlike-filters', 'the other filter has no periods'));
    expect(() => counted.merge(timed)).toThrow(refusal('unlike-filters', 'this filter has no periods'));
    expect([present(timed, 'a', 'b'), present(counted, 'a', 'b')]).toEqual([['a'], ['b']]);
    counted.advanceTo(0);
    expect(present(timed.merge(counted), 'a', 'b')).toEqual(['a', 'b']);
  });

  test('a filter of another size does not advance this one', () => {
    const other = RotatingBloomFilter.forItems({ expected: 500, falsePositiveRate: 1e-5, generations: 3 });
    other.advanceTo(41);
    const filter = filterAt(40);
    expect(() => filter.merge(other)).toThrow(refusal('unlike-filters', 'bitCount'));
    expect(filter.newest).toBe(40);
  });
});

describe('format version 2', () => {
  const laws = codecLaws({
    encode: (filter: RotatingBloomFilter) => filter.toBytes(),
    decode: RotatingBloomFilter.fromBytes,
    samples: [withPeriods()],
    equal: (a, b) => JSON.stringify(a) === JSON.stringify(b),
    checksummed: true,
    inside: insideEnvelope,
  });
  for (const law of laws) test(law.name, () => void law.check());

  test('is written only by filters with periods', () => {
    const counted = RotatingBloomFilter.forItems({ expected: 100, falsePositiveRate: 0.01 });
    counted.rotate();
    expect([counted, filterAt(0)].map((filter) => peekEnvelope(filter.toBytes())!.version)).toEqual([1, 2]);
    expect(Object.keys(counted.clone().toParts())).toEqual(['generations']);
  });

  test('has a frozen sample that is reproduced bit for bit, and whose keys expire by period', () => {
    const bytes = fileOf('frozen/v2-rotating.bin');
    expect(withPeriods().toBytes()).toEqual(bytes);
    const filter = RotatingBloomFilter.fromBytes(bytes);
    expect([filter.newest, present(filter, ...keysOf(12))]).toEqual([29_000_002, keysOf(12)]);
    filter.advanceTo(29_000_004);
    expect(present(filter, ...keysOf(12))).toEqual(keysOf(4, 8));
  });

  test.each([0, Number.MAX_SAFE_INTEGER])('keeps the period %i in JSON, parts and clones', (period) => {
    const filter = filterAt(period, 'a');
    const json = JSON.parse(JSON.stringify(filter));
    for (const copy of [RotatingBloomFilter.fromJSON(json), new RotatingBloomFilter(filter.toParts()), filter.clone()])
      expect([copy.newest, copy.has('a')]).toEqual([period, true]);
  });
});

describe('followClock', () => {
  test('assigns the first period, advances to a later one, and ignores the previous one', () => {
    const filter = filterAt(undefined, 'a');
    const states = [40, 39, 42, 43].map((period) => {
      filter.followClock(period);
      return `${filter.newest} ${filter.has('a')}`;
    });
    expect(states).toEqual(['40 true', '40 true', '42 true', '43 false']);
  });

  test.each([42, 30_000_000])('returns from period %i with its keys, which then expire on time', (wrong) => {
    const filter = RotatingBloomFilter.fromBytes(filterAt(wrong, 'a').toBytes());
    filter.followClock(40);
    expect(filter.toBytes()).toEqual(filterAt(40, 'a').toBytes());
    filter.followClock(43);
    expect(filter.has('a')).toBe(false);
  });

  test.each([-1, 0.5, Number.NaN])('refuses period %s, and changes nothing', (period) => {
    const filter = filterAt(40);
    expect(() => filter.followClock(period)).toThrow('period must be');
    expect(filter.newest).toBe(40);
  });
});

test('a rotating filter refuses options that its format could not store', () => {
  const options = { expected: 100_000_000, falsePositiveRate: 0.01, generations: 255 };
  expect(() => RotatingBloomFilter.forItems(options)).toThrow(/generations must be at most 16, .*4 GiB.*255/);
});

test('a rotating filter refuses parts with only one generation', () => {
  const generations = filterAt(40).toParts().generations.slice(0, 1);
  expect(() => new RotatingBloomFilter({ generations })).toThrow('generations must be');
});
