/**
 * A replica that replaces a busy primary doubles its view change timeout, and halves it again after 16 timeouts. This
 * outlasts the time that a cluster gets to settle, by design (docs/decisions/0076-pbft-suspicions-and-vouches.md).
 */
import type { ServiceClock } from '@dsys/sim';
import type { PbftCore } from '../../src/core.ts';
import type { PbftMember } from '../../src/service/types.ts';

/** The documented values. They are not imported, so that a longer backoff fails the check. */
const TIMEOUT_MS = 2_000;
const TIMEOUTS_PER_HALVING = 16;
const RESEND_MS = 300;

/** The time within which the doublings must be undone. Each halving waits for the next tick of the resend timer. */
export function maxBackoffMs(doublings: number): number {
  if (doublings === 0) return 0;
  return TIMEOUTS_PER_HALVING * TIMEOUT_MS * 2 ** doublings + RESEND_MS + maxBackoffMs(doublings - 1);
}

/**
 * Waits for as long as a member's present backoff may last, and resolves with whether it has ended.
 *
 * @param clock - The member's own clock, because the simulated clocks differ.
 */
export async function backoffEndsInTime(member: PbftMember, clock: ServiceClock): Promise<boolean> {
  await clock.sleep(maxBackoffMs(doublingsOf(member)));
  return doublingsOf(member) === 0;
}

/** `status()` does not report the backoff. */
export const doublingsOf = ({ node }: PbftMember): number =>
  (node as unknown as { core: PbftCore }).core.state.overloadDoublings;
