import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { HEAD_BYTES, readHead, wrap } from '../../src/nats/envelope.ts';
import type { NatsConnectionLike, NatsOptions, NatsTransport } from '../../src/nats/index.ts';
import { openNatsOn } from '../../src/nats/open.ts';
import { idOf, tokenOf } from '../../src/nats/subject.ts';
import { ManualMachine } from '../manual-harness.ts';
import { until } from '../tcp/network.ts';
import { MemoryBroker, type MemoryClient, openNats } from './broker.ts';

const everybody = (...ids: string[]): Map<string, string> => new Map(ids.map((id) => [id, '']));

/** Opens a node and records its frames and events. */
async function node(
  broker: MemoryBroker,
  self: string,
  options: Partial<NatsOptions> = {},
): Promise<{ transport: NatsTransport; got: string[]; events: string[] }> {
  const transport = await openNats({ self, connection: () => broker.connect(self), ...options });
  const [got, events]: string[][] = [[], []];
  transport.receive((from, frame) => got!.push(`${from} ${frame.join()}`));
  transport.on('up', ({ peer }) => events!.push(`up ${peer}`));
  transport.on('down', ({ peer, reason }) => events!.push(`down ${peer} ${reason}`));
  transport.on('rejected', ({ peer, reason }) => events!.push(`rejected ${peer} ${reason}`));
  return { transport, got: got!, events: events! };
}

async function pair(broker: MemoryBroker, options: Partial<NatsOptions> = {}) {
  const peers = everybody('a', 'b');
  const [a, b] = [await node(broker, 'a', { peers, ...options }), await node(broker, 'b', { peers, ...options })];
  await until(() => a.events.includes('up b') && b.events.includes('up a'), 'a and b');
  const close = (): Promise<unknown> => Promise.all([a.transport.close(), b.transport.close()]);
  return { a, b, close };
}

test('each ID maps to a distinct subject token', async () => {
  expect(tokenOf('n-1_x')).toBe('n-1_x');
  expect(tokenOf('eu.n1 *>=é')).toBe('eu=2en1=20=2a=3e=3d=c3=a9');
  await fc.assert(
    fc.property(fc.string({ unit: 'grapheme', minLength: 1 }), (id) => {
      expect(tokenOf(id)).toMatch(/^[A-Za-z0-9_=-]+$/);
      expect(idOf(tokenOf(id))).toBe(id);
    }),
  );
});

test('a non-canonical token decodes to no ID', () => {
  for (const token of ['=41', '=4', '=', '=zz', '=C3=A9', '=ff', 'n1 ', '\u00e9']) expect(idOf(token)).toBeNull();
});

test('headers round-trip, and arbitrary bytes never throw', async () => {
  const numbers = fc.record({
    isByDialler: fc.boolean(),
    connectionId: fc.nat({ max: 2 ** 48 - 1 }),
    sequence: fc.nat({ max: 2 ** 32 - 1 }),
  });
  await fc.assert(
    fc.property(numbers, fc.uint8Array({ minLength: 1 }), (head, message) => {
      const bytes = wrap(head, message);
      expect(readHead(bytes)).toEqual(head);
      expect([...bytes.subarray(HEAD_BYTES)]).toEqual([...message]);
    }),
  );
  await fc.assert(fc.property(fc.uint8Array(), (bytes) => void readHead(bytes)));
  expect(readHead(wrap({ isByDialler: true, connectionId: 1, sequence: 0 }, new Uint8Array(0)))).toBeNull();
});

test('nodes with dots and stars in their IDs connect, and no other node receives their frames', async () => {
  const broker = new MemoryBroker();
  const peers = everybody('eu.1', '*');
  const [a, b] = [await node(broker, 'eu.1', { peers }), await node(broker, '*', { peers })];
  const c = await node(broker, 'c', { clusterId: 'another' });
  await until(() => a.events.includes('up *') && b.events.includes('up eu.1'));
  a.transport.send('*', Uint8Array.of(7));
  await until(() => b.got.length > 0);
  expect(b.got).toEqual(['eu.1 7']);
  expect(c.got).toEqual([]);
  const probes = ['dsys.another.c.c', 'dsys.default.=2a.=2a', 'dsys.default.eu=2e1.eu=2e1'];
  expect(new Set(broker.subjects)).toEqual(new Set([...probes, 'dsys.default.=2a.eu=2e1', 'dsys.default.eu=2e1.=2a']));
  for (const { transport } of [a, b, c]) await transport.close();
});

test('two nodes that list each other create one connection, and each emits up once', async () => {
  const { a, b, close } = await pair(new MemoryBroker());
  for (let n = 0; n < 20; n++) {
    a.transport.send('b', Uint8Array.of(n));
    b.transport.send('a', Uint8Array.of(n));
  }
  await until(() => a.got.length === 20 && b.got.length === 20);
  expect([a.events, b.events]).toEqual([['up b'], ['up a']]);
  await close();
});

test('a node without configured peers accepts a node that dials it', async () => {
  const broker = new MemoryBroker();
  const [a, b] = [await node(broker, 'a'), await node(broker, 'b', { peers: everybody('a') })];
  await until(() => a.events.includes('up b') && b.events.includes('up a'));
  expect(a.transport.send('b', Uint8Array.of(1))).toBe('queued');
  await until(() => b.got.length === 1);
  await b.transport.close();
  await until(() => a.events.includes('down b closed'));
  expect(a.transport.send('b', Uint8Array.of(1))).toBe('unknown-peer');
  await a.transport.close();
});

test('a message lost by the broker closes the connection on both sides, and later frames are not delivered', async () => {
  const broker = new MemoryBroker();
  const { a, b, close } = await pair(broker);
  a.transport.send('b', Uint8Array.of(1));
  await until(() => b.got.length === 1);
  broker.lossesTo.set('b', 1);
  a.transport.send('b', Uint8Array.of(2));
  await until(() => broker.lossesTo.get('b') === 0);
  a.transport.send('b', Uint8Array.of(3));
  await until(() => b.events.includes('down a broken') && a.events.includes('down b broken'));
  await until(() => a.events.at(-1) === 'up b' && b.events.at(-1) === 'up a');
  a.transport.send('b', Uint8Array.of(4));
  await until(() => b.got.length > 1);
  expect(b.got).toEqual(['a 1', 'a 4']);
  await close();
});

test('a restarted peer is detected on the first message, long before the idle timeout', async () => {
  const broker = new MemoryBroker();
  const { a, b, close } = await pair(broker, { idleTimeoutMs: 1_000_000 });
  const killed = broker.clients.get('b')!;
  killed.cut();
  broker.clients.delete('b');
  // It has no peers, so `a` sends first, on a connection that this process has never seen.
  const again = await node(broker, 'b');
  a.transport.send('b', Uint8Array.of(1));
  await until(() => a.events.includes('down b broken') && again.events.includes('up a'));
  a.transport.send('b', Uint8Array.of(2));
  await until(() => again.got.length > 0);
  expect(again.got).toEqual(['a 2']);
  await Promise.all([close(), again.transport.close()]);
  expect(b.got).toEqual([]);
});

test('foreign messages are rejected and counted without affecting peers', async () => {
  const broker = new MemoryBroker();
  const { a, b, close } = await pair(broker);
  const stranger = await broker.connect('stranger');
  const hello = (connectionId: number, message: Uint8Array): Uint8Array =>
    wrap({ isByDialler: true, connectionId, sequence: 0 }, message);
  stranger.publish('dsys.default.a.b', new Uint8Array(0));
  stranger.publish('dsys.default.a.b', new Uint8Array(5000).fill(0xff));
  stranger.publish('dsys.default.a.=zz', hello(1, Uint8Array.of(1)));
  stranger.publish('dsys.default.a.x', hello(2, Uint8Array.of(1, 2, 3)));
  stranger.publish('dsys.default.a.x', wrap({ isByDialler: false, connectionId: 3, sequence: 9 }, Uint8Array.of(3, 0)));
  await until(() => a.transport.counters().rejections >= 4);
  expect(a.events.slice(1)).toEqual([
    'rejected b not-dsys',
    'rejected b not-dsys',
    'rejected null not-dsys',
    'rejected null not-dsys',
  ]);
  a.transport.send('b', Uint8Array.of(1));
  await until(() => b.got.length === 1);
  expect(b.events).toEqual(['up a']);
  await close();
});

test('invalid handshakes leave no state behind', { tags: 'extended' }, async () => {
  const broker = new MemoryBroker();
  const { a, b, close } = await pair(broker);
  const stranger = await broker.connect('stranger');
  const count = 5000;
  for (let connectionId = 0; connectionId < count; connectionId++)
    stranger.publish('dsys.default.a.x', wrap({ isByDialler: true, connectionId, sequence: 0 }, Uint8Array.of(1)));
  await until(() => a.transport.counters().rejections === count);
  a.transport.send('b', Uint8Array.of(1));
  await until(() => b.got.length === 1);
  await close();
});

test('hundreds of absent peers do not block a present one', async () => {
  const broker = new MemoryBroker();
  const absent = Array.from({ length: 500 }, (_, i) => `absent-${i}`);
  const b = await node(broker, 'b');
  const a = await node(broker, 'a', { peers: everybody(...absent, 'b') });
  await until(() => a.events.length > 0);
  expect(a.events).toEqual(['up b']);
  await Promise.all([a.transport.close(), b.transport.close()]);
});

test.each(['a', 'b'])(
  '%s reconnects immediately after a brief broker outage that its peer did not detect',
  async (which) => {
    const broker = new MemoryBroker();
    const { a, b, close } = await pair(broker, { idleTimeoutMs: 1_000_000 });
    broker.cut(which);
    broker.mend(which);
    await until(() => [a, b].every(({ events }) => events.length === 3));
    const reasons = [a, b].map(({ events }) => events[1]!.split(' ').at(-1));
    expect(reasons.sort()).toEqual(['broken', 'superseded']);
    a.transport.send('b', Uint8Array.of(1));
    b.transport.send('a', Uint8Array.of(2));
    await until(() => b.got.length === 1 && a.got.length === 1);
    await close();
  },
);

test('an unanswered dial times out even if the peer has connected or been removed in the meantime', async () => {
  const broker = new MemoryBroker();
  const machine = new ManualMachine();
  const connection = (): Promise<NatsConnectionLike> => broker.connect('a');
  const a = await openNatsOn(machine, { self: 'a', connection, peers: everybody('b', 'c') });
  const { connections } = (a as unknown as { exchange: { connections: Map<string, unknown> } }).exchange;
  machine.pass(0);
  expect(connections.size).toBe(2);
  const b = await node(broker, 'b', { peers: everybody('a') });
  await until(() => b.events.includes('up a'));
  a.setPeers(everybody('b'));
  machine.pass(2000);
  expect([...connections.keys()]).toEqual([expect.stringMatching(/^from \d+ b$/)]);
  await Promise.all([a.close(), b.transport.close()]);
  expect(machine.next).toBeNull();
});

test('a transport that failed to open unsubscribes and does not reconnect', async () => {
  const broker = new MemoryBroker();
  let count = 0;
  const connection = async (): Promise<MemoryClient> => {
    count++;
    const client = await broker.connect('a');
    client.flush = () => Promise.reject(new Error('disconnected'));
    return client;
  };
  await expect(openNats({ self: 'a', connection })).rejects.toThrow('disconnected');
  const handedIn = await connection();
  await expect(openNats({ self: 'a', connection: handedIn })).rejects.toThrow('disconnected');
  expect(handedIn.listensTo('dsys.default.a.b')).toBe(false);
  await new Promise((resolve) => setTimeout(resolve, 100)); // the first wait is at most 50 ms
  expect(count).toBe(2);
});

test('openNats rejects if the connection closes while it is opening', async () => {
  const client = await new MemoryBroker().connect('a');
  client.flush = () => new Promise(() => undefined); // Like the NATS client, which drops pending flushes.
  const opened = openNats({ self: 'a', connection: client });
  await client.close();
  await expect(opened).rejects.toThrow('was closed');
});

test('a new connection that is already closed is replaced', async () => {
  const broker = new MemoryBroker();
  let count = 0;
  const connection = async (): Promise<MemoryClient> => {
    const client = await broker.connect('a');
    if (++count === 2) await client.close();
    return client;
  };
  const a = await node(broker, 'a', { connection, peers: everybody('b') });
  const b = await node(broker, 'b');
  await until(() => a.events.includes('up b'));
  await broker.clients.get('a')!.close();
  await until(() => a.events.at(-1) === 'up b' && count === 3);
  await Promise.all([a.transport.close(), b.transport.close()]);
});

test('closing without a broker does not wait, and the transport does not resubscribe later', async () => {
  const broker = new MemoryBroker();
  const handedIn = await broker.connect('a');
  const a = await node(broker, 'a', { connection: handedIn });
  handedIn.cut();
  await new Promise(setImmediate);
  await a.transport.close();
  handedIn.mend();
  expect(handedIn.listensTo('dsys.default.a.b')).toBe(false);
  const machine = new ManualMachine();
  const b = await openNatsOn(machine, { self: 'b', connection: () => broker.connect('b') });
  machine.pass(0);
  await broker.clients.get('b')!.close();
  await new Promise(setImmediate);
  await b.close();
  expect(machine.next).toBeNull();
});

test('the frame size is limited by the server’s max_payload', async () => {
  const broker = new MemoryBroker();
  const a = await node(broker, 'a');
  expect(a.transport.maxFrameBytes).toBe((1 << 20) - 1024);
  await a.transport.close();
  const tooLarge = openNats({ self: 'a', connection: () => broker.connect('a'), maxFrameBytes: 1 << 20 });
  await expect(tooLarge).rejects.toThrow(`maxFrameBytes must be at most ${(1 << 20) - 1024}`);
  expect(broker.clients.get('a')!.isClosed).toBe(true);
  broker.maxPayload = 64 * 1024;
  await expect(openNats({ self: 'a', connection: () => broker.connect('a') })).rejects.toThrow('max_payload');
});

test('invalid options are rejected before connecting', async () => {
  const broker = new MemoryBroker();
  const connection = (): Promise<never> => Promise.reject(new Error('connected'));
  await expect(openNats({ self: '', connection })).rejects.toThrow('self must be');
  await expect(openNats({ self: 'a', clusterId: '', connection })).rejects.toThrow('clusterId must be');
  for (const prefix of ['', 'a..b', 'a b', '>', 'a.*'])
    await expect(openNats({ self: 'a', prefix, connection })).rejects.toThrow('prefix must be');
  await expect(openNats({ self: 'a', connection: {} as never })).rejects.toThrow('connection must be');
  await expect(openNats({ self: 'a', connection })).rejects.toThrow('connected');
  expect(broker.clients.size).toBe(0);
});

test('a supplied connection stays open; a created one is closed, and is replaced when it closes', async () => {
  const broker = new MemoryBroker();
  const handedIn = await broker.connect('a');
  const a = await node(broker, 'a', { connection: handedIn, peers: everybody('b') });
  const b = await node(broker, 'b', { peers: everybody('a') });
  await until(() => a.events.includes('up b'));
  const first = broker.clients.get('b')!;
  await first.close();
  await until(() => b.events.includes('down a broken') && b.events.at(-1) === 'up a');
  expect(broker.clients.get('b')).not.toBe(first);
  await Promise.all([a.transport.close(), b.transport.close()]);
  expect(handedIn.isClosed).toBe(false);
  expect(broker.clients.get('b')!.isClosed).toBe(true);
});

test('nothing is published while disconnected, because the client would buffer it', async () => {
  const broker = new MemoryBroker();
  const { a, close } = await pair(broker);
  const client = broker.clients.get('a')!;
  client.cut();
  await until(() => a.events.includes('down b broken'));
  const before = client.published;
  for (let n = 0; n < 5; n++) expect(a.transport.send('b', Uint8Array.of(n))).toBe('queued');
  await new Promise((resolve) => setTimeout(resolve, 20));
  expect(client.published).toBe(before);
  expect(a.transport.counters().framesDropped).toBe(5);
  await close();
});

test('a permission violation is reported', async () => {
  const broker = new MemoryBroker();
  const { a, close } = await pair(broker);
  broker.clients.get('a')!.tell({ type: 'error', error: new Error('permissions violation') });
  await until(() => a.events.includes('rejected null broken'));
  await close();
});
