/** Pacing must leave a holder most of its margin, also between distant members. */
import { expect, test } from 'vitest';
import { KV_CROWDS } from './crowds.ts';
import { gather, replay, SETTLE_MS } from './table.ts';
import { FAULTS } from './testbed.ts';

test.each([
  [3, 0],
  [10_000, 2_000],
])('at 70 ms per round trip, pacing delays the renewal of %i leases by at most %i ms', async (size, maxDelayMs) => {
  const roundTripMs = 70;
  const { bed, area, waiting } = await gather(KV_CROWDS['leases']!, size, roundTripMs);
  const { backend } = bed.holder;
  const renewedAtMs = new Map<bigint, number>();
  const renewLease = backend.renewLease.bind(backend);
  let returnedAtMs = Number.POSITIVE_INFINITY;
  backend.renewLease = (id, options) =>
    renewLease(id, options).finally(
      () => area.now < returnedAtMs || renewedAtMs.has(id) || renewedAtMs.set(id, area.now),
    );

  await area.run(async () => {
    const returned = bed.nextLeader().then(() => (returnedAtMs = area.now));
    await Promise.all([returned, FAULTS['there is no majority']!(bed)]);
    await area.sleep(SETTLE_MS);
  });

  // Without pacing, a renewal takes the new leader's first commit, the way to the leader, its barrier and a log entry.
  expect(Math.max(...renewedAtMs.values()) - returnedAtMs, replay).toBeLessThan(maxDelayMs + 4 * roundTripMs);
  expect([renewedAtMs.size, await waiting.finish()], replay).toEqual([size, 0]);
});
