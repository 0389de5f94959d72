import { afterEach, expect, test } from 'vitest';
import { multiplex } from '../../src/index.ts';
import { isUp, ManualClock, Network, until } from './network.ts';

const network = new Network();
afterEach(() => network.dispose());

/** n1 dials n2 through a proxy, and n2 cannot reach n1. The first backoff delay is 25 ms. */
async function connected() {
  const clock = new ManualClock();
  const n1 = await network.open('n1', { listen: null }, clock);
  const n2 = await network.open('n2', {}, new ManualClock());
  const wire = await network.wire(n2.address!);
  const lost: string[] = [];
  const unsubscribe = multiplex(n1).channel('any').onPeerLost!((peer) => lost.push(peer));
  n2.setPeers(new Map([['n1', (await network.listening((socket) => socket.destroy())).address]]));
  n1.setPeers(new Map([['n2', wire.address]]));
  await until(() => isUp(n1, 'n2'));
  /** Waits until both lanes are in their backoff delay. */
  const bothWait = () => until(() => clock.dueAlive.length === 2, 'both lanes to wait');
  return { clock, n1, wire, lost, unsubscribe, bothWait };
}

test('a peer that refuses connections is reported after 5 ms, and after each later dial while subscribed', async () => {
  const { clock, wire, lost, unsubscribe, bothWait } = await connected();
  await wire.close();
  await bothWait();
  const reportsAfter = async (ms: number): Promise<number> => {
    await clock.advance(ms);
    await bothWait();
    return lost.length;
  };
  expect([await reportsAfter(4), await reportsAfter(1), await reportsAfter(25)]).toEqual([0, 2, 4]);
  unsubscribe();
  expect(await reportsAfter(50)).toBe(4);
});

test('repeated resets report no loss, and do not slow down reconnection', async () => {
  const { clock, n1, wire, lost, bothWait } = await connected();
  for (let i = 0; i < 6; i++) {
    wire.cut();
    wire.mend();
    await bothWait();
    await clock.advance(50);
    await until(() => isUp(n1, 'n2'));
  }
  expect(lost).toEqual([]);
});

test('behind a proxy that closes new connections, a peer is reported only after the second dial', async () => {
  const { clock, wire, lost, bothWait } = await connected();
  wire.cut();
  await bothWait();
  await clock.advance(5);
  await bothWait();
  expect(lost).toEqual([]);
  await clock.advance(25);
  await bothWait();
  expect(lost).toEqual(['n2', 'n2']);
});
