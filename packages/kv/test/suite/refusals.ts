/** The part of the shared suite for the calls that are refused, because they would lose or mix up data. */
import { describe, expect, test } from 'vitest';
import { cron } from '../../src/recipes/jobs/cron.js';
import { LONG } from './recipes.js';
import type { Fixture } from './suite.js';

const HOUR_MS = 3_600_000;
const idle = () => {};

export function refusalTests(f: Fixture): void {
  const { k } = f;

  test('putJson and updateJson refuse a value that JSON cannot represent, and keep the stored one', async () => {
    await f.kv.putJson(k('v'), ['ada']);
    const quotas = { quotas: [new Map([['ada', 5]])] };
    await expect(f.kv.putJson(k('v'), quotas)).rejects.toThrow('value.quotas[0] is an object of type Map');
    await expect(f.kv.updateJson(k('v'), () => ({ cents: Number.NaN }))).rejects.toThrow('value.cents is NaN');
    expect(await f.other.get(k('v'))).toMatchObject({ version: 1 });
  });

  describe('the prefix of a namespace', () => {
    test.each(['tenant1', 'tenant', 'клиент', 'cafe\u0301', '𠮷'])('is refused if it ends like %s', (prefix) => {
      expect(() => f.kv.namespace(k(prefix))).toThrow('allowKeyOverlap');
      expect(() => f.kv.namespace(k('')).namespace(prefix, { allowKeyOverlap: false })).toThrow(RangeError);
    });

    test('reaches its stored keys if it ends in a separator, or with allowKeyOverlap', async () => {
      await f.other.put(k('t1:a'), 'stored');
      expect(await f.kv.namespace(k('t1:')).getText('a')).toBe('stored');
      expect(await f.kv.namespace(k('t1'), { allowKeyOverlap: true }).getText(':a')).toBe('stored');
    });
  });

  describe('a second job with the same name', () => {
    test('is refused on the same store, also through a namespace, and the first keeps the name', () => {
      f.kv.every(k('j'), HOUR_MS, idle, LONG);
      expect(() => f.kv.every(k('j'), HOUR_MS, idle)).toThrow('unique among the jobs');
      expect(() => cron(f.kv.namespace(k('')), 'j', '@daily', idle)).toThrow('unique among the jobs');
      f.kv.namespace(k('other/')).every('j', HOUR_MS, idle, LONG);
      f.other.every(k('j'), HOUR_MS, idle, LONG);
    });

    test('runs if the first has just been aborted or closed, as in a hot reload', async () => {
      const controller = new AbortController();
      f.kv.every(k('j'), HOUR_MS, idle, { ...LONG, signal: controller.signal });
      controller.abort();
      const closed = f.kv.every(k('j'), HOUR_MS, idle, LONG).close();
      const run = new Promise((resolve) => f.kv.every(k('j'), HOUR_MS, resolve, LONG));
      await closed;
      expect(await run).toMatchObject({ attempt: 1 });
      expect(() => f.kv.every(k('j'), HOUR_MS, idle)).toThrow('unique among the jobs');
    });
  });
}
