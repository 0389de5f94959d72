/** A leader that commits none of its pending entries for this many election timeouts is reported as not ready. */
const STUCK_TIMEOUTS = 4;

/**
 * Returns the health reason of a leader that cannot commit, or null. Such a leader does not step down, because it cannot
 * tell whether another node would do better.
 *
 * @param stuckSince - Since when entries have been pending without a commit, in ms, or null if none are pending.
 * @internal
 */
export function notCommittingReason(
  stuckSince: number | null,
  now: number,
  electionTimeoutMs: number,
): { readonly code: 'not-committing'; readonly detail: string } | null {
  if (stuckSince === null || now - stuckSince < STUCK_TIMEOUTS * electionTimeoutMs) return null;
  return {
    code: 'not-committing',
    detail: `this leader has committed nothing for ${Math.round((now - stuckSince) / 1000)} s although entries are pending: a majority is not accepting them. Check the disks and frame size limits of the other nodes, and this node's connections to them`,
  };
}
