/** Taking part in a ballot: joining a higher one, hearing its leader, giving leadership up. */
import { assert } from '@dsys/codec';
import { below } from '@dsys/core';
import type { NodeId } from '@dsys/transport';
import { type Ballot, compareBallots } from '../ballot.js';
import type { LogState, Outputs } from './state.js';

/** Callers that wait for commands of a former leader are answered within so many election timeouts, if need be with `unknown`. */
const GIVE_UP_TIMEOUTS = 2;

/** Takes part in no lower ballot any more. Nobody hears of it before it is on disk. */
export function raisePromise(s: LogState, ballot: Ballot): void {
  assert(s.promised === null || compareBallots(ballot, s.promised) > 0, 'a promise only rises');
  s.promised = ballot;
  if (ballot.round > s.ballotRound) s.ballotRound = ballot.round;
  // Votes of older ballots stay where they are, and count for nothing in this one.
  s.agreedIndex = s.chosenIndex;
  s.storedIndex = Math.min(s.storedIndex, s.chosenIndex);
  s.heardRound = 0;
  s.joinedCount++;
}

/** Another node has begun this ballot. `leader` is null while it only asks for promises. */
export function joinBallot(s: LogState, ballot: Ballot, leader: NodeId | null, now: number, out: Outputs): void {
  raisePromise(s, ballot);
  becomeFollower(s, leader, leader === null ? 'higher ballot' : 'heard a leader', now, out);
  waitAnew(s, now);
}

export function becomeFollower(s: LogState, leader: NodeId | null, reason: string, now: number, out: Outputs): void {
  const isChange = s.role !== 'follower' || s.leader !== leader;
  if (s.role === 'leader') stopLeading(s, now, out);
  s.role = 'follower';
  s.attempt = null;
  if (s.leader !== leader) s.askedNumber = 0; // Reads that wait are asked for anew, of the next leader.
  s.leader = leader;
  if (isChange) sayRole(s, reason, out);
}

/** A message of the leader of this ballot came. */
export function hearLeader(s: LogState, from: NodeId, round: number, now: number, out: Outputs): void {
  assert(s.role !== 'leader', 'a ballot has one leader');
  if (s.role !== 'follower' || s.leader !== from) becomeFollower(s, from, 'heard a leader', now, out);
  if (round > s.heardRound) s.heardRound = round;
  s.heardAt = now;
  waitAnew(s, now);
}

/**
 * Draws a new election timeout each time, so that nodes that stood together once don't do so for ever (P19). A node whose disk is full
 * lets the others stand first.
 */
export function waitAnew(s: LogState, now: number): void {
  const { min, max } = s.settings.electionTimeoutMs;
  s.electionAt = now + (s.isFull ? max : 0) + (min === max ? min : min + below(s.random, max - min + 1));
}

/**
 * Whether this node leads, or has heard another leader than `from` a moment ago. Then it answers no candidate: a node that hears
 * badly would depose leaders all the time.
 */
export const hasLeader = (s: LogState, from: NodeId, now: number): boolean =>
  s.role === 'leader' || (s.leader !== null && s.leader !== from && now - s.heardAt < s.settings.electionTimeoutMs.min);

/** Whether this node lacks chosen slots, or its state machine the snapshot in their place: the others can't count on it yet (G5). */
export const isBehind = ({ agreedIndex, toldIndex, receiving, snapshot, appliedIndex }: Readonly<LogState>): boolean =>
  agreedIndex < toldIndex || (receiving?.point.index ?? 0) > agreedIndex || appliedIndex < (snapshot?.index ?? 0);

/** Its commands may be chosen yet, by a leader that recovers them. The reads of this node wait for the next leader. */
function stopLeading(s: LogState, now: number, out: Outputs): void {
  const { change } = s.leading!;
  // This node doesn't learn any more how the change of members ends.
  if (change !== null && change.ref !== null)
    out.push({ type: 'answer', ref: change.ref, answer: { outcome: 'unknown' } });
  s.arePeersNew = true;
  s.leading = null;
  s.giveUpAt = now + GIVE_UP_TIMEOUTS * s.settings.electionTimeoutMs.max;
  waitAnew(s, now);
}

export function sayRole({ role, promised, attempt, leader }: LogState, reason: string, out: Outputs): void {
  const ballot = attempt?.ballot ?? promised;
  out.push({ type: 'event', event: { type: 'role', role, ballot, leader, reason } });
}
