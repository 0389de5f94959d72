import { afterEach, describe, expect, test } from 'vitest';
import { WebSocket } from 'ws';
import type { TransportWarning } from '../src/index.ts';
import { openNats } from '../src/nats/index.ts';
import { openWebSocket } from '../src/websocket/index.ts';
import { MemoryBroker, type MemoryClient } from './nats/broker.ts';
import { isUp, ManualClock, Network, until } from './tcp/network.ts';

const network = new Network();
afterEach(() => network.dispose());

describe('an unreachable peer', () => {
  test('is reported once, with its address and the reason, within the connect timeout', async () => {
    const clock = new ManualClock();
    const n1 = await network.open('n1', { listen: null, connectTimeoutMs: 700 }, clock);
    const emitted: TransportWarning[] = [];
    n1.on('warning', (warning) => emitted.push(warning));
    n1.setPeers(new Map([['n2', '127.0.0.1:1']]));
    await until(() => clock.due.filter((ms) => ms === 25).length === 2, 'both lanes were refused');
    expect(emitted).toEqual([]);
    expect(n1.warnings!()).toEqual([]);
    await clock.advance(700);
    await until(() => emitted.length > 0, 'the warning');
    expect(emitted).toEqual([
      {
        kind: 'unreachable',
        peer: 'n2',
        address: '127.0.0.1:1',
        reason: 'broken',
        detail: 'n2 is unreachable at 127.0.0.1:1: connect ECONNREFUSED 127.0.0.1:1',
      },
    ]);
    expect(n1.warnings!()).toEqual(emitted);
    for (let i = 0; i < 20; i++) await clock.advance(100);
    expect(emitted).toHaveLength(1);
    n1.setPeers(new Map());
    expect(n1.warnings!()).toEqual([]);
  });

  test('is reported again when its address changes', async () => {
    const clock = new ManualClock();
    const n1 = await network.open('n1', { listen: null, connectTimeoutMs: 700 }, clock);
    const emitted: string[] = [];
    n1.on('warning', (warning) => emitted.push(warning.kind === 'unreachable' ? warning.address : warning.kind));
    const seek = async (address: string, count: number): Promise<void> => {
      n1.setPeers(new Map([['n2', address]]));
      while (emitted.length < count) await clock.advance(50);
      await clock.advance(5000);
    };
    await seek('127.0.0.1:1', 1);
    await seek('127.0.0.1:2', 2);
    await seek('127.0.0.1:1', 2);
    expect(emitted).toEqual(['127.0.0.1:1', '127.0.0.1:2']);
  });

  test('clears the warning when it reconnects, and a new outage is reported again', async () => {
    const clock = new ManualClock();
    const n1 = await network.open(
      'n1',
      { listen: null, connectTimeoutMs: 700, idleTimeoutMs: 1e9, heartbeatMs: 1e8 },
      clock,
    );
    const n2 = await network.open('n2', { idleTimeoutMs: 1e9, peers: new Map([['n1', '127.0.0.1:1']]) });
    const wire = await network.wire(n2.address!);
    const emitted: string[] = [];
    n1.on('warning', ({ kind, peer }) => emitted.push(`${kind} ${peer}`));
    n1.on('up', ({ peer }) => emitted.push(`up ${peer}`));
    wire.cut();
    n1.setPeers(new Map([['n2', wire.address]]));
    const pass = async (isSo: () => boolean): Promise<void> => {
      while (!isSo()) await clock.advance(50);
    };
    await pass(() => emitted.length === 1);
    wire.mend();
    await pass(() => isUp(n1, 'n2'));
    expect(n1.warnings!()).toEqual([]);
    wire.cut();
    await pass(() => emitted.length === 3);
    expect(emitted).toEqual(['unreachable n2', 'up n2', 'unreachable n2']);
  });

  test('is reported with its URL over WebSockets', async () => {
    const page = openWebSocket({
      self: 'page',
      WebSocket,
      handshakeTimeoutMs: 50,
      peers: new Map([['hub', 'ws://127.0.0.1:1/']]),
    });
    // On a busy machine the first attempts may run out of time.
    await until(() => page.warnings!()[0]?.detail.includes('ECONNREFUSED') === true);
    expect(page.warnings!()).toEqual([
      {
        kind: 'unreachable',
        peer: 'hub',
        address: 'ws://127.0.0.1:1/',
        reason: 'broken',
        detail: 'hub is unreachable at ws://127.0.0.1:1/: connect ECONNREFUSED 127.0.0.1:1',
      },
    ]);
    await page.close();
    expect(page.warnings!()).toEqual([]);
  });

  test('is reported over NATS if it does not respond or there is no broker', async () => {
    const broker = new MemoryBroker();
    const connection = (): Promise<MemoryClient> => broker.connect('a');
    const a = await openNats({ self: 'a', connection, handshakeTimeoutMs: 50, peers: new Map([['b', '']]) });
    const detail = (): string | undefined => a.warnings!()[0]?.detail;
    await until(() => detail() === 'b is unreachable: the handshake timed out after 50 ms');
    const b = await openNats({ self: 'b', connection: () => broker.connect('b') });
    await until(() => a.warnings!().length === 0, 'b');
    broker.cut('a');
    await until(() => detail() === 'b is unreachable: there is no connection to the broker');
    await Promise.all([a.close(), b.close()]);
  });

  test('is reported with its reason if it rejects this node', async () => {
    const n1 = await network.open('n1', { listen: null, connectTimeoutMs: 50 });
    const n2 = await network.open('n2');
    n1.setPeers(new Map([['n2', n2.address!]]));
    const why = (): string | undefined => n1.warnings!()[0]?.detail;
    const expected = `n2 is unreachable at ${n2.address}: n2 reported: "n1" is not a configured peer`;
    await until(() => why() === expected, `${expected}, but: ${why()}`);
  });
});
