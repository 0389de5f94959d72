/** etcd's Lock and Election services. */
import { describe, expect, test } from 'vitest';
import { LockQueue } from '../../../src/etcd/server/lock-queue.ts';
import { track, virtualCluster } from '../../virtual-cluster.ts';
import { bytes, eventually, serve, text } from './harness.ts';

const name = bytes('l');

/** Starts a server that has the leases 1 to 3. */
async function start(options = {}) {
  const server = await serve(options);
  for (const ID of [1n, 2n, 3n]) await server.call('LeaseGrant', { ID, TTL: 3600 });
  const lock = (lease: bigint) => server.call('Lock', { name, lease });
  return { ...server, lock, untilKeys: (count: number) => eventually(() => server.member.status().keys).toBe(count) };
}

describe('Lock', () => {
  test('passes the lock on in order, and excludes the lock recipe', async () => {
    const { call, lock, member, untilKeys } = await start();
    const first = await lock(1n);
    const second = member.lock('l', { ttlSeconds: 3600 });
    await untilKeys(2);
    const third = lock(3n);
    const outcomes = [track(second), track(third)];
    await untilKeys(3);
    expect([text(first.key), text((await lock(1n)).key)]).toEqual(['l/1', 'l/1']);
    expect(outcomes.map(({ isSettled }) => isSettled)).toEqual([false, false]);
    await call('Unlock', { key: first.key });
    await (await second).release();
    expect((await third).header.revision).toBe(member.backend.revision);
    await eventually(() => member.status().watches).toBe(0);
  });

  test('a cancelled waiter leaves the queue, and one whose lease ends fails', async () => {
    const { call, open, lock, untilKeys } = await start();
    await lock(1n);
    const cancelled = open('Lock');
    cancelled.send({ name, lease: 2n });
    const expiring = lock(3n);
    await untilKeys(3);
    cancelled.cancel();
    await call('LeaseRevoke', { ID: 3n });
    expect(await expiring).toEqual({ code: 2, message: 'mutex: session is expired' });
    await untilKeys(1);
  });

  test('accepts a binary name and no lease, and refuses an unknown lease or a foreign key', async () => {
    const { call, lock, put, member } = await start();
    const { key } = await call('Lock', { name: Uint8Array.of(0xff) });
    expect([...key.subarray(0, 2)]).toEqual([0xff, 0x2f]);
    const lease = BigInt(`0x${text(key.subarray(2))}`);
    expect((await member.backend.leaseStatus(lease, false))!.ttlSeconds).toBe(60);
    expect(await lock(9n)).toEqual({ code: 5, message: 'etcdserver: requested lease not found' });
    await put('l/1', 'data');
    expect([(await lock(1n)).code, await member.getText('l/1')]).toEqual([9, 'data']);
  });

  test('waiters leave room for Unlock', async () => {
    const { call, lock, untilKeys } = await start({ maxCalls: 6 });
    const { key } = await lock(1n);
    const waiters = [lock(0n), lock(0n), lock(0n)];
    await untilKeys(4);
    expect((await lock(0n)).code).toBe(8);
    await call('Unlock', { key });
    expect(await Promise.race(waiters)).toHaveProperty('key');
  });
});

describe('a call that is repeated on another member', () => {
  async function setUp() {
    const cluster = await virtualCluster();
    const { leader, finish, elapse } = cluster;
    await finish(leader.backend.grantLease(3600, 1n));
    async function call(member, controller = new AbortController()) {
      const granted = new LockQueue(member.recipeContext, 1).acquire({ name, lease: 1n }, controller.signal);
      granted.catch(() => undefined);
      await elapse(200);
      async function cancel() {
        controller.abort();
        await elapse(200);
      }
      return { granted, cancel };
    }
    return { ...cluster, call, place: async () => (await finish(leader.get('l/1')))?.createRevision };
  }

  test('keeps its place when the first call is cancelled, and leaves when it is cancelled itself', async () => {
    const { leader, a, b, call, place, finish } = await setUp();
    const held = await finish(leader.lock('l'));
    const [first, second] = [await call(a), await call(b)];
    await first.cancel();
    expect(await place()).toBe(held.token + 1);
    await second.cancel();
    expect(await place()).toBeUndefined();
    await finish(held.release());
  });

  test('does not release the lock that the first call has granted when it is cancelled', async () => {
    const { a, b, call, place } = await setUp();
    const { token } = await (await call(a)).granted;
    const controller = new AbortController();
    controller.abort('cancelled');
    await expect((await call(b, controller)).granted).rejects.toBe('cancelled');
    expect(await place()).toBe(token);
  });
});

describe('Election', () => {
  test('an observer sees each value of each leader, and a former leader cannot proclaim', async () => {
    const { call, open, member, untilKeys } = await start();
    expect(await call('Leader', { name })).toEqual({ code: 2, message: 'election: no leader' });
    const observer = open('Observe');
    observer.send({ name });
    await eventually(() => member.status().watches).toBe(1);
    const { leader } = await call('Campaign', { name, lease: 1n, value: bytes('a') });
    const next = call('Campaign', { name, lease: 2n, value: bytes('c') });
    await untilKeys(2);
    await call('Resign', { leader: { ...leader, rev: 99 } });
    await call('Proclaim', { leader, value: bytes('b') });
    expect((await call('Leader', { name })).kv).toMatchObject({ create_revision: leader.rev, lease: 1n, version: 2 });
    await call('Resign', { leader });
    expect((await next).leader).toMatchObject({ rev: leader.rev + 1, lease: 2n });
    for (const value of 'abc') expect(text((await observer.next()).kv.value)).toBe(value);
    for (const rev of [leader.rev, 0])
      expect(await call('Proclaim', { leader: { ...leader, rev } })).toEqual({
        code: 2,
        message: 'election: not leader',
      });
    expect(await call('Resign')).toEqual({ code: 2, message: '"leader" field must be provided' });
    observer.cancel();
    await eventually(() => member.status().watches).toBe(0);
  });

  test('the gateway serves both services', async () => {
    const { url, member } = await start();
    const post = async (path: string, body: object) =>
      (await fetch(`${url}/v3/${path}`, { method: 'POST', body: JSON.stringify(body) })).json();
    const { leader } = await post('election/campaign', { name: btoa('e'), lease: '1' });
    expect(leader).toEqual({ name: btoa('e'), key: btoa('e/1'), rev: '2', lease: '1' });
    await post('election/proclaim', { leader, value: btoa('v') });
    expect((await post('election/leader', { name: btoa('e') })).kv.value).toBe(btoa('v'));
    await post('election/resign', { leader });
    await post('lock/unlock', { key: (await post('lock/lock', { name: btoa('l'), lease: '2' })).key });
    expect(member.status()).toMatchObject({ keys: 0, revision: 6 });
  });
});
