/** While a node has no usable connection, its warnings name the broker's latest error. */
import { expect, test } from 'vitest';
import { VirtualNetwork } from '../virtual-network.ts';

const OUTAGE = 'b is unreachable: there is no connection to the broker';
const REFUSAL = new Error('Authorization Violation');
const REFUSED = `${OUTAGE} (Error: Authorization Violation)`;

/** Connects a and b. While `broker.failure` is set, a new connection of a fails with it. */
async function pair() {
  const network = new VirtualNetwork();
  const broker = { failure: null };
  const connection = () => (broker.failure === null ? network.broker.connect('a') : Promise.reject(broker.failure));
  const a = await network.openNats('a', ['b'], { connection });
  await network.openNats('b', ['a']);
  const logged = [];
  a.on('warning', ({ detail }) => logged.push(detail));
  await network.pass(500);

  async function detailsAfter(ms) {
    await network.pass(ms);
    return a.warnings().map(({ detail }) => detail);
  }
  return { a, broker, client: network.broker.clients.get('a'), logged, detailsAfter };
}

test('a refusal after an outage gets its own warning, and is forgotten after the reconnect', async () => {
  const { client, logged, detailsAfter } = await pair();
  client.cut();
  await detailsAfter(5000);
  // A client that keeps trying reports a disconnect after each refusal.
  for (let attempt = 0; attempt < 3; attempt++) {
    client.tell({ type: 'error', error: REFUSAL });
    client.cut();
  }
  expect([await detailsAfter(100), logged]).toEqual([[REFUSED], [OUTAGE, REFUSED]]);

  client.mend();
  expect(await detailsAfter(5000)).toEqual([]);
  client.cut();
  expect(await detailsAfter(5000)).toEqual([OUTAGE]);
});

test('each different error of an outage is emitted once, up to a limit, and the warning has the latest', async () => {
  const { client, logged, detailsAfter } = await pair();
  client.cut();
  await detailsAfter(5000);
  for (const n of [0, 1, 0, 1, 2, 3, 4, 5, 6, 7, 8, 9]) {
    client.tell({ type: 'error', error: n });
    await detailsAfter(100);
  }
  expect(await detailsAfter(100)).toEqual([`${OUTAGE} (9)`]);
  expect(logged).toEqual([OUTAGE, ...[0, 1, 2, 3, 4, 5, 6, 7].map((n) => `${OUTAGE} (${n})`)]);
});

test('the error that closes a supplied connection is named, with the remedy', async () => {
  const network = new VirtualNetwork();
  const connection = await network.broker.connect('a');
  const a = await network.openNats('a', ['b'], { connection });
  await connection.close(REFUSAL);
  await network.pass(5000);
  expect(a.warnings()).toMatchObject([
    { detail: expect.stringMatching(/Authorization Violation.*permanently.*restart this node.*creates a new/) },
  ]);
});

test('the error that closes a connection from a function is named, without advice to restart', async () => {
  const { a, client, detailsAfter } = await pair();
  const rejections = [];
  a.on('rejected', ({ detail }) => rejections.push(detail));
  await client.close(REFUSAL);
  expect([await detailsAfter(5000), rejections]).toEqual([[], [String(REFUSAL)]]);
});

test('the error of a failed new connection is named, without the credentials in its address', async () => {
  const { a, broker, client, detailsAfter } = await pair();
  const rejections = new Set();
  a.on('rejected', ({ detail }) => rejections.add(detail));
  broker.failure = new Error('cannot reach wss://app:my p@ss/word@broker:4222?token=secret');
  await client.close();
  expect(await detailsAfter(5000)).toEqual([`${OUTAGE} (Error: cannot reach wss://***@broker:4222?***)`]);
  expect([...rejections]).toEqual(['Error: cannot reach wss://***@broker:4222?***']);

  broker.failure = null;
  expect(await detailsAfter(30_000)).toEqual([]);
});

test('a max_payload that is too small after a reconnect is named', async () => {
  const { client, logged, detailsAfter } = await pair();
  client.replaceBroker({ maxPayload: 1000 });
  const named = [expect.stringContaining('max_payload of the server must be at least 131072, got 1000')];
  expect([await detailsAfter(5000), logged]).toEqual([named, named]);
});

test('an error on a working connection causes no warning, and is not blamed for a later outage', async () => {
  const { client, detailsAfter } = await pair();
  client.tell({ type: 'error', error: new Error('Permissions Violation for Publish') });
  expect(await detailsAfter(5000)).toEqual([]);
  client.cut();
  expect(await detailsAfter(5000)).toEqual([OUTAGE]);
});
