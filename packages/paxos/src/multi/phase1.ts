/**
 * The first phase, once for all slots (Paxos Made Simple §3):
 *
 *     prepare b ──► promises, page by page ──► a quorum has sent its last page, and this node has promised too ──► leader
 *
 * A candidate promises its own ballot last. Until then it follows the old leader, should that speak again, and a node that heard
 * badly for a moment has deposed nobody.
 *
 * While members change, the slots to come are decided by old members first and by new ones later. A quorum of each of them promises.
 * A change that the candidate finds only now, among the votes, may have new members of which it has asked nobody: it leads up to that
 * slot, and then stands anew (P17).
 */
import { giveUpReceiving } from '@dsys/core/snapshots';
import type { NodeId } from '@dsys/transport';
import { type Ballot, compareBallots } from '../ballot.js';
import { isDiskHung } from './durability.js';
import type { SlotEntry } from './entry.js';
import { becomeFollower, raisePromise, sayRole, waitAnew } from './follower.js';
import { startLeading } from './leader.js';
import { diskOf, erasBehind, type LogMember, memberIn, votersHave } from './members.js';
import { newestEra } from './membership.js';
import type { LogMessage } from './message.js';
import { send } from './send.js';
import { type Attempt, isPromiseDurable, isSameBallot, type LogState, mayLead, type Outputs } from './state.js';

type Promise = Extract<LogMessage, { type: 'promise' }>;

const NO_BYTES: Uint8Array = new Uint8Array(0);
/** A vote so far behind the chosen ones is of no leader's doing: leaders have fewer slots under way. */
const MOST_UNCHOSEN = 1 << 22;

/** In the place of a slot: the member has not all the votes that the candidate needs. */
const OUT_OF_REACH = 0;

/** A node that is no voter, and was not answered, stands again after so many election timeouts. */
const VAIN_TIMEOUTS = 10;

/** No leader was heard for too long. */
export function onElectionTimeout(s: LogState, now: number, out: Outputs): void {
  waitAnew(s, now);
  const isVoter = mayLead(s);
  if (isDiskHung(s, now) || !(isVoter || (s.attempt === null && isNeeded(s)))) {
    becomeFollower(s, null, 'election timeout', now, out);
    if (!isVoter) s.electionAt += VAIN_TIMEOUTS * s.settings.electionTimeoutMs.max;
  } else if (s.attempt === null) stand(s, now, out);
}

/**
 * Whether this node knows later members than those with which the log began, and is none of their voters. It may be the only one that
 * knows them, or that has the log up to where they begin: then nobody else can lead. Where they know it themselves, they don't answer.
 */
function isNeeded({ eras, chosenIndex, id }: LogState): boolean {
  const [inForce] = erasBehind(eras, chosenIndex);
  return inForce !== undefined && inForce.index > 0 && memberIn(inForce.members.voters, id) === null;
}

/** Begins a ballot above all that were heard of. */
export function stand(s: LogState, now: number, out: Outputs, reason = 'election timeout'): void {
  const { id, boot, settings } = s;
  const ballot: Ballot = { round: ++s.ballotRound, incarnation: settings.incarnation, boot, id };
  const first = s.chosenIndex + 1;
  const others = new Set<NodeId>();
  for (const { members } of erasBehind(s.eras, s.chosenIndex)) for (const voter of members.voters) others.add(voter.id);
  others.delete(id);
  s.role = 'candidate';
  s.leader = null;
  s.askedNumber = 0;
  const asked = new Map(Array.from(others, (other) => [other, first]));
  s.attempt = { ballot, asked, disks: new Map(), chosen: new Map(), votes: new Map() };
  sayRole(s, reason, out);
  ask(s, now, out);
  maybePromiseOneself(s);
}

/**
 * Asks all members that have not sent their last page. Repeated, since messages are lost. The others are told how far these have come,
 * and stand no earlier than they.
 */
export function ask(s: LogState, now: number, out: Outputs): void {
  const { ballot, asked } = s.attempt!;
  const newest = newestEra(s)?.index ?? 0;
  s.speakAt = now + s.settings.heartbeatMs;
  const furthest = Math.max(...Array.from(asked.values(), (first) => first ?? OUT_OF_REACH));
  for (const [to, page] of asked) {
    const first = page ?? (furthest > s.chosenIndex + 1 ? furthest : OUT_OF_REACH);
    if (first !== OUT_OF_REACH) send(s, to, { type: 'prepare', ballot, first, newest, reads: s.highestVersion }, out);
  }
}

export function onPromise(s: LogState, from: NodeId, message: Promise, now: number, out: Outputs): void {
  const { attempt } = s;
  const { ballot, disk, first, votes, next, chosenIndex } = message;
  // A promise for another ballot says nothing about this one, and a page that came before says nothing new (P4).
  if (attempt === null || !isSameBallot(ballot, attempt.ballot) || attempt.asked.get(from) !== first) return;
  if ((attempt.disks.get(from) ?? disk) !== disk) return;
  s.attempt = {
    ballot: attempt.ballot,
    asked: new Map(attempt.asked).set(from, next),
    disks: new Map(attempt.disks).set(from, disk),
    chosen: new Map(attempt.chosen).set(from, chosenIndex),
    votes: highestOf(attempt.votes, votes, s.chosenIndex + MOST_UNCHOSEN),
  };
  if (next !== null) {
    const newest = newestEra(s)?.index ?? 0;
    send(s, from, { type: 'prepare', ballot: attempt.ballot, first: next, newest, reads: s.highestVersion }, out);
  }
  maybePromiseOneself(s);
  maybeLead(s, now, out);
}

/** In each slot only the vote of the highest ballot matters (Paxos Made Simple §2.2, P2c). */
function highestOf(
  known: ReadonlyMap<number, SlotEntry>,
  votes: readonly SlotEntry[],
  most: number,
): ReadonlyMap<number, SlotEntry> {
  if (votes.length === 0) return known;
  const highest = new Map(known);
  for (const vote of votes) if (vote.index <= most) highest.set(vote.index, higherOf(highest.get(vote.index), vote));
  return highest;
}

const higherOf = (a: SlotEntry | null | undefined, b: SlotEntry): SlotEntry =>
  a == null || compareBallots(b.ballot, a.ballot) > 0 ? b : a;

/** Whether quorums for all slots to come have sent their votes. This node counts: it leads only with its own promise on disk. */
function isPrepared({ eras, chosenIndex, id, disk }: LogState, { asked, disks }: Attempt): boolean {
  const hasPromised = (voter: LogMember): boolean =>
    voter.id === id ? diskOf(voter) === disk : asked.get(voter.id) === null && disks.get(voter.id) === diskOf(voter);
  return erasBehind(eras, chosenIndex).every(({ members }) => votersHave(members, members.phase1, hasPromised));
}

function maybePromiseOneself(s: LogState): void {
  const { attempt, promised } = s;
  if (attempt === null || !isPrepared(s, attempt)) return;
  if (promised === null || compareBallots(attempt.ballot, promised) > 0) raisePromise(s, attempt.ballot);
}

/** Called when a promise came, and when the disk has written something. */
export function maybeLead(s: LogState, now: number, out: Outputs): void {
  const { attempt } = s;
  if (attempt === null || s.promised !== attempt.ballot || !isPromiseDurable(s) || !isPrepared(s, attempt)) return;
  giveUpReceiving(s, out);
  startLeading(s, attempt, recoverSlots(s, attempt), now, out);
}

/**
 * Proposes anew all that may have been chosen, in this ballot: in each slot the value of the highest vote that a quorum has
 * reported. For a slot without any, nothing can have been chosen. It is filled with a `noop`, or the slots behind it could
 * never be applied (P12). Ends with the first change of members that was not known, and returns its slot; null without one.
 */
function recoverSlots({ log, chosenIndex }: LogState, { ballot, votes }: Attempt): number | null {
  let last = log.lastIndex;
  for (const index of votes.keys()) if (index > last) last = index;
  let { timeMs } = log.base;
  for (let index = chosenIndex + 1; index <= last; index++) {
    const reported = votes.get(index);
    const own = log.at(index);
    const highest = reported === undefined ? own : higherOf(own, reported);
    if (highest === null) log.put({ index, ballot, origin: ballot, kind: 'noop', timeMs, bytes: NO_BYTES });
    else log.put({ ...highest, ballot });
    if (highest?.kind === 'members') return index;
    timeMs = log.at(index)!.timeMs;
  }
  return null;
}

/** The acceptor has promised a higher ballot. A candidate and a leader give up, and pass that ballot later if nobody leads. */
export function onRefused(
  s: LogState,
  from: NodeId,
  { ballot, promised }: Extract<LogMessage, { type: 'refused' }>,
  now: number,
  out: Outputs,
): void {
  const own = s.attempt?.ballot ?? (s.role === 'leader' ? s.promised : null);
  if (own === null || !isSameBallot(ballot, own) || compareBallots(promised, own) <= 0) return;
  s.ballotRound = Math.max(s.ballotRound, promised.round);
  // Another candidate may have refused this one, and follow it by now. If it doesn't, it refuses each heartbeat, too.
  const hasJustBegun = s.leading !== null && now - s.leading.clock.at < s.settings.electionTimeoutMs.min;
  if (hasJustBegun && promised.id === from) return;
  becomeFollower(s, null, 'higher ballot', now, out);
  waitAnew(s, now);
}

/**
 * Another member is far ahead: it has some of the slots only in a snapshot. This node can lead if a quorum has them all the same, and
 * else leaves it to the others.
 */
export function onBehind(s: LogState, from: NodeId, ballot: Ballot, now: number, out: Outputs): void {
  const { attempt, id } = s;
  if (attempt === null || !isSameBallot(ballot, attempt.ballot) || attempt.asked.get(from) === null) return;
  const asked = new Map(attempt.asked).set(from, OUT_OF_REACH);
  s.attempt = { ...attempt, asked };
  const mayPromise = (voter: LogMember): boolean => voter.id === id || asked.get(voter.id) !== OUT_OF_REACH;
  const eras = erasBehind(s.eras, s.chosenIndex);
  if (eras.every(({ members }) => votersHave(members, members.phase1, mayPromise))) return;
  becomeFollower(s, null, 'behind', now, out);
  waitAnew(s, now);
}
