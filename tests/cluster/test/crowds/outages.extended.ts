/** The rows of long outages and slow answers in the table of crowds. */
import { expect, test } from 'vitest';
import { answersAfter, shareLost } from './lease-loss.ts';
import { sweepOutages } from './outages.ts';
import { seed } from './table.ts';

sweepOutages([
  ...[100, 1_000].flatMap((leases) =>
    [2, 70, 200].map((roundTripMs) => ({ holder: 'a follower' as const, leases, roundTripMs })),
  ),
  { holder: 'a follower', leases: 3_000, roundTripMs: 70 },
  { holder: 'a former leader', leases: 1_000, roundTripMs: 70 },
  { holder: 'connectKv', leases: 1_000, roundTripMs: 70 },
]);

test.each(['a follower', 'connectKv'] as const)('%s keeps 300 leases if answers take 3 s', async (holder) => {
  expect(await shareLost({ holder, leases: 300, roundTripMs: 2 }, answersAfter(3_000), seed), `DSYS_SEED=${seed}`).toBe(
    0,
  );
});
