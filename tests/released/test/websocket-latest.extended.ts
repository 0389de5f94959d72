/** The latest release's WebSocket transport exchanges frames with the current one. */

import { once } from 'node:events';
import { expect, onTestFinished, test } from 'vitest';
import { WebSocket, WebSocketServer } from 'ws';
import { apis } from './apis.ts';

test.each([
  ['released', 'current'],
  ['current', 'released'],
] as const)('a large frame travels both ways between a %s client and a %s server', async (ofClient, ofServer) => {
  const timeouts = { handshakeTimeoutMs: 60_000, idleTimeoutMs: 60_000 };
  const hub = apis[ofServer].openWebSocket({ ...timeouts, self: 'hub', authorize: () => true });
  const server = new WebSocketServer({ host: '127.0.0.1', port: 0 }).on('connection', (socket) => hub.accept(socket));
  await once(server, 'listening');
  const peers = new Map([['hub', `ws://127.0.0.1:${server.address().port}`]]);
  const page = apis[ofClient].openWebSocket({ ...timeouts, self: 'page', WebSocket, peers });
  onTestFinished(async () => void (await Promise.all([page.close(), hub.close(), server.close()])));
  const rejections: string[] = [];
  for (const node of [hub, page]) node.on('rejected', ({ reason }) => rejections.push(`${node.self} ${reason}`));

  const frame = Buffer.alloc(2_000_000, 'a pattern');
  hub.receive((from, received) => hub.send(from, received));
  page.on('up', () => page.send('hub', frame));
  const echo = await new Promise<Uint8Array>((resolve) => page.receive((_, received) => resolve(received)));
  expect(frame.equals(echo)).toBe(true);
  expect(rejections).toEqual([]);
});
