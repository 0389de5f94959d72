import { NotApplied } from '@dsys/core/service';
import { describe, expect, test } from 'vitest';
import { Kv } from '../../src/api/index.ts';
import { Deferred } from '../../src/api/scope.ts';
import { type Assignment, DistributeError, distribute } from '../../src/distribute/index.ts';
import { GroupKeys, GroupView } from '../../src/distribute/layout.ts';
import { KvError } from '../../src/errors.ts';
import type { KvRequest } from '../../src/model.ts';
import { borrow } from '../backends.ts';
import { pausable, track } from '../virtual-cluster.ts';
import { FULL, failAfter, failBefore, puts, UNKNOWN, UNREACHABLE } from '../virtual-instances.ts';
import { ITEMS, PREFIX, virtualGroup } from './harness.ts';

const ONE = ['room-0'];
const claims = puts('/claims/');
const releases = (request: KvRequest): boolean =>
  request.type === 'txn' && request.success.some((each) => each.type === 'txn' && each.success[0]?.type === 'delete');
const save = (kv: Pick<Kv, 'txn'>, { guard, item }: Assignment) =>
  kv.txn({ if: [guard], do: [{ put: item, value: 'saved' }] }).then(({ succeeded }) => succeeded);

describe('handovers', () => {
  test('a joining instance starts an item only after the previous work has saved and returned', async () => {
    const { join, elapse, store, sleep } = await virtualGroup();
    const saved: boolean[] = [];
    async function work(assignment: Assignment) {
      await assignment.stopped;
      await sleep(500);
      saved.push(await save(store, assignment));
    }
    const a = await join('a', { work, address: 'a:80' });
    await elapse(100);
    expect(a.held()).toEqual(ITEMS);
    const b = await join('b');
    await elapse(300);
    const moved = a.runs.filter(({ signal }) => signal.aborted);
    expect([b.runs, b.group.addressOf(moved[0]!.item), moved[0]!.signal.reason.code]).toEqual([[], 'a:80', 'released']);
    expect([a.requests.filter(releases), b.requests.filter(claims)]).toEqual([[], []]);
    await elapse(4_500);
    expect(b.held()).toEqual(moved.map(({ item }) => item));
    expect(saved).toEqual(moved.map(() => true));
    expect(Math.min(...b.runs.map(({ token }) => token))).toBeGreaterThan(moved[0]!.token);
    expect(ITEMS.map(a.group.addressOf)).toEqual(ITEMS.map((item) => (b.held().includes(item) ? 'b' : 'a:80')));
    expect([a.runs.length, a.errors, b.errors, store.backend.status().leases]).toEqual([8, [], [], 2]);
  });

  test.each(['group', 'store', 'signal'])('closing the %s hands each item over as its work returns', async (how) => {
    const { join, elapse, finish, keys } = await virtualGroup();
    const [slow, controller] = [new Deferred(), new AbortController()];
    const work = ({ item, stopped }: Assignment) => (item === 'room-0' ? slow.promise : stopped);
    const a = await join('a', { work, signal: controller.signal });
    await elapse(100);
    if (how === 'signal') controller.abort();
    const closing = how === 'store' ? a.kv.close() : a.group.close();
    const closed = track(closing);
    const b = await join('b');
    await elapse(2_500);
    expect([a.held(), b.held(), closed.isSettled]).toEqual([[], ITEMS.slice(1), false]);
    expect(a.runs[0]!.signal.reason.code).toBe(how === 'store' ? 'closed' : 'released');
    expect(a.codes()).toEqual(how === 'store' ? [] : ['work-overdue']);
    slow.resolve();
    await finish(closing);
    await elapse(100);
    expect([b.held(), a.group.addressOf('room-0')]).toEqual([ITEMS, undefined]);
    await finish(b.group[Symbol.asyncDispose]());
    expect(await keys()).toEqual([]);
  });

  test('a release waits for a guarded write that the work did not await', async () => {
    const { join, elapse, instance, sleep } = await virtualGroup();
    const { kv, inject } = instance();
    inject(puts('saved'), (send) => sleep(300).then(send));
    let saved: Promise<boolean> | undefined;
    const work = (assignment: Assignment) => assignment.stopped.then(() => void (saved = save(kv, assignment)));
    const a = await join('a', { kv, items: ONE, work });
    await elapse(100);
    a.group.setItems([]);
    await elapse(500);
    expect([await saved, a.group.addressOf('room-0')]).toEqual([true, undefined]);
  });

  test('an item that returns while its work is stopping starts again with a new token', async () => {
    const { join, elapse, sleep } = await virtualGroup();
    const a = await join('a', { items: ONE, work: ({ stopped }) => stopped.then(() => sleep(300)) });
    await elapse(100);
    a.group.setItems([]);
    a.group.setItems(ONE);
    await elapse(200);
    expect(a.held()).toEqual([]);
    await elapse(300);
    expect([a.held(), a.errors]).toEqual([ONE, []]);
    expect(a.runs[1]!.token).toBeGreaterThan(a.runs[0]!.token);
  });

  test("many items are claimed in batches, each after the store has answered the previous one's reads", async () => {
    const { join, elapse, keys } = await virtualGroup();
    const a = await join('a', { items: [] });
    const backlog = new Deferred();
    const reads = (request: KvRequest): boolean => request.type === 'range';
    a.inject(reads, (send) => send());
    a.inject(reads, (send) => backlog.promise.then(send));
    a.group.setItems(Array.from({ length: 520 }, (_, i) => `${i}`));
    await elapse(200);
    expect(a.held()).toHaveLength(256);
    backlog.resolve();
    await elapse(200);
    expect([a.held().length, a.requests.filter(reads).length]).toEqual([520, 3]);
    a.group.setItems([]);
    await elapse(200);
    expect([await keys('claims'), a.errors, a.requests.filter(claims).length]).toEqual([[], [], 9]);
  });

  test('with graceSeconds, a restart moves no item, and a departure moves them after that time', async () => {
    const { join, elapse, finish, keys } = await virtualGroup();
    const [a, b] = [await join('a', { ttlSeconds: 1 }), await join('b', { graceSeconds: 4 })];
    await elapse(200);
    const [ofA, ofB] = [a.held(), b.held()];
    await finish(b.kv.close());
    await elapse(3_500);
    expect([a.held(), a.errors]).toEqual([ofA, []]);
    const restarted = await join('b', { graceSeconds: 1 });
    await elapse(200);
    expect([a.held(), restarted.held(), await keys('members/b/reserved')]).toEqual([ofA, ofB, []]);
    await finish(restarted.group.close());
    await elapse(1_500);
    expect(a.held()).toEqual(ITEMS);
  });
});

describe('faults', () => {
  test('the signals of an instance that is cut off abort before its items move, and it can still close', async () => {
    const { join, elapse, until, finish } = await virtualGroup();
    const [a, b] = [await join('a'), await join('b')];
    await elapse(200);
    const ofB = b.held();
    a.cutOff();
    await until(() => a.held().length === 0);
    expect([b.held(), a.codes()[0]]).toEqual([ofB, 'not-renewed']);
    expect(a.logged('warn')).toMatchObject([{ message: 'lost a lease' }]);
    await until(() => b.held().length === 8);
    await finish(a.group.close());
  });

  test("a paused worker's guarded write is refused, and its instance joins again", async () => {
    const { join, elapse, finish, clock, store } = await virtualGroup();
    const process = pausable(clock, store.backend);
    const kv = new Kv(borrow(store.backend, process.changes), process.clock);
    const a = await join('a', { kv });
    await elapse(100);
    process.pause();
    const b = await join('b');
    await elapse(3_000);
    expect([a.held(), b.held(), await finish(save(store, a.runs[0]!))]).toEqual([ITEMS, ITEMS, false]);
    process.resume();
    await elapse(500);
    expect([[...a.held(), ...b.held()].sort(), a.codes()]).toEqual([ITEMS, ['not-renewed']]);
    expect(a.held()).not.toEqual([]);
    await finish(kv.close());
  });

  test('failed work is not restarted after a pause that outlasts the lease, even before its timer fires', async () => {
    const { join, elapse, clock } = await virtualGroup();
    const a = await join('a', { items: ONE, work: () => Promise.reject(new Error('down')) });
    await elapse(100);
    const first = a.runs[0]!;
    // The pause begins after the restart's timer has fired.
    clock.advance(250);
    clock.stall(5_000);
    await clock.settle();
    expect(a.runs.filter(({ token }) => token === first.token)).toHaveLength(1);
  });

  test('after a pause that outlasts the lease, the first call aborts all signals', async () => {
    const { join, elapse, clock } = await virtualGroup();
    const a = await join('a');
    await elapse(100);
    clock.stall(5_000);
    a.group.setItems(ITEMS);
    expect(a.held()).toEqual([]);
  });

  test('after a lost lease, work that ignores its signal delays only its own item', async () => {
    const { join, elapse, finish, store, sleep, keys } = await virtualGroup();
    const stuck = new Deferred();
    const work = ({ item, stopped }: Assignment) =>
      item === 'room-0' ? Promise.all([stuck.promise, stopped]).then(() => sleep(300)) : stopped;
    const a = await join('a', { work, graceSeconds: 5 });
    await elapse(100);
    await finish(store.backend.revokeLease(a.runs[0]!.guard.lease as bigint));
    await elapse(2_500);
    expect([a.held(), a.codes()]).toEqual([ITEMS.slice(1), ['key-deleted', 'work-overdue', 'unclaimed']]);
    expect(a.requests.filter(puts('/reserved/'))).toEqual([]);
    stuck.resolve();
    await elapse(400);
    expect(a.held()).toEqual(ITEMS);
    void a.group.close();
    await elapse(200);
    expect(await keys('claims')).toEqual(['claims/room-0/']);
  });

  test('while its watch lags, an instance repeats no claim, and does not take its new key for deleted', async () => {
    const { join, elapse, finish, store, instance } = await virtualGroup();
    let lag: Deferred | undefined;
    const { kv, requests } = instance('a', {
      async watch(...args) {
        const stream = await store.backend.watch(...args);
        const next = () => stream.next().finally(() => lag?.promise);
        return { createdAt: 0, progress: 0, next, close: () => stream.close() };
      },
    });
    const a = await join('a', { kv, items: ONE });
    await elapse(100);
    lag = new Deferred();
    for (let i = 0; i < 2; i++) {
      a.group.setItems(ITEMS);
      await elapse(100);
    }
    expect(requests.filter(claims)).toHaveLength(2);
    await finish(store.backend.revokeLease(a.runs[0]!.guard.lease as bigint));
    await elapse(1_000);
    lag.resolve();
    await elapse(200);
    expect([a.held(), a.codes()]).toEqual([ITEMS, ['expired']]);
  });

  test('an abort listener that closes the group keeps the other items from starting', async () => {
    const { join, elapse, finish, store } = await virtualGroup();
    const a = await join('a', { items: ONE });
    await elapse(100);
    const { signal, guard } = a.runs[0]!;
    signal.addEventListener('abort', () => a.group.close());
    a.inject(claims, failBefore(UNKNOWN));
    a.group.setItems(['room-0', 'room-1']);
    const claim = { put: `${PREFIX}claims/room-1/`, value: '', lease: guard.lease as bigint };
    await finish(store.txn({ do: [{ delete: guard.key! }, claim] }));
    await elapse(200);
    expect([signal.aborted, a.runs.length]).toEqual([true, 1]);
  });

  test('a deleted claim stops its work, and is claimed again', async () => {
    const { join, elapse, finish, store } = await virtualGroup();
    const a = await join('a');
    await elapse(100);
    await finish(store.delete(`${PREFIX}claims/room-0/`));
    await elapse(200);
    expect([a.runs[0]!.signal.reason.code, a.codes()]).toEqual(['key-deleted', ['key-deleted']]);
    expect([a.held(), a.runs.length]).toEqual([ITEMS, 9]);
  });

  test.each([
    ['is lost', failBefore(UNKNOWN)],
    ['loses its response', failAfter(UNKNOWN)],
    ['finds the store full', failBefore(FULL)],
  ])('a claim or release that %s is repeated, and the work runs once', async (_, fault) => {
    const { join, elapse, keys } = await virtualGroup();
    const a = await join('a', { items: [] });
    a.inject(claims, fault);
    a.inject(releases, fault);
    a.group.setItems(ONE);
    await elapse(300);
    expect(a.held()).toEqual(ONE);
    a.group.setItems([]);
    await elapse(300);
    expect([a.runs.length, a.errors.length, await keys('claims')]).toEqual([1, 2, []]);
  });

  test.each([
    ['claim', claims],
    ['release', releases],
  ])("a %s that is applied late leaves another instance's claim alone", async (_, selects) => {
    const { join, elapse, finish } = await virtualGroup();
    const a = await join('a', { items: [] });
    let late!: () => Promise<unknown>;
    a.inject(selects, (send) => {
      late = send;
      return Promise.reject(UNKNOWN);
    });
    a.group.setItems(ITEMS);
    await elapse(300);
    const b = await join('b');
    await elapse(500);
    const before = [a.held(), b.held(), b.runs.length];
    await finish(late());
    await elapse(300);
    expect([[a.held(), b.held(), b.runs.length], b.errors]).toEqual([before, []]);
  });

  test.each(['the item is removed', 'the group is closing'])(
    'a claim that arrives when %s is released without work',
    async (when) => {
      const { join, elapse, sleep, keys } = await virtualGroup();
      const a = await join('a', { items: ONE, work: ({ stopped }) => stopped.then(() => sleep(1_500)) });
      await elapse(100);
      a.inject(claims, (send) => sleep(200).then(send));
      a.group.setItems(ITEMS);
      await elapse(100);
      if (when === 'the item is removed') a.group.setItems(ONE);
      else void a.group.close();
      await elapse(500);
      expect([a.runs.length, await keys('claims')]).toEqual([1, ['claims/room-0/']]);
    },
  );
});

describe('reports', () => {
  test('work that throws or returns early is restarted with backoff, and the other items keep running', async () => {
    const { join, elapse, clock } = await virtualGroup();
    const cause = new Error('bad URL');
    const startsMs: number[] = [];
    function work({ item, stopped }: Assignment) {
      if (item !== 'room-0') return item === 'room-1' ? undefined : stopped;
      startsMs.push(clock.now());
      throw cause;
    }
    const a = await join('a', { work });
    await elapse(2_200);
    expect(startsMs.slice(1).map((ms, i) => ms - startsMs[i]!)).toEqual([250, 500, 1_000]);
    expect([a.held(), new Set(a.runs.map(({ token }) => token)).size]).toEqual([ITEMS.slice(2), 1]);
    expect(a.errors[0]).toBeInstanceOf(DistributeError);
    expect(a.errors[0]).toMatchObject({ code: 'work-failed', items: ONE, cause });
    expect(a.errors[1]).toMatchObject({ code: 'work-returned', items: ['room-1'] });
    expect(a.logged('error')[0]).toMatchObject({ item: 'room-0', error: 'The work on "room-0" failed: bad URL' });
  });

  test('the backoff starts over after work that ran for 30 s', async () => {
    const { join, until, clock, sleep } = await virtualGroup();
    const startsMs: number[] = [];
    const work = () => (startsMs.push(clock.now()) === 3 ? sleep(30_000) : undefined);
    await join('a', { items: ONE, work, ttlSeconds: 60 });
    await until(() => startsMs.length === 4);
    expect(startsMs[3]! - startsMs[2]!).toBe(30_250);
  });

  test.each([
    ['a handover', ['bug', 'early', 'nothing', 'outage']],
    ['a lost lease', ['bug', 'early', 'nothing']],
  ])('after %s, errors that follow from it are not reported', async (end, reported) => {
    const { join, elapse, finish, store, clock } = await virtualGroup();
    const abortError = Object.assign(new Error('aborted'), { name: 'AbortError' });
    const errors = {
      bug: new Error('bug'),
      early: abortError,
      nothing: null,
      outage: UNREACHABLE,
      wrapped: abortError,
    };
    async function work({ item, signal, stopped }: Assignment) {
      if (item !== 'early') await stopped;
      if (item === 'store') await store.get('key', { signal });
      throw item === 'reason' ? signal.reason : errors[item as keyof typeof errors];
    }
    const a = await join('a', { items: [...Object.keys(errors), 'reason', 'store'], work });
    await elapse(100);
    if (end === 'a lost lease') {
      clock.stall(5_000);
      clock.fire();
    }
    await finish(a.group.close());
    expect(a.errors.flatMap(({ items }) => items ?? []).sort()).toEqual(reported);
  });

  test('items that cannot be claimed are reported once per TTL, until they have an owner', async () => {
    const { join, elapse, until } = await virtualGroup();
    const a = await join('a', { items: [] });
    const outage = new Deferred();
    a.inject(claims, (send) => outage.promise.then(send));
    for (let i = 0; i < 3; i++) {
      a.group.setItems(ITEMS);
      await elapse(600);
    }
    expect(a.errors).toEqual([]);
    await elapse(2_400);
    const error = { code: 'unclaimed', items: ITEMS, message: expect.stringContaining('room-0') };
    expect(a.errors).toMatchObject([error, error]);
    outage.resolve();
    await until(() => a.held().length === 8);
    await elapse(2_100);
    expect(a.errors).toHaveLength(2);
  });

  test('an item that is never unclaimed for a whole TTL is not reported', async () => {
    const { join, elapse } = await virtualGroup();
    const [b, a] = [await join('b', { items: [] }), await join('a')];
    for (let i = 0; i < 3; i++) {
      await elapse(500);
      b.group.setItems(ITEMS);
      await elapse(500);
      b.group.setItems([]);
      await elapse(1_000);
    }
    expect(a.errors).toEqual([]);
  });

  test('of two instances with one ID, the newer has the share until it leaves', async () => {
    const { join, elapse, finish } = await virtualGroup();
    const [older, newer] = [await join('a'), await join('a')];
    await elapse(300);
    expect([older.held(), newer.held(), older.codes(), newer.codes()]).toEqual([[], ITEMS, ['duplicate-id'], []]);
    await finish(newer.group.close());
    await elapse(200);
    expect(older.held()).toEqual(ITEMS);
  });
});

describe('keys', () => {
  test('the newest instance of an ID has the share, in whatever order the keys are listed', async () => {
    const { finish, store } = await virtualGroup();
    for (const key of ['a/2/', 'a/1/', 'a/reserved/', 'b/reserved/'])
      await finish(store.put(`${PREFIX}members/${key}`, ''));
    const view = new GroupView(store.recipeContext, new GroupKeys('rooms'), 0n, () => undefined);
    await finish(view.ready);
    expect(Array.from(view.members(), ([id, entry]) => [id, entry?.key])).toEqual([
      ['a', `${PREFIX}members/a/1/`],
      ['b', undefined],
    ]);
  });

  test('keys and values have format version 1, and are not listed as services, locks or jobs', async () => {
    const { join, elapse, finish, store, keys } = await virtualGroup();
    const a = await join('a', { items: ['x/last-tick'], address: 'a:80' });
    await elapse(100);
    const lease = (a.runs[0]!.guard.lease as bigint).toString(16);
    expect(await keys()).toEqual(['claims/x/last-tick/', `members/a/${lease}/`]);
    expect(await finish(store.getText(`${PREFIX}claims/x/last-tick/`))).toBe('{"v":1,"id":"a","address":"a:80"}');
    expect(await finish(Promise.all([store.listServices(), store.listLocks(), store.listJobs()]))).toEqual([
      [],
      [],
      [],
    ]);
  });

  test.each(['{"v":2,"address":"z:80"}', '{"v":1,"address":80}', 'null', 'not JSON'])(
    'a claim with the value %s excludes other owners, and has no address',
    async (value) => {
      const { join, elapse, finish, store } = await virtualGroup();
      await finish(store.put(`${PREFIX}claims/room-0/`, value));
      const a = await join('a');
      await elapse(100);
      expect([a.held(), a.group.addressOf('room-0')]).toEqual([ITEMS.slice(1), undefined]);
    },
  );

  test('groups with nested names or in other namespaces are independent, and a guard works in its namespace', async () => {
    const { join, elapse, finish, store } = await virtualGroup();
    const kv = store.namespace('shop/');
    const [a, b] = [await join('a'), await join('b', { kv })];
    await finish(distribute(store, 'rooms/members', { id: 'c', items: ITEMS }, ({ stopped }) => stopped));
    await elapse(200);
    expect([a.held(), b.held(), await finish(save(kv, b.runs[0]!))]).toEqual([ITEMS, ITEMS, true]);
  });
});

describe('starting', () => {
  test('invalid arguments are named, and leave no key behind', async () => {
    const { join, store, keys, elapse } = await virtualGroup();
    const start = (options: object) => distribute(store, 'rooms', { id: 'a', items: ITEMS, ...options }, () => 0);
    for (const [options, message] of [
      [{ id: undefined }, /id must be a string/],
      [{ id: 'a/b' }, /without "\/"/],
      [{ items: 'abc' }, /items must be an array/],
      [{ items: null }, /items must be an array/],
      [{ items: Promise.resolve([]) }, /items must be an array/],
      [{ items: [7] }, /items.map\(String\)/],
      [{ items: ['é'.repeat(513)] }, /at most 1024 bytes/],
      [{ address: 8080 }, /address must be a string/],
      [{ graceSeconds: -1 }, /graceSeconds/],
      [{ graceSeconds: 30_000 }, /graceSeconds .* not milliseconds/],
      [{ ttlSeconds: 901 }, /ttlSeconds .* not milliseconds/],
      [{ epsilon: -0.1 }, /epsilon must be from 0 to 1000/],
      [{ epsilon: 1001 }, /epsilon must be from 0 to 1000/],
      [{ epsilon: '0' }, /epsilon must be a number/],
      [{ ttl: 3 }, /ttlSeconds/],
    ] as const)
      await expect(start(options)).rejects.toThrow(message);
    await expect(distribute(Promise.resolve(store) as never, 'rooms', { id: 'a', items: [] }, () => 0)).rejects.toThrow(
      /kv must be/,
    );
    await expect(distribute(store, 'rooms', { id: 'a', items: [] }, undefined as never)).rejects.toThrow(
      /work must be/,
    );
    expect(await keys()).toEqual([]);

    const items = ['x'.repeat(1024)];
    const a = await join('a', { items, ttlSeconds: 900 });
    expect(() => a.group.setItems([''])).toThrow(/an item/);
    expect(() => a.group.addressOf(7 as never)).toThrow(/item must be a string/);
    await elapse(100);
    expect(a.held()).toEqual(items);
  });

  test('it waits through an outage, but rejects if the store is full', async () => {
    const { join, instance, elapse, keys } = await virtualGroup();
    const { kv, inject } = instance();
    inject(puts('/members/'), failAfter(FULL));
    await expect(join('a', { kv })).rejects.toBe(FULL);
    await elapse(100);
    expect(await keys()).toEqual([]);
    inject(puts('/members/'), failBefore(UNREACHABLE));
    const a = await join('a', { kv });
    await elapse(100);
    expect([a.held(), a.errors]).toEqual([ITEMS, [UNREACHABLE]]);
  });

  test.each(['aborted', 'closed'])('it rejects with NotApplied if it is %s during an outage', async (code) => {
    const { join, instance, clock } = await virtualGroup();
    const { kv, cutOff } = instance();
    const controller = new AbortController();
    cutOff();
    clock.wakeAfter(300, () => (code === 'aborted' ? controller.abort() : kv.close()));
    await expect(join('a', { kv, signal: controller.signal })).rejects.toMatchObject({ name: 'NotApplied', code });
  });
});

describe('request limits', () => {
  const items = Array.from({ length: 21 }, (_, i) => `room-${i}`.padEnd(100, 'x')).sort();

  test('under a low maxRequestBytes, every item is claimed and released', async () => {
    const { join, elapse, keys } = await virtualGroup({ maxRequestBytes: 1024 });
    const a = await join('a', { items });
    await elapse(1000);
    expect(a.held()).toEqual(items);

    a.group.setItems([]);
    await elapse(1000);
    expect([await keys('claims/'), a.errors]).toEqual([[], []]);
  });

  test('an item whose claim alone exceeds the limit is reported, and the others run', async () => {
    const { join, elapse } = await virtualGroup({ maxRequestBytes: 1024 });
    const oversized = 'a'.repeat(600);
    const a = await join('a', { items: [oversized, ...items] });
    await elapse(1000);
    expect(a.status()).toMatchObject({ running: items, unclaimed: [oversized] });
    expect(a.codes()).toContain('request-too-large');
  });

  test.each([
    [new KvError('too-many-operations', ''), []],
    [new NotApplied('too-large', ''), []],
    [FULL, [FULL]],
    [UNREACHABLE, [UNREACHABLE]],
  ])(
    'a transaction that fails with $code is split if it was too large, and otherwise reported',
    async (error, reported) => {
      const { join, elapse } = await virtualGroup();
      const a = await join('a', { items: [] });
      a.inject(claims, failBefore(error));
      a.group.setItems(ITEMS);
      await elapse(1000);
      expect([a.held(), a.errors]).toEqual([ITEMS, reported]);
    },
  );
});
