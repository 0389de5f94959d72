import type { Socket } from 'node:net';
import { afterEach, describe, expect, test, vi } from 'vitest';
import { encodeHandshake, HandshakeReader, type Hello } from '../../src/tcp/hello.ts';
import { eventsOf, isUp, ManualClock, Network, turns, until } from './network.ts';

const network = new Network();
afterEach(() => network.dispose());

/** Only the control lane: the bulk lane's dials would be counted with it. */
function answering(
  reply: (hello: Hello) => Uint8Array | null,
  onDial: () => void,
  keeps: (socket: Socket) => boolean = () => false,
): (socket: Socket) => void {
  return (socket) => {
    const reader = new HandshakeReader();
    socket.once('data', (chunk) => {
      const step = reader.push(chunk);
      if (step === 'more' || !('message' in step) || step.message.kind === 'refusal') return;
      const { hello } = step.message;
      if (hello.lane === 'bulk') return;
      onDial();
      const bytes = reply(hello);
      if (bytes === null) socket.destroy();
      else if (keeps(socket)) socket.write(bytes);
      else socket.end(bytes);
    });
  };
}

describe('a failed dial is retried', () => {
  test('with exponential backoff, which only a stable connection resets', async () => {
    const clock = new ManualClock();
    clock.chance = 0.999_999;
    let dials = 0;
    let isGood = false;
    const kept: Socket[] = [];
    let keeps = false;
    const { address } = await network.listening(
      answering(
        (hello) => {
          if (!isGood) return null;
          return encodeHandshake({
            kind: 'welcome',
            hello: { ...hello, from: 'n2', to: 'n1', session: 5, serial: dials },
          });
        },
        () => dials++,
        (socket) => {
          if (keeps) kept.push(socket);
          return keeps;
        },
      ),
    );
    const n1 = await network.open(
      'n1',
      {
        listen: null,
        heartbeatMs: 100_000,
        idleTimeoutMs: 400_000,
        handshakeTimeoutMs: 300_000,
        connectTimeoutMs: 300_000,
      },
      clock,
    );
    n1.setPeers(new Map([['n2', address]]));
    const waits: number[] = [];
    const observe = async (count: number): Promise<void> => {
      for (let i = 0; i < count; i++) {
        const before = dials;
        await until(() => clock.due.some((ms) => ms <= 1000), 'the wait');
        const due = clock.due.find((ms) => ms <= 1000)!;
        waits.push(Math.round(due));
        await clock.advance(due);
        await until(() => dials > before, 'the next dial');
      }
    };
    await until(() => dials === 1);
    await observe(7);
    expect(waits).toEqual([50, 100, 200, 400, 800, 1000, 1000]);
    // A successful handshake followed by an immediate disconnect, as when two processes evict each other.
    isGood = true;
    waits.length = 0;
    await observe(3);
    expect(waits).toEqual([1000, 1000, 1000]);
    keeps = true;
    await observe(1);
    await until(() => n1.peers()[0]!.protocol !== null, 'the connection');
    isGood = false;
    await clock.advance(1000);
    kept[0]!.destroy();
    waits.length = 0;
    await observe(3);
    expect(waits).toEqual([50, 100, 200]);
  });

  test('with full jitter', async () => {
    const clock = new ManualClock();
    clock.chance = 0.25;
    const n1 = await network.open('n1', { listen: null }, clock);
    n1.setPeers(new Map([['n2', '127.0.0.1:1']]));
    await until(() => clock.due.filter((ms) => ms === 12.5).length === 2, 'both lanes wait');
  });

  test('and the retry timer keeps a dial-only process alive', async () => {
    const clock = new ManualClock();
    const n1 = await network.open('n1', { listen: null }, clock);
    n1.setPeers(new Map([['n2', '127.0.0.1:1']]));
    await until(() => clock.dueAlive.length === 2, 'both lanes wait');
    await n1.close();
    expect(clock.dueAlive).toEqual([]);
  });

  test('after handshakeTimeoutMs if the peer does not respond', async () => {
    const clock = new ManualClock();
    const { address, sockets } = await network.listening();
    const n1 = await network.open('n1', { listen: null, handshakeTimeoutMs: 700 }, clock);
    const events = eventsOf(n1);
    n1.setPeers(new Map([['n2', address]]));
    await until(() => sockets.length === 2);
    await until(() => clock.due.filter((ms) => ms === 700).length === 2, 'the hellos');
    await clock.advance(700);
    expect(events).toEqual(['rejected n2 hello-timeout', 'rejected n2 hello-timeout']);
    await clock.advance(100);
    await until(() => sockets.length >= 4, 'the next dials');
  });

  test.each<[string, Partial<Hello>]>([
    ['wrong-node', { from: 'n3' }],
    ['other-cluster', { clusterId: 'others' }],
    ['no-common-protocol', { protocol: { min: 8, max: 9 } }],
    ['malformed-hello', { lane: 'bulk' }],
  ])('if the wrong node responds: %s', async (reason, wrong) => {
    const { address } = await network.listening(
      answering(
        (hello) => encodeHandshake({ kind: 'welcome', hello: { ...hello, from: 'n2', to: 'n1', ...wrong } }),
        () => undefined,
      ),
    );
    const n1 = await network.open('n1', { listen: null }, new ManualClock());
    const events = eventsOf(n1);
    n1.setPeers(new Map([['n2', address]]));
    await until(() => events.length > 0);
    expect(events).toEqual([`rejected ${wrong.from ?? 'n2'} ${reason}`]);
    expect(n1.peers()[0]!.isUp).toBe(false);
  });

  test('and the rejected side reports the peer’s explanation', async () => {
    const [n1, n2] = [await network.open('n1'), await network.open('n2', { clusterId: 'staging' })];
    const details: string[] = [];
    n2.on('rejected', ({ peer, reason, detail }) => details.push(`${peer} ${reason}: ${detail}`));
    n2.setPeers(new Map([['n1', n1.address!]]));
    await until(() => details.length > 0);
    expect(details[0]).toBe(
      'n1 other-cluster: n1 reported: the remote node is in cluster "staging", but this node is in "tests"',
    );
  });
});

describe('nodes that dial each other at once', () => {
  test('end with one connection per lane, and lose nothing that was sent after up', { tags: 'extended' }, async () => {
    for (let round = 0; round < 10; round++) {
      const nodes = [await network.open('a'), await network.open('b'), await network.open('c')];
      const got = nodes.map(() => 0);
      const downs: string[] = [];
      for (const [i, node] of nodes.entries()) {
        node.receive(() => got[i]!++);
        node.on('up', ({ peer }) => {
          node.send(peer, Uint8Array.of(1), 'control');
          node.send(peer, Uint8Array.of(2), 'bulk');
        });
        node.on('down', ({ reason }) => downs.push(reason));
      }
      network.introduce(...nodes);
      await until(() => got.every((count) => count >= 4), 'what was sent after up');
      await turns(20);
      expect(got).toEqual([4, 4, 4]);
      expect(downs).toEqual([]);
      for (const node of nodes) {
        const { sockets } = (node as unknown as { handshakes: { sockets: Set<Socket> } }).handshakes;
        expect(sockets.size).toBe(4);
      }
      await network.dispose();
    }
  });
});

describe('failure detection', () => {
  test('a blackholed link is detected on both sides within idleTimeoutMs plus a quarter of heartbeatMs, and reconnects', async () => {
    const clock = new ManualClock();
    const [n1, n2] = [
      await network.open('n1', { idleTimeoutMs: 1000, heartbeatMs: 200 }, clock),
      await network.open('n2', { idleTimeoutMs: 1000, heartbeatMs: 200 }, clock),
    ];
    const wire = await network.wire(n2.address!);
    n1.setPeers(new Map([['n2', wire.address]]));
    // n2 cannot dial n1, so all traffic goes through the proxy.
    n2.setPeers(new Map([['n1', '127.0.0.1:1']]));
    await until(() => isUp(n1, 'n2') && isUp(n2, 'n1'));
    const [at1, at2] = [eventsOf(n1), eventsOf(n2)];
    for (let second = 0; second < 5; second++) {
      for (let i = 0; i < 20; i++) {
        await clock.advance(50);
        await turns(10);
      }
    }
    expect([at1, at2]).toEqual([[], []]);
    wire.swallow();
    n1.send('n2', new Uint8Array(10));
    for (let i = 0; i < 18; i++) await clock.advance(50);
    expect([at1, at2].flat().filter((event) => event.startsWith('down'))).toEqual([]);
    for (let i = 0; i < 8; i++) await clock.advance(50);
    expect(at1.filter((event) => event.startsWith('down'))).toEqual(['down n2 silent']);
    expect(at2.filter((event) => event.startsWith('down'))).toEqual(['down n1 silent']);
    wire.mend();
    const again = async (): Promise<void> => {
      for (let i = 0; i < 400 && !(isUp(n1, 'n2') && isUp(n2, 'n1')); i++) {
        await clock.advance(50);
        await turns(5);
      }
    };
    await again();
    expect(isUp(n1, 'n2') && isUp(n2, 'n1')).toBe(true);
  });

  test('a peer with a shorter idle timeout receives heartbeats in time', async () => {
    const clock = new ManualClock();
    const [n1, n2] = [
      await network.open('n1', { idleTimeoutMs: 60_000, heartbeatMs: 20_000 }, clock),
      await network.open('n2', { idleTimeoutMs: 400 }, clock),
    ];
    network.introduce(n1, n2);
    await until(() => isUp(n1, 'n2') && isUp(n2, 'n1'));
    const events = [eventsOf(n1), eventsOf(n2)];
    for (let i = 0; i < 100; i++) {
      await clock.advance(25);
      await turns(5);
    }
    expect(events).toEqual([[], []]);
  });

  test('the timer of idle connections fires once per heartbeat interval', async () => {
    const clock = new ManualClock();
    const [n1, n2] = [await network.open('n1', {}, clock), await network.open('n2', {}, clock)];
    network.introduce(n1, n2);
    await until(() => isUp(n1, 'n2') && isUp(n2, 'n1'));
    await clock.advance(500);
    const after = vi.spyOn(clock, 'after');
    await clock.advance(500);
    expect(after.mock.calls.map(([ms]) => ms)).toEqual([500, 500]);
  });

  test('the heartbeat timer slows down after a peer with a short timeout leaves', async () => {
    const clock = new ManualClock();
    const n1 = await network.open('n1', { idleTimeoutMs: 60_000, heartbeatMs: 20_000 }, clock);
    const n2 = await network.open('n2', { idleTimeoutMs: 20 }, new ManualClock());
    network.introduce(n1, n2);
    await until(() => isUp(n1, 'n2') && isUp(n2, 'n1'));
    expect(clock.due[0]).toBe(1);
    n1.setPeers(new Map());
    await clock.advance(1);
    expect(clock.due.filter((ms) => ms < 200)).toEqual([]);
  });

  test('after a process pause, buffered heartbeats are read before peers are declared down', async () => {
    const [slow, clock] = [new ManualClock(), new ManualClock()];
    const n1 = await network.open('n1', { idleTimeoutMs: 1000, heartbeatMs: 200 }, slow);
    const n2 = await network.open('n2', { idleTimeoutMs: 60_000, heartbeatMs: 200 }, clock);
    network.introduce(n1, n2);
    await until(() => isUp(n1, 'n2') && isUp(n2, 'n1'));
    const events = eventsOf(n1);
    await turns(5);
    // Five seconds pass at once, as after a stopped process; then n2's beats, which have waited, are read.
    slow.time += 5000;
    await slow.advance(0);
    await clock.advance(400);
    await turns(10);
    await slow.advance(300);
    expect(events).toEqual([]);
    for (let i = 0; i < 30; i++) await slow.advance(50);
    expect(events[0]).toBe('down n2 silent');
  });
});
