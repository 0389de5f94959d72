import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { frame } from '../../../src/etcd/grpc/index.ts';
import { ALL, bytes, eventually, serve, text } from './harness.ts';

const key = bytes('a');
const etcd = (code: number, message: string) => ({ code, message: `etcdserver: ${message}` });
const BIG_ID = 2n ** 63n - 807n;

describe('KV', () => {
  test('a put is read back, with the IDs and the term in the header', async () => {
    const { call, put, member } = await serve();
    await put('a', '1');
    const { header, kvs } = await call('Range', { key });
    expect(header).toEqual({
      cluster_id: member.clusterId,
      member_id: member.memberId,
      revision: 2,
      raft_term: member.node.status().term,
    });
    expect(kvs).toEqual([{ key, value: bytes('1'), create_revision: 2, mod_revision: 2, version: 1, lease: 0n }]);
  });

  test("an invalid request gets etcd's code and text", async () => {
    const { call, put } = await serve();
    await put('a');
    await call('Compact', { revision: 2 });
    const write = { request_put: { key } };
    for (const [method, request, expected] of [
      ['Put', {}, etcd(3, 'key is not provided')],
      ['Put', { key: bytes('b'), ignore_value: true }, etcd(3, 'key not found')],
      ['Put', { key, value: key, ignore_value: true }, etcd(3, 'value is provided')],
      ['Put', { key, lease: 1n, ignore_lease: true }, etcd(3, 'lease is provided')],
      ['Put', { key, lease: -1n }, etcd(5, 'requested lease not found')],
      ['Range', { key, revision: 1 }, etcd(11, 'mvcc: required revision has been compacted')],
      ['Range', { key, revision: 2 ** 62 }, etcd(11, 'mvcc: required revision is a future revision')],
      ['Compact', { revision: -5 }, etcd(11, 'mvcc: required revision has been compacted')],
      ['Txn', { failure: [write, write] }, etcd(3, 'duplicate key given in txn request')],
      ['Txn', { compare: Array(129).fill({ key }) }, etcd(3, 'too many operations in txn request')],
      ['Txn', { success: [{}] }, etcd(3, 'key not found')],
      ['LeaseGrant', { TTL: 2 ** 62 }, etcd(11, 'too large lease TTL')],
      ['Authenticate', { name: 'u' }, etcd(9, 'authentication is not enabled')],
    ])
      expect(await call(method, request), method).toEqual(expected);
  });

  test('negative, huge and unknown values in a range are read as etcd reads them', async () => {
    const { call, put } = await serve();
    await put('a', '2');
    await put('b', '1');
    const keys = async (more) => (await call('Range', { ...ALL, ...more })).kvs.map((kv) => text(kv.key)).join('');
    expect(await keys({ limit: -1, revision: -1, min_mod_revision: -1 })).toBe('ab');
    expect(await keys({ limit: 2 ** 62, max_create_revision: 2 ** 62 })).toBe('ab');
    expect(await keys({ max_mod_revision: -1 })).toBe('');
    expect(await keys({ sort_target: 4 })).toBe('ba');
    expect(await keys({ sort_target: 4, sort_order: 9 })).toBe('ab');
  });

  test('comparisons with a mismatched operand or an unknown enum value are decided as in etcd', async () => {
    const { call, put } = await serve();
    await put('a');
    for (const [compare, expected] of [
      [{ key, target: 0, mod_revision: 1 }, false],
      [{ key, target: 0, result: 1, version: -(2 ** 62) }, true],
      [{ key, target: 9 }, true],
      [{ key, target: 9, result: 3 }, false],
      [{ key, result: 9 }, true],
      [{ key: bytes('b'), target: 3, result: 9 }, false],
    ])
      expect((await call('Txn', { compare: [compare] })).succeeded).toBe(expected);
  });

  test('a nested transaction has an empty header, and its operations have only the revision', async () => {
    const { call } = await serve();
    const { responses } = await call('Txn', {
      success: [{ request_txn: { success: [{ request_put: { key } }] } }, { request_range: ALL }],
    });
    expect(responses).toMatchObject([
      {
        response_txn: {
          header: { revision: 0 },
          responses: [{ response_put: { header: { revision: 2, member_id: 0n } } }],
        },
      },
      { response_range: { count: 1 } },
    ]);
  });

  test("a request of nearly 1.5 MiB works; a larger one gets etcd's error, and a much larger one gRPC's", async () => {
    const { call, put } = await serve();
    const value = Buffer.alloc(1.5 * 2 ** 20 - 1024, 'xyz');
    await put('a', value);
    expect(value.equals((await call('Range', { key })).kvs[0].value)).toBe(true);
    expect(await put('a', new Uint8Array(1.5 * 2 ** 20 + 1))).toEqual(etcd(3, 'request is too large'));
    expect(await put('a', new Uint8Array(3 * 2 ** 20))).toMatchObject({ code: 8 });
  });
});

describe('Lease', () => {
  test('a lease with a 63-bit ID is granted, listed, renewed and revoked', async () => {
    const { call, open } = await serve();
    expect(await call('LeaseGrant', { ID: BIG_ID, TTL: 9000 })).toMatchObject({ ID: BIG_ID, TTL: 9000 });
    expect(await call('LeaseGrant', { ID: BIG_ID })).toEqual(etcd(9, 'lease already exists'));
    await call('Put', { key, lease: BIG_ID });
    expect(await call('LeaseTimeToLive', { ID: BIG_ID, keys: true })).toMatchObject({ grantedTTL: 9000, keys: [key] });
    expect((await call('LeaseLeases')).leases).toEqual([{ ID: BIG_ID }]);

    const renewals = open('LeaseKeepAlive');
    const ids = Array.from({ length: 200 }, (_, i) => (i % 3 === 0 ? BIG_ID : BigInt(i)));
    for (const ID of ids) renewals.send({ ID });
    renewals.stream.end();
    for (const ID of ids) expect(await renewals.next()).toMatchObject({ ID, TTL: ID === BIG_ID ? 9000 : 0 });
    expect((await renewals.status()).code).toBe(0);

    expect((await call('LeaseRevoke', { ID: BIG_ID })).header.revision).toBe(3);
    expect(await call('LeaseTimeToLive', { ID: BIG_ID })).toMatchObject({ TTL: -1 });
  });

  test('a time to live below 2 seconds is raised', async () => {
    const { call } = await serve();
    for (const TTL of [-(2 ** 62), 0, 1]) expect((await call('LeaseGrant', { TTL })).TTL).toBe(2);
  });
});

describe('transport', () => {
  test.each([
    ['a truncated frame', '000000000a0a', 3],
    ['an oversized frame', '00ffffffff', 8],
    ['a compressed frame without an encoding', '0100000000', 13],
    ['malformed protobuf', '00000000020a05', 13],
    ['no message', '', 13],
  ])('%s fails its call, and the connection continues', async (_, hex, code) => {
    const { open, put } = await serve();
    const broken = open('Put');
    broken.stream.end(Buffer.from(hex, 'hex'));
    expect((await broken.status()).code).toBe(code);
    expect((await put('a')).header.revision).toBe(2);
  });

  test('an unknown method is UNIMPLEMENTED, and a malformed timeout is refused', async () => {
    const { call } = await serve();
    expect(await call('Put', {}, { ':path': '/etcdserverpb.Auth/UserAdd' })).toMatchObject({ code: 12 });
    expect(await call('Put', { key }, { 'grpc-timeout': 'soon' })).toMatchObject({ code: 13 });
    expect(await call('Put', { key }, { 'grpc-timeout': '99999999H' })).toHaveProperty('header');
  });

  test.each(['Put', 'Watch'])('grpc-timeout ends a %s call that is still open', async (method) => {
    const { open } = await serve();
    expect((await open(method, { 'grpc-timeout': '1m' }).status()).code).toBe(4);
  });

  test('a cancelled request counts against maxCalls until the store has finished it', async () => {
    const { open, put, member, metric } = await serve({ maxCalls: 2 });
    let release: (value?: unknown) => void;
    const held = new Promise((resolve) => (release = resolve));
    const execute = vi
      .spyOn(member.backend, 'execute')
      .mockImplementation(() => held.then(() => Promise.reject(new Error('late'))));
    onTestFinished(() => execute.mockRestore());
    const calls = [open('Put'), open('Put')];
    for (const { stream } of calls) stream.end(frame('PutRequest', { key }));
    await eventually(() => execute.mock.calls.length).toBe(2);
    for (const { cancel } of calls) cancel();
    await eventually(() => metric('dsys_kv_server_open_calls')).toBe(0);
    expect(await put('a')).toEqual(etcd(8, 'too many requests'));
    execute.mockRestore();
    release();
    expect(await put('a')).toHaveProperty('header');
  });

  test('closing the server lets a running write finish, and refuses a new one with an error that clients retry', async () => {
    const { member, put, close } = await serve();
    const { backend } = member;
    const original = backend.execute.bind(backend);
    let refused: unknown;
    const execute = vi.spyOn(backend, 'execute').mockImplementationOnce(async (...args) => {
      // The timeout of the drain must not depend on the machine's speed.
      vi.useFakeTimers({ toFake: ['setTimeout'] });
      void close();
      vi.useRealTimers();
      refused = await put('b');
      return original(...args);
    });
    onTestFinished(() => execute.mockRestore());
    expect(await put('a')).toHaveProperty('header');
    expect(refused).toEqual(etcd(14, 'no leader'));
  });

  test('closing the server ends its streams with "server stopped"', async () => {
    const { open, close } = await serve();
    const watch = open('Watch');
    watch.send({ create_request: { key } });
    await watch.next();
    const closed = close();
    expect(await watch.status()).toEqual(etcd(14, 'server stopped'));
    await closed;
  });
});
