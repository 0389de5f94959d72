/** The follower role: tracking the leader, the election timer, and stepping down. */
import { assert } from '@dsys/codec';
import { below, electionTimeoutOf, expireDiskBackoff, lastContactAt } from '@dsys/core';
import type { NodeId } from '@dsys/transport';
import { updatePeers } from '../membership/membership.ts';
import { secondLeader } from '../safety-violations.ts';
import { emitRole } from '../send.ts';
import type { Outputs, RaftState } from '../state.ts';

/** Proposals that were pending when this node lost leadership return `unknown` after this many election timeouts. */
const ORPHAN_TIMEOUTS = 2;

/**
 * Becomes a follower in the current or a later term. If this node was the leader, its pending reads fail, and its
 * pending proposals wait to see what the next leader commits.
 */
export function becomeFollower(
  s: RaftState,
  term: number,
  leader: NodeId | null,
  reason: string,
  now: number,
  out: Outputs,
): void {
  assert(term >= s.term, 'the term never decreases');
  // The same node leading a later term counts as a new leader.
  const isChange = s.role !== 'follower' || s.leader !== leader || (leader !== null && term > s.term);
  if (s.role === 'leader') stopLeading(s, leader, now, out);
  if (term > s.term) enterTerm(s, term);

  s.role = 'follower';
  s.leader = leader;
  s.votes = [];
  if (isChange) emitRole(s, reason, out);
}

/** Enters a later term, and resets the vote and everything known about the leader. */
export function enterTerm(s: RaftState, term: number): void {
  s.term = term;
  s.votedFor = null;
  s.isTransferTarget = false;
  s.leader = null;
  s.matchedIndex = 0;
  s.ackedIndex = 0;
  s.receivedRound = 0;
  s.ackedRound = 0;
  s.requestedReadNumber = 0;
  s.sizeLimitReportAt = 0;
}

/**
 * Records an AppendEntries or InstallSnapshot message from the current leader. A candidate becomes its follower, and
 * the election timer restarts (Figure 2).
 */
export function onLeaderContact(s: RaftState, from: NodeId, round: number, now: number, out: Outputs): void {
  if (s.role === 'leader') throw secondLeader(s, from);
  if (s.role !== 'follower' || s.leader !== from) {
    becomeFollower(s, s.term, from, 'heard a leader', now, out);
    s.requestedReadNumber = 0;
    s.sizeLimitReportAt = now;
  }

  if (round > s.receivedRound) s.receivedRound = round;
  s.heardAt = now;
  expireDiskBackoff(s, now);
  resetElectionTimer(s, now);
}

/** Randomizes the election timeout on every reset, to avoid repeated split votes (Raft §5.2). */
export function resetElectionTimer(s: RaftState, now: number): void {
  const { min, max } = electionTimeoutOf(s);
  s.electionAt = now + (min === max ? min : min + below(s.random, max - min + 1));
}

/**
 * Returns whether this node had contact with a leader within the minimum election timeout. If so, it votes for no other
 * node (Raft §6; thesis §4.2.3, §9.6). Otherwise one node with a bad connection could keep deposing leaders.
 */
export function hasLeader(s: RaftState, now: number): boolean {
  if (!s.settings.checkQuorum) return false;
  return s.role === 'leader' || now - lastContactAt(s) < s.settings.electionTimeoutMs.min;
}

function stopLeading(s: RaftState, successor: NodeId | null, now: number, out: Outputs): void {
  const until = now + ORPHAN_TIMEOUTS * electionTimeoutOf(s).max;
  for (const each of s.waiting) s.orphanedProposals.push({ ...each, until });
  for (const { ref } of s.reads) {
    if (ref !== null) out.push({ type: 'answer', ref, answer: { outcome: 'not-leader', hint: successor } });
  }

  // This node will not learn the outcome of the membership change.
  if (s.change !== null) out.push({ type: 'answer', ref: s.change.ref, answer: { outcome: 'unknown' } });

  // Only a leader keeps removed members as peers, in order to notify them.
  const hasRemovedPeers = [...s.progress.values()].some(({ leaving }) => leaving !== null);
  s.leading = null;
  if (hasRemovedPeers) updatePeers(s, out);

  s.heardAt = now - s.settings.electionTimeoutMs.min; // It had no contact with another leader, so it may vote immediately.
  resetElectionTimer(s, now);
}
