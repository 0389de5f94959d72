/**
 * Handing leadership over (thesis §3.10).
 *
 *     asked ─► nothing new is taken ─► the target has the whole log ─► timeoutNow ─► it stands at once ─► it leads
 *                                                                     said again with each round
 *
 * Nodes vote for the target without waiting the old leader out. So a lease is worth nothing from then on, to the end of
 * the term, even if the transfer fails (R10). Reads that ask a quorum go on.
 */
import type { Ref } from '@dsys/core';
import type { NodeId } from '@dsys/transport';
import { becomeFollower } from './follower.js';
import { isVoterHere } from './membership.js';
import { refused } from './membership-plan.js';
import { memberOf } from './quorum.js';
import { send } from './send.js';
import type { Outputs, RaftState } from './state.js';
import type { RaftAnswer } from './types.js';

/** A caller asks for a transfer. A refusal is an ordinary answer. */
export function transfer(s: RaftState, ref: Ref, to: NodeId, now: number, out: Outputs): void {
  const answer = (of: RaftAnswer): void => void out.push({ type: 'answer', ref, answer: of });
  if (s.role !== 'leader') return answer({ outcome: 'not-leader', hint: s.leader });
  if (s.transfer !== null) return answer({ outcome: 'transferring', to: s.transfer.to });
  if (to === s.id) return answer(refused('leads-already', `${to} leads already.`));
  // Plain JavaScript may hand in an object that has no text, and a core that throws ends its node.
  const name = typeof to === 'string' ? to : 'That';
  if (memberOf(s.configuration, to) === null)
    return answer(refused('unknown-member', `${name} is no member: name one of the voters.`));
  if (!s.configuration.voters.some(({ id }) => id === to))
    return answer(refused('not-a-voter', `${to} does not vote, so it can't lead: name one of the voters.`));
  begin(s, ref, to, now, out);
}

/**
 * Hands leadership to the voter with the longest log, since this node is no voter any more. A voter in doubt could not
 * stand, and needs a leader to be whole again: where no other is left, this node leads on.
 */
export function handOver(s: RaftState, now: number, out: Outputs): void {
  let best: NodeId | null = null;
  let most = -1;
  for (const { id } of s.configuration.voters) {
    const progress = s.progress.get(id);
    if (progress === undefined || progress.doubt !== null || progress.matchIndex <= most) continue;
    best = id;
    most = progress.matchIndex;
  }
  if (best !== null) begin(s, null, best, now, out);
}

/**
 * Hands leadership to a voter that answers and whose disk has taken everything, since this node's disk is full: it can
 * take no proposal until it has room. Where all disks are full this node leads on, and answers reads.
 */
export function giveWay(s: RaftState, now: number, out: Outputs): void {
  const { configuration, progress, log, quorumRound } = s;
  const successor = configuration.voters.find(({ id }) => {
    const peer = progress.get(id);
    return peer?.matchIndex === log.lastIndex && peer.ackedRound >= quorumRound && peer.doubt === null;
  });
  if (successor !== undefined) begin(s, null, successor.id, now, out);
}

function begin(s: RaftState, ref: Ref | null, to: NodeId, now: number, out: Outputs): void {
  s.transfer = { ref, to, until: now + s.settings.electionTimeoutMs.max, askedRound: null };
  out.push({ type: 'event', event: { type: 'transfer', what: 'begun', to } });
}

/** Called at the end of each step: tells the target to stand, or the caller how the transfer ended. */
export function followTransfer(s: RaftState, now: number, out: Outputs): void {
  const { ref, to, until, askedRound } = s.transfer!;
  if (s.role === 'leader') {
    if (now >= until) return endInVain(s, now, out);
    const { matchIndex, doubt } = s.progress.get(to)!;
    const isReady = matchIndex === s.log.lastIndex && doubt === null;
    // The next round makes up for a lost message, and a late one is known by its round: see `onTimeoutNow` in
    // `election.ts`.
    if (!isReady || (askedRound !== null && askedRound >= s.round)) return;
    if (askedRound === null) out.push({ type: 'event', event: { type: 'transfer', what: 'asked', to } });
    s.leading!.hasHandedOver = true;
    s.transfer = { ...s.transfer!, askedRound: s.round };
    return send(out, to, { type: 'timeoutNow', term: s.term, incarnation: s.identity.incarnation, round: s.round });
  }
  if (ref === null) s.transfer = null;
  else if (s.leader === to) end(s, { outcome: 'transferred', to }, out);
  else if (s.leader !== null) end(s, { outcome: 'not-transferred', leader: s.leader }, out);
  else if (now >= until) end(s, { outcome: 'not-transferred', leader: null }, out);
}

/**
 * The transfer took too long. A leader that is still a voter leads on; one that was only waiting to be replaced stands
 * back.
 */
export function endInVain(s: RaftState, now: number, out: Outputs): void {
  const { ref, to } = s.transfer!;
  out.push({ type: 'event', event: { type: 'transfer', what: 'failed', to } });
  if (ref !== null) return end(s, { outcome: 'not-transferred', leader: s.id }, out);
  s.transfer = null;
  if (isVoterHere(s)) return; // This node only has a full disk.
  becomeFollower(s, s.term, null, 'no voter any more', now, out);
}

function end(s: RaftState, answer: RaftAnswer, out: Outputs): void {
  const { ref } = s.transfer!;
  s.transfer = null;
  out.push({ type: 'answer', ref: ref!, answer });
}
