import { expect, test, vi } from 'vitest';
import { inbox, numbered } from '../../src/testing/harness.ts';
import { VirtualNetwork } from '../virtual-network.ts';

const SUBJECT = 'dsys.default.a.*';
const DENIAL = expect.stringMatching(/the broker denied .*Permissions Violation.* subscribe to dsys\.default\.a\.\*$/);

async function pair(denied: string | null = null) {
  const network = new VirtualNetwork();
  const { broker } = network;
  broker.deny(denied);
  const [a, b] = [await network.openNats('a', ['b']), await network.openNats('b', ['a'])];
  const logged: string[] = [];
  a.on('warning', ({ detail }) => logged.push(detail));
  await network.pass(500);

  /** Grants the permission. Returns the frames that each node then receives, and the remaining warnings. */
  async function recover(): Promise<unknown[]> {
    const got = [inbox(a), inbox(b)];
    broker.deny(null);
    await network.pass(1200);
    b.send('a', numbered(1, 10));
    a.send('b', numbered(2, 10));
    await network.pass(100);
    return [...got.flat(), ...a.warnings!(), ...b.warnings!()];
  }
  return { network, broker, client: broker.clients.get('client 0')!, a, b, logged, recover };
}
const RECOVERED = ['b 1/10', 'a 2/10'];

test.each([0, 1000, 4500, 30_000])('a node recovers from a denial of %i ms, and stops retrying', async (ms) => {
  const { network, broker, client, recover } = await pair();
  broker.deny(SUBJECT);
  await network.pass(ms);
  expect(await recover()).toEqual(RECOVERED);

  const subscribe = vi.spyOn(client, 'subscribe');
  await network.pass(10_000);
  expect(subscribe).not.toHaveBeenCalled();
});

test.each([
  ['at start-up', SUBJECT],
  ['of a running node', null],
])('a denial %s is named in the only warning', async (_, denied) => {
  const { network, broker, logged, recover } = await pair(denied);
  broker.deny(SUBJECT);
  await network.pass(20_000);
  expect(logged).toEqual([DENIAL]);
  expect(await recover()).toEqual(RECOVERED);
});

test('a denial after an outage of the broker gets its own warning', async () => {
  const { network, broker, client, logged } = await pair();
  client.cut();
  broker.deny(SUBJECT);
  await network.pass(5000);
  client.mend();
  await network.pass(5000);
  expect(logged).toEqual([expect.stringContaining('no connection to the broker'), DENIAL]);
});

test.each(['cut', 'close'] as const)('a node recovers after a %s of its connection during a denial', async (fault) => {
  const { network, client, recover } = await pair(SUBJECT);
  await client[fault]();
  await network.pass(5000);
  const recovered = recover();
  client.mend();
  expect(await recovered).toEqual(RECOVERED);
});

test('the warning about a stopped peer names the denial only while that lasts', async () => {
  const { network, broker, a, b } = await pair(SUBJECT);
  await b.close();
  await network.pass(5000);
  expect(a.warnings!()).toMatchObject([{ reason: 'closed', detail: DENIAL }]);
  broker.deny(null);
  await network.pass(5000);
  expect(a.warnings!()).toMatchObject([{ detail: expect.not.stringContaining('denied') }]);
});

test('a transport retries once per second until it is closed', async () => {
  const { network, client, a } = await pair(SUBJECT);
  const subscribe = vi.spyOn(client, 'subscribe');
  await network.pass(5000);
  await a.close();
  await network.pass(5000);
  expect(subscribe).toHaveBeenCalledTimes(5);
});

test.each(['before', 'during'])('if a duplicate starts %s a denial, one of the two runs after it', async (when) => {
  const { network, broker, a } = await pair(when === 'during' ? SUBJECT : null);
  const duplicate = await network.openNats('a', []);
  await network.pass(1000);
  broker.deny(SUBJECT);
  await network.pass(10_000);
  broker.deny(null);
  await network.pass(10_000);
  expect([a, duplicate].filter((node) => node.warnings!().some(({ kind }) => kind === 'claimed-twice'))).toHaveLength(
    1,
  );
});
