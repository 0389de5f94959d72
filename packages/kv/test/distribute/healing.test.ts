/** Items find a healthy worker during a lasting fault, and the group returns to its placement afterwards. */
import { describe, expect, test } from 'vitest';
import { Deferred } from '../../src/api/scope.ts';
import type { Assignment } from '../../src/distribute/index.ts';
import { failing, ITEMS, PREFIX, shareOf, virtualGroup } from './harness.ts';

const [OF_A, OF_B] = [shareOf('a', ['a', 'b']), shareOf('b', ['a', 'b'])];
const normal = (running: string[]) => ({ ready: true, running, failing: [], adopted: [], unclaimed: [] });

describe('failing work', () => {
  test('a broken instance loses its items after failing for 5 s, and gets them back once it works', async () => {
    const { join, elapse, until } = await virtualGroup();
    let isBroken = true;
    const [a, b] = [await join('a'), await join('b', { work: failing(() => isBroken) })];
    await elapse(7_000);
    expect(a.status().unclaimed).toEqual([]);
    await elapse(2_500);
    expect([a.status().unclaimed, b.runs.length]).toEqual([OF_B, 6 * OF_B.length]);
    await elapse(4_000);
    expect(a.status()).toEqual({ ...normal(ITEMS), adopted: OF_B });
    expect(b.status()).toEqual({ ...normal([]), failing: OF_B });
    expect([a.codes(), new Set(b.codes())]).toEqual([['unclaimed'], new Set(['work-failed'])]);

    await until(() => !b.status().ready);
    await elapse(1_200);
    expect([a.held(), b.runs.length, b.status().ready]).toEqual([ITEMS, 7 * OF_B.length, false]);

    isBroken = false;
    await until(() => b.held().length > 0);
    expect(b.status().running).toEqual([]);
    await elapse(1_000);
    expect([a.status(), b.status()]).toEqual([normal(OF_A), normal(OF_B)]);
  });

  test('several broken instances do not keep the items from the healthy one', async () => {
    const { join, elapse } = await virtualGroup();
    for (const id of ['b', 'c', 'd']) await join(id, { work: failing(), ttlSeconds: 1 });
    const a = await join('a', { ttlSeconds: 1 });
    await elapse(30_000);
    expect(new Set(a.runs.map(({ item }) => item)).size).toBe(8);
  });

  test.each([0, 1_500])('an item that fails everywhere after %i ms makes no instance unready', async (afterMs) => {
    const { join, elapse, sleep } = await virtualGroup();
    const options = { items: ['poison'], work: () => sleep(afterMs) };
    const all = [await join('a', options), await join('b', options)];
    for (let i = 0; i < 60; i++) {
      await elapse(500);
      expect(all.map((each) => each.status().ready)).toEqual([true, true]);
    }
    expect(all.map((each) => each.status().failing)).toEqual([['poison'], ['poison']]);
  });

  test('work that keeps failing after 30 s stays in failing until an attempt has lasted twice as long', async () => {
    const { join, elapse, sleep } = await virtualGroup();
    let attempts = 0;
    const a = await join('a', {
      items: ['x'],
      ttlSeconds: 60,
      work: ({ stopped }) => (++attempts > 2 ? stopped : sleep(30_000)),
    });
    await elapse(100_000);
    expect(a.status()).toEqual({ ...normal(['x']), failing: ['x'] });
    await elapse(22_000);
    expect(a.status()).toEqual(normal(['x']));
  });

  test.each([1, 3, 5, 10, 20, 40, 70, 110])(
    'after an outage of %i s everywhere, a group resumes at most a TTL after a single instance, and becomes even',
    { tags: 'extended' },
    async (seconds) => {
      async function resumesAfterMs(ids: string[]) {
        const { join, elapse, until, clock } = await virtualGroup();
        let isDown = true;
        const all = [];
        for (const id of ids) all.push(await join(id, { items: [], ttlSeconds: 10, work: failing(() => isDown) }));
        for (const { group } of all) group.setItems(ITEMS);
        await elapse(seconds * 1000);
        isDown = false;
        const endedMs = clock.now();
        await until(() => all.flatMap((each) => each.held()).length === 8);
        const delayMs = clock.now() - endedMs;
        await elapse(120_000);
        expect(all.map((each) => each.status())).toEqual(ids.map((id) => normal(shareOf(id, ids))));
        return delayMs;
      }
      const claimMs = 100;
      expect(await resumesAfterMs(['a', 'b', 'c'])).toBeLessThanOrEqual(
        (await resumesAfterMs(['a'])) + 10_000 + claimMs,
      );
    },
  );

  test.each([0, 5_000])(
    'for an hour with one of three instances failing after %i ms, every item has a healthy worker 95 % of the time',
    { tags: 'extended' },
    async (afterMs) => {
      const { join, elapse, sleep, clock } = await virtualGroup();
      const items = Array.from({ length: 32 }, (_, i) => `tenant-${i}`).sort();
      const workedMs = new Map(items.map((item) => [item, 0]));
      const endMs = clock.now() + 3_600_000;
      async function work({ item, stopped }: Assignment) {
        const startMs = Math.min(clock.now(), endMs);
        await stopped;
        workedMs.set(item, workedMs.get(item)! + Math.min(clock.now(), endMs) - startMs);
      }
      const options = { items, ttlSeconds: 10, work };
      const healthy = [await join('a', options), await join('b', options)];
      const c = await join('c', {
        ...options,
        work: ({ stopped }) => (clock.now() < endMs ? sleep(afterMs) : stopped),
      });

      for (let minute = 0; minute < 71; minute++) await elapse(60_000);
      expect(c.status()).toEqual(normal(shareOf('c', ['a', 'b', 'c'], items)));
      for (const { group } of healthy) group.setItems([]);
      await elapse(100);
      expect(Math.min(...workedMs.values()) / 3_600_000).toBeGreaterThanOrEqual(0.95);
    },
  );
});

describe('adoption', () => {
  test('an instance whose work hangs after a lost lease does not claim those items until it returns', async () => {
    const { join, elapse, until, finish, store } = await virtualGroup();
    const query = new Deferred();
    const [a, b] = [await join('a'), await join('b', { work: ({ stopped }) => query.promise.then(() => stopped) })];
    await elapse(200);
    await finish(store.backend.revokeLease(b.runs[0]!.guard.lease as bigint));
    await elapse(2_500);
    expect([a.held(), b.status().failing]).toEqual([ITEMS, OF_B]);
    query.resolve();
    await until(() => b.held().length === OF_B.length);
    expect([a.status(), b.status()]).toEqual([normal(OF_A), normal(OF_B)]);
  });

  test('a late claim of an item whose earlier work still runs is released without work', async () => {
    const { join, elapse, finish, store, keys } = await virtualGroup();
    const a = await join('a', { items: ['x'], work: () => new Deferred().promise });
    await elapse(100);
    const { key, lease } = a.runs[0]!.guard;
    await finish(store.delete(key!));
    for (let i = 0; i < 2; i++) {
      await finish(store.put(key!, '', { lease }));
      await elapse(200);
    }
    expect([a.runs.length, await keys('claims')]).toEqual([1, []]);
  });

  test('items that their instance does not list are spread over the others, and return once the lists agree', async () => {
    const { join, elapse } = await virtualGroup();
    const items = Array.from({ length: 24 }, (_, i) => `feed-${i}`).sort();
    const all = [await join('c', { items: [] }), await join('a', { items }), await join('b', { items })];
    await elapse(2_400);
    expect(all.flatMap((each) => each.held()).sort()).toEqual(items);
    expect(all.map((each) => each.status().adopted.length > 0)).toEqual([false, true, true]);
    all[0]!.group.setItems(items);
    await elapse(6_000);
    expect(all.map((each) => each.status())).toEqual(
      ['c', 'a', 'b'].map((id, _, ids) => normal(shareOf(id, ids, items))),
    );
  });

  test('instances that never adopt delay the last one by less than a second', async () => {
    const { join, elapse, finish, store } = await virtualGroup();
    for (const id of 'bcdefghi') await finish(store.put(`${PREFIX}members/${id}/1/`, ''));
    const a = await join('a');
    await elapse(2_800);
    expect(a.held()).toEqual(ITEMS);
  });

  test('a superseded instance adopts nothing, and is not ready', async () => {
    const { join, elapse } = await virtualGroup();
    await join('b', { items: [] });
    const [older] = [await join('a'), await join('a', { items: [] })];
    await elapse(4_000);
    expect(older.status()).toEqual({ ...normal([]), ready: false, unclaimed: ITEMS });
  });

  test("a long hold lasts for its whole duration, however old the adopter's own claims are", async () => {
    const { join, elapse } = await virtualGroup();
    const [b, a] = [await join('b', { items: [], ttlSeconds: 60 }), await join('a', { ttlSeconds: 60 })];

    // The hold lasts from 60 s to 240 s. A claim of another instance would have ended it at 211 s.
    for (let i = 0; i < 2; i++) await elapse(110_000);
    for (const { group } of [a, b]) group.setItems([...ITEMS, 'new']);
    await elapse(1_000);
    expect(a.held()).toEqual(expect.arrayContaining(OF_B));

    for (const { group } of [a, b]) group.setItems(ITEMS);
    await elapse(21_000);
    expect([a.status(), b.status()]).toEqual([normal(OF_A), normal(OF_B)]);
  });

  test('adopted items keep their worker during the grace period of their instance', async () => {
    const { join, elapse, finish } = await virtualGroup();
    const [b, a] = [await join('b', { items: [], graceSeconds: 20 }), await join('a', { ttlSeconds: 1 })];
    await elapse(1_500);
    await finish(b.group.close());
    await elapse(4_000);
    expect([a.held(), a.runs.length]).toEqual([ITEMS, 8]);
  });
});

describe('restarts', () => {
  test.each([
    ['after', 1_500],
    ['before', 300],
  ])('a crash loop that restarts %s its lease expires gets items only once, until it ends', async (_, downMs) => {
    const { join, elapse } = await virtualGroup();
    const a = await join('a', { ttlSeconds: 1 });
    const starts: number[] = [];
    for (let i = 0; i < 4; i++) {
      const b = await join('b', { ttlSeconds: 1 });
      await elapse(400);
      starts.push(b.runs.length);
      await b.crash();
      await elapse(downMs);
    }
    expect([starts, a.held()]).toEqual([[OF_B.length, 0, 0, 0], ITEMS]);
    const b = await join('b', { ttlSeconds: 1 });
    await elapse(3_300);
    expect([a.status(), b.status()]).toEqual([normal(OF_A), normal(OF_B)]);
  });

  test("a crashed instance's items go straight to where they are placed", async () => {
    const { join, elapse } = await virtualGroup();
    const [a, b, c] = [await join('a'), await join('b'), await join('c')];
    await elapse(200);
    await c.crash();
    await elapse(2_500);
    expect([a.status(), b.status()]).toEqual([normal(OF_A), normal(OF_B)]);
  });

  test('a clean restart starts no hold if a lagging watch delivers the whole close at once', async () => {
    const { join, elapse, finish, instance, store, sleep } = await virtualGroup();
    const { kv } = instance('a', {
      async watch(...args) {
        const stream = await store.backend.watch(...args);
        const next = stream.next.bind(stream);
        return Object.assign(stream, { next: () => sleep(300).then(next) });
      },
    });
    const [a, b] = [await join('a', { kv }), await join('b')];
    await elapse(3_000);
    await finish(store.put(`${PREFIX}start-the-lag`, ''));
    await finish(b.group.close());
    await elapse(1_000);

    const restarted = await join('b');
    await elapse(1_000);
    expect([a.status(), restarted.status()]).toEqual([normal(OF_A), normal(OF_B)]);
  });

  test('a clean restart starts no hold if the instance closes while it releases an item', async () => {
    const { join, elapse, finish, sleep } = await virtualGroup();
    const [a, b] = [await join('a'), await join('b')];
    await elapse(3_000);
    b.inject(
      () => true,
      (send) => sleep(200).then(send),
    );
    b.group.setItems(ITEMS.filter((item) => item !== OF_B[0]));
    await elapse(100);
    await finish(b.group.close());
    await elapse(200);

    const restarted = await join('b');
    await elapse(200);
    expect([a.status(), restarted.status()]).toEqual([normal(OF_A), normal(OF_B)]);
  });

  test.each([200, 3_000])('an instance that closes after %i ms gets its share back at once', async (upMs) => {
    const { join, elapse, finish } = await virtualGroup();
    await join('a');
    for (let i = 0; i < 3; i++) {
      const b = await join('b');
      await elapse(200);
      expect(b.held()).toEqual(OF_B);
      await elapse(upMs - 200);
      await finish(b.group.close());
      await elapse(100);
    }
  });
});
