/** The client against real reply caches. Each test controls the order of execution and which replies are lost. */
import { memoryNetwork, requestReply } from '@dsys/transport';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { PbftClient } from '../../src/clients/index.ts';
import { medianReply } from '../../src/clients/probe.ts';
import { encodeReply, type Reply } from '../../src/clients/wire-format.ts';
import { decodeRequest } from '../../src/codec/messages.ts';
import type { Request } from '../../src/message.ts';
import { encodeOutcome } from '../../src/reply-cache/results.ts';
import { ClientTable, classifyAll, MAX_CACHED_REQUESTS } from '../../src/reply-cache/table.ts';
import { bytes, clusterOf, keyOf, textOf } from '../node-parts.ts';

const cluster = clusterOf(4);
const REJECTED: Reply = { type: 'refused', view: 0, reason: 'not-signed' };
const open: { close(): Promise<void> }[] = [];

beforeEach(() => {
  let draws = 0;
  vi.spyOn(Math, 'random').mockImplementation(() => (++draws * 0.618_034) % 1);
});
afterEach(async () => {
  for (const each of open.splice(0).reverse()) await each.close();
  vi.restoreAllMocks();
});

/** Four replicas that share one reply cache, and order each request when it arrives. */
class Replicas {
  readonly executed: string[] = [];
  readonly received: Request[] = [];
  reply = (request: Request): Reply | Promise<Reply> => this.order(request);
  private readonly table = new ClientTable();

  order({ client, timestamp, operation }: Omit<Request, 'signature'>): Reply {
    const { toExecute, resultsOf } = classifyAll(this.table, [{ index: 1, client, timestamp, bytes: operation }]);
    this.executed.push(...toExecute.map((entry) => textOf(entry.bytes)));
    return { type: 'result', view: 0, bytes: resultsOf(toExecute.map((entry) => entry.bytes))[0]! };
  }

  /** Fills the cache with requests of another process that has the same key. */
  fillCache(first: number): void {
    for (let i = 0; i < MAX_CACHED_REQUESTS; i++)
      this.order({ client: 'alice', timestamp: first + i, operation: bytes('old') });
  }

  count = (operation: string): number => this.executed.filter((each) => each === operation).length;

  /** Opens a client of the key `alice`. Retry delays end on the next turn, and no timeout fires. */
  client(): PbftClient {
    const network = memoryNetwork();
    for (const { id } of cluster.replicas) {
      const transport = network.join(id);
      const onRequest = async (encoded: Uint8Array) => {
        const request = decodeRequest(encoded);
        this.received.push(request);
        return encodeReply(await this.reply(request));
      };
      open.push(transport, requestReply(transport, { boot: 1, watch: transport, onRequest }));
    }
    const nextTurn = (run: () => void) => {
      const handle = setImmediate(run);
      return () => clearImmediate(handle);
    };
    const wakeAfter = (ms: number, run: () => void) => (ms < 500 ? nextTurn(run) : () => undefined);
    const clock = { now: () => 0, wallNow: () => 1_000, wakeAfter, nextTurn };
    const client = PbftClient.open({ cluster, key: keyOf(100), transport: network.join('alice'), clock });
    open.push(client);
    return client;
  }
}

test('a client whose clock was set back starts above the last timestamp, with one probe', async () => {
  const replicas = new Replicas();
  replicas.fillCache(2 ** 40);
  const client = replicas.client();
  const results = await Promise.all(['a', 'b', 'c'].map((each) => client.propose(bytes(each))));
  expect(results.map(({ outcome }) => outcome)).toEqual(['applied', 'applied', 'applied']);
  expect(replicas.executed.slice(MAX_CACHED_REQUESTS)).toEqual(['a', 'b', 'c']);
  const low = replicas.received.filter(({ timestamp }) => timestamp < 2 ** 40 + MAX_CACHED_REQUESTS);
  expect(new Set(low.map(({ timestamp }) => timestamp))).toEqual(new Set([0]));
  expect(new Set(low.map(({ operation }) => operation.join())).size).toBe(1);
});

test('a request that is evicted before its reply arrives is unknown, and is not signed again', async () => {
  const replicas = new Replicas();
  const client = replicas.client();
  await client.propose(bytes('first'));
  replicas.reply = (request) => {
    replicas.order(request); // This reply is lost.
    replicas.fillCache(2 ** 40);
    return replicas.order(request);
  };
  expect(await client.propose(bytes('pay'))).toMatchObject({ outcome: 'unknown' });
  expect(replicas.count('pay')).toBe(1);
  replicas.reply = (request) => replicas.order(request);
  expect(await client.propose(bytes('next'))).toMatchObject({ outcome: 'applied' });
});

test('a request whose timestamp another operation holds is retried and executed once', async () => {
  const replicas = new Replicas();
  const client = replicas.client();
  await client.propose(bytes('first'));
  replicas.order({ client: 'alice', timestamp: replicas.received.at(-1)!.timestamp + 1, operation: bytes('other') });
  expect(await client.propose(bytes('pay'))).toMatchObject({ outcome: 'applied' });
  expect(replicas.executed).toEqual(['first', 'other', 'pay']);
});

test('equal operations of two processes that start together with one key are both executed', async () => {
  const replicas = new Replicas();
  replicas.fillCache(2 ** 40);
  const results = await Promise.all([replicas.client(), replicas.client()].map((each) => each.propose(bytes('pay'))));
  expect(results.map(({ outcome }) => outcome)).toEqual(['applied', 'applied']);
  expect(replicas.count('pay')).toBe(2);
});

test('a retry gets the original result, although the state machine has reused its Buffer', () => {
  const table = new ClientTable();
  const entries = [{ index: 1, client: 'alice', timestamp: 1, bytes: bytes('pay') }];
  const buffer = Buffer.from('ok');
  const first = classifyAll(table, entries).resultsOf([buffer]);
  buffer.fill(0);
  expect(classifyAll(table, entries).resultsOf([])).toEqual(first);
});

test('an unknown key fails without sending the operation, and works once the replicas accept it', async () => {
  const replicas = new Replicas();
  const client = replicas.client();
  replicas.reply = () => REJECTED;
  expect(await client.propose(bytes('pay'))).toEqual({ outcome: 'failed', reason: 'not-signed' });
  for (const request of replicas.received) replicas.order(request);
  expect(replicas.executed).toEqual([]);
  replicas.reply = (request) => replicas.order(request);
  expect(await client.propose(bytes('pay'))).toMatchObject({ outcome: 'applied' });
});

test('a signed request that f + 1 replicas reject is unknown', async () => {
  const replicas = new Replicas();
  const client = replicas.client();
  await client.propose(bytes('first'));
  replicas.reply = () => REJECTED;
  expect(await client.propose(bytes('pay'))).toMatchObject({ outcome: 'unknown' });
});

test('aborting one request does not cancel the probe that another request waits for', async () => {
  const replicas = new Replicas();
  const client = replicas.client();
  const controller = new AbortController();
  const results = Promise.all([client.propose(bytes('a'), { signal: controller.signal }), client.propose(bytes('b'))]);
  controller.abort();
  expect((await results).map(({ outcome }) => outcome)).toEqual(['unknown', 'applied']);
  expect(replicas.executed).toEqual(['b']);
});

test('a probe completes although another process changes the last timestamp between replies', async () => {
  const replicas = new Replicas();
  let timestamp = 2 ** 40;
  replicas.reply = (request) => {
    replicas.order({ client: 'alice', timestamp: timestamp++, operation: bytes('old') });
    return replicas.order(request);
  };
  expect(await replicas.client().propose(bytes('pay'))).toMatchObject({ outcome: 'applied' });
});

test('a Byzantine replica cannot move the probed timestamp outside the honest range', () => {
  const reply = (last: number): Reply => ({
    type: 'result',
    view: 0,
    bytes: encodeOutcome({ outcome: 'passed-over', last }),
  });
  expect(medianReply([reply(2 ** 52), reply(10), reply(11)], 1)).toEqual(reply(11));
  expect(medianReply([reply(0), reply(10), reply(11)], 1)).toEqual(reply(10));
  expect(medianReply([{ type: 'result', view: 0, bytes: bytes('junk') }, reply(10), reply(11)], 1)).toBeNull();
});
