/**
 * The rule that leader-based cores share for overlapping heartbeat rounds.
 *
 * A linearizable read needs a round that starts after the read has arrived. If the leader waits for the round in flight
 * before it starts that one, a read takes up to two round trips. So it waits only briefly:
 *
 *     one at a time   ├──── round 1 ────┤├──── round 2 ────┤
 *     overlapping     ├──── round 1 ────┤
 *                        ▲ ├──── round 2 ────┤
 *                       read
 *
 * On a local network, a round ends within that wait, so reads are batched as they are without overlap. The rule decides
 * only when a round starts. It never changes which round confirms a read, or how long a lease lasts.
 *
 * `docs/decisions/0142-overlapping-reads.md` has the reasons.
 */

/**
 * The `readOverlapMs` of the node classes.
 *
 * @internal
 */
export const READ_OVERLAP_MS = 4;

/**
 * A leader remembers the start times of at least 32 rounds, and an acknowledgement of a forgotten round renews no lease.
 * This limit leaves half of them to the periodic heartbeats.
 */
const MAX_OVERLAPPING_ROUNDS = 16;
/** Rounds are spread over a long round trip. Otherwise they would reach the limit in a burst, and then pause. */
const ROUNDS_PER_ROUND_TRIP = 12;

/**
 * Returns when a leader may start a round for waiting reads although others are in flight, in ms. It is infinite if the
 * reads must wait for an acknowledgement or the next heartbeat.
 *
 * @param inFlight - The remembered rounds that no quorum has acknowledged, oldest first.
 * @internal
 */
export function overlappingRoundAt(
  inFlight: readonly { readonly since: number }[],
  readOverlapMs: number | null,
): number {
  if (readOverlapMs === null || inFlight.length === 0 || inFlight.length >= MAX_OVERLAPPING_ROUNDS) {
    return Number.POSITIVE_INFINITY;
  }

  const latest = inFlight.at(-1)!.since;
  const spanMs = latest - inFlight[0]!.since;
  return latest + Math.max(readOverlapMs, Math.ceil(spanMs / ROUNDS_PER_ROUND_TRIP));
}
