import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { LookupCache } from '../../src/compat/npm-cache.ts';

describe('the lookup cache', () => {
  test('returns stored values and stays within its size', async () => {
    const asked = fc.array(fc.integer({ min: 0, max: 30 }).map(String), { maxLength: 300 });
    await fc.assert(
      fc.property(fc.integer({ min: 0, max: 20 }), asked, (size, keys) => {
        const recent = new LookupCache(size);
        for (const key of keys) {
          expect([undefined, `answer ${key}`]).toContain(recent.get(key));
          recent.set(key, `answer ${key}`);
          expect(recent.count).toBeLessThanOrEqual(size);
        }
      }),
    );
  });

  test('retains frequent keys among any number of other keys', () => {
    const recent = new LookupCache(10);
    recent.set('often', 'a');
    for (let i = 0; i < 1000; i++) {
      recent.set(`once ${i}`, 'b');
      expect(recent.get('often')).toBe('a');
    }
  });

  test('retains at least the most recent half of its size', () => {
    const recent = new LookupCache(10);
    for (let i = 0; i < 100; i++) {
      recent.set(`${i}`, `${i}`);
      for (let j = Math.max(0, i - 4); j <= i; j++) expect(recent.get(`${j}`)).toBe(`${j}`);
    }
  });

  test('is empty with a size of 0 and after clear', () => {
    const none = new LookupCache(0);
    none.set('a', 'b');
    expect([none.get('a'), none.count]).toEqual([undefined, 0]);
    const some = new LookupCache(Number.POSITIVE_INFINITY);
    some.set('__proto__', 'b');
    expect(some.get('__proto__')).toBe('b');
    some.clear();
    expect([some.get('__proto__'), some.count]).toEqual([undefined, 0]);
  });
});

test('a full cache still admits a frequent long key', () => {
  const recent = new LookupCache(10);
  for (let i = 0; i < 1000; i++) recent.set(`/articles/story-${i}`, 'a');
  for (let i = 0; i < 32; i++) recent.set('/articles/frequent', 'b');
  expect(recent.get('/articles/frequent')).toBe('b');
});
