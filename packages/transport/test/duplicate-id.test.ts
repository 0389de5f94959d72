import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { afterEach, describe, expect, test } from 'vitest';
import { WebSocket, WebSocketServer } from 'ws';
import type { TransportWarning } from '../src/index.ts';
import { openWebSocket } from '../src/websocket/index.ts';
import { isUp, ManualClock, Network, until } from './tcp/network.ts';

const network = new Network();
afterEach(() => network.dispose());

describe('two processes with the ID n3', () => {
  /** The second begins when the first is up; n1 counts how often n3 comes up. */
  async function clones(boots: readonly [number, number]) {
    const n1 = await network.open('n1');
    n1.setPeers(new Map([['n3', '127.0.0.1:1']]));
    let ups = 0;
    n1.on('up', () => ups++);
    const told: TransportWarning[] = [];
    n1.on('warning', (warning) => {
      if (warning.kind === 'claimed-twice') told.push(warning);
    });
    const peers = new Map([['n1', n1.address!]]);
    const first = await network.open('n3', { boot: boots[0], peers });
    await until(() => isUp(n1, 'n3'), 'the first');
    const second = await network.open('n3', { boot: boots[1], peers });
    return { n1, first, second, told, ups: () => ups };
  }

  test.each<[string, [number, number]]>([
    ['copies of one disk', [5, 5]],
    ['a copy that started once more', [5, 6]],
  ])('are detected, and the newer one stays connected: %s', async (_, boots) => {
    const { n1, first, second, told, ups } = await clones(boots);
    await until(() => told.length > 0, 'the warning');
    const [warning] = told;
    expect(warning).toMatchObject({
      kind: 'claimed-twice',
      peer: 'n3',
      addresses: [expect.stringMatching(/^127\.0\.0\.1:\d+$/), expect.stringMatching(/^127\.0\.0\.1:\d+$/)],
    });
    expect(warning!.detail).toContain('Two processes use the node ID n3: a newer one at 127.0.0.1:');
    expect(n1.warnings!()).toHaveLength(1);
    await until(() => second.peers()[0]!.isUp && !first.peers()[0]!.isUp, 'the later one');
    expect(ups()).toBeLessThanOrEqual(2);
    // The process that is refused knows it too.
    await until(() => first.warnings!().some(({ kind, peer }) => kind === 'claimed-twice' && peer === 'n3'));
    expect(second.warnings!()).toEqual([]);
  });

  test('the older one is admitted again after the newer one stops', async () => {
    const { n1, first, second, told } = await clones([5, 5]);
    await until(() => told.length > 0, 'the warning');
    await second.close();
    await until(() => first.peers()[0]!.isUp && isUp(n1, 'n3'), 'the first again');
  });
});

test('a WebSocket server detects two tabs with the same ID', { tags: 'extended' }, async () => {
  const hub = openWebSocket({ self: 'hub', authorize: () => true });
  const server = new WebSocketServer({ port: 0, host: '127.0.0.1', maxPayload: hub.maxMessageBytes });
  server.on('connection', (socket, { socket: { remoteAddress = '' } }) =>
    hub.accept(socket, { address: remoteAddress }),
  );
  await once(server, 'listening');
  let ups = 0;
  hub.on('up', () => ups++);
  const peers = new Map([['hub', `ws://127.0.0.1:${(server.address() as AddressInfo).port}`]]);
  const tabs = [openWebSocket({ self: 'tab', WebSocket, peers })];
  await until(() => ups === 1, 'the first tab');
  tabs.push(openWebSocket({ self: 'tab', WebSocket, peers }));
  await until(() => hub.warnings!().length > 0, 'the warning');
  expect(hub.warnings!()).toMatchObject([
    { kind: 'claimed-twice', peer: 'tab', addresses: ['127.0.0.1', '127.0.0.1'] },
  ]);
  expect(ups).toBe(2);
  await until(() => tabs[0]!.warnings!().some(({ kind, peer }) => kind === 'claimed-twice' && peer === 'tab'));
  await tabs[1]!.close();
  await until(() => ups === 3, 'the first tab again');
  await Promise.all([hub.close(), tabs[0]!.close()]);
  server.close();
});

test('the duplicate-ID warning clears 30 seconds after the last rejection', async () => {
  const clock = new ManualClock();
  const n1 = await network.open('n1', { idleTimeoutMs: 1e9, heartbeatMs: 1e8 }, clock);
  n1.setPeers(new Map([['n3', '127.0.0.1:1']]));
  const peers = new Map([['n1', n1.address!]]);
  const first = await network.open('n3', { peers, idleTimeoutMs: 1e9 });
  await until(() => isUp(n1, 'n3'));
  await network.open('n3', { peers, idleTimeoutMs: 1e9 });
  await until(() => n1.warnings!().length > 0);
  await first.close();
  // A handshake of `first` may still be in flight. The server has rejected it by the time a later connection is up.
  n1.setPeers(new Map(['n3', 'n4'].map((id) => [id, '127.0.0.1:1'])));
  await network.open('n4', { peers, idleTimeoutMs: 1e9 });
  await until(() => isUp(n1, 'n4'));
  await clock.advance(30_000);
  expect(n1.warnings!()).toEqual([]);
  expect(isUp(n1, 'n3')).toBe(true);
});
