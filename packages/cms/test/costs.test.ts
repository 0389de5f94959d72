/** Calls that must not grow with the whole structure, and that give the same results as the slow way. */
import * as fc from 'fast-check';
import { afterEach, describe, expect, test, vi } from 'vitest';
import { CountMinTopK, SpaceSaving, WindowedCountMin } from '../src/index.ts';
import { anyStream, holds } from './properties.ts';

afterEach(() => void vi.restoreAllMocks());

describe('top(n)', () => {
  test('sorts a small part of 5,000 tracked keys for n = 10', () => {
    const pages = SpaceSaving.create({ capacity: 5_000 });
    for (let i = 0; i < 5_000; i++) pages.add(`/page/${i}`, 1 + ((i * i) % 97));
    const { sort } = Array.prototype;
    let sorted = 0;
    vi.spyOn(Array.prototype, 'sort').mockImplementation(function (this: unknown[], compare) {
      sorted += this.length;
      return sort.call(this, compare);
    });
    pages.top(10);
    expect(sorted).toBeLessThan(500);
  });

  // The counts are small, so that many of them tie.
  const isPrefixOfAll = fc.property(anyStream, fc.integer({ min: 1, max: 45 }), fc.nat(25), (stream, k, n) => {
    for (const list of [SpaceSaving.create({ capacity: k }), CountMinTopK.create({ k, width: 16, depth: 2 })]) {
      for (const [key, count] of stream) list.add(key, count);
      expect(list.top(n)).toEqual(list.top().slice(0, n));
    }
  });
  test('is the start of the whole list for 100 random streams', () => holds(isPrefixOfAll, 100));
  test('is the start of the whole list for 1,000 random streams', { tags: 'extended' }, () =>
    holds(isPrefixOfAll, 1_000),
  );
});

describe('adding to a window', () => {
  const create = (panes: number) => WindowedCountMin.create({ width: 4, depth: 1, counterBits: 53, panes });

  test('sums the panes once for 100 calls', () => {
    const window = create(600);
    const total = vi.spyOn(WindowedCountMin.prototype, 'total', 'get');
    for (let pane = 0; pane < 50; pane++) {
      window.advanceTo(pane);
      window.add('a');
      window.addMany(['b', 'c']);
    }
    expect(total).toHaveBeenCalledTimes(1);
  });

  test('overflows exactly if the total would reach 2^53, whatever came before', async () => {
    const anyCount = fc.constantFrom(0, 1, 2 ** 51, 2 ** 52 - 1, 2 ** 52, 2 ** 53 - 1);
    const anyAction = fc.constantFrom('add', 'add', 'add', 'advance', 'clear', 'merge', 'reload');
    await holds(
      fc.property(fc.array(fc.tuple(anyAction, anyCount), { maxLength: 30, size: 'max' }), (steps) => {
        let window = create(3);
        for (const [action, n] of steps) {
          const { total, newest } = window;
          const fits = Number.isSafeInteger(total + n);
          if (action === 'advance') window.advanceTo(newest + 1);
          if (action === 'clear') window.clear();
          if (action === 'reload') window = WindowedCountMin.fromBytes(window.toBytes());
          if (action === 'merge' && fits) {
            const other = create(3);
            other.advanceTo(newest);
            other.add('b', n);
            window.merge(other);
          }
          if (action !== 'add') continue;

          if (fits) {
            window.add('a', n);
          } else {
            expect(() => window.add('a', n)).toThrow(`must stay below 2^53, so ${n} cannot be added to ${total}`);
          }
          expect(window.total).toBe(fits ? total + n : total);
        }
      }),
    );
  });
});
