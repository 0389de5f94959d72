import { runInNewContext } from 'node:vm';
import { expect, test } from 'vitest';
import { errorText } from '../../src/nats/error-text.js';

test.each([
  ['cannot reach nats://app:my secret@broker:4222, or so', 'cannot reach ***@broker:4222, or so'],
  ['neither app:secret@a nor token@b', 'neither ***@a nor ***@b'],
  ['nats://broker failed\nat @nats-io/nats-core', 'nats://broker failed\nat @nats-io/nats-core'],
  ['wss://broker?t=secret is down? x=1 ?=2', 'wss://broker is down? x=1 ?=2'],
])('the error %j is reported as %j', (error, text) => {
  expect(errorText(error)).toBe(text);
});

// The steps of a pattern cannot be counted. These texts take milliseconds in linear time, and an hour or more otherwise.
// The timeout only interrupts such a pattern.
test.each(['a', '?', 'https://a,', 'https://a '])('four million characters of %j are masked in linear time', (part) => {
  const error = part.repeat(4e6 / part.length);
  expect(runInNewContext('errorText(error) === error', { errorText, error }, { timeout: 30_000 })).toBe(true);
});
