/** Each call of etcd's API has the retry policy, the read barrier and the memory budget that its kind requires. */
import { expect, test } from 'vitest';
import type { Kv } from '../../src/api/index.ts';
import { frame } from '../../src/etcd/grpc/index.ts';
import { decode, encode } from '../../src/etcd/proto/index.ts';
import { BufferBudget } from '../../src/etcd/server/buffer-budget.ts';
import { kvHandlers } from '../../src/etcd/server/kv.ts';
import type { KvMember } from '../../src/index.ts';
import { track, virtualCluster } from '../virtual-cluster.ts';
import { virtualInstances } from '../virtual-instances.ts';
import { connectTo, type ScriptedCall, scriptedEtcd } from './scripted-etcd.ts';
import { ALL, bytes, serve } from './server/harness.ts';

const CALL = { timeoutMs: 100, signal: new AbortController().signal } as never;

/** Sockets do not run on virtual time, so these tests call the handlers of the KV service directly. */
function kvServiceOf(member: KvMember, buffers = new BufferBudget(2 ** 20)) {
  const { Range, Txn } = kvHandlers({ member, header: () => ({}) } as never, buffers);
  return {
    range: (request: object) => Range!(decode('RangeRequest', encode('RangeRequest', request)), CALL),
    txn: (request: object) => Txn!(decode('TxnRequest', encode('TxnRequest', request)), CALL),
  };
}

test.each<[string, (kv: Kv) => Promise<unknown>]>([
  ['a delete', (kv) => kv.delete('k')],
  ['a compareAndSet', (kv) => kv.compareAndSet('k', null, 'v')],
  ['a transaction that writes only if it fails', (kv) => kv.txn({ do: [{ get: 'k' }], else: [{ delete: 'k' }] })],
  ['a transaction with a nested write', (kv) => kv.txn({ do: [{ do: [{ delete: 'k' }] }] })],
  ['a grant', (kv) => kv.backend.grantLease(60, 0n)],
  ['a revocation', (kv) => kv.backend.revokeLease(1n)],
  ['a compaction', (kv) => kv.compact(1)],
])('after an unknown outcome, a client does not repeat %s', async (_, write) => {
  const fail = (call: ScriptedCall<never>) => {
    if (server.received.length === 1) call.refuse(14, 'etcdserver: request timed out');
    else call.refuse(7, 'etcdserver: permission denied');
  };
  const server = await scriptedEtcd({
    DeleteRange: fail,
    Txn: fail,
    LeaseGrant: fail,
    LeaseRevoke: fail,
    Compact: fail,
  });
  await expect(write(await connectTo([server]))).rejects.toMatchObject({ name: 'OutcomeUnknown' });
  expect(server.received).toHaveLength(1);
});

test('K65: the server of a member that has missed a write answers only serializable reads', async () => {
  const { cluster, leader, a, finish } = await virtualCluster();
  cluster.partition(a.id);
  await finish(leader.put('k', ''));
  const { range, txn } = kvServiceOf(a);
  const get = (serializable: boolean) => ({ key: bytes('k'), serializable });
  const reads = (serializable: boolean) => {
    const branches = { success: [{ request_range: get(true) }], failure: [{ request_range: get(serializable) }] };
    return finish(Promise.allSettled([range(get(serializable)), txn(branches)]));
  };
  expect(await reads(false)).toMatchObject(Array(2).fill({ reason: { code: 'timeout' } }));
  expect(await reads(true)).toMatchObject(Array(2).fill({ status: 'fulfilled' }));
});

test('above half of the buffer budget, a large read waits, and a small one does not', async () => {
  const { store, finish, elapse } = await virtualInstances();
  const buffers = new BufferBudget(1_000);
  const slowClient = { reset() {} };
  buffers.update(slowClient, 501);
  const { range } = kvServiceOf(store, buffers);
  const [large, small] = [track(range(ALL)), track(range({ key: bytes('k') }))];
  await elapse(50);
  expect([large.isSettled, small.isSettled]).toEqual([false, true]);
  buffers.update(slowClient, 500);
  await finish(range(ALL));
  expect(large.value).toMatchObject({ count: 0 });
});

test('above maxBufferedBytes, the incomplete request that has been silent longest is reset', async () => {
  const { open, put } = await serve({ maxBufferedBytes: 2 ** 20 });
  const request = frame('PutRequest', { key: bytes('k'), value: new Uint8Array(600_000) });
  const calls = [open('Put'), open('Put')];
  for (const { stream } of calls) await new Promise((resolve) => stream.write(request.subarray(0, -1), resolve));
  // The server reads a connection in order, so it has received both requests when it answers this one.
  await put('other');
  calls[0]!.stream.end(request.subarray(-1));
  expect((await calls[0]!.status()).code).not.toBe(0);
});
