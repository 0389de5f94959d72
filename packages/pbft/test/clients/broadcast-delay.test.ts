import { systemClock } from '@dsys/core/driver';
import { expect, onTestFinished, test } from 'vitest';
import { BroadcastDelay } from '../../src/clients/broadcast-delay.ts';
import { bytes, Cluster } from '../node-parts.ts';

test.each([
  { latencies: [], ms: 500 },
  { latencies: [100], ms: 500 },
  { latencies: [700], ms: 1_400 },
  { latencies: [60_000], ms: 2_000 },
  { latencies: [60_000, 1], ms: 1_800 },
  { latencies: [700, null], ms: 500 },
])('after latencies of $latencies, the default delay is $ms ms', ({ latencies, ms }) => {
  const [adaptive, fixed] = [new BroadcastDelay(undefined, () => 0), new BroadcastDelay(123, () => 0)];
  for (const latencyMs of latencies) for (const delay of [adaptive, fixed]) delay.observe(latencyMs);
  expect([adaptive.ms, fixed.ms]).toEqual([ms, 123]);
});

test('a slow request is forgotten after 15 s, although few requests follow', () => {
  let nowMs = 50_000;
  const delay = new BroadcastDelay(undefined, () => nowMs);
  delay.observe(1_000);
  nowMs += 14_999;
  delay.observe(1);
  expect(delay.ms).toBe(1_800);
  nowMs++;
  expect(delay.ms).toBe(500);
  delay.observe(1);
  expect(delay.ms).toBe(500);
});

test('a client waits longer before it broadcasts once a request has been slow', async () => {
  const cluster = new Cluster();
  onTestFinished(() => cluster.close());
  await cluster.startAll();
  const delays: number[] = [];
  let nowMs = 0;
  const real = systemClock();
  const clock = {
    now: () => nowMs,
    nextTurn: (wake: () => void) => real.nextTurn(wake),
    wakeAfter(ms: number, wake: () => void) {
      if (ms !== 500 && ms !== 1_300) return real.wakeAfter(ms, wake);
      // The broadcast never happens, and the request that is being sent takes 650 ms.
      delays.push(ms);
      nowMs += 650;
      return () => undefined;
    },
  };
  const client = cluster.client(100, { clock, broadcastAfterMs: undefined });
  expect(await client.propose(bytes('x'))).toMatchObject({ outcome: 'applied' });
  expect(delays).toEqual([500, 1_300]);
});
