import { expect, test } from 'vitest';
import type { Transport } from '../../src/index.ts';
import { inbox, numbered } from '../../src/testing/harness.ts';
import { VirtualNetwork } from '../virtual-network.ts';

const isWaiting = (node: Transport): boolean => node.warnings!().some(({ kind }) => kind === 'claimed-twice');

/** The broker answers before a new transport begins to dial, as it does within the wait of `openNats`. */
function fastNetwork(): VirtualNetwork {
  const network = new VirtualNetwork();
  network.broker.delay = (deliver) => queueMicrotask(deliver);
  return network;
}

test('a second transport with an ID names clusterId, leaves the first alone, and takes over when it closes', async () => {
  const network = fastNetwork();
  const [first, b] = [await network.openNats('a', ['b']), await network.openNats('b', ['a'])];
  await network.pass(500);
  const events: unknown[] = [];
  for (const node of [first, b])
    for (const name of ['down', 'rejected', 'warning'] as const) node.on(name, (event) => events.push(event));
  const second = await network.openNats('a', ['b']);
  const got = [inbox(first), inbox(second)];
  await network.pass(40_000);
  b.send('a', numbered(1, 10));
  await network.pass(100);
  expect(events).toEqual([]);
  expect(
    second.warnings!()
      .map(({ detail }) => detail)
      .join(),
  ).toContain('the clusterId "default"');
  await first.close();
  await network.pass(3000);
  b.send('a', numbered(2, 10));
  await network.pass(100);
  expect([got, second.warnings!()]).toEqual([[['b 1/10'], ['b 2/10']], []]);
});

test('of the transports that start together with one ID, exactly one runs at a time', async () => {
  const network = fastNetwork();
  let nodes = await Promise.all([1, 2, 3, 4].map(() => network.openNats('a', [])));
  while (nodes.length > 0) {
    await network.pass(3000);
    const running = nodes.filter((node) => !isWaiting(node));
    expect(running).toHaveLength(1);
    nodes = nodes.filter(isWaiting);
    await running[0]!.close();
  }
});

test('a late answer stops the second transport, and losing the broker does not restart it', async () => {
  const network = Object.assign(new VirtualNetwork(), { latencyMs: 300 });
  const first = await network.openNats('a', []);
  await network.pass(1000);
  const second = await network.openNats('a', []);
  await network.pass(1000);
  network.broker.cut('client 1');
  await network.pass(10_000);
  expect([first, second].map(isWaiting)).toEqual([false, true]);
});

test('the same ID in another cluster is no duplicate', async () => {
  const network = fastNetwork();
  const nodes = [await network.openNats('a', []), await network.openNats('a', [], { clusterId: 'clients' })];
  await network.pass(1000);
  expect(nodes.map(isWaiting)).toEqual([false, false]);
});

test.each([
  ['running', 1000, [false, true]],
  ['still starting', 0, [true, false]],
])('a probe with a lower connection ID meets a transport that is %s', async (_, headStartMs, expected) => {
  const network = fastNetwork();
  network.random = () => 0.9;
  const first = await network.openNats('a', []);
  await network.pass(headStartMs);
  network.random = () => 0.1;
  const second = await network.openNats('a', []);
  network.broker.pass('dsys.default.a.a', Uint8Array.of(0)); // A malformed message is ignored.
  await network.pass(1000);
  expect([first, second].map(isWaiting)).toEqual(expected);
});
