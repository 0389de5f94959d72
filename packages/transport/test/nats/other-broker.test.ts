import { expect, test } from 'vitest';
import { BrokerWatch, leaveBroker } from '../../src/nats/broker-watch.ts';
import type { NatsConnectionLike } from '../../src/nats/index.ts';
import { ManualMachine } from '../manual-harness.ts';
import { until } from '../tcp/network.ts';
import { MemoryBroker, openNats } from './broker.ts';

const peers = new Map([
  ['a', ''],
  ['b', ''],
]);

async function pair(broker: MemoryBroker, idleTimeoutMs?: number) {
  const nodes = await Promise.all(
    ['a', 'b'].map((self) =>
      openNats({
        self,
        peers,
        connection: () => broker.connect(self),
        ...(idleTimeoutMs === undefined ? {} : { idleTimeoutMs }),
      }),
    ),
  );
  const isUp = [false, false];
  for (const [i, node] of nodes.entries()) {
    node.on('up', () => (isUp[i] = true));
    node.on('down', () => (isUp[i] = false));
  }
  const bothUp = (): boolean => isUp[0]! && isUp[1]!;
  await until(bothUp, 'a and b');
  return { a: nodes[0]!, b: nodes[1]!, bothUp, close: () => Promise.all(nodes.map((node) => node.close())) };
}

test('the transport fails over from an unresponsive broker within 1.25 times idleTimeoutMs', () => {
  const machine = new ManualMachine();
  const left: number[] = [];
  const watch = new BrokerWatch({ machine, idleTimeoutMs: 1000, onSilent: () => left.push(machine.now()) });
  watch.start({ flush: () => new Promise(() => undefined) } as unknown as NatsConnectionLike);
  machine.pass(1000);
  expect(left).toEqual([]);
  machine.pass(250);
  expect(left).toEqual([1250]);
});

test('there is no failover while the broker responds, or after a process pause', async () => {
  const machine = new ManualMachine();
  const left: number[] = [];
  const watch = new BrokerWatch({ machine, idleTimeoutMs: 1000, onSilent: () => left.push(machine.now()) });
  watch.start({ flush: async () => undefined } as unknown as NatsConnectionLike);
  for (let i = 0; i < 40; i++) {
    machine.stall(i % 7 === 0 ? 5000 : 0);
    machine.pass(250);
    await null;
    await null;
  }
  expect(left).toEqual([]);
});

test('nodes reconnect through the next broker when theirs freezes', { tags: 'extended' }, async () => {
  const broker = new MemoryBroker();
  const { bothUp, close } = await pair(broker, 300);
  const client = broker.clients.get('a')!;
  client.freeze();
  await until(() => client.reconnects > 0 && bothUp(), 'the other broker');
  await close();
});

test('the failed broker is tried last, even if the client shuffles its servers', async () => {
  let servers = ['frozen:1', 'x:1', 'y:1'];
  let shuffles = 0;
  const isLeft = leaveBroker({
    getServer: () => 'frozen:1',
    getServers: () => servers.map((listen) => ({ listen })),
    // The first two shuffles bring the frozen one to the front.
    setServers: (next: string[]) => (servers = shuffles++ < 2 ? next.toReversed() : next),
    reconnect: async () => undefined,
  } as unknown as NatsConnectionLike);
  expect(isLeft).toBe(true);
  expect(servers).toEqual(['x:1', 'y:1', 'frozen:1']);
});

test('after failover to a broker with a smaller max_payload, larger frames are too-large and no connection closes', async () => {
  const broker = new MemoryBroker();
  const { a, b, bothUp, close } = await pair(broker);
  const downs: string[] = [];
  a.on('down', ({ reason }) => downs.push(reason));
  const large = new Uint8Array(500_000);
  expect(a.send('b', large)).toBe('queued');
  for (const client of broker.clients.values()) client.replaceBroker({ maxPayload: 256 * 1024 });
  await until(() => downs.length > 0 && bothUp(), 'a and b again');
  downs.length = 0;
  expect(a.maxFrameBytes).toBe(255 * 1024);
  expect(a.send('b', large)).toBe('too-large');
  let got = 0;
  b.receive((_from, frame) => (got = frame.length));
  expect(a.send('b', new Uint8Array(a.maxFrameBytes))).toBe('queued');
  await until(() => got === a.maxFrameBytes, 'the largest frame');
  expect(downs).toEqual([]);
  await close();
});

test('a broker with too small a max_payload is reported, and nodes reconnect through the next one', async () => {
  const broker = new MemoryBroker();
  const { a, bothUp, close } = await pair(broker);
  const details: string[] = [];
  a.on('rejected', ({ detail }) => details.push(detail));
  const client = broker.clients.get('a')!;
  client.replaceBroker({ maxPayload: 1000 });
  await until(() => details.length > 0);
  expect(details[0]).toContain('max_payload of the server must be at least 131072, got 1000');
  client.replaceBroker({ maxPayload: 1 << 20 });
  await until(bothUp, 'a and b again');
  await close();
});
