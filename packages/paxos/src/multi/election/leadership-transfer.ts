/**
 * Leadership transfer, which lets an operator stop the leader without waiting for an election timeout:
 *
 *     request ─► reject new commands ─► the target has all slots, all chosen ─► handOver ─► the target campaigns
 *
 * The leader steps down when it sends `handOver`, because acceptors ignore candidates while they have a leader. This
 * also ends its lease. If the target then fails, a normal election follows.
 *
 * `docs/decisions/0068-paxos-leadership-transfer.md` has the reasons.
 */
import { electionTimeoutOf } from '@dsys/core';
import type { NodeId } from '@dsys/transport';
import { learnChosen } from '../acceptor.ts';
import { memberIn } from '../membership/configuration.ts';
import { diskOf } from '../membership/disk-generation.ts';
import { newestEpoch, possibleMembers } from '../membership/membership.ts';
import type { LogMessage } from '../message.ts';
import { send } from '../send.ts';
import { isSameBallot, type LogState, mayLead, type Outputs } from '../state.ts';
import { isDiskHung } from '../storage/durability.ts';
import type { MultiPaxosAnswer, MultiPaxosInput, Refused } from '../types.ts';
import { becomeFollower, resetElectionTimer } from './follower.ts';
import { campaign } from './phase1.ts';

type TransferRequest = Extract<MultiPaxosInput, { type: 'transfer' }>;

/** Starts a transfer, or returns the reason for rejecting it. */
export function transfer(s: LogState, { ref, to }: TransferRequest, now: number, out: Outputs): void {
  const answer = (of: MultiPaxosAnswer): void => void out.push({ type: 'answer', ref, answer: of });
  const refuse = (reason: Refused['reason'], message: string): void => answer({ outcome: 'refused', reason, message });
  if (s.role !== 'leader') return answer({ outcome: 'not-leader', hint: s.leader });
  if (s.transfer !== null) return answer({ outcome: 'transferring', to: s.transfer.to });
  if (to === s.id) return refuse('leads-already', `${to} is already the leader.`);
  if (!possibleMembers(s).has(to)) {
    return refuse('unknown-member', `${String(to)} is not a member: choose one of the voters.`);
  }
  if (memberIn(newestEpoch(s)!.members.voters, to) === null) {
    return refuse('not-a-voter', `${to} is not a voter and cannot lead: choose one of the voters.`);
  }

  const until = now + electionTimeoutOf(s).max;
  // The round is fixed now, because a distant target never reaches one that faster voters keep advancing.
  s.transfer = { ref, to, until, round: s.leading!.quorumRound };
  out.push({ type: 'event', event: { type: 'transfer', what: 'begun', to } });
}

/** Called at the end of each step. Sends `handOver` when the target is ready, and reports the result to the caller. */
export function followTransfer(s: LogState, now: number, out: Outputs): void {
  const { to, until, round } = s.transfer!;
  if (s.role === 'leader' && now < until) {
    if (!isCaughtUp(s, to, round)) return;
    const all = [...s.leading!.peers.keys()];
    send(s, all, { type: 'handOver', ballot: s.promised!, chosenIndex: s.chosenIndex, to }, out);
    out.push({ type: 'event', event: { type: 'transfer', what: 'asked', to } });
    becomeFollower(s, null, 'handed over', now, out);

    // A distant target needs two more round trips before this node hears that it leads.
    s.transfer = { ...s.transfer!, until: now + electionTimeoutOf(s).max };
  } else if (s.leader === to) {
    end(s, { outcome: 'transferred', to }, out);
  } else if (s.leader !== null || now >= until) {
    out.push({ type: 'event', event: { type: 'transfer', what: 'failed', to } });
    end(s, { outcome: 'not-transferred', leader: s.leader }, out);
  }
}

/**
 * Whether all slots are chosen and durable on the target, and the target has acknowledged the heartbeat round `round`.
 * The round keeps a leader from stepping down for a target that has been down since the last command.
 */
function isCaughtUp(s: LogState, to: NodeId, round: number): boolean {
  const { log, chosenIndex, leading } = s;
  const voter = memberIn(newestEpoch(s)!.members.voters, to);
  const peer = leading!.peers.get(to);
  if (chosenIndex < log.lastIndex || voter === null || peer === undefined) return false;
  return peer.disk === diskOf(voter) && peer.matchIndex === log.lastIndex && peer.ackedRound >= round;
}

function end(s: LogState, answer: MultiPaxosAnswer, out: Outputs): void {
  const { ref } = s.transfer!;
  s.transfer = null;
  out.push({ type: 'answer', ref, answer });
}

/** Handles the leader's step-down. The target campaigns immediately, and the other nodes wait for it. */
export function onLeadershipTransfer(
  s: LogState,
  from: NodeId,
  { ballot, chosenIndex, to }: Extract<LogMessage, { type: 'handOver' }>,
  now: number,
  out: Outputs,
): void {
  // Ignore a delayed message from a former leader.
  if (s.leader !== from || s.role !== 'follower' || !isSameBallot(ballot, s.promised)) return;
  learnChosen(s, chosenIndex);
  becomeFollower(s, null, 'handed over', now, out);
  resetElectionTimer(s, now);
  if (to === s.id && mayLead(s) && !isDiskHung(s, now)) campaign(s, now, out, 'handed over');
}
