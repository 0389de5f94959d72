/** The part of the shared suite for reads, writes, transactions, watches and leases. */
import { describe, expect, test } from 'vitest';
import type { Entry } from '../../src/api/index.ts';
import { Compacted } from '../../src/errors.ts';
import { take } from '../iteration.ts';
import type { Fixture } from './suite.ts';

export function apiTests(f: Fixture): void {
  const { k } = f;
  const names = (entries: readonly { key: string }[]) => entries.map(({ key }) => key.slice(k('').length)).join(' ');
  const putAll = (...keys: string[]) => f.kv.txn({ do: keys.map((key) => ({ put: k(key), value: key })) });

  describe('reads and writes', () => {
    test('a put is visible to another client, with its revisions and version', async () => {
      expect(await f.kv.get(k('a'))).toBeNull();
      const first = await f.kv.put(k('a'), 'one');
      const second = await f.kv.put(k('a'), 'twö 🙂', { previous: true });
      expect([first.previous, second.previous?.text()]).toEqual([null, 'one']);
      const entry = await f.other.get(k('a'));
      const revisions = { createRevision: first.revision, modRevision: second.revision };
      expect(entry).toMatchObject({ key: k('a'), ...revisions, version: 2, lease: 0n });
      expect(entry?.text()).toBe('twö 🙂');
      expect(await f.other.getText(k('a'), { revision: first.revision })).toBe('one');
      expect(await f.kv.getText(k('a'), { stale: true })).toBe('twö 🙂');
    });

    test('JSON null, an empty value and a missing key are distinct', async () => {
      await f.kv.putJson(k('null'), null);
      await f.kv.putJson(k('object'), { a: [1] });
      await f.kv.put(k('empty'), '');
      expect(await f.kv.getJson(k('null'))).toBeNull();
      expect(await f.kv.getJson(k('object'))).toEqual({ a: [1] });
      expect(await f.kv.getText(k('empty'))).toBe('');
      expect(await f.kv.getJson(k('missing'))).toBeUndefined();
      await expect(f.kv.getJson(k('empty'))).rejects.toThrow(`"${k('empty')}" is not JSON`);
    });

    test('binary keys and values are stored as they were when the call was made', async () => {
      const key = Buffer.concat([Buffer.from(k('')), Buffer.of(0, 0xff)]);
      const [reusedKey, reusedValue] = [Buffer.from(key), Buffer.of(0xfe, 0, 1)];
      const written = f.kv.put(reusedKey, reusedValue);
      reusedKey.fill(7);
      reusedValue.fill(7);
      await written;
      const [entry] = (await f.kv.list({ prefix: key })).entries;
      expect([[...entry!.keyBytes], [...entry!.value]]).toEqual([[...key], [0xfe, 0, 1]]);
    });

    test('concurrent writes keep their own values, whatever their sizes and encodings', async () => {
      const texts = [64, 65, 700, 1_024, 1_025].flatMap((length) => [...'aé€語😀'].map((text) => text.repeat(length)));
      const writes = texts.flatMap((text, i) => {
        const reused = Buffer.from(text);
        const written = [f.kv.put(k(`text/${100 + i}`), text), f.kv.put(k(`bytes/${100 + i}`), reused)];
        reused.fill(7);
        return written;
      });
      await Promise.all(writes);

      for (const prefix of [k('text/'), k('bytes/')]) {
        expect((await f.kv.list({ prefix })).entries.map(({ value }) => Buffer.from(value).toString())).toEqual(texts);
      }
      await expect(f.kv.put(k('a'), `${'x'.repeat(100)}\ud800`)).rejects.toThrow('without lone surrogates');
    });

    test('list and count select by prefix or range, in either order', async () => {
      await putAll('a', 'b/1', 'b/2', 'b0', 'c');
      expect(names((await f.kv.list({ prefix: k('b/') })).entries)).toBe('b/1 b/2');
      expect(names((await f.kv.list({ start: k('b/2'), end: k('c') })).entries)).toBe('b/2 b0');
      const { entries, more } = await f.kv.list({ prefix: k(''), descending: true, limit: 2, keysOnly: true });
      expect([names(entries), more, entries[0]!.value.length]).toEqual(['c b0', true, 0]);
      expect(await f.kv.count({ prefix: k('b') })).toBe(3);
      expect(await f.kv.count({ start: k('c'), end: k('a') })).toBe(0);
    });

    test.each([
      [false, 'a b', 'c d'],
      [true, 'd c', 'b a'],
    ])('pages with descending: %s continue at the revision of the first page', async (descending, first, second) => {
      await putAll('a', 'b', 'c', 'd');
      const query = { prefix: k(''), limit: 2, descending };
      const page = await f.kv.list(query);
      await f.kv.delete({ prefix: k('') });
      const next = await f.kv.list({ ...query, revision: page.revision, after: page.entries[1]!.key });
      expect([names(page.entries), names(next.entries)]).toEqual([first, second]);
      expect([page.more, next.more, next.revision]).toEqual([true, false, page.revision]);
    });

    test('scan ignores writes between its pages, and stops at its limit', async () => {
      await putAll('a', 'b', 'c', 'd', 'e');
      expect(names(await take(f.kv.scan({ prefix: k(''), pageSize: 2, limit: 3, descending: true })))).toBe('e d c');
      const seen: Entry[] = [];
      for await (const entry of f.kv.scan({ prefix: k(''), pageSize: 2 }))
        if (seen.push(entry) === 1) await f.other.txn({ do: [{ delete: k('d') }, { put: k('z'), value: '' }] });
      expect(names(seen)).toBe('a b c d e');
    });

    test('delete removes a key or a prefix, and reports what it removed', async () => {
      await putAll('a', 'b/1', 'b/2', 'c');
      expect(await f.kv.delete(k('a'))).toMatchObject({ deleted: 1, previous: [] });
      expect(await f.kv.delete(k('a'))).toMatchObject({ deleted: 0 });
      expect(names((await f.kv.delete({ prefix: k('b/') }, { previous: true })).previous)).toBe('b/1 b/2');
      expect(names((await f.kv.list({ prefix: k('') })).entries)).toBe('c');
    });

    test('a read before the compaction point or in the future is refused', async () => {
      const old = await f.kv.put(k('a'), '1');
      const { revision } = await f.kv.put(k('a'), '2');
      await f.kv.compact(revision);
      await expect(f.kv.get(k('a'), { revision: old.revision })).rejects.toBeInstanceOf(Compacted);
      await expect(f.kv.get(k('a'), { revision: revision + 1e9 })).rejects.toMatchObject({ code: 'future-revision' });
    });
  });

  describe('transactions', () => {
    test('compareAndSet tests absence, a value or an entry', async () => {
      expect(await f.kv.compareAndSet(k('a'), '', 'x')).toBe(false);
      expect(await f.kv.compareAndSet(k('a'), null, '1')).toBe(true);
      expect(await f.kv.compareAndSet(k('a'), null, 'x')).toBe(false);
      const stale = await f.kv.get(k('a'));
      expect(await f.kv.compareAndSet(k('a'), '1', '1')).toBe(true);
      expect(await f.kv.compareAndSet(k('a'), stale, 'x')).toBe(false);
      expect(await f.kv.compareAndSet(k('a'), await f.kv.get(k('a')), null)).toBe(true);
      expect(await f.kv.get(k('a'))).toBeNull();
    });

    test('concurrent compareAndSet loops lose no increment', async () => {
      const increment = async (kv: typeof f.kv) => {
        for (let done = false; !done;) {
          const entry = await kv.get(k('n'));
          done = await kv.compareAndSet(k('n'), entry, `${(entry?.json<number>() ?? 0) + 1}`);
        }
      };
      await Promise.all([f.kv, f.other, f.kv, f.other, f.kv, f.other].map(increment));
      expect(await f.kv.getJson(k('n'))).toBe(6);
    });

    test('each kind of condition selects the right branch', async () => {
      const { revision } = await f.kv.put(k('a'), 'm');
      const key = k('a');
      const cases = [
        [{ key, exists: true, version: 1, value: 'm', lease: 0n }, true],
        [{ key, exists: true, version: 2 }, false],
        [{ key, exists: false }, false],
        [{ key, value: { gt: 'l', lt: 'n' } }, true],
        [{ key, value: { ne: 'm' } }, false],
        [{ key, createRevision: revision, modRevision: { lt: revision + 1 } }, true],
        [{ key, modRevision: { gt: revision } }, false],
        [{ prefix: k(''), exists: true }, true],
        [{ prefix: k('b'), exists: false }, true],
        [{ key: k('b'), value: { ne: 'm' } }, false],
      ] as const;
      for (const [i, [condition, holds]] of cases.entries())
        expect((await f.kv.txn({ if: [condition] })).succeeded, `case ${i}`).toBe(holds);
    });

    test('a nested transaction runs in one revision, and returns one result per operation', async () => {
      await putAll('old');
      const { succeeded, revision, results } = await f.kv.txn({
        if: [{ key: k('a'), exists: false }],
        do: [
          { put: k('a'), value: '1' },
          { get: k('a') },
          { if: [{ key: k('a'), exists: true }], else: [{ delete: k('old'), previous: true }] },
          { list: { prefix: k('') } },
          { count: { prefix: k('') } },
        ],
      });
      expect(succeeded).toBe(true);
      expect(results).toMatchObject([
        { revision, previous: null },
        { key: k('a'), modRevision: revision },
        { succeeded: false, results: [{ deleted: 1, previous: [{ key: k('old') }] }] },
        { entries: [{ key: k('a') }], more: false },
        1,
      ]);
    });

    test('a refused transaction has no effect', async () => {
      const put = { put: k('a'), value: '' };
      await expect(f.kv.txn({ do: [put, put] })).rejects.toMatchObject({ code: 'duplicate-key' });
      const withoutLease = f.kv.txn({ do: [put, { put: k('b'), value: '', lease: 12345n }] });
      await expect(withoutLease).rejects.toMatchObject({ code: 'lease-not-found' });
      expect(await f.kv.count({ prefix: k('') })).toBe(0);
    });
  });

  describe('watches', () => {
    test('a watch reports the writes made right after the call, in order', async () => {
      const watcher = f.kv.watch({ prefix: k('w/'), previous: true });
      const { revision } = await f.kv.put(k('w/a'), '1');
      await f.kv.put(k('x'), 'outside');
      await f.kv.put(k('w/a'), '2');
      await f.kv.delete(k('w/a'));
      const events = await take(watcher, 3);
      expect(events[0]).toMatchObject({ key: k('w/a'), revision });
      expect(events.map(({ type, entry, previous }) => [type, entry?.text(), previous?.text()])).toEqual([
        ['put', '1', undefined],
        ['put', '2', '1'],
        ['delete', undefined, '2'],
      ]);
    });

    test("a ready watch reports another client's writes, filtered by type", async () => {
      const watcher = f.kv.watch({ key: k('a'), only: 'delete' });
      await watcher.ready;
      await f.other.put(k('a'), '1');
      const { revision } = await f.other.delete(k('a'));
      expect(await take(watcher, 1)).toMatchObject([{ type: 'delete', revision, entry: null }]);
    });

    test('a watch from a past revision replays it, and revisions() keeps transactions together', async () => {
      await putAll('early');
      const { revision } = await putAll('a', 'b');
      await putAll('c');
      const watcher = f.other.watch({ prefix: k(''), fromRevision: revision });
      expect((await take(watcher.revisions(), 2)).map(names)).toEqual(['a b', 'c']);
    });

    test('a watch from a compacted revision throws Compacted', async () => {
      const old = await putAll('a');
      const { revision } = await putAll('a');
      await f.kv.compact(revision);
      const events = take(f.kv.watch({ prefix: k(''), fromRevision: old.revision }));
      await expect(events).rejects.toMatchObject({ name: 'Compacted', compactRevision: revision });
    });

    test('a signal, close() and closing the store each end the loop without an error', async () => {
      const controller = new AbortController();
      const watchers = [controller.signal, undefined, undefined].map((signal) => f.kv.watch({ key: k('a'), signal }));
      const loops = watchers.map((watcher) => take(watcher));
      await Promise.all(watchers.map(({ ready }) => ready));
      controller.abort();
      expect(await loops[0]).toEqual([]);
      watchers[1]!.close();
      expect(await loops[1]).toEqual([]);
      await f.kv.close();
      expect(await loops[2]).toEqual([]);
    });
  });

  describe('leases', () => {
    test('revoking a lease aborts its signal and deletes its keys', async () => {
      const lease = await f.kv.lease({ ttlSeconds: 600 });
      await f.kv.put(k('a'), '', { lease });
      await f.other.put(k('b'), '', { lease: lease.id });
      expect([(await f.kv.get(k('a')))?.lease, lease.ttlSeconds, lease.signal.aborted]).toEqual([lease.id, 600, false]);
      expect(await lease.revoke()).toBe(true);
      expect(lease.signal.reason).toMatchObject({ code: 'released' });
      expect(await f.other.count({ prefix: k('') })).toBe(0);
      await expect(f.kv.put(k('a'), '', { lease })).rejects.toMatchObject({ code: 'lease-not-found' });
    });

    test('closing the store revokes only the leases that it keeps alive', async () => {
      const kept = await f.kv.lease({ ttlSeconds: 600 });
      await f.kv.put(k('kept'), '', { lease: kept });
      await f.kv.put(k('timed'), '', { lease: await f.kv.lease({ ttlSeconds: 600, keepAlive: false }) });
      const { revision } = await f.other.list({ prefix: k('') });
      await f.kv.close();
      expect(kept.signal.reason).toMatchObject({ code: 'closed' });
      await take(f.other.watch({ key: k('kept'), fromRevision: revision + 1 }), 1);
      expect(names((await f.other.list({ prefix: k('') })).entries)).toBe('timed');
    });
  });
}
