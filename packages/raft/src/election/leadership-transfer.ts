/**
 * Leadership transfer (thesis §3.10).
 *
 *     request ─► proposals stop ─► target catches up ─► TimeoutNow, every round ─► target campaigns ─► target leads
 *
 * Nodes vote for the target without waiting for the old leader to time out. So the lease is invalid for the rest of the
 * term, even if the transfer fails. ReadIndex reads continue.
 */
import { electionTimeoutOf, type Ref } from '@dsys/core';
import type { NodeId } from '@dsys/transport';
import { isVoterHere } from '../membership/membership.ts';
import { refused } from '../membership/membership-plan.ts';
import { memberOf } from '../membership/quorum.ts';
import { send } from '../send.ts';
import type { Outputs, RaftState } from '../state.ts';
import type { RaftAnswer } from '../types.ts';
import { becomeFollower } from './follower.ts';

/** Handles a transfer request. An invalid request gets a `refused` response. */
export function transfer(s: RaftState, ref: Ref, to: NodeId, now: number, out: Outputs): void {
  const answer = (of: RaftAnswer): void => void out.push({ type: 'answer', ref, answer: of });
  if (s.role !== 'leader') return answer({ outcome: 'not-leader', hint: s.leader });
  if (s.transfer !== null) return answer({ outcome: 'transferring', to: s.transfer.to });
  if (to === s.id) return answer(refused('leads-already', `${to} is already the leader.`));

  // JavaScript callers can pass an object that cannot be converted to a string, and an exception here would stop the
  // node.
  const name = typeof to === 'string' ? to : 'That';
  if (memberOf(s.configuration, to) === null) {
    return answer(refused('unknown-member', `${name} is not a member: choose one of the voters.`));
  }
  if (!s.configuration.voters.some(({ id }) => id === to)) {
    return answer(
      refused('not-a-voter', `${to} is not a voter, so it cannot become leader: choose one of the voters.`),
    );
  }

  begin(s, ref, to, now, out);
}

/**
 * Transfers leadership to the most up-to-date voter, because this node is no longer a voter. A voter that is recovering
 * from corruption cannot campaign and needs a leader for its repair, so if there is no other voter, this node remains
 * leader.
 */
export function transferAfterRemoval(s: RaftState, now: number, out: Outputs): void {
  let best: NodeId | null = null;
  let highestMatch = -1;
  for (const { id } of s.configuration.voters) {
    const progress = s.progress.get(id);
    if (progress === undefined || progress.doubt !== null || progress.matchIndex <= highestMatch) continue;
    best = id;
    highestMatch = progress.matchIndex;
  }
  if (best !== null) begin(s, null, best, now, out);
}

/**
 * Transfers leadership because this node's disk is full. The target must be responsive and have the whole log on disk.
 * If all disks are full, this node remains leader and keeps serving reads.
 */
export function transferOnFullDisk(s: RaftState, now: number, out: Outputs): void {
  const { configuration, progress, log, quorumRound } = s;
  const successor = configuration.voters.find(({ id }) => {
    const peer = progress.get(id);
    return peer?.matchIndex === log.lastIndex && peer.ackedRound >= quorumRound && peer.doubt === null;
  });
  if (successor !== undefined) begin(s, null, successor.id, now, out);
}

function begin(s: RaftState, ref: Ref | null, to: NodeId, now: number, out: Outputs): void {
  s.transfer = { ref, to, until: now + electionTimeoutOf(s).max, askedRound: null };
  out.push({ type: 'event', event: { type: 'transfer', what: 'begun', to } });
}

/** Sends TimeoutNow when the target is ready, or reports the outcome to the caller. Called at the end of each step. */
export function followTransfer(s: RaftState, now: number, out: Outputs): void {
  const { ref, to, until, askedRound } = s.transfer!;
  if (s.role === 'leader') {
    if (now >= until) return failTransfer(s, now, out);
    const { matchIndex, doubt } = s.progress.get(to)!;
    const isReady = matchIndex === s.log.lastIndex && doubt === null;
    // Resend once per round in case the message was lost. `onTimeoutNow` recognizes a late message by its round.
    if (!isReady || (askedRound !== null && askedRound >= s.round)) return;
    if (askedRound === null) out.push({ type: 'event', event: { type: 'transfer', what: 'asked', to } });
    s.leading!.hasHandedOver = true;
    s.transfer = { ...s.transfer!, askedRound: s.round };
    return send(out, to, { type: 'timeoutNow', term: s.term, incarnation: s.identity.incarnation, round: s.round });
  }

  if (ref === null) {
    s.transfer = null;
  } else if (s.leader === to) {
    end(s, { outcome: 'transferred', to }, out);
  } else if (s.leader !== null) {
    end(s, { outcome: 'not-transferred', leader: s.leader }, out);
  } else if (now >= until) {
    end(s, { outcome: 'not-transferred', leader: null }, out);
  }
}

/** Ends a failed transfer. A leader that is still a voter remains leader, and a removed leader steps down. */
export function failTransfer(s: RaftState, now: number, out: Outputs): void {
  const { ref, to } = s.transfer!;
  out.push({ type: 'event', event: { type: 'transfer', what: 'failed', to } });
  if (ref !== null) return end(s, { outcome: 'not-transferred', leader: s.id }, out);
  s.transfer = null;
  if (isVoterHere(s)) return; // The transfer was only because of a full disk.
  becomeFollower(s, s.term, null, 'no voter any more', now, out);
}

function end(s: RaftState, answer: RaftAnswer, out: Outputs): void {
  const { ref } = s.transfer!;
  s.transfer = null;
  out.push({ type: 'answer', ref: ref!, answer });
}
