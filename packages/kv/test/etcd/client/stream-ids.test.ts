/** Leases and locks of a client that changes its connection, because the HTTP/2 stream IDs run out. */
import { ManualClock } from '@dsys/core/driver';
import { expect, onTestFinished, test, vi } from 'vitest';
import { Kv } from '../../../src/api/index.ts';
import { Connection } from '../../../src/etcd/client/connection.ts';
import { startTestEtcd } from '../../../src/etcd-server.ts';
import { borrow } from '../../backends.ts';
import { connectTo, until } from '../scripted-etcd.ts';

const ttlSeconds = 600;

test('leases and locks are renewed on the new connection, and a waiter still gets its lock', async () => {
  const request = vi.spyOn(Connection.prototype, 'request');
  onTestFinished(() => request.mockRestore());
  const etcd = await startTestEtcd();
  onTestFinished(() => etcd.close());
  const { backend } = await connectTo([etcd]);
  const [renew, watch] = [vi.spyOn(backend, 'renewLease'), vi.spyOn(backend, 'watch')];

  // The sockets are real, but renewals and the client's lease deadlines follow this clock.
  const clock = new ManualClock();
  const kv = new Kv(borrow(backend), clock);
  onTestFinished(() => kv.close({ drainTimeoutMs: 0 }));
  const lease = await kv.lease({ ttlSeconds });
  const lock = await kv.lock('held', { ttlSeconds });
  const rival = await etcd.member.lock('awaited', { ttlSeconds });
  watch.mockClear();
  const waiter = kv.lock('awaited', { ttlSeconds });
  await until(() => watch.mock.settledResults.some(({ type }) => type === 'fulfilled'));

  // Skip all but the last two stream IDs, and let two TTLs pass.
  const [old] = request.mock.contexts;
  old.session.setNextStreamID(2 ** 31 - 3);
  for (let step = 0; step < 20; step++) {
    clock.advance(ttlSeconds * 100);
    await clock.settle();
    await Promise.allSettled(renew.mock.results.map(({ value }) => value));
    await clock.settle();
  }

  expect(new Set(renew.mock.settledResults.map(({ value }) => value))).toEqual(new Set([ttlSeconds]));
  expect(request.mock.contexts.at(-1) === old).toBe(false);
  expect([lease.signal.aborted, lock.signal.aborted]).toEqual([false, false]);
  expect(await etcd.member.tryLock('held')).toBeNull();

  await rival.release();
  expect((await waiter).signal.aborted).toBe(false);
});
