/** The part of the shared suite for the calls that are refused, because they would lose or mix up data. */
import { describe, expect, test } from 'vitest';
import type { LockOptions } from '../../src/api/index.ts';
import { cron } from '../../src/recipes/jobs/cron.ts';
import { LONG } from './recipes.ts';
import type { Fixture } from './suite.ts';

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

  describe.each<[string, (name: string, options: LockOptions) => Promise<unknown>]>([
    ['lock', (name, options) => f.kv.lock(name, options)],
    ['tryLock', (name, options) => f.kv.tryLock(name, options)],
    ['withLock', (name, options) => f.kv.withLock(name, () => 'held', options)],
    ['campaign', (name, options) => f.kv.elect(name).campaign('', options)],
    ['a semaphore', (name, options) => f.kv.semaphore(name, 1).acquire(options)],
  ])('%s', (_, acquire) => {
    test.each(['n', 'n/milk'])('refuses the name n next to the key %s, unless allowKeyOverlap is set', async (key) => {
      await f.other.put(k(key), '');
      const message = expect.stringContaining(`overlaps the key "${k(key)}"`);
      await expect(acquire(k('n'), LONG)).rejects.toMatchObject({ name: 'RangeError', code: 'bad-option', message });
      expect(await f.other.count({ prefix: k('') })).toBe(1);
      expect(await acquire(k('n'), { ...LONG, allowKeyOverlap: true })).not.toBeNull();
    });
  });

  describe('the name of a lock', () => {
    test('is refused if a service has instances under it', async () => {
      await f.other.register(k('api'), 'a1', '', LONG);
      await expect(f.kv.namespace(k('')).lock('api', LONG)).rejects.toThrow('overlaps the key "api/a1"');
    });

    test('is accepted above any number of nested recipes, and refused if data follows them', async () => {
      await Promise.all([
        ...Array.from({ length: 20 }, (_, i) => f.other.lock(k(`n/${i}`), LONG)),
        f.other.elect(k('n/election')).campaign('', LONG),
        f.other.semaphore(k('n/semaphore'), 1).acquire(LONG),
        new Promise((resolve) => f.other.every(k('n/job'), HOUR_MS, resolve, LONG)),
        f.other.put(k('n-sibling'), ''),
      ]);
      expect(await f.kv.withLock(k('n'), () => 'held', LONG)).toBe('held');
      await f.other.put(k('n/z'), '');
      await expect(f.kv.tryLock(k('n'), LONG)).rejects.toThrow(`overlaps the key "${k('n/z')}"`);
    });
  });

  test('a new job whose name is a key and has data under it runs only with allowKeyOverlap', async () => {
    await Promise.all([f.kv.put(k('j'), ''), f.kv.put(k('j/data'), '')]);
    const refusal = await new Promise((onError, onRun) => f.kv.every(k('j'), HOUR_MS, onRun, { ...LONG, onError }));
    expect(refusal).toMatchObject({ code: 'bad-option', message: expect.stringContaining('allowKeyOverlap') });

    const allowed = { ...LONG, allowKeyOverlap: true };
    expect(await new Promise((resolve) => f.other.every(k('j'), HOUR_MS, resolve, allowed))).toMatchObject({
      attempt: 1,
    });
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
