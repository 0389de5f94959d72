/** Large responses work, and clients that misbehave cannot make the server's memory grow without bound. */
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { expect, onTestFinished, test } from 'vitest';
import { frame } from '../../../src/etcd/grpc/index.ts';
import { serveEtcd } from '../../../src/etcd-server.ts';
import { testKvCluster } from '../../../src/testing/index.ts';
import { ALL, bytes, clientOf, eventually, serve } from './harness.ts';

const MIB = 2 ** 20;
const key = bytes('a');
const BUFFERED = 'dsys_kv_server_buffered_bytes';
const OPEN_CALLS = 'dsys_kv_server_open_calls';

setFlagsFromString('--expose-gc');
const collectGarbage = runInNewContext('gc');

/** The live memory of this process, which includes the test's clients. */
function liveBytes() {
  // The second collection waits until the buffers of the first are freed.
  collectGarbage();
  collectGarbage();
  const { heapUsed, arrayBuffers } = process.memoryUsage();
  return heapUsed + arrayBuffers;
}

async function fill(member, count: number, valueBytes: number) {
  for (let i = 0; i < count; i++)
    await member.backend.execute({ type: 'put', key: bytes(`k${i}`), value: new Uint8Array(valueBytes).fill(i) });
}

test('a range of 50 MiB arrives intact over gRPC and JSON, even if it exceeds maxBufferedBytes', async () => {
  const { call, member, url, metric } = await serve({ maxBufferedBytes: 8 * MIB });
  await fill(member, 50, MIB);
  const { kvs } = await call('Range', { ...ALL, sort_target: 2 });
  expect(kvs.map(({ value }, i) => Buffer.alloc(MIB, i).equals(value))).toEqual(Array(50).fill(true));
  const json = await (
    await fetch(`${url}/v3/kv/range`, { method: 'POST', body: '{"key":"AA==","range_end":"AA==","sort_target":2}' })
  ).json();
  expect(json.kvs.map(({ value }, i) => Buffer.alloc(MIB, i).toString('base64') === value)).toEqual(
    Array(50).fill(true),
  );
  await eventually(() => metric(BUFFERED)).toBe(0);
});

test('unread responses of 300 MiB are reset, and other clients are served', async () => {
  const { open, member, url, metric } = await serve({ maxBufferedBytes: 16 * MIB });
  await fill(member, 1, MIB);
  const before = liveBytes();
  for (let i = 0; i < 300; i++) open('Range').stream.end(frame('RangeRequest', { key: bytes('k0') }));
  await eventually(() => metric('grpc_server_started_total{grpc_method="Range".*}')).toBe(300);
  expect((await clientOf(url).call('Range', ALL)).count).toBe(1);
  await eventually(() => metric(OPEN_CALLS)).toBeLessThanOrEqual(16);
  expect(liveBytes() - before).toBeLessThan(64 * MIB);
});

test('large reads wait for clients that do read, and none of them fails', async () => {
  const { call, member } = await serve({ maxBufferedBytes: 32 * MIB });
  await fill(member, 1, MIB);
  const responses = await Promise.all(Array.from({ length: 60 }, () => call('Range', ALL)));
  expect(responses.map(({ count }) => count)).toEqual(Array(60).fill(1));
});

test('requests that are never completed are reset', async () => {
  const { open, put, metric } = await serve({ maxBufferedBytes: 8 * MIB });
  const start = frame('PutRequest', { key, value: new Uint8Array(MIB) }).subarray(0, -1);
  const before = liveBytes();
  for (let i = 0; i < 100; i++) await new Promise((resolve) => open('Put').stream.write(start, resolve));
  expect(await metric(BUFFERED)).toBeLessThanOrEqual(8 * MIB);
  expect(liveBytes() - before).toBeLessThan(32 * MIB);
  expect(await put('a')).toHaveProperty('header');
});

test('2,000 watches of a history of 2 MiB hold little memory while their client does not read', async () => {
  const { open, member, metric } = await serve();
  await fill(member, 8, MIB / 4);
  const before = liveBytes();
  const streams = Array.from({ length: 10 }, () => open('Watch'));
  const create = frame('WatchRequest', { create_request: { ...ALL, start_revision: 1 } });
  for (const { stream } of streams) stream.write(Buffer.concat(Array(200).fill(create)));
  await eventually(() => metric(BUFFERED)).toBeGreaterThan(2 * MIB);
  // A watch whose batch was dropped is closed in the store.
  await eventually(() => member.backend.status().watches).toBeLessThan(200);
  await fill(member, 8, MIB / 4);
  // The store's own queues may take 64 MiB.
  expect(liveBytes() - before).toBeLessThan(192 * MIB);
  for (const { cancel } of streams) cancel();
  await eventually(() => metric(OPEN_CALLS)).toBe(0);
  expect([member.backend.status().watches, await metric(BUFFERED)]).toEqual([0, 0]);
});

test('the server stops reading a stream whose responses are not read', async () => {
  const { open, put, metric } = await serve();
  const { stream } = open('LeaseKeepAlive');
  stream.write(Buffer.concat(Array(500_000).fill(frame('LeaseKeepAliveRequest', { ID: 1n }))));
  await eventually(() => metric(BUFFERED)).toBeGreaterThan(MIB / 8);
  for (let i = 0; i < 200; i++) await put('a');
  expect(await metric(BUFFERED)).toBeLessThan(4 * MIB);
  expect(stream.writableLength).toBeGreaterThan(0);
});

test('calls beyond maxCalls are refused, and cancelled calls leave nothing behind', async () => {
  const { open, url, metric } = await serve({ maxCalls: 100 });
  const other = clientOf(url);
  const before = liveBytes();
  for (let round = 0; round < 4; round++) {
    const calls = Array.from({ length: 200 }, (_, i) => open(i % 2 ? 'Watch' : 'Put'));
    for (const { stream } of calls) stream.write(Uint8Array.of(0, 0, 16, 0, 0, 1));
    await eventually(() => metric(OPEN_CALLS)).toBe(200);
    const refusal = { code: 8, message: 'etcdserver: too many requests' };
    expect([await other.put('a'), await other.open('Watch').status()]).toEqual([refusal, refusal]);
    // Each call has announced 1 MiB, and sent one byte.
    expect(liveBytes() - before).toBeLessThan(32 * MIB);
    for (const { cancel } of calls) cancel();
    await eventually(() => metric(OPEN_CALLS)).toBe(0);
  }
  expect(await other.put('a')).toHaveProperty('header');
});

test('a transaction that is nested 100,000 deep, or has 900,000 operations, is refused', async () => {
  const { open } = await serve();
  const prefixes: number[][] = [];
  for (let i = 0, length = 0; i < 200_000; i++) {
    const prefix = [i % 2 ? 0x12 : 0x22, (length & 0x7f) | 0x80, ((length >> 7) & 0x7f) | 0x80, length >> 14];
    prefixes.push(prefix);
    length += prefix.length;
  }
  for (const body of [Buffer.from(prefixes.reverse().flat()), Buffer.alloc(1_800_000, '1200', 'hex')]) {
    const call = open('Txn');
    const prefix = Buffer.alloc(5);
    prefix.writeUInt32BE(body.length, 1);
    call.stream.end(Buffer.concat([prefix, body]));
    expect(await call.status()).toEqual({ code: 3, message: 'etcdserver: too many operations in txn request' });
  }
});

test('without a leader, calls that require one fail, a cancelled write is withdrawn, and stale reads work', async () => {
  const cluster = await testKvCluster({ log: () => undefined });
  onTestFinished(() => cluster.close());
  const id = ['n1', 'n2', 'n3'].find((each) => cluster.member(each).leader !== each)!;
  const { url } = await serveEtcd(cluster.member(id), { listen: '127.0.0.1:0' });
  const { call, open, put, metric } = clientOf(url);
  const [strict, patient] = [open('Watch', { hasleader: 'true' }), open('Watch')];
  for (const watch of [strict, patient]) {
    watch.send({ create_request: ALL });
    await watch.next();
  }

  cluster.partition(id);
  const noLeader = { code: 14, message: 'etcdserver: no leader' };
  // A watch that is opened during what could be an ordinary election gets the same grace as an open one.
  await eventually(() => cluster.member(id).leader).toBe(null);
  const late = open('Watch', { hasleader: 'true' });
  late.send({ create_request: { ...ALL, start_revision: 1 } });
  expect(await late.next()).toMatchObject({ created: true });
  for (const watch of [strict, late]) expect(await watch.status()).toEqual(noLeader);
  expect(await open('Watch', { hasleader: 'true' }).status()).toEqual(noLeader);
  expect(await call('Put', { key }, { hasleader: 'true' })).toEqual(noLeader);
  expect(await call('Put', { key }, { 'grpc-timeout': '20m' })).toMatchObject({ code: 4 });
  expect(await call('Range', { ...ALL, serializable: true })).toMatchObject({ count: 0 });
  expect(await call('Range', ALL, { 'grpc-timeout': '20m' })).toMatchObject({ code: 4 });
  expect(await (await fetch(`${url}/health`)).json()).toEqual({ health: 'false', reason: 'RAFT NO LEADER' });
  const cancelled = open('Put');
  cancelled.stream.end(frame('PutRequest', { key }));
  await eventually(() => metric(OPEN_CALLS)).toBe(2);
  cancelled.cancel();
  await eventually(() => metric(OPEN_CALLS)).toBe(1);

  cluster.heal();
  await put('b');
  expect((await patient.next()).events).toMatchObject([{ kv: { key: bytes('b'), mod_revision: 2 } }]);
});
