import { inspect } from 'node:util';
import { expect, test } from 'vitest';
import { brokerErrorText } from '../src/nats/broker-error.ts';
import { openNats } from '../src/nats/index.ts';
import { TransportStats } from '../src/stats.ts';
import { openWebSocket } from '../src/websocket/index.ts';

test.each([
  ['cannot reach nats://app:my secret@broker:4222, or so', 'cannot reach nats://***@broker:4222, or so'],
  ['neither app:secret@a nor token@b', 'neither ***@a nor ***@b'],
  ['nats://broker failed\nat @nats-io/nats-core', 'nats://broker failed\nat @nats-io/nats-core'],
])("the broker's error %j is reported as %j", (error, text) => {
  expect(brokerErrorText(error)).toBe(text);
});

test('events and warnings have masked addresses', () => {
  const [address, masked] = ['ws://app:secret@hub/#secret', 'ws://***@hub/#***'];
  const stats = new TransportStats();
  const events: object[] = [];
  for (const name of ['warning', 'rejected'] as const) stats.on(name, (event) => events.push(event));

  stats.warning({ kind: 'unreachable', peer: 'a', address, reason: 'broken', detail: '' });
  stats.warning({ kind: 'claimed-twice', peer: 'a', addresses: [address, null], detail: '' });
  stats.rejected({ peer: 'a', address, reason: 'broken', detail: '' });
  expect(events).toMatchObject([{ address: masked }, { addresses: [masked, ''] }, { address: masked }]);
  expect(stats.warnings()).toEqual(events.slice(0, 2));
});

test('openNats does not quote a URL in place of its options or connection', async () => {
  const url = 'nats://app:secret@broker';
  await expect(openNats(url)).rejects.toThrow('options must be an object, got "other text"');
  for (const connection of [url, async () => url]) {
    await expect(openNats({ self: 'a', connection })).rejects.toThrow('a NATS connection, got "other text"');
  }
});

test('openWebSocket does not quote a URL in place of its options or peers', () => {
  const url = 'wss://hub?token=secret';
  expect(() => openWebSocket(url)).toThrow('options must be an object, got "other text"');
  expect(() => openWebSocket({ self: 'a', peers: url })).toThrow('to addresses, got "other text"');
});

test('a printed WebSocket transport does not show its token', () => {
  const transport = openWebSocket({ self: 'a', token: 'secret' });
  expect(inspect(transport, { depth: null }) + JSON.stringify(transport)).not.toContain('secret');
});

test("a printed WebSocket transport does not show a peer's password after a failed dial", async () => {
  class Refused {
    constructor() {
      throw new Error('refused');
    }
  }
  const peers = new Map([['b', 'ws://app:secret@hub/?key=secret']]);
  const transport = openWebSocket({ self: 'a', peers, WebSocket: Refused });
  await new Promise((resolve) => transport.on('rejected', resolve));
  expect(inspect(transport, { depth: null })).not.toContain('secret');
  await transport.close();
});
