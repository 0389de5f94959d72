/** The remote client fails over if a request provably was not delivered, and reports the cause when it gives up. */
import { encodeReply, listenForClients } from '@dsys/core/clients';
import { ManualClock } from '@dsys/core/driver';
import { Authority, describeWith, OPENSSL } from '@dsys/machine-kit';
import { memoryNetwork } from '@dsys/transport';
import { openMemory } from '@dsys/wal';
import { afterEach, expect, test, vi } from 'vitest';
import { clientAdapter, openStore } from '../../src/clients/index.ts';
import { encodeAnswer } from '../../src/clients/wire-format.ts';
import { QuorumNode } from '../../src/driver/index.ts';

const VALUE = Uint8Array.of(1);
const opened = [];
afterEach(async () => {
  for (const each of opened.splice(0).reverse()) await each.close();
});

/** Starts a store of one node, and returns the URL of its listener. */
async function serve(id, options = {}) {
  const transport = memoryNetwork().join(id);
  const node = await QuorumNode.bootstrap({ cluster: 'shop', nodes: [{ id }], id, transport, storage: openMemory() });
  const listener = await listenForClients({ node: clientAdapter(node), ...options });
  opened.push(node, listener);
  return listener.url;
}

function open(options) {
  const store = openStore({ clock: new ManualClock(), ...options });
  opened.push(store);
  return store;
}

/** A client of n1 and n2 whose attempts are handled by `respond`. */
function mocked(respond, options = {}) {
  const request = async (id, _url, _request, signal) => respond(id, signal);
  return open({ nodes: { n1: '', n2: '' }, transport: { isAuthenticated: false, request }, ...options });
}
const reply = (fields) => ({ type: 'reply', bytes: encodeReply(fields) });
const UNAVAILABLE = reply({ type: 'answered', bytes: encodeAnswer({ outcome: 'unavailable' }) });

describeWith([OPENSSL], 'over TLS', () => {
  test('a write fails over from a node whose certificate has expired', { tags: 'extended' }, async () => {
    const authority = new Authority();
    const issue = (id, days) => authority.issue({ names: [`DNS:${id}`], days });
    const nodes = { n1: await serve('n1', { tls: issue('n1', -1) }), n2: await serve('n2', { tls: issue('n2', 2) }) };
    const tls = issue('client', 2);
    authority.dispose();
    expect(await open({ nodes, tls }).put('x', VALUE)).toEqual({ outcome: 'stored' });
  });
});

test('an unknown option is reported under the name of its method', async () => {
  const store = mocked(() => UNAVAILABLE);
  await expect(store.put('k', VALUE, { typo: 1 })).rejects.toThrow('QuorumClient.put');
  await expect(store.delete('k', { typo: 1 })).rejects.toThrow('QuorumClient.delete');
});

test('a write on an open connection fails over from a listener that is closing', async () => {
  const n1 = await serve('n1');
  const listener = opened.at(-1);
  const store = open({ nodes: { n1, n2: await serve('n2') } });
  await store.put('x', VALUE);
  void listener.close();
  expect(await store.put('y', VALUE)).toEqual({ outcome: 'stored' });
});

test('a client that no node serves is not ready, and becomes ready again without a call', async () => {
  let attempt = { type: 'unsent', reason: 'connection refused' };
  const store = mocked(() => attempt);
  void store.get('x'); // It pauses for good after one round, because the clock stands still.
  await vi.waitUntil(() => !store.health().ready);
  expect(store.health().reasons).toEqual([{ code: 'unreachable', detail: expect.stringContaining('n2: connection') }]);
  attempt = reply({ type: 'answered', bytes: VALUE });
  await vi.waitUntil(() => store.health().ready);
});

test("a write fails over after Deno's error for a refused connection", { tags: 'extended' }, async () => {
  const message = 'error sending request for url (http://n1/): client error (Connect): tcp connect error';
  const fetch = (url, init) =>
    url === 'http://n1/' ? Promise.reject(new TypeError(message)) : globalThis.fetch(url, init);
  const store = open({ nodes: { n1: 'http://n1/', n2: await serve('n2') }, fetch });
  expect(await store.put('x', VALUE)).toEqual({ outcome: 'stored' });
});

test('a write is stored only by a node whose authorize accepts the headers', async () => {
  const accepting = (token) => ({ authorize: ({ headers }) => headers.authorization === token });
  const nodes = { n1: await serve('n1', accepting('old')), n2: await serve('n2', accepting('new')) };
  expect(await open({ nodes, headers: { authorization: 'new' } }).put('x', VALUE)).toEqual({ outcome: 'stored' });
  expect((await open({ nodes, headers: { authorization: 'old' } }).get('x')).values).toEqual([]);
});

test('headers are rejected together with a custom transport', () => {
  expect(() => mocked(() => null, { headers: {} })).toThrow('headers must be omitted with a custom transport');
});

test.each([
  [{ type: 'unsent', reason: 'certificate has expired' }, 'certificate has expired'],
  [reply({ type: 'later', reason: 'busy' }), 'the node is overloaded (busy)'],
  [reply({ type: 'elsewhere', leader: null, url: null }), 'the node is stopping or is not a member'],
])('an unavailable result lists the failure of each node (%#)', async (first, cause) => {
  const store = mocked((id) => (id === 'n1' ? first : UNAVAILABLE));
  const expected = { outcome: 'unavailable', cause: `n1: ${cause}; n2: the node reported that the key is unavailable` };
  expect(await store.put('x', VALUE)).toEqual(expected);
  expect(await store.get('x')).toEqual(expected);
  expect(await store.getCounter('x').read()).toEqual(expected);
});

test.each([
  [{ type: 'lost', reason: 'socket hang up' }, /^n1: socket hang up$/],
  [reply({ type: 'unknown' }), /^n1: the node could not confirm the outcome$/],
  [{ type: 'reply', bytes: Uint8Array.of(9) }, /^n1: invalid reply/],
])('a write that may have been delivered is unknown, has a cause and is not resent (%#)', async (result, cause) => {
  const respond = vi.fn(() => result);
  expect(await mocked(respond).put('x', VALUE)).toEqual({ outcome: 'unknown', cause: expect.stringMatching(cause) });
  expect(respond).toHaveBeenCalledTimes(1);
});

test("a timeout during an attempt does not hide the node's earlier failure", async () => {
  const clock = new ManualClock();
  let attempts = 0;
  const respond = (_id, signal) =>
    attempts++ < 2
      ? { type: 'unsent', reason: 'HTTP 403' }
      : new Promise((resolve) => signal.addEventListener('abort', () => resolve({ type: 'lost', reason: 'aborted' })));
  const reading = mocked(respond, { clock, timeoutMs: 100 }).get('x');
  for (let i = 0; i < 2; i++) {
    await new Promise(setImmediate);
    clock.advance(50);
  }
  expect(attempts).toBe(3);
  expect((await reading).cause).toBe('the request timed out after 100 ms; n1: HTTP 403; n2: HTTP 403');
});

test('an aborted request names the abort as its cause', async () => {
  const result = await mocked(() => null).put('x', VALUE, { signal: AbortSignal.abort() });
  expect(result).toEqual({ outcome: 'unavailable', cause: 'the request was aborted' });
});

test('while all nodes are down, a read backs off to at most four rounds of attempts per second', async () => {
  const clock = new ManualClock();
  const times: number[] = [];
  const store = mocked(() => times.push(clock.now()) && { type: 'unsent', reason: 'down' }, { clock, log() {} });
  const read = store.get('x');
  for (let ms = 0; ms < 10_000; ms += 50) {
    await clock.settle();
    clock.advance(50);
  }

  expect(await read).toMatchObject({ outcome: 'unavailable' });
  const lateRounds = times.filter((ms) => ms >= times[0] + 5_000).length / 2;
  expect(lateRounds).toBeGreaterThanOrEqual(9);
  expect(lateRounds).toBeLessThanOrEqual(21);
});
