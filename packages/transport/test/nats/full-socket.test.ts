/** The NATS client cannot leave a frozen broker while its socket is full. */
import { expect, test } from 'vitest';
import { VirtualNetwork } from '../virtual-network.js';

/** Connects a and b, and freezes the broker of a. */
async function frozenPair({ isSupplied, isSocketFull }) {
  const network = new VirtualNetwork();
  const connections = [];
  async function connect() {
    connections.push(await network.broker.connect('a'));
    return connections.at(-1);
  }
  const a = await network.openNats('a', ['b'], { connection: isSupplied ? await connect() : connect });
  await network.openNats('b', ['a']);
  await network.pass(500);

  const [client] = connections;
  client.isSocketFull = isSocketFull;
  client.freeze();
  return { network, a, client, connections };
}

test('a connection from a function is replaced if the broker stays silent for another idle timeout', async () => {
  const { network, a, client, connections } = await frozenPair({ isSupplied: false, isSocketFull: true });
  await network.pass(10_000);
  expect([client.reconnects, client.isClosed]).toEqual([1, false]);

  await network.pass(30_000);
  expect([client.isClosed, connections.length, a.warnings()]).toEqual([true, 2, []]);
});

test('a supplied connection stays open, and its warning names the cause until the client has moved', async () => {
  const { network, a, client } = await frozenPair({ isSupplied: true, isSocketFull: true });
  await network.pass(30_000);
  expect(client.isClosed).toBe(false);
  expect(a.warnings()).toMatchObject([{ detail: expect.stringMatching(/not responding.*unsent data.*Restart/) }]);

  client.isSocketFull = false;
  await client.reconnect();
  await network.pass(5000);
  expect(a.warnings()).toEqual([]);
});

test('a connection that can leave its broker is kept, also at the next freeze', async () => {
  const { network, a, client, connections } = await frozenPair({ isSupplied: false, isSocketFull: false });
  await network.pass(20_000);
  client.freeze();
  await network.pass(20_000);
  expect([client.reconnects, connections.length, a.warnings()]).toEqual([2, 1, []]);
});
