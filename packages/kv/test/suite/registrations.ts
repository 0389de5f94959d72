/** The part of the shared suite for the value and the lifetime of a registration. */
import { describe, expect, test } from 'vitest';
import { Kv, type Registration } from '../../src/api/index.ts';
import { borrow } from '../backends.ts';
import { nextWhere } from '../iteration.ts';
import { LONG } from './recipes.ts';
import type { Fixture } from './suite.ts';

type Change = (registration: Registration) => Promise<Registration | unknown>;

export function registrationTests(f: Fixture): void {
  const { k } = f;
  const register = (value: string, kv = f.kv) => kv.register(k('s'), 'a', value, { ...LONG, onError() {} });

  /** Resolves with the entry once it has a lease, other than the given one. */
  async function leasedEntry(except = 0n) {
    const view = f.other.discover(k('s'));
    const isLeased = ([entry]) => entry !== undefined && entry.lease !== 0n && entry.lease !== except;
    const [entry] = await nextWhere(view[Symbol.asyncIterator](), isLeased);
    view.close();
    return entry!;
  }

  describe.each<[string, Change]>([
    ['registration.update', (registration) => registration.update('draining')],
    ['update', () => f.kv.update(k('s/a'), () => 'draining')],
    ['put', () => f.kv.put(k('s/a'), 'draining')],
    ["another client's put", () => f.other.put(k('s/a'), 'draining')],
    ['compareAndSet', () => f.kv.compareAndSet(k('s/a'), 'serving', 'draining')],
    ['a second register', () => register('draining')],
  ])('a registration that was changed by %s', (_, change) => {
    async function changed(): Promise<Registration> {
      const first = await register('serving');
      const result = await change(first);
      return Object(result).close === undefined ? first : (result as Registration);
    }

    test('keeps its value when it loses its lease', async () => {
      await changed();
      const { lease } = await leasedEntry();
      await f.other.backend.revokeLease(lease);
      expect((await leasedEntry(lease)).text()).toBe('draining');
    });

    test.each(['it', 'its store'])('is removed if %s is closed at once', async (closed) => {
      const registration = await changed();
      await (closed === 'it' ? registration.close() : f.kv.close());
      expect([await f.other.get(k('s/a')), f.kv.recipeContext.registrars.size]).toEqual([null, 0]);
    });
  });

  describe('a registration', () => {
    test.each(['one version', 'three versions', 'a compacted history', 'an ended registration before it'])(
      'refuses to overwrite a permanent record with %s',
      async (history) => {
        if (history.includes('registration')) await (await register('serving')).close();
        if (/three|compacted/.test(history)) for (const value of ['1', '2']) await f.other.put(k('s/a'), value);
        const { revision } = await f.other.put(k('s/a'), 'record');
        if (history.includes('compacted')) await f.other.compact(revision);

        const message = expect.stringContaining(`"${k('s/a')}" holds a permanent record`);
        await expect(register('serving')).rejects.toMatchObject({ name: 'RangeError', code: 'bad-option', message });
        await f.kv.close();
        expect(await f.other.get(k('s/a'))).toMatchObject({ modRevision: revision, lease: 0n });
      },
    );

    test.each([0, 1, 3])('takes over the entry of a crashed instance after %i plain puts', async (puts) => {
      const { revision } = await f.other.put(k('s/a'), 'serving', LONG);
      await f.other.put(k('unrelated'), '');
      await f.other.compact(revision + 1);
      for (let i = 0; i < puts; i++) await f.other.put(k('s/a'), 'draining');

      const registration = await register('restarted');
      expect((await leasedEntry()).text()).toBe('restarted');
      await registration.close();
      expect(await f.other.get(k('s/a'))).toBeNull();
    });

    test.each(['kept', 'compacted'])(
      'adopts a change that its watch missed, if the older history is %s',
      async (history) => {
        let reconnect = () => {};
        const connected = new Promise<void>((resolve) => (reconnect = resolve));
        const { backend, recipeContext } = f.kv;
        let watches = 0;
        // The first watch reports nothing, and then fails.
        const watch: typeof backend.watch = (...args) =>
          watches++ === 0 ? connected.then(() => Promise.reject(new Error('cut off'))) : backend.watch(...args);
        await using kv = new Kv(borrow(backend, { watch }), recipeContext.clock);
        await register('serving', kv);

        await f.other.put(k('unrelated'), '');
        const { revision } = await f.other.put(k('unrelated'), '');
        if (history === 'compacted') await f.other.compact(revision);
        await f.other.update(k('s/a'), () => 'draining');
        const { lease } = await leasedEntry();
        await f.other.backend.revokeLease(lease);
        reconnect();
        expect((await leasedEntry(lease)).text()).toBe('draining');
      },
    );

    test('stores the last of concurrent updates under its lease, and refuses one after it has ended', async () => {
      const registration = await register('0');
      const { lease } = await leasedEntry();
      await Promise.all(['1', '2', '3'].map((value) => registration.update(value)));
      const entry = await f.other.get(k('s/a'));
      expect([entry?.text(), entry?.lease]).toEqual(['3', lease]);
      await registration.close();
      await expect(registration.update('4')).rejects.toMatchObject({ name: 'LeaseEnded', code: 'released' });
    });

    test('keeps its value and its later updates if the store refuses an update', async () => {
      const registration = await register('serving');
      await expect(registration.update('x'.repeat(1_700_000))).rejects.toMatchObject({ code: 'request-too-large' });
      expect(await f.other.getText(k('s/a'))).toBe('serving');
      await registration.update('draining');
      expect(await f.other.getText(k('s/a'))).toBe('draining');
    });

    test('is ended by a newer one of the same store, which closing it does not affect', async () => {
      const [older, newer] = [register('serving'), register('draining')];
      await newer;
      await expect((await older).update('late')).rejects.toMatchObject({ name: 'LeaseEnded', code: 'key-deleted' });
      await (await older).close();
      const isListed = ([entry]) => entry?.text() === 'draining';
      await nextWhere(f.other.discover(k('s'))[Symbol.asyncIterator](), isListed);
    });
  });
}
