/** The NATS client cannot leave a frozen broker while its socket is full. */
import { describe, expect, test, vi } from 'vitest';
import { VirtualNetwork } from '../virtual-network.ts';

const STUCK = [{ detail: expect.stringMatching(/not responding.*unsent data.*Restart.*creates a new connection/) }];

/**
 * Connects a and b, and freezes the broker of a. `connectAgain` answers every call of a's function but the first. It
 * gets the first client, and a function that creates a new one.
 */
async function frozenPair({ isSupplied = false, isSocketFull = true, connectAgain = (_, create) => create() } = {}) {
  const network = new VirtualNetwork();
  const connections = [];
  async function create() {
    connections.push(await network.broker.connect(`a ${connections.length}`));
    return connections.at(-1);
  }
  const connect = () => (connections.length === 0 ? create() : connectAgain(connections[0], create));
  const a = await network.openNats('a', ['b'], { connection: isSupplied ? await create() : connect });
  await network.openNats('b', ['a']);
  const rejections = [];
  a.on('rejected', ({ detail }) => rejections.push(detail));
  await network.pass(500);

  const [client] = connections;
  client.isSocketFull = isSocketFull;
  client.freeze();
  return {
    network,
    a,
    client,
    rejections,
    /** Returns the state of each of a's connections, oldest first. */
    states: () => connections.map(({ isClosed }) => (isClosed ? 'closed' : 'open')),
    /** Lets the first client write its unsent data, and move to another broker. */
    async recover() {
      client.isSocketFull = false;
      await client.reconnect();
      await network.pass(5000);
    },
  };
}

test('a connection from a function is replaced if the broker stays silent for another idle timeout', async () => {
  const { network, a, client, states } = await frozenPair();
  await network.pass(10_000);
  expect([client.reconnects, states()]).toEqual([1, ['open']]);

  await network.pass(30_000);
  expect([states(), a.warnings()]).toEqual([['closed', 'open'], []]);
});

test.each([
  ['a supplied connection', { isSupplied: true }],
  ['a connection that the function returns again', { connectAgain: (first) => first }],
])('%s stays open, and its warning names the remedy until the client has moved', async (_, options) => {
  const { network, a, states, recover } = await frozenPair(options);
  await network.pass(30_000);
  expect([states(), a.warnings()]).toMatchObject([['open'], STUCK]);

  await recover();
  expect([states(), a.warnings()]).toEqual([['open'], []]);
});

test('a stuck client is kept while the function fails, and its recovery ends the calls', async () => {
  let calls = 0;
  const connectAgain = () => Promise.reject(new Error(`attempt ${++calls} failed`));
  const { network, a, states, recover } = await frozenPair({ connectAgain });
  await network.pass(30_000);
  expect(states()).toEqual(['open']);
  expect(calls).toBeGreaterThan(1);

  const callsBefore = calls;
  await recover();
  expect([calls, states(), a.warnings()]).toEqual([callsBefore, ['open'], []]);
});

test('close() resolves although a stuck client never closes, as over a WebSocket', async () => {
  const { network, a, client } = await frozenPair({ connectAgain: (first) => first });
  const close = vi.spyOn(client, 'close').mockReturnValueOnce(new Promise(() => {}));
  await network.pass(30_000);

  const onClosed = vi.fn();
  void a.close().then(onClosed);
  await network.pass(1500);
  expect(close).toHaveBeenCalled();
  expect(onClosed).toHaveBeenCalled();
});

test('a connection that can leave its broker is kept, also at the next freeze', async () => {
  const { network, a, client, states } = await frozenPair({ isSocketFull: false });
  await network.pass(20_000);
  client.freeze();
  await network.pass(20_000);
  expect([client.reconnects, states(), a.warnings()]).toEqual([2, ['open'], []]);
});

describe('while the function is pending', () => {
  /** `answer` ends the one pending call, by default with a new connection. */
  async function pendingPair() {
    const pending = [];
    const connectAgain = (_, create) => new Promise((resolve) => pending.push((given) => resolve(given ?? create())));
    const pair = await frozenPair({ connectAgain });
    await pair.network.pass(30_000);
    expect(pair.states()).toEqual(['open']);

    async function answer(given?) {
      expect(pending).toHaveLength(1);
      pending.pop()(given);
      await pair.network.pass(5000);
      expect(pending).toEqual([]);
    }
    return { ...pair, answer };
  }

  test('a client that recovers is kept, the new one is closed, and a later stall is handled again', async () => {
    const { network, a, client, states, recover, answer } = await pendingPair();
    await recover();
    await answer();
    expect([states(), a.warnings()]).toEqual([['open', 'closed'], []]);

    client.isSocketFull = true;
    client.freeze();
    await network.pass(30_000);
    await answer();
    expect([states(), a.warnings()]).toEqual([['closed', 'closed', 'open'], []]);
  });

  test('a client that recovers is not reported as stuck if the function then returns it', async () => {
    const { a, client, rejections, states, recover, answer } = await pendingPair();
    await recover();
    rejections.length = 0;
    await answer(client);
    expect([states(), a.warnings(), rejections]).toEqual([['open'], [], []]);
  });

  test('a client that closes permanently is replaced, without a second call', async () => {
    const { network, a, client, states, answer } = await pendingPair();
    await client.close(new Error('Authorization Violation'));
    await network.pass(5000);
    await answer();
    expect([states(), a.warnings()]).toEqual([['closed', 'open'], []]);

    await a.close();
    expect(states()).toEqual(['closed', 'closed']);
  });

  test('closing the transport closes the stuck client at once, and the new one when it arrives', async () => {
    const { a, states, answer } = await pendingPair();
    await a.close();
    expect(states()).toEqual(['closed']);

    await answer();
    expect(states()).toEqual(['closed', 'closed']);
  });
});
