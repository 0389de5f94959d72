/** Sweeps the length of an outage across a holder's margin. The loss must be proportional to the excess. */
import { describe, expect, test } from 'vitest';
import { cutOffFor, INTERVAL_MS, type Row, shareLost, TTL_MS } from './lease-loss.ts';
import { seed } from './table.ts';

/** A holder relies on 90 % of the TTL, of which one interval has passed when a renewal starts. */
const MARGIN_MS = 0.9 * TTL_MS - INTERVAL_MS;
/** The longest pause between retries. It also covers the wait for a heartbeat. */
const RETRY_MS = 500;
/** Two to find the leader and catch up, one to reach it, one for its barrier, and one to clear the lease's checkpoint. */
const ROUND_TRIPS = 5;

/** The deadlines are spread evenly over the interval that follows the margin. */
function shareDue(outageMs: number, roundTripMs: number): number {
  // The outage also loses the answers that are in flight when it begins.
  const unansweredMs = 2 * roundTripMs + outageMs + RETRY_MS + ROUND_TRIPS * roundTripMs;
  return Math.max(0, unansweredMs - MARGIN_MS) / INTERVAL_MS;
}

export function sweepOutages(rows: readonly Row[]): void {
  describe.each(rows)('$leases leases of $holder at $roundTripMs ms per round trip', (row) => {
    test.each([4_000, 5_000, 6_000, 7_000])('an outage of %i ms costs only those that were due', async (outageMs) => {
      const lost = await shareLost(row, cutOffFor(outageMs), seed);
      expect(lost, `DSYS_SEED=${seed}`).toBeLessThanOrEqual(shareDue(outageMs, row.roundTripMs));
      // A holder must give up a lease that it could not renew in time.
      expect(lost, `DSYS_SEED=${seed}`).toBeGreaterThanOrEqual((outageMs - MARGIN_MS) / INTERVAL_MS - 1 / row.leases);
    });
  });
}
