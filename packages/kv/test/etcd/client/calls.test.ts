import { constants } from 'node:http2';
import { inspect } from 'node:util';
import { freePort } from '@dsys/machine-kit/ports';
import { describe, expect, test } from 'vitest';
import { connectKv } from '../../../src/etcd-client.ts';
import { connectTo, type ScriptedCall, scriptedEtcd, until } from '../scripted-etcd.ts';

type AnyCall = ScriptedCall<'Put'> | ScriptedCall<'Range'>;
const succeed = (call: AnyCall) => call.reply({ header: { revision: 7 } });
const both = (handle: (call: AnyCall) => void) => ({ Put: handle, Range: handle });

describe('retries', () => {
  test.each<[string, (call: AnyCall) => void]>([
    ['has no leader', (call) => call.refuse(14, 'etcdserver: no leader')],
    ['is a learner', (call) => call.refuse(9, 'etcdserver: rpc not supported for learner')],
    ['is overloaded', (call) => call.refuse(8, 'etcdserver: too many requests')],
    ['drops the proposal', (call) => call.refuse(2, 'raft proposal dropped')],
    ['refuses the stream', (call) => call.stream.close(constants.NGHTTP2_REFUSED_STREAM)],
  ])('a write moves to the next endpoint if the member %s', async (_, fail) => {
    const servers = [await scriptedEtcd(both(fail)), await scriptedEtcd(both(succeed))];
    const kv = await connectTo(servers);
    expect(await kv.put('k', 'v')).toMatchObject({ revision: 7 });
    expect(servers.map(({ received }) => received)).toEqual([['Put'], ['Put']]);
  });

  describe.each<[string, (call: AnyCall) => void]>([
    ['times out', (call) => call.refuse(14, 'etcdserver: request timed out, possibly due to previous leader failure')],
    ['stops', (call) => call.refuse(14, 'etcdserver: server stopped')],
    ['reports an unknown error', (call) => call.refuse(2, 'disk on fire')],
    ['disconnects', (call) => call.disconnect()],
    ['resets the stream', (call) => call.stream.close(constants.NGHTTP2_INTERNAL_ERROR)],
    ['truncates its response', (call) => call.write(Uint8Array.of(0, 0, 0, 0, 9, 1), [0, ''])],
    ['is behind a failing proxy', (call) => call.stream.respond({ ':status': 502 }, { endStream: true })],
  ])('if the member %s', (_, fail) => {
    test('a write has an unknown outcome and is not repeated, and the next call uses the next endpoint', async () => {
      const servers = [await scriptedEtcd(both(fail)), await scriptedEtcd(both(succeed))];
      const kv = await connectTo(servers);
      await expect(kv.put('k', 'v')).rejects.toMatchObject({ name: 'OutcomeUnknown' });
      await kv.get('k');
      expect(servers.map(({ received }) => received)).toEqual([['Put'], ['Range']]);
    });

    test('a read is repeated', async () => {
      const servers = [await scriptedEtcd(both(fail)), await scriptedEtcd(both(succeed))];
      expect(await (await connectTo(servers)).get('k')).toBeNull();
      expect(servers.map(({ received }) => received)).toEqual([['Range'], ['Range']]);
    });
  });

  test.each([
    [8, 'etcdserver: mvcc: database space exceeded', { name: 'KvError', code: 'quota-exceeded', outcome: 'unknown' }],
    [8, 'grpc: received message larger than max (3 vs. 2)', { name: 'KvError', code: 'request-too-large' }],
    [11, 'etcdserver: mvcc: required revision has been compacted', { name: 'Compacted' }],
    [7, 'etcdserver: permission denied', { name: 'NotApplied', code: 'rejected' }],
    [3, 'etcdserver: user name is empty', { message: expect.stringContaining('set username and password') }],
    [12, 'no%1B[2J', { name: 'NotApplied', message: expect.stringContaining('no [2J') }],
  ])('the refusal %i %j is final', async (code, text, error) => {
    const server = await scriptedEtcd(both((call) => call.refuse(code, text)));
    await expect((await connectTo([server])).put('k', 'v')).rejects.toMatchObject(error);
    expect(server.received).toEqual(['Put']);
  });

  test('a timeout, an abort and close() reject a sent write as unknown, and a read as not applied', async () => {
    const server = await scriptedEtcd(both(() => undefined));
    const kv = await connectTo([server]);
    const outcomes = (options = {}) =>
      Promise.all(
        [kv.put('k', 'v', options), kv.get('k', options)].map((call) =>
          call.catch(({ name, code }) => `${name} ${code}`),
        ),
      );
    expect(await outcomes({ timeoutMs: 20 })).toEqual(['OutcomeUnknown timeout', 'NotApplied timeout']);
    expect(await outcomes({ signal: AbortSignal.abort() })).toEqual(['NotApplied aborted', 'NotApplied aborted']);
    const controller = new AbortController();
    const [aborted, closed] = [outcomes({ signal: controller.signal }), outcomes()];
    await kv.status();
    controller.abort();
    expect(await aborted).toEqual(['OutcomeUnknown aborted', 'NotApplied aborted']);
    await kv.close();
    expect(await closed).toEqual(['OutcomeUnknown closed', 'NotApplied closed']);
    expect(await outcomes()).toEqual(['NotApplied closed', 'NotApplied closed']);
  });

  test('only a stale read is sent without requiring a leader', async () => {
    const seen: unknown[] = [];
    const server = await scriptedEtcd({
      Range(call, { serializable }) {
        seen.push([call.headers['hasleader'], serializable]);
        succeed(call);
      },
    });
    const kv = await connectTo([server]);
    await kv.get('k');
    await kv.get('k', { stale: true });
    expect(seen).toEqual([
      ['true', false],
      [undefined, true],
    ]);
  });

  test('a transaction that only compares gets a linearizable read, which the caller does not see', async () => {
    let failure: unknown;
    const server = await scriptedEtcd({
      Txn(call, request) {
        ({ failure } = request);
        call.reply({ responses: [{ response_range: {} }] });
      },
    });
    const { backend } = await connectTo([server]);
    const compare = [{ key: Uint8Array.of(1), field: 'version', operator: '=', operand: 1 } as const];
    expect(await backend.execute({ type: 'txn', compare, success: [], failure: [] })).toMatchObject({
      succeeded: false,
      responses: [],
    });
    expect(failure).toMatchObject([{ request_range: { serializable: false, count_only: true } }]);
  });
});

describe('connecting', () => {
  test('an endpoint that refuses connections is skipped, and status() reports it', async () => {
    const dead = { url: `http://127.0.0.1:${await freePort()}` };
    const kv = await connectTo([dead, await scriptedEtcd(both(succeed))]);
    expect(await kv.put('k', 'v')).toMatchObject({ revision: 7 });
    expect(await kv.status()).toMatchObject([
      { endpoint: dead.url, error: { message: expect.stringContaining('connection refused') } },
      { status: { version: '3.5.18', leaderId: null } },
    ]);
  });

  test('connectKv rejects at its timeout, naming the endpoint, or when it is aborted', async () => {
    const endpoints = `127.0.0.1:${await freePort()}`;
    await expect(connectKv({ endpoints, timeoutMs: 50 })).rejects.toThrow(
      `timed out after 50 ms. http://${endpoints}: `,
    );
    await expect(connectKv({ endpoints, signal: AbortSignal.abort() })).rejects.toMatchObject({ code: 'aborted' });
  });

  test('a server that does not speak gRPC is rejected without waiting for the timeout', async () => {
    const server = await scriptedEtcd({
      Status: ({ stream }) => stream.respond({ ':status': 404 }, { endStream: true }),
    });
    await expect(connectTo([server])).rejects.toThrow(/No endpoint is usable.*HTTP status 404/);
  });

  test('an endpoint of another cluster never receives a request', async () => {
    let refusals = 1;
    const ours = await scriptedEtcd(
      both((call) => (refusals-- > 0 ? call.refuse(14, 'etcdserver: no leader') : succeed(call))),
    );
    const other = await scriptedEtcd(both(succeed), { clusterId: 2n });
    await (await connectTo([ours, other])).put('k', 'v');
    expect([ours.received, other.received]).toEqual([['Put', 'Put'], []]);
  });

  test("calls beyond the server's stream limit use further connections", async () => {
    const held: AnyCall[] = [];
    const server = await scriptedEtcd(
      both((call) => held.push(call) === 5 && held.forEach(succeed)),
      { maxStreams: 2 },
    );
    const kv = await connectTo([server]);
    await Promise.all(['a', 'b', 'c', 'd', 'e'].map((key) => kv.put(key, '')));
    expect(server.sessions.size).toBe(3);
  });

  test('a burst of aborted calls does not make the server drop a write on the same connection', {
    tags: 'extended',
  }, async () => {
    let write: AnyCall;
    const server = await scriptedEtcd({ Put: (call) => (write = call), Range: () => undefined }, { maxStreams: 2_000 });
    const kv = await connectTo([server]);
    const written = kv.put('k', 'v');
    // A client has at most 512 reads in flight.
    for (let round = 1; round <= 3; round++) {
      const controller = new AbortController();
      const expected = Math.max(1, server.received.length) + 400;
      const reads = Promise.allSettled(Array.from({ length: 400 }, () => kv.get('k', { signal: controller.signal })));
      await until(() => server.received.length >= expected);
      controller.abort();
      await reads;
    }
    await kv.status();
    succeed(write!);
    expect(await written).toMatchObject({ revision: 7 });
  });

  test('a write in flight completes during a graceful shutdown, and the next one reconnects', async () => {
    const server = await scriptedEtcd({
      Put(call) {
        call.stream.session!.close();
        succeed(call);
      },
    });
    const kv = await connectTo([server]);
    await kv.put('a', '');
    await kv.put('b', '');
    expect([server.received, server.sessions.size]).toEqual([['Put', 'Put'], 2]);
  });
});

describe('untrusted responses', () => {
  test.each<[string, (call: AnyCall) => void, string]>([
    ['announces 4 GiB', (call) => call.write(Uint8Array.of(0, 255, 255, 255, 255)), 'exceeds maxResponseBytes'],
    ["exceeds the server's limit", (call) => call.refuse(8, 'Read the keys in pages.'), 'in pages'],
    ['is compressed', (call) => call.write(Uint8Array.of(1, 0, 0, 0, 0)), 'compressed'],
    ['is not protobuf', (call) => call.write(Uint8Array.of(0, 0, 0, 0, 1, 255)), 'the response is invalid'],
    ['has no message', (call) => call.refuse(0, ''), 'exactly one response'],
    ['has two messages', (call) => call.write(new Uint8Array(10)), 'exactly one response'],
  ])('a response that %s is rejected and not requested again', async (_, respond, problem) => {
    const server = await scriptedEtcd(both(respond));
    const kv = await connectTo([server]);
    await expect(kv.get('k')).rejects.toMatchObject({ name: 'NotApplied', message: expect.stringContaining(problem) });
    await expect(kv.put('k', 'v')).rejects.toMatchObject({ name: 'OutcomeUnknown' });
    expect(server.received).toEqual(['Range', 'Put']);
  });

  test('a small response with too many items is rejected', async () => {
    const server = await scriptedEtcd({ Range: (call) => call.reply({ kvs: Array(5_000).fill({}) }) });
    await expect((await connectTo([server], { maxResponseBytes: 20_000 })).get('k')).rejects.toThrow(
      'maxResponseBytes',
    );
  });

  test('a transaction whose response lacks a result has an unknown outcome', async () => {
    const kv = await connectTo([await scriptedEtcd({ Txn: (call) => call.reply({ succeeded: true }) })]);
    await expect(kv.compareAndSet('k', null, 'v')).rejects.toMatchObject({ name: 'OutcomeUnknown' });
  });

  test('a snapshot that breaks off rejects instead of ending', async () => {
    let current: ScriptedCall<'Snapshot'>;
    const server = await scriptedEtcd({
      Snapshot(call) {
        current = call;
        call.send({ blob: Uint8Array.of(1) });
      },
    });
    const chunks = (await connectTo([server])).snapshot();
    expect([...(await chunks.next()).value!]).toEqual([1]);
    current!.disconnect();
    await expect(chunks.next()).rejects.toMatchObject({ name: 'NotApplied', code: 'unavailable' });
  });
});

describe('tokens', () => {
  const user = { username: 'a', password: 'b' };

  test('concurrent calls with an expired token share one new token', async () => {
    let issued = 0;
    const server = await scriptedEtcd({
      Authenticate: (call) => call.reply({ token: `t${++issued}` }),
      Put: (call) =>
        call.headers['token'] === 't1' ? call.refuse(16, 'etcdserver: invalid auth token') : succeed(call),
    });
    const kv = await connectTo([server], user);
    await Promise.all(['a', 'b', 'c'].map((key) => kv.put(key, '')));
    expect(issued).toBe(2);
  });

  test('util.inspect shows neither the password nor the token', async () => {
    const server = await scriptedEtcd({ Authenticate: (call) => call.reply({ token: 'hidden' }), Put: succeed });
    const kv = await connectTo([server], { username: 'a', password: 'hidden' });
    await kv.put('k', '');
    expect(inspect(kv, { depth: null }).match(/.*'hidden'/g)).toBeNull();
  });

  test('a call gives up if the server rejects every token', async () => {
    const server = await scriptedEtcd({
      Authenticate: (call) => call.reply({ token: 't' }),
      Put: (call) => call.refuse(16, 'etcdserver: invalid auth token'),
    });
    await expect((await connectTo([server], user)).put('k', '')).rejects.toMatchObject({ code: 'rejected' });
  });

  test('a token that is not a valid header value is rejected', async () => {
    const server = await scriptedEtcd({ Authenticate: (call) => call.reply({ token: 'a\r\nb: c' }) });
    await expect(connectTo([server], user)).rejects.toThrow('invalid token');
  });
});

test('a revision beyond the safe integers is an error, and not a clamped value', async () => {
  // A response whose header has the revision 2^56.
  const response = Uint8Array.of(0, 0, 0, 0, 12, 0x0a, 10, 0x18, ...Array(8).fill(0x80), 1);
  const reply = (call) => call.write(response, [0, '']);
  const kv = await connectTo([await scriptedEtcd({ Put: reply, Range: reply })]);
  const message = expect.stringContaining('revision is 2^53');
  await expect(kv.get('k')).rejects.toMatchObject({ name: 'NotApplied', message });
  await expect(kv.put('k', 'v')).rejects.toMatchObject({ name: 'OutcomeUnknown', message });
});
