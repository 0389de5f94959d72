import { ManualClock } from '@dsys/core/driver';
import { expect, test } from 'vitest';
import { Bundler } from '../../src/clients/bundler.ts';
import { encodeResults } from '../../src/clients/wire-format.ts';

test('the pause after a failed bundle doubles up to 30 s, and a successful bundle resets it', async () => {
  const clock = new ManualClock();
  const operation = Uint8Array.of(1);
  let reply: object | null = null;
  const bundler = new Bundler({ clock, maxBytes: 1_000, send: async () => reply as never });
  const submit = () => bundler.submit({ timestamp: 1, operation }, new AbortController().signal as never);

  /** Sends a bundle as soon as the bundler takes one, and returns the wait. */
  async function sendBundle(): Promise<number> {
    const startMs = clock.now();
    while (submit() === null) clock.advance(100);
    await Promise.all([submit(), clock.settle()]);
    return clock.now() - startMs;
  }

  for (const ms of [0, 100, 200, 400, 800, 1_600, 3_200, 6_400, 12_800, 25_600]) expect(await sendBundle()).toBe(ms);
  reply = { type: 'result', bytes: encodeResults([operation, operation]) };
  expect(await sendBundle()).toBe(30_000);
  reply = null;
  expect([await sendBundle(), await sendBundle()]).toEqual([0, 100]);
});
