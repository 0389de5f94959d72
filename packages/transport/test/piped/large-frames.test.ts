import { expect, test } from 'vitest';
import type { WatchedTransport } from '../../src/index.ts';
import { CongestionWindow } from '../../src/nats/congestion-window.ts';
import { FRAGMENT_BYTES } from '../../src/piped/reassembly.ts';
import { decodeMessage, encodeFragment } from '../../src/piped/wire.ts';
import { inbox, numbered } from '../../src/testing/harness.ts';
import { ManualMachine, ManualPipe, manualHub } from '../manual-harness.ts';
import { VirtualNetwork } from '../virtual-network.ts';

/** 1 Mbit/s, in bytes per millisecond. */
const MBIT = 125;

function downsOf(...nodes: Pick<WatchedTransport, 'on'>[]): string[] {
  const reasons: string[] = [];
  for (const node of nodes) node.on('down', ({ reason }) => reasons.push(reason));
  return reasons;
}

async function webSockets(bytesPerMs: number) {
  const network = Object.assign(new VirtualNetwork(), { bytesPerMs });
  const server = network.openServer();
  const page = network.openPage('page', server);
  await network.pass(200);
  return { network, server, page, downs: downsOf(server, page) };
}

test('WebSocket frames that take longer than idleTimeoutMs arrive in both directions, and report progress', async () => {
  const { network, server, page, downs } = await webSockets(MBIT);
  const got = [inbox(server), inbox(page)];
  let unfinishedMs = 0;
  page.onLinkActivity!((_peer, _bytes, ms) => (unfinishedMs = ms));
  server.send('page', numbered(1, 2_000_000));
  page.send('hub', numbered(2, 2_000_000));
  await network.pass(30_000);
  expect(got).toEqual([['page 2/2000000'], ['hub 1/2000000']]);
  expect(downs).toEqual([]);
  expect(unfinishedMs).toBeGreaterThan(15_000);
});

test('a link that fails in the middle of a frame is detected in the usual time, and the frame is dropped', async () => {
  const { network, server, page, downs } = await webSockets(Infinity);
  const got = inbox(page);
  server.send('page', new Uint8Array(2_000_000));
  await network.pass(10);
  network.latencyMs = 1e9;
  await network.pass(14_000);
  expect([got, downs, server.counters().framesDropped]).toEqual([[], ['silent', 'silent'], 1]);
});

test('control frames overtake the rest of a bulk frame, and frames around the fragment size stay intact', async () => {
  const { network, server, page, downs } = await webSockets(10 * MBIT);
  const got = inbox(page);
  server.send('page', numbered(0, 1_500_000), 'bulk');
  await network.pass(50);
  const sizes = [FRAGMENT_BYTES, FRAGMENT_BYTES + 1, 10, 2 * FRAGMENT_BYTES, 2 * FRAGMENT_BYTES - 1];
  for (const size of sizes) server.send('page', numbered(size, size));
  const flushed = server.flushAndClose({ signal: new AbortController().signal });
  await network.pass(3000);
  expect(got).toEqual([...sizes.map((size) => `hub ${size}/${size}`), 'hub 0/1500000']);
  expect([await flushed, server.counters().framesDropped]).toEqual([true, 0]);
  expect(downs).toEqual(['closed', 'closed']);
});

const fragment = (length: number, bytes: number): Uint8Array =>
  encodeFragment(0, { frame: new Uint8Array(length), lane: 'control' }, new Uint8Array(bytes));

test('a fragment keeps its wire format', () => {
  const whole = { frame: new Uint8Array(FRAGMENT_BYTES + 2), lane: 'bulk' } as const;
  expect([...encodeFragment(5, whole, Uint8Array.of(7, 8))]).toEqual([4, 5, 0x85, 0x80, 0x08, 7, 8]);
});

test.each([
  ['exceeds maxFrameBytes', true, [fragment(200_001, FRAGMENT_BYTES)], 'oversized-frame'],
  ['is too short', true, [fragment(200_000, 1)], 'malformed-frame'],
  ['is longer than its frame', true, [fragment(70_000, FRAGMENT_BYTES), fragment(70_000, 5000)], 'malformed-frame'],
  ['changes the length', true, [fragment(70_000, FRAGMENT_BYTES), fragment(FRAGMENT_BYTES + 1, 1)], 'malformed-frame'],
  ['arrives in version 1', false, [fragment(70_000, FRAGMENT_BYTES)], 'malformed-frame'],
])('a fragment that %s closes the connection', async (_, offersFragments, messages, reason) => {
  const [machine, pipe] = [new ManualMachine(), new ManualPipe()];
  const hub = manualHub('b', machine, { maxFrameBytes: 200_000 });
  pipe.connect(0, manualHub('a', machine, { offersFragments }));
  const link = pipe.connect(1, hub, { isDialled: false });
  await pipe.deliver();
  const downs = downsOf(hub.stats);
  for (const message of messages) link.onMessage(message);
  expect(downs).toEqual([reason]);
});

test('on NATS at 1 Mbit/s, large frames to some peers disconnect neither them nor an idle peer', async () => {
  const network = Object.assign(new VirtualNetwork(), { bytesPerMs: MBIT });
  const ids = ['b', 'c', 'd', 'idle'];
  const a = await network.openNats('a', ids);
  const peers = await Promise.all(ids.map((id) => network.openNats(id, ['a'])));
  await network.pass(500);
  const [downs, got] = [downsOf(a, ...peers), peers.map(inbox)];
  const frame = numbered(1, 1_000_000);
  for (const id of 'bcd') a.send(id, frame);
  await network.pass(26_000);
  expect(downs).toEqual([]);
  expect(got.flat()).toEqual(Array(3).fill('a 1/1000000'));
});

test('on a fast NATS link with a long round trip, the second large frame needs no extra round trip', async () => {
  const network = Object.assign(new VirtualNetwork(), { latencyMs: 400 });
  const [a, b] = [await network.openNats('a', ['b']), await network.openNats('b', ['a'])];
  b.receive(() => undefined);
  for (const bytes of [1_000_000, 10, 600_000]) {
    await network.pass(5000);
    a.send('b', new Uint8Array(bytes));
  }
  await network.pass(450);
  expect(b.counters().framesReceived).toBe(3);
});

test('with keepFrameLimit, a frame above a lowered max_payload arrives', async () => {
  const network = new VirtualNetwork();
  const [a, b] = [await network.openNats('a', ['b']), await network.openNats('b', ['a'])];
  const got = inbox(b);
  a.keepFrameLimit();
  for (const client of network.broker.clients.values()) client.replaceBroker({ maxPayload: 131_072 });
  await network.pass(500);
  a.send('b', numbered(1, 500_000));
  await network.pass(500);
  expect([a.maxPayloadBytes, got]).toEqual([131_072, ['a 1/500000']]);
});

test('frames up to the fragment size share batches, and each frame keeps its lane', async () => {
  const [machine, pipe] = [new ManualMachine(), new ManualPipe()];
  const [a, b] = [manualHub('a', machine, { offersFragments: true }), manualHub('b', machine)];
  const link = pipe.connect(0, a);
  pipe.connect(1, b, { isDialled: false });
  await pipe.deliver();
  const lanes: string[] = [];
  b.stats.on('dropped', ({ lane }) => lanes.push(lane));
  for (const size of [1, FRAGMENT_BYTES - 1, FRAGMENT_BYTES, FRAGMENT_BYTES + 1])
    a.send('b', new Uint8Array(size), 'bulk');
  await null;
  expect(pipe.waiting.map(({ message }) => decodeMessage(message!).kind)).toEqual([
    'batch',
    'batch',
    'fragment',
    'fragment',
  ]);
  await pipe.deliver();
  expect([lanes, link.queue('bulk').bytes]).toEqual([Array(4).fill('bulk'), 0]);
});

test('a flush whose deadline has passed closes at once', async () => {
  const { server, downs } = await webSockets(MBIT);
  server.send('page', new Uint8Array(100_000));
  expect([await server.flushAndClose({ signal: AbortSignal.abort() }), downs]).toEqual([false, ['closed']]);
});

test('a NATS window that a stall has shrunk to one fragment doubles with each fast round trip', () => {
  const window = new CongestionWindow(1_000);
  const kibibytes = [10, 10, 60_000, 10, 10].map((roundTripMs) => {
    window.sent(0, window.bytes);
    window.acknowledged(roundTripMs, 1);
    return window.bytes / 1_024;
  });
  expect(kibibytes).toEqual([128, 256, 64, 128, 256]);
});
