/** Overload over etcd's API. */
import { NotApplied } from '@dsys/core/service';
import { expect, onTestFinished, test, vi } from 'vitest';
import { connectKv } from '../../../src/etcd-client.ts';
import { bytes, clientOf, eventually, serve } from './harness.ts';

const TOO_MANY = { message: 'etcdserver: too many requests' };

test('a client refuses calls past maxQueuedBytes, and releases its lock after the others', async () => {
  const { url, member } = await serve();
  const kv = await connectKv({ endpoints: [url], maxQueuedBytes: 65_536, timeoutMs: 120_000 });
  onTestFinished(() => kv.close());
  const { guard, release } = await kv.lock('l', { ttlSeconds: 600 });
  const put = { put: 'k', value: new Uint8Array(2 ** 20) };
  const burst = Promise.allSettled(Array.from({ length: 10 }, () => kv.txn({ if: [guard], do: [put] })));
  await release();
  expect(await burst).toMatchObject([
    ...Array(9).fill({ value: { succeeded: true } }),
    { reason: { code: 'overloaded' } },
  ]);
  expect(member.status().leases).toBe(0);
});

/** Fills the limit of streams with idle watches. Returns the status of one more. */
async function fillWithWatches({ open }: ReturnType<typeof clientOf>, maxCalls: number) {
  for (let i = 0; i < maxCalls; i++) {
    const watch = open('Watch');
    watch.send({ create_request: { key: bytes('w') } });
    await watch.next();
  }
  return open('Watch').status();
}

test.each(['another', 'the same'])(
  'idle watches on %s connection block no write, renewal or release',
  async (which) => {
    const server = await serve({ maxCalls: 8 });
    const { url, call, put } = server;
    const { ID } = await call('LeaseGrant', { TTL: 600 });
    const { key } = await call('Lock', { name: bytes('l'), lease: ID });
    expect(await fillWithWatches(which === 'another' ? clientOf(url) : server, 8)).toMatchObject(TOO_MANY);

    for (let i = 0; i < 9; i++) {
      const renewals = server.open('LeaseKeepAlive');
      renewals.send({ ID });
      expect(await renewals.next()).toMatchObject({ TTL: 600 });
    }

    expect(await put('k')).toHaveProperty('header');
    expect(await call('Range', { key: bytes('k') })).toMatchObject({ count: 1 });
    expect(await call('Unlock', { key })).toHaveProperty('header');
  },
);

test('the observers of an election block no write, and not the resignation', async () => {
  const { open, call, put } = await serve({ maxCalls: 8 });
  const name = bytes('e');
  const { leader } = await call('Campaign', { name, lease: (await call('LeaseGrant', { TTL: 600 })).ID });
  for (let i = 0; i < 8; i++) {
    const observer = open('Observe');
    observer.send({ name });
    expect(await observer.next()).toHaveProperty('kv');
  }

  expect(await put('k')).toHaveProperty('header');
  expect(await call('Resign', { leader })).toHaveProperty('header');
});

test.each(['maxCalls', 'maxQueuedBytes'])('a server at %s refuses puts, but no renewal or release', async (limit) => {
  const { member, call, put } = await serve({ maxCalls: 8 });
  const { ID } = await call('LeaseGrant', { TTL: 600 });
  const { key } = await call('Lock', { name: bytes('l'), lease: ID });
  if (limit === 'maxCalls') {
    const compact = vi.spyOn(member.backend, 'compact').mockReturnValue(new Promise(() => {}));
    for (let i = 0; i < 8; i++) void call('Compact', { revision: 1 });
    await eventually(() => compact.mock.calls.length).toBe(8);
  } else {
    const { caller } = member.backend.parts.replica;
    vi.spyOn(caller, 'refusal').mockReturnValue(new NotApplied('overloaded', 'Too many calls.'));
  }
  expect(await put('k')).toMatchObject(TOO_MANY);
  expect(await call('LeaseKeepAlive', { ID })).toMatchObject({ TTL: 600 });
  expect(await call('Unlock', { key })).toHaveProperty('header');
  expect(await call('LeaseRevoke', { ID })).toHaveProperty('header');
});
