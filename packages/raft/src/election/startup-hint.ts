/**
 * The start-up hint: if a whole cluster has just started, no leader exists that a randomized timeout would have to wait for.
 *
 * **A hint may be false, late or repeated.** It only starts a pre-vote early, which the followers of a live leader reject.
 *
 * **Lease reads stay linearizable.** The hint does not change `heardAt`, so a restarted node still neither votes nor
 * campaigns for the minimum election timeout.
 */
import type { Outputs, RaftState } from '../state.ts';
import { requestPreVotes } from './election.ts';

/**
 * Voters campaign in the order of their IDs, one slot apart. If two pre-votes still overlap, the higher ID withdraws. A slot
 * grows with the timeout, so that it suits a slow network, and a node with a far longer timeout still campaigns last.
 */
const SLOTS_PER_TIMEOUT = 30;

/** Lets a node without a leader campaign as soon as it may vote, unless an election has begun since `term`. */
export function onStarting(s: RaftState, term: number, now: number, out: Outputs): void {
  const { preVote, checkQuorum, electionTimeoutMs } = s.settings;
  // Without both options, a single node could depose a healthy leader.
  if (!preVote || !checkQuorum) return;
  if (term !== s.term || s.leader !== null) return;

  if (s.role === 'preCandidate') {
    // The other voters may have started later.
    requestPreVotes(s, out);
  } else if (s.role === 'follower') {
    const mayVoteAt = Math.max(now, s.heardAt + electionTimeoutMs.min);
    const rank = s.configuration.voters.filter(({ id }) => id <= s.id).length;
    s.hintedTerm = s.term;
    s.electionAt = Math.min(s.electionAt, mayVoteAt + rank * Math.ceil(electionTimeoutMs.min / SLOTS_PER_TIMEOUT));
  }
}
