/** Races: simultaneous dials, ports from both sides, and a removal while a connection is being replaced. */
import { connect } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, expect, test } from 'vitest';
import { openMessagePorts, type PortLike } from '../src/message-port/index.ts';
import { encodeHandshake } from '../src/tcp/hello.ts';
import { openTcp } from '../src/tcp/index.ts';
import { ManualMachine, ManualPipe, manualHub } from './manual-harness.ts';
import { ManualClock, Network, until } from './tcp/network.ts';
import { reasonTold, said } from './tcp/unauthenticated.ts';

const network = new Network();
afterEach(() => network.dispose());

test('an incoming connection is accepted while our own dial hangs at the peer’s old address', async () => {
  const old = await network.listening(); // Accepts but never responds, like a proxy or a frozen machine.
  const clock = new ManualClock();
  const n1 = await network.open('n1', { peers: new Map([['n2', old.address]]) }, clock);
  let greeted = 0;
  await until(() => {
    for (const socket of old.sockets) if (socket.listenerCount('data') === 0) socket.on('data', () => greeted++);
    return greeted === 2;
  });
  await clock.advance(1000); // of the 2000 that n1 waits for an answer
  const n2 = await network.stranger(n1);
  n2.socket.write(said());
  await until(() => reasonTold(n2) !== 'nothing');
  expect(reasonTold(n2)).toBe('welcome');
});

/** A channel between two threads. Messages arrive after a delay, and are buffered until the port is started. */
function channel(ms: number): [PortLike, PortLike] {
  const sides = [0, 1].map(() => ({
    on: new Map<string, (event: unknown) => void>(),
    isStarted: false,
    held: [] as unknown[],
  }));
  const port = (mine: (typeof sides)[0], theirs: (typeof sides)[0]): PortLike => ({
    postMessage(data) {
      setTimeout(() => (theirs.isStarted ? theirs.on.get('message')?.({ data }) : theirs.held.push(data)), ms);
    },
    addEventListener: (type, listener) => void mine.on.set(type, listener),
    removeEventListener: (type) => void mine.on.delete(type),
    start() {
      mine.isStarted = true;
      for (const data of mine.held.splice(0)) mine.on.get('message')?.({ data });
    },
    close: () => void setTimeout(() => theirs.on.get('close')?.({}), ms),
  });
  return [port(sides[0]!, sides[1]!), port(sides[1]!, sides[0]!)];
}

test('two nodes that connect ports to each other simultaneously end up connected', async () => {
  const [a, b] = [openMessagePorts({ self: 'a' }), openMessagePorts({ self: 'b' })];
  const log: string[] = [];
  for (const t of [a, b]) {
    t.on('up', ({ peer }) => log.push(`${t.self}: ${peer} up`));
    t.on('down', ({ peer, reason }) => log.push(`${t.self}: ${peer} down, ${reason}`));
  }
  const got: number[] = [];
  b.receive((_, frame) => got.push(frame[0]!));
  const [ofA, ofB] = [channel(5), channel(5)];
  a.connect(ofA[0]); // and posts the other end to b
  b.connect(ofB[0]); // and posts the other end to a
  await sleep(10);
  a.connect(ofB[1]);
  b.connect(ofA[1]);
  await sleep(250);
  const result = a.send('b', Uint8Array.of(7));
  await sleep(30);
  await Promise.all([a.close(), b.close()]);
  expect({ result, got, log }).toMatchObject({ result: 'queued', got: [7] });
});

test('a peer removed during its old connection’s down event is not admitted on the new connection', async () => {
  const machine = new ManualMachine();
  const [a, b] = [manualHub('a', machine), manualHub('b', machine)];
  a.setNamed(['b']);
  const connect = async () => {
    const pipe = new ManualPipe();
    pipe.connect(0, a);
    pipe.connect(1, b);
    await pipe.deliver();
  };
  await connect();
  expect(a.isUp('b')).toBe(true);
  a.stats.on('down', () => a.setNamed([]));
  b.renewSession(); // b was restarted
  await connect();
  expect(a.send('b', Uint8Array.of(1))).toBe('unknown-peer');
});

test('a peer with a huge idle timeout is not flooded with heartbeats', { tags: 'extended' }, async () => {
  const n1 = await openTcp({
    self: 'n1',
    clusterId: 'c',
    incarnation: 1,
    boot: 1,
    protocol: { min: 1, max: 1 },
    listen: '127.0.0.1:0',
    peers: new Map([['n2', '127.0.0.1:1']]),
  });
  const socket = connect(Number(n1.address!.split(':')[1]), '127.0.0.1');
  let bytes = 0;
  socket.on('data', (chunk) => (bytes += chunk.length));
  const hello = {
    protocol: { min: 1, max: 1 },
    clusterId: 'c',
    from: 'n2',
    to: 'n1',
    lane: 'control',
    incarnation: 1,
    boot: 1,
    session: 1,
    serial: 1,
    maxFrameBytes: 1000,
    idleTimeoutMs: 2 ** 32 - 1,
  } as const;
  socket.write(encodeHandshake({ kind: 'hello', hello }));
  await sleep(100);
  bytes = 0;
  await sleep(400); // a beat is due every 500 ms
  socket.destroy();
  await n1.close();
  expect(bytes / 4).toBeLessThanOrEqual(2);
});
