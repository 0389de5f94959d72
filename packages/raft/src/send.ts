/** Messages that several parts send in the same way. */
import { assert } from '@dsys/codec';
import type { NodeId } from '@dsys/transport';
import type { DoubtResult, InDoubt, RaftMessage, ReadIndexResult } from './message.js';
import type { Outputs, RaftState } from './state.js';

export function send(out: Outputs, to: NodeId | readonly NodeId[], message: RaftMessage): void {
  out.push({ type: 'send', to, message });
}

/** Sends a vote that is durable (R3). */
export function sayVote(s: RaftState, to: NodeId, out: Outputs): void {
  assert(s.durable.term === s.term && s.durable.votedFor === to, 'a vote is said once it is durable');
  send(out, to, { type: 'vote', term: s.term, incarnation: s.identity.incarnation, granted: true });
}

/**
 * Tells the leader up to where this log is the same as its own, and durable. The round claims nothing but that its
 * append was heard.
 */
export function tellMatch(s: RaftState, out: Outputs): void {
  assert(s.durable.term === s.term, 'a term is claimed once it is durable');
  const matchIndex = matchIndexHere(s);
  s.toldIndex = matchIndex;
  s.answeredRound = s.heardRound;
  if (s.doubt !== null) return sayInDoubt(s, { matched: true, matchIndex }, out);
  send(out, s.leader!, {
    type: 'appendEntriesResult',
    term: s.term,
    incarnation: s.identity.incarnation,
    boot: s.boot,
    round: s.heardRound,
    speaks: s.speaks,
    result: { matched: true, matchIndex },
  });
}

/**
 * Tells the leader where the logs agree or differ, in the place of an acknowledgement. The message claims nothing, and
 * answers no round.
 */
export function sayInDoubt(s: RaftState, result: InDoubt['result'], out: Outputs): void {
  assert(s.doubt !== null && s.leader !== null, 'a leader is told of doubt by who is in doubt');
  const { term, boot } = s;
  send(out, s.leader, { type: 'inDoubt', term, incarnation: s.identity.incarnation, boot, result });
}

/**
 * Whether this answers a question of this start. The incarnation counts too: the next disk of a node counts its boots
 * anew (R8, R43).
 */
export const isToThisBoot = (s: RaftState, { asker, boot }: ReadIndexResult | DoubtResult): boolean =>
  asker === s.identity.incarnation && boot === s.boot;

/** The last index that a follower may acknowledge. */
export const matchIndexHere = (s: RaftState): number => Math.min(s.durable.lastIndex, s.agreedIndex);

export function sayRole(s: RaftState, reason: string, out: Outputs): void {
  out.push({ type: 'event', event: { type: 'role', role: s.role, term: s.term, leader: s.leader, reason } });
}
