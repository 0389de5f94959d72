/**
 * The acceptor of all slots at once: one promise holds for each of them, also for those that nobody has used yet (Paxos Made
 * Simple §3). Votes are per slot, and a vote stays until the same slot is voted for in a higher ballot (P20).
 *
 * Nothing here says a promise or a vote that is not on disk. `speak` does, after each flush.
 */
import type { NodeId } from '@dsys/transport';
import { type Ballot, compareBallots } from '../ballot.js';
import { MAX_SLOTS } from './codec/limits.js';
import { advanceStored } from './durability.js';
import { type SlotEntry, sizeOf } from './entry.js';
import { hasLeader, hearLeader, joinBallot, waitAnew } from './follower.js';
import { erasBehind, isVoterIn } from './members.js';
import { learnFounders, newestEra } from './membership.js';
import type { Accept, LeadersMessage, LogMessage } from './message.js';
import { send } from './send.js';
import { isPromiseDurable, isSameBallot, type LogState, mayLead, type Outputs, type Written } from './state.js';

type Prepare = Extract<LogMessage, { type: 'prepare' }>;

/** A candidate that lacks more slots than this is told to catch up first, rather than to fetch them as votes. */
const MOST_BEHIND = MAX_SLOTS;
/** A vote so far ahead of the rest would fill the memory with holes. The leader sends it again. */
const MOST_AHEAD = MAX_SLOTS;

export function onPrepare(s: LogState, from: NodeId, message: Prepare, now: number, out: Outputs): void {
  const { ballot, first } = message;
  if (isLeftOut(s, message)) return;
  // This node has to pass that ballot too, should it stand itself.
  if (ballot.round > s.ballotRound) s.ballotRound = ballot.round;
  if (ballot.id !== from || now < s.silentUntil || hasLeader(s, from, now)) return;
  // A candidate promises its own ballot last, and holds others to it all the same.
  if (isRefused(s, from, ballot, s.attempt?.ballot ?? s.promised, out)) return;
  if (isOutOfReach(s, first)) {
    send(s, from, { type: 'behind', ballot }, out);
    return;
  }
  // While the candidate gets on with its pages, however many they are, this node leaves it alone.
  const isFurther = first > s.pageFrom;
  s.pageFrom = first;
  s.candidateReads = message.reads;
  if (!isSameBallot(ballot, s.promised)) return joinBallot(s, ballot, null, now, out);
  if (isFurther) waitAnew(s, now);
  if (isPromiseDurable(s)) sayPromise(s, out);
}

/**
 * Whether the candidate has been left out, and would only keep the members from electing one of them. A candidate that knows later
 * members than this node may be one of those; and one that knows as much may be needed, unless this node can lead itself.
 */
function isLeftOut(s: LogState, { ballot, newest, disk }: Prepare): boolean {
  const known = newestEra(s)?.index ?? 0;
  if (newest > known || (newest === known && !mayLead(s))) return false;
  return !erasBehind(s.eras, s.chosenIndex).some(({ members }) => isVoterIn(members, ballot.id, disk));
}

/** Whether the slots from `first` on are not all here any more. The candidate gets them from a leader, as a snapshot. */
const isOutOfReach = ({ log, chosenIndex }: LogState, first: number): boolean =>
  first <= log.baseIndex || first + MOST_BEHIND <= chosenIndex;

/** One page of votes, as much as fits a message (P22). The candidate asks for the next one. */
function sayPromise(s: LogState, out: Outputs): void {
  const { log, promised, pageFrom: first, chosenIndex } = s;
  const to = promised!.id;
  if (isOutOfReach(s, first)) {
    send(s, to, { type: 'behind', ballot: promised! }, out);
    return;
  }
  const votes: SlotEntry[] = [];
  let bytes = 0;
  let next: number | null = null;
  for (let index = first; index <= log.lastIndex; index++) {
    const vote = log.at(index);
    if (vote === null) continue;
    bytes += sizeOf(vote);
    if (votes.length > 0 && (bytes > s.settings.appendBytes || votes.length === MAX_SLOTS)) {
      next = index;
      break;
    }
    votes.push(vote);
  }
  send(s, to, { type: 'promise', ballot: promised!, first, votes, next, chosenIndex }, out);
}

/** The leader's message is of this ballot, or of a higher one that this node joins now. Otherwise it is refused. */
export function isFromLeader(
  s: LogState,
  from: NodeId,
  { mark, ballot, round }: LeadersMessage,
  now: number,
  out: Outputs,
): boolean {
  if (ballot.id !== from || isRefused(s, from, ballot, s.promised, out)) return false;
  if (s.mark === 0) s.mark = mark;
  if (!isSameBallot(ballot, s.promised)) joinBallot(s, ballot, from, now, out);
  hearLeader(s, from, round, now, out);
  return true;
}

export function onAccept(s: LogState, from: NodeId, message: Accept, now: number, out: Outputs): void {
  if (!isFromLeader(s, from, message, now, out)) return;
  learnFounders(s, message);
  s.readable = message.readable;
  const isNews = vote(s, message.entries);
  // A snapshot may have closed the gap before votes that were durable already.
  if (s.storedIndex < s.agreedIndex) advanceStored(s);
  learnChosen(s, message.chosenIndex);
  const missing = message.first > s.agreedIndex + 1 ? s.agreedIndex + 1 : 0;
  // New votes are acknowledged once they are durable.
  if ((!isNews || missing > 0) && isPromiseDurable(s)) sayAccepted(s, missing, out);
}

/** Votes for these values, but where the slot is chosen or has the vote already. Returns whether there was any such slot. */
function vote(s: LogState, entries: readonly SlotEntry[]): boolean {
  const { log, promised } = s;
  let isNews = false;
  for (let i = 0; i < entries.length; i++) {
    const entry = entries[i]!;
    const { index } = entry;
    if (index <= s.chosenIndex || index > s.agreedIndex + MOST_AHEAD) continue;
    if (index <= log.lastIndex && isSameBallot(log.at(index)?.ballot ?? null, promised)) continue;
    log.put(entry);
    isNews = true;
    if (index === s.agreedIndex + 1) s.agreedIndex = index;
  }
  advanceAgreed(s);
  return isNews;
}

/** Moves on to the first slot that neither is chosen nor has a vote of this ballot. */
export function advanceAgreed(s: LogState): void {
  const { log, promised } = s;
  let index = s.agreedIndex;
  for (let next = log.at(index + 1); next !== null && isSameBallot(next.ballot, promised); next = log.at(index + 1))
    index++;
  s.agreedIndex = index;
}

/**
 * The leader of this ballot knows everything up to `index` as chosen. A vote of its ballot is then the chosen value; an older vote
 * may be for another one.
 */
export function learnChosen(s: LogState, index: number): void {
  s.toldIndex = index;
  s.chosenIndex = Math.max(s.chosenIndex, Math.min(index, s.agreedIndex));
}

/** Tells the leader how far this disk has come. */
export function sayAccepted(s: LogState, missing: number, out: Outputs): void {
  const { promised, leader, heardRound: round, storedIndex: index, receiving } = s;
  const progress = {
    snapshotIndex: receiving?.point.index ?? 0,
    offset: receiving?.offset ?? 0,
    reads: s.highestVersion,
  };
  const { inForce } = s.durable;
  send(s, leader!, { type: 'accepted', ballot: promised!, round, index, missing, inForce, ...progress }, out);
}

/** A flush is done: says the promise or the votes that are durable with it. `before` is the disk before that. */
export function speak(s: LogState, before: Written, out: Outputs): void {
  if (s.role !== 'follower' || s.promised === null || !isPromiseDurable(s)) return;
  if (s.leader !== null) sayAccepted(s, 0, out);
  else if (before.promised !== s.promised && s.promised.id !== s.id) sayPromise(s, out);
}

/** A refusal names the ballot that the sender has to pass. It claims nothing that a crash could undo, so it leaves at once. */
function isRefused(s: LogState, from: NodeId, ballot: Ballot, held: Ballot | null, out: Outputs): boolean {
  const highest = s.promised !== null && held !== null && compareBallots(s.promised, held) > 0 ? s.promised : held;
  if (highest === null || compareBallots(ballot, highest) >= 0) return false;
  send(s, from, { type: 'refused', ballot, promised: highest }, out);
  return true;
}
