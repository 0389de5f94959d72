import { inspect } from 'node:util';
import { runInNewContext } from 'node:vm';
import { expect, test } from 'vitest';
import { openNats } from '../src/nats/index.js';
import { addressText, errorText } from '../src/secrets.js';
import { openWebSocket } from '../src/websocket/index.js';

test.each([
  ['cannot reach nats://app:my secret@broker:4222, or so', 'cannot reach ***@broker:4222, or so'],
  ['neither app:secret@a nor token@b', 'neither ***@a nor ***@b'],
  ['nats://broker failed\nat @nats-io/nats-core', 'nats://broker failed\nat @nats-io/nats-core'],
  ['wss://broker?t=secret is down? x=1 ?=2', 'wss://broker is down? x=1 ?=2'],
])('the error %j is reported as %j', (error, text) => {
  expect(errorText(error)).toBe(text);
});

test.each([
  ['ws://app:secret@hub:80/a', '***@hub:80/a'],
  ['ws://secret@hub', '***@hub'],
  ['ws://app:se/cr@et@hub', '***@hub'],
  ['ws://app:sec?ret@hub', '***'],
  ['app:secret@hub', '***@hub'],
  ['wss://hub/a?token=secret', 'wss://hub/a'],
  ['wss://hub?secret@x', 'wss://hub'],
  ['hub?token=secret', 'hub'],
  ['ws://hub:80/rooms/@team', 'ws://hub:80/rooms/@team'],
  ['ws://[::1]/@team', 'ws://[::1]/@team'],
  ['[::1]:7000', '[::1]:7000'],
  [null, ''],
])('the address %j is reported as %j', (address, text) => {
  expect(addressText(address)).toBe(text);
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

// The steps of a pattern cannot be counted. These texts take milliseconds in linear time, and an hour or more otherwise.
// The timeout only interrupts such a pattern.
test.each(['a', '?', 'https://a,', 'https://a '])('four million characters of %j are masked in linear time', (part) => {
  const error = part.repeat(4e6 / part.length);
  expect(runInNewContext('errorText(error) === error', { errorText, error }, { timeout: 30_000 })).toBe(true);
});
