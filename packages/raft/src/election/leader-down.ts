/**
 * The leader-down hint: a follower that cannot reconnect to its leader need not wait for the election timeout.
 *
 * **A hint may be false, late or repeated.** It only makes timers expire early, and the leader's next heartbeat resets
 * them. A pre-vote succeeds only if a majority has lost the leader, so one node's false hint causes no election.
 *
 * **Lease reads stay linearizable.** They alone depend on followers waiting, so a hint applies only to a term whose
 * leader has declared that it serves none. The declaration cannot become false: options change only with a restart, and
 * a restarted node never leads the same term again. The leases of earlier terms ended before that leader was elected.
 */
import { campaignDelayMs } from '@dsys/core';
import type { Outputs, RaftState } from '../state.ts';
import type { RaftInput } from '../types.ts';
import { requestPreVotes } from './election.ts';

/** Returns the current term if this node leads it without lease reads, and otherwise null. */
export const leaseFreeTermOf = (s: Readonly<RaftState>): number | null =>
  s.role === 'leader' && s.settings.leaseReads === null ? s.term : null;

/** Lets a follower vote at once, and campaign soon. */
export function onLeaderDown(
  s: RaftState,
  { leader, leaseFreeTerm }: Extract<RaftInput, { type: 'leaderDown' }>,
  now: number,
  out: Outputs,
): void {
  const { preVote, checkQuorum, electionTimeoutMs } = s.settings;
  // Without both options, a single follower could depose a healthy leader.
  if (!preVote || !checkQuorum) return;
  if (leaseFreeTerm !== s.term) return;

  if (s.role === 'preCandidate') {
    // The other voters may have rejected the pre-vote because their own hints came later.
    requestPreVotes(s, out);
  } else if (s.leader === leader) {
    s.hintedTerm = s.term;
    s.heardAt = now - electionTimeoutMs.min;
    s.slowLinkAt &&= s.heardAt;
    s.electionAt = Math.min(s.electionAt, now + campaignDelayMs(s.configuration.voters, s.id, leader));
  }
}
