import { describe, expect, test } from 'vitest';
import { Deferred } from '../../src/api/scope.ts';
import { type DistributeError, validItems } from '../../src/distribute/index.ts';
import { track } from '../virtual-cluster.ts';
import { ITEMS, shareOf, virtualGroup } from './harness.ts';

describe('waitForOwner', () => {
  test('during a handover, the previous owner waits for the next one', async () => {
    const { join, elapse, finish, sleep } = await virtualGroup();
    const item = shareOf('b', ['a', 'b'])[0]!;
    const a = await join('a', { work: ({ stopped }) => stopped.then(() => sleep(500)) });
    expect(await finish(a.group.waitForOwner(item).then((owner) => [owner, a.held()]))).toEqual(['a', ITEMS]);
    await join('b');
    await elapse(100);
    const owner = track(a.group.waitForOwner(item));
    await elapse(100);
    expect([a.group.addressOf(item), owner.isSettled]).toEqual(['a', false]);
    await elapse(500);
    expect(owner.value).toBe('b');
  });

  test.each(['timeout', 'aborted', 'closed'])('a wait without an owner ends with the code %s', async (code) => {
    const { join, elapse } = await virtualGroup();
    const { group } = await join('a');
    const controller = new AbortController();
    const timeoutMs = code === 'timeout' ? 300 : undefined;
    const owner = track(group.waitForOwner('unknown', { signal: controller.signal, timeoutMs }));
    await elapse(200);
    expect(owner.isSettled).toBe(false);
    if (code === 'aborted') controller.abort();
    if (code === 'closed') void group.close();
    await elapse(200);
    expect(owner.error).toMatchObject({ name: 'NotApplied', code });
  });

  test('invalid arguments are named', async () => {
    const { group } = await (await virtualGroup()).join('a');
    await expect(group.waitForOwner(7)).rejects.toThrow(/item must be a string/);
    await expect(group.waitForOwner('x', { timeoutMs: -1 })).rejects.toThrow(/timeoutMs/);
  });
});

test.each(['is cut off', 'is closing'])('an instance that %s is not ready, and runs nothing', async (how) => {
  const { join, elapse, until, sleep } = await virtualGroup();
  const a = await join('a', { work: ({ stopped }) => stopped.then(() => sleep(500)) });
  await elapse(100);
  expect(a.status()).toMatchObject({ ready: true, running: ITEMS });
  if (how === 'is cut off') a.cutOff();
  else void a.group.close();
  await until(() => a.held().length === 0);
  expect(a.status()).toMatchObject({ ready: false, running: [], failing: [] });
});

test('while an instance lists the group again after a lost lease, it is not ready, but accepts items', async () => {
  const { join, elapse, finish, store } = await virtualGroup();
  const a = await join('a');
  await elapse(100);
  const listing = new Deferred();
  a.inject(
    ({ type }) => type === 'range',
    (send) => listing.promise.then(send),
  );
  await finish(store.backend.revokeLease(a.runs[0]!.guard.lease as bigint));
  await elapse(200);
  a.group.setItems(['x']);
  expect(a.status()).toMatchObject({ ready: false, unclaimed: ['x'] });
  listing.resolve();
  await elapse(200);
  expect(a.status()).toMatchObject({ ready: true, running: ['x'] });
});

test('a single instance whose work fails keeps its claim, and stays ready', async () => {
  const { join, elapse, finish } = await virtualGroup();
  // A reservation cannot adopt the item.
  const id = [...'bcdefgh'].find((other) => shareOf('a', ['a', other], ['x']).length === 1)!;
  await finish((await join(id, { items: [], graceSeconds: 10 })).group.close());
  const a = await join('a', { items: ['x'], work: () => Promise.reject(new Error('down')) });
  await elapse(100);
  a.group.setItems(['x']);
  await elapse(3_500);
  expect(a.status()).toEqual({ ready: true, running: [], failing: ['x'], adopted: [], unclaimed: [] });
});

test('with epsilon 0, eight items on eight instances leave none idle', async () => {
  const { join, elapse } = await virtualGroup();
  const all = [];
  for (const id of 'abcdefgh') all.push(await join(id, { epsilon: 0 }));
  await elapse(300);
  expect(all.map((each) => each.held().length)).toEqual(all.map(() => 1));
});

test("validItems keeps a long key and the group's own keys out of a mirrored list", async () => {
  const { join, elapse, finish, store } = await virtualGroup();
  const a = await join('a', { items: [] });
  const errors: DistributeError[] = [];
  const loop = track(
    (async () => {
      for await (const all of store.mirror('')) a.group.setItems(validItems(all.keys(), (error) => errors.push(error)));
    })(),
  );
  const long = 'x'.repeat(1_100);
  for (const key of [long, 'news']) await finish(store.put(key, ''));
  await elapse(300);
  expect([a.held(), loop.isSettled]).toEqual([['news'], false]);
  expect(errors.at(-1)).toMatchObject({ code: 'invalid-item', items: expect.arrayContaining([long]) });
  expect(() => a.group.setItems([long])).toThrow(/at most 1024 bytes/);
  expect(validItems(ITEMS, () => expect.unreachable())).toEqual(ITEMS);
});

test('an idle group has no more timers than a lease, and sends only renewals', async () => {
  const { join, elapse, finish, clock, instance } = await virtualGroup();
  async function timersOf(start: () => Promise<unknown>) {
    const before = clock.pending.wakers;
    await start();
    await elapse(500);
    return clock.pending.wakers - before;
  }
  const { kv, requests } = instance();
  const lease = () => finish(kv.lease({ ttlSeconds: 10 }));
  await timersOf(lease);
  expect(await timersOf(() => join('a', { kv, ttlSeconds: 10 }))).toBe(await timersOf(lease));
  requests.length = 0;
  await elapse(11_000);
  expect(requests).toEqual([]);
});
