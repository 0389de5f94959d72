import { expect, test } from 'vitest';
import { VirtualNetwork } from '../virtual-network.ts';

const SUBJECT = 'dsys.default.b.a';
const DENIAL = `b is unreachable: the broker denied a message to it. Allow this node's NATS user to publish to ${SUBJECT}`;

/** Opens a, and those of its peers b and c that are running. */
async function cluster(running = ['b', 'c'], options = {}) {
  const network = new VirtualNetwork();
  const { broker } = network;
  const a = await network.openNats('a', ['b', 'c'], options);
  for (const id of running) await network.openNats(id, ['a'], options);
  const logged = [];
  a.on('warning', ({ detail }) => logged.push(detail));

  async function detailsAfter(ms) {
    await network.pass(ms);
    return a.warnings().map(({ detail }) => detail);
  }
  return { a, broker, client: broker.clients.get('client 0'), logged, detailsAfter };
}

test.each([
  ['at start-up', 0],
  ['of a running node', 1000],
])('a denied publish %s is logged once, and its warning ends after the correction', async (_, healthyMs) => {
  const { a, broker, logged, detailsAfter } = await cluster();
  await detailsAfter(healthyMs);
  broker.deniedPublishes.add(SUBJECT);
  expect(await detailsAfter(4500)).toEqual([DENIAL]);
  expect([await detailsAfter(40_000), logged]).toEqual([[DENIAL], [DENIAL]]);

  broker.deniedPublishes.clear();
  expect([await detailsAfter(9000), logged]).toEqual([[], [DENIAL]]);
  expect(a.send('b', Uint8Array.of(1))).toBe('queued');
});

test('a peer that is down keeps the denial between dials, and has its own warning after the correction', async () => {
  const { broker, logged, detailsAfter } = await cluster(['c'], { idleTimeoutMs: 300 });
  broker.deniedPublishes.add(SUBJECT);
  await detailsAfter(40_000);
  expect(logged).toEqual([DENIAL]);

  broker.deniedPublishes.clear();
  for (let i = 0; i < 90; i++) expect(await detailsAfter(100)).toHaveLength(1);
  expect(await detailsAfter(100)).toEqual([expect.stringMatching(/^b is unreachable: .*handshake/)]);
});

test('a denied publish is logged after a denied subscription has been corrected', async () => {
  const { broker, logged, detailsAfter } = await cluster(['c']);
  broker.deniedPublishes.add(SUBJECT);
  broker.deny('dsys.default.a.*');
  await detailsAfter(10_000);
  broker.deny(null);
  expect([await detailsAfter(10_000), logged.at(-1)]).toEqual([[DENIAL], DENIAL]);
});

test('a denied subscription is logged after a denied publish', async () => {
  const { broker, logged, detailsAfter } = await cluster(['c']);
  broker.deniedPublishes.add(SUBJECT);
  await detailsAfter(10_000);
  broker.deny('dsys.default.a.*');
  await detailsAfter(10_000);
  expect(logged.filter((detail) => detail.startsWith('b '))).toEqual([DENIAL, expect.stringContaining('subscribe to')]);
});

test('the warning of an outage that follows a denial ends with the reconnect', async () => {
  const { broker, client, detailsAfter } = await cluster();
  broker.deniedPublishes.add(SUBJECT);
  await detailsAfter(5000);
  client.cut();
  broker.deniedPublishes.clear();
  await detailsAfter(100);
  client.mend();
  expect(await detailsAfter(1000)).toEqual([]);
});

test('a denial on a subject of the application causes no warning', async () => {
  const { broker, client, detailsAfter } = await cluster();
  broker.deniedPublishes.add('application');
  client.publish('application', new Uint8Array());
  expect(await detailsAfter(5000)).toEqual([]);
});
