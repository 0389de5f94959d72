/**
 * The leader-down hint: a follower that cannot reconnect to its leader need not wait for the election timeout.
 *
 * **A hint may be false, late or repeated.** It only makes timers expire early, and the leader's next heartbeat resets
 * them. Acceptors that still have a leader ignore a candidate, and a candidate promises its own ballot last, so one
 * node's false hint does not depose the leader.
 *
 * **Lease reads stay linearizable.** They alone depend on acceptors waiting, so a hint applies only to a ballot whose
 * leader has declared that it serves none. The declaration cannot become false: options change only with a restart, and
 * a ballot includes its leader's boot count.
 */
import { campaignDelayMs } from '@dsys/core';
import type { Ballot } from '../../ballot.ts';
import { newestEpoch } from '../membership/membership.ts';
import { isSameBallot, type LogState, mayLead } from '../state.ts';

/** Returns the current ballot if this node leads it without lease reads, and otherwise null. */
export const leaseFreeBallotOf = (s: Readonly<LogState>): Ballot | null =>
  s.role === 'leader' && s.settings.leaseReads === null ? s.promised : null;

/** Lets a follower promise at once, and campaign soon. */
export function onLeaderDown(s: LogState, leaseFreeBallot: Ballot, now: number): void {
  if (s.leader === null || !isSameBallot(leaseFreeBallot, s.promised)) return;
  s.heardAt = now - s.settings.electionTimeoutMs.min;
  s.slowLinkAt &&= s.heardAt;
  if (s.isDiskFull || !mayLead(s)) return;
  s.electionAt = Math.min(s.electionAt, now + campaignDelayMs(newestEpoch(s)!.members.voters, s.id, s.leader));
}
