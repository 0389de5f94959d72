/** Helpers for messages and events that several modules send. */
import { assert } from '@dsys/codec';
import type { NodeId } from '@dsys/transport';
import type { DoubtResult, InDoubt, RaftMessage, ReadIndexResult } from './message.ts';
import type { Outputs, RaftState } from './state.ts';

/** Adds a message to the outputs. */
export function send(out: Outputs, to: NodeId | readonly NodeId[], message: RaftMessage): void {
  out.push({ type: 'send', to, message });
}

/** Sends a vote, which must already be durable. */
export function sendVote(s: RaftState, to: NodeId, out: Outputs): void {
  assert(s.durable.term === s.term && s.durable.votedFor === to, 'a vote is sent only after it is durable');
  assert(s.recovery === null, 'a recovering node does not vote');
  send(out, to, { type: 'vote', term: s.term, incarnation: s.identity.incarnation, granted: true });
}

/**
 * Acknowledges to the leader the entries that match its log and are durable. The round in the response confirms only
 * that the message arrived.
 */
export function acknowledge(s: RaftState, out: Outputs): void {
  assert(s.durable.term === s.term, 'entries are acknowledged only after the term is durable');
  const matchIndex = matchIndexHere(s);
  s.ackedIndex = matchIndex;
  s.ackedRound = s.receivedRound;
  if (s.recovery !== null) return sendRecoveringResult(s, { matched: true, matchIndex }, out);

  send(out, s.leader!, {
    type: 'appendEntriesResult',
    term: s.term,
    incarnation: s.identity.incarnation,
    boot: s.boot,
    round: s.receivedRound,
    speaks: s.announcedVersion,
    result: { matched: true, matchIndex },
  });
}

/**
 * Sends the response of a recovering node. It reports where the logs match or differ, but acknowledges neither entries
 * nor a round.
 */
export function sendRecoveringResult(s: RaftState, result: InDoubt['result'], out: Outputs): void {
  assert(s.recovery !== null && s.leader !== null, 'only a recovering node with a leader sends inDoubt');
  const { term, boot } = s;
  send(out, s.leader, { type: 'inDoubt', term, incarnation: s.identity.incarnation, boot, result });
}

/**
 * Returns whether a response belongs to a request from this boot. The incarnation must match too, because the boot
 * count restarts on a new disk.
 */
export const isForThisBoot = (s: RaftState, { asker, boot }: ReadIndexResult | DoubtResult): boolean =>
  asker === s.identity.incarnation && boot === s.boot;

/** The last index that a follower may acknowledge. */
export const matchIndexHere = (s: RaftState): number => Math.min(s.durable.lastIndex, s.matchedIndex);

/** Emits a `role` event. */
export function emitRole(s: RaftState, reason: string, out: Outputs): void {
  out.push({ type: 'event', event: { type: 'role', role: s.role, term: s.term, leader: s.leader, reason } });
}
