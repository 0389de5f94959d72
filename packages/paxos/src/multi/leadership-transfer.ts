/**
 * Handing leadership over, so that a node can be stopped and nobody waits for an election timeout:
 *
 *     asked ─► no new commands ─► all slots are chosen, and the other node has them ─► handOver ─► it stands at once ─► it leads
 *
 * The leader gives up as it says so: acceptors answer no candidate while they have a leader. Its lease ends with that, too. If the other node
 * dies at that moment, somebody is elected as ever.
 */
import type { Ref } from '@dsys/core';
import type { NodeId } from '@dsys/transport';
import { learnChosen } from './acceptor.js';
import { isDiskHung } from './durability.js';
import { becomeFollower, waitAnew } from './follower.js';
import { diskOf, memberIn } from './members.js';
import { newestEra, possibleMembers } from './membership.js';
import type { LogMessage } from './message.js';
import { stand } from './phase1.js';
import { send } from './send.js';
import { isSameBallot, type LogState, mayLead, type Outputs } from './state.js';
import type { MultiPaxosAnswer, Refused } from './types.js';

/** A caller asks for a transfer. A refusal is an ordinary answer. */
export function transfer(s: LogState, ref: Ref, to: NodeId, now: number, out: Outputs): void {
  const answer = (of: MultiPaxosAnswer): void => void out.push({ type: 'answer', ref, answer: of });
  const refuse = (reason: Refused['reason'], message: string): void => answer({ outcome: 'refused', reason, message });
  if (s.role !== 'leader') return answer({ outcome: 'not-leader', hint: s.leader });
  if (s.transfer !== null) return answer({ outcome: 'transferring', to: s.transfer.to });
  if (to === s.id) return refuse('leads-already', `${to} leads already.`);
  if (!possibleMembers(s).has(to))
    return refuse('unknown-member', `${String(to)} is no member: name one of the voters.`);
  if (memberIn(newestEra(s)!.members.voters, to) === null)
    return refuse('not-a-voter', `${to} does not vote, so it can't lead: name one of the voters.`);
  s.transfer = { ref, to, until: now + s.settings.electionTimeoutMs.max };
  out.push({ type: 'event', event: { type: 'transfer', what: 'begun', to } });
}

/** Called at the end of each step: tells the other node to stand, or the caller how the transfer ended. */
export function followTransfer(s: LogState, now: number, out: Outputs): void {
  const { to, until } = s.transfer!;
  if (s.role === 'leader' && now < until) {
    if (!hasEverything(s, to)) return;
    const all = [...s.leading!.peers.keys()];
    send(s, all, { type: 'handOver', ballot: s.promised!, chosenIndex: s.chosenIndex, to }, out);
    out.push({ type: 'event', event: { type: 'transfer', what: 'asked', to } });
    becomeFollower(s, null, 'handed over', now, out);
  } else if (s.leader === to) end(s, { outcome: 'transferred', to }, out);
  else if (s.leader !== null || now >= until) {
    out.push({ type: 'event', event: { type: 'transfer', what: 'failed', to } });
    end(s, { outcome: 'not-transferred', leader: s.leader }, out);
  }
}

/** Whether everything is chosen, and on that node's disk; and it has answered the latest round that a quorum has. */
function hasEverything(s: LogState, to: NodeId): boolean {
  const { log, chosenIndex, leading } = s;
  const voter = memberIn(newestEra(s)!.members.voters, to);
  const peer = leading!.peers.get(to);
  if (chosenIndex < log.lastIndex || voter === null || peer === undefined) return false;
  return peer.disk === diskOf(voter) && peer.matchIndex === log.lastIndex && peer.ackedRound >= leading!.quorumRound;
}

function end(s: LogState, answer: MultiPaxosAnswer, out: Outputs): void {
  const { ref } = s.transfer!;
  s.transfer = null;
  out.push({ type: 'answer', ref, answer });
}

/** The leader has given up. The node that it names stands; the others wait for that one. */
export function onHandOver(
  s: LogState,
  from: NodeId,
  { ballot, chosenIndex, to }: Extract<LogMessage, { type: 'handOver' }>,
  now: number,
  out: Outputs,
): void {
  // A late copy names a leader that is none any more.
  if (s.leader !== from || s.role !== 'follower' || !isSameBallot(ballot, s.promised)) return;
  learnChosen(s, chosenIndex);
  becomeFollower(s, null, 'handed over', now, out);
  waitAnew(s, now);
  if (to === s.id && mayLead(s) && !isDiskHung(s, now)) stand(s, now, out, 'handed over');
}
