/** The outcome of `withLock` when its lease runs out, or its release fails. */
import { expect, test } from 'vitest';
import { Kv } from '../../src/api/index.ts';
import { borrow } from '../backends.ts';
import { skewedClock } from '../virtual-cluster.ts';
import { failBefore, UNKNOWN, virtualInstances } from '../virtual-instances.ts';

const TTL = { ttlSeconds: 2 };
const LOST = { name: 'OutcomeUnknown', code: 'lock-lost', cause: { name: 'LeaseEnded', code: 'not-renewed' } };

test.each(['open', 'closing'])('it rejects if another holder ran while its %s store was cut off', async (state) => {
  const { store, instance, finish } = await virtualInstances();
  const { kv, cutOff } = instance();
  const work = () => {
    cutOff();
    if (state === 'closing') void kv.close({ drainTimeoutMs: 60_000 });
    return store.withLock('l', () => {});
  };
  await expect(finish(kv.withLock('l', work, TTL))).rejects.toMatchObject(LOST);
});

test('it rejects if its work blocked the event loop until the deadline', async () => {
  const { store, clock, finish } = await virtualInstances();
  let blockedMs = 0;
  const kv = new Kv(borrow(store.backend), { ...skewedClock(clock, 1), now: () => clock.now() + blockedMs });
  await expect(finish(kv.withLock('l', () => (blockedMs = 1_800), TTL))).rejects.toMatchObject(LOST);
});

test('it rejects and logs the loss if only its release finds the lease revoked', async () => {
  const { store, instance, finish } = await virtualInstances();
  const { kv, logged } = instance('a', { watch: failBefore(UNKNOWN) });
  const held = kv.withLock('l', ({ guard }) => store.backend.revokeLease(guard.lease as bigint));
  await expect(finish(held)).rejects.toMatchObject({ code: 'lock-lost', cause: { code: 'expired' } });
  expect(logged('warn')).toMatchObject([{ message: 'lost a lock', lock: 'l', reason: 'expired' }]);
});

test('it resolves if the lease expires during a slow release', async () => {
  const { store, instance, sleep, finish } = await virtualInstances();
  const { kv } = instance('a', { revokeLease: (id) => sleep(5_000).then(() => store.backend.revokeLease(id)) });
  expect(await finish(kv.withLock('l', () => 'done', TTL))).toBe('done');
});

test('it resolves if an early release is repeated after an unknown outcome', async () => {
  const { store, instance, sleep, finish } = await virtualInstances();
  const { kv } = instance('a', { revokeLease: (id) => store.backend.revokeLease(id).then(failBefore(UNKNOWN)) });
  const held = kv.withLock('l', ({ release }) => release().then(() => sleep(20_000).then(() => 'done')));
  expect(await finish(held)).toBe('done');
});
