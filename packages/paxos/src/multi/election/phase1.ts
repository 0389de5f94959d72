/**
 * Leader election: phase 1, run once for all slots (Paxos Made Simple §3).
 *
 *     prepare b ──► paged promises ──► a quorum has sent its last page, and this node has promised ──► leader
 *
 * A promise may report more votes than fit in a message, so the candidate requests them one *page* of slots at a time.
 *
 * A candidate promises its own ballot last. Until then it can still follow the old leader, so a brief loss of
 * connectivity does not depose that leader.
 *
 * During a reconfiguration, the candidate needs a quorum from every configuration that decides future slots. If it
 * discovers another reconfiguration among the reported votes, it has no promises from those members. It then leads only
 * up to that slot and runs phase 1 again.
 */
import { assert } from '@dsys/codec';
import type { SlowLinkHint } from '@dsys/core';
import { abortReceiving } from '@dsys/core/snapshots';
import type { NodeId } from '@dsys/transport';
import { type Ballot, compareBallots } from '../../ballot.ts';
import { epochsAfter, type LogMember, memberIn, votersHave } from '../membership/configuration.ts';
import { diskOf } from '../membership/disk-generation.ts';
import { newestEpoch } from '../membership/membership.ts';
import type { LogMessage } from '../message.ts';
import type { SlotEntry } from '../replication/entry.ts';
import { send } from '../send.ts';
import { isPromiseDurable, isSameBallot, type LogState, mayLead, type Outputs } from '../state.ts';
import { isDiskHung } from '../storage/durability.ts';
import { backOff, isBackingOff } from './campaign-backoff.ts';
import { becomeFollower, emitRole, raisePromise, resetElectionTimer } from './follower.ts';
import { startLeading } from './leader.ts';

/**
 * A candidate's phase 1 state.
 *
 * @internal
 */
export interface Attempt {
  readonly ballot: Ballot;
  /**
   * The next slot to request from each member: `null` after its last page, or 0 if it is too far ahead to report its
   * votes.
   */
  readonly asked: ReadonlyMap<NodeId, number | null>;
  /** The disk generation of each responder. Pages from another generation are ignored. */
  readonly disks: ReadonlyMap<NodeId, number>;
  /** Each responder's chosen index. */
  readonly chosen: ReadonlyMap<NodeId, number>;
  /** The highest-ballot vote reported per slot. */
  readonly votes: ReadonlyMap<number, SlotEntry>;
  /** The time of the first slow-link hint since the latest page, if there was one. */
  readonly firstHintAt?: number;
}

type Promise = Extract<LogMessage, { type: 'promise' }>;

const NO_BYTES: Uint8Array = new Uint8Array(0);
/** Votes further beyond the chosen index are ignored, because no leader has this many unchosen slots. */
const MAX_RECOVERED_SLOTS = 1 << 22;

/** Marks a member in `asked` that cannot report all the required votes. */
const VOTES_UNAVAILABLE = 0;

/** Number of election timeouts that a non-voter waits before it campaigns again. */
const NON_VOTER_TIMEOUTS = 10;

/** Handles the expiry of the election timer. */
export function onElectionTimeout(s: LogState, now: number, out: Outputs): void {
  resetElectionTimer(s, now);
  const isVoter = mayLead(s);
  if (isDiskHung(s, now) || !(isVoter || (s.attempt === null && isNeeded(s)))) {
    becomeFollower(s, null, 'election timeout', now, out);
    if (!isVoter) s.electionAt += NON_VOTER_TIMEOUTS * s.settings.electionTimeoutMs.max;
  } else if (s.attempt === null) {
    campaignWithBackoff(s, now, out);
  }
}

function campaignWithBackoff(s: LogState, now: number, out: Outputs): void {
  if (isBackingOff(s, now)) return becomeFollower(s, null, 'election timeout', now, out);
  backOff(s, now);
  campaign(s, now, out);
}

/**
 * Whether a non-voter must campaign. After a reconfiguration, it may be the only node that knows the new configuration
 * or has the log up to it, in which case no other node can lead. Members that know the configuration ignore its
 * campaign.
 */
function isNeeded({ epochs, chosenIndex, id }: LogState): boolean {
  const [active] = epochsAfter(epochs, chosenIndex);
  return active !== undefined && active.index > 0 && memberIn(active.members.voters, id) === null;
}

/** Phase 1a: sends a ballot above all known ones, for all slots that are not known to be chosen. */
export function campaign(s: LogState, now: number, out: Outputs, reason = 'election timeout'): void {
  const { id, boot, settings } = s;
  const ballot: Ballot = { round: ++s.ballotRound, incarnation: settings.incarnation, boot, id };
  const first = s.chosenIndex + 1;

  s.role = 'candidate';
  s.leader = null;
  s.requestedReadNumber = 0;

  const asked = new Map(Array.from(otherVoters(s), (other) => [other, first]));
  s.attempt = { ballot, asked, disks: new Map(), chosen: new Map(), votes: new Map() };
  emitRole(s, reason, out);

  sendPrepares(s, now, out);
  maybePromiseSelf(s);
}

/** Returns the other voters of all current and future configurations. */
function otherVoters({ epochs, chosenIndex, id }: LogState): Set<NodeId> {
  const others = new Set<NodeId>();
  for (const { members } of epochsAfter(epochs, chosenIndex)) {
    for (const voter of members.voters) others.add(voter.id);
  }

  others.delete(id);
  return others;
}

/**
 * Sends or resends `prepare` to the members that have not sent their last page. The other members receive the furthest
 * page number, which resets their election timers.
 */
export function sendPrepares(s: LogState, now: number, out: Outputs): void {
  assert(s.attempt !== null, 'only a candidate sends prepare');
  const { ballot, asked } = s.attempt;
  s.heartbeatAt = now + s.settings.heartbeatMs;

  const furthest = Math.max(...Array.from(asked.values(), (first) => first ?? VOTES_UNAVAILABLE));
  for (const [to, page] of asked) {
    const first = page ?? (furthest > s.chosenIndex + 1 ? furthest : VOTES_UNAVAILABLE);
    if (first !== VOTES_UNAVAILABLE) requestPage(s, to, ballot, first, out);
  }
}

/**
 * While a page is in transit, keeps the members that have sent their last page from campaigning. Only a request for a
 * further page resets their election timers, so it requests ever later pages beyond all votes, which are empty.
 */
export function awaitSlowPromise(s: LogState, { peer, maxSilenceMs }: SlowLinkHint, now: number, out: Outputs): void {
  const { ballot, asked, firstHintAt = now } = s.attempt!;
  const waitedMs = now - firstHintAt;
  if ((asked.get(peer) ?? VOTES_UNAVAILABLE) === VOTES_UNAVAILABLE || waitedMs > maxSilenceMs) return;
  s.attempt = { ...s.attempt!, firstHintAt };
  const first = s.chosenIndex + MAX_RECOVERED_SLOTS + waitedMs;
  for (const [to, page] of asked) if (page === null) requestPage(s, to, ballot, first, out);
}

function requestPage(s: LogState, to: NodeId, ballot: Ballot, first: number, out: Outputs): void {
  send(s, to, { type: 'prepare', ballot, first, newest: newestEpoch(s)?.index ?? 0, reads: s.highestVersion }, out);
}

/** Collects one page of a promise, and completes phase 1 once a quorum has reported all its votes. */
export function onPromise(s: LogState, from: NodeId, message: Promise, now: number, out: Outputs): void {
  const { attempt } = s;
  const { ballot, disk, first, votes, next, chosenIndex } = message;

  // Ignore promises for other ballots and duplicate pages.
  if (attempt === null || !isSameBallot(ballot, attempt.ballot) || attempt.asked.get(from) !== first) return;
  if ((attempt.disks.get(from) ?? disk) !== disk) return;

  s.attempt = {
    ballot: attempt.ballot,
    asked: new Map(attempt.asked).set(from, next),
    disks: new Map(attempt.disks).set(from, disk),
    chosen: new Map(attempt.chosen).set(from, chosenIndex),
    votes: highestOf(attempt.votes, votes, s.chosenIndex + MAX_RECOVERED_SLOTS),
  };

  if (next !== null) requestPage(s, from, attempt.ballot, next, out);
  maybePromiseSelf(s);
  maybeLead(s, now, out);
}

/** Keeps the highest-ballot vote per slot (Paxos Made Simple §2.2, P2c). */
function highestOf(
  known: ReadonlyMap<number, SlotEntry>,
  votes: readonly SlotEntry[],
  max: number,
): ReadonlyMap<number, SlotEntry> {
  if (votes.length === 0) return known;
  const highest = new Map(known);
  for (const vote of votes) if (vote.index <= max) highest.set(vote.index, higherOf(highest.get(vote.index), vote));
  return highest;
}

const higherOf = (a: SlotEntry | null | undefined, b: SlotEntry): SlotEntry =>
  a == null || compareBallots(b.ballot, a.ballot) > 0 ? b : a;

/**
 * Whether a phase 1 quorum of every current and future configuration has sent all its votes. This node counts, because
 * it leads only after its own promise is durable.
 */
function isPrepared({ epochs, chosenIndex, id, diskGeneration }: LogState, { asked, disks }: Attempt): boolean {
  const hasPromised = (voter: LogMember): boolean =>
    voter.id === id
      ? diskOf(voter) === diskGeneration
      : asked.get(voter.id) === null && disks.get(voter.id) === diskOf(voter);
  return epochsAfter(epochs, chosenIndex).every(({ members }) => votersHave(members, members.phase1, hasPromised));
}

/** Promises the candidate's own ballot once that promise would complete a quorum. */
function maybePromiseSelf(s: LogState): void {
  const { attempt, promised } = s;
  if (attempt === null || !isPrepared(s, attempt)) return;
  if (promised === null || compareBallots(attempt.ballot, promised) > 0) raisePromise(s, attempt.ballot);
}

/** Becomes leader if phase 1 is complete. Called after each promise and each durable write. */
export function maybeLead(s: LogState, now: number, out: Outputs): void {
  const { attempt } = s;
  if (attempt === null || s.promised !== attempt.ballot || !isPromiseDurable(s) || !isPrepared(s, attempt)) return;

  abortReceiving(s, out);

  // Phase 2 starts with the values that earlier leaders may have chosen.
  const stopIndex = recoverSlots(s, attempt);
  startLeading(s, attempt, stopIndex, now, out);
}

/**
 * Re-proposes in this ballot the highest-ballot value reported for each unchosen slot. Nothing can have been chosen in
 * a slot without votes, so it is filled with a `noop` to let later slots be applied. Stops at the first reconfiguration
 * entry and returns its slot, or returns `null` if there is none.
 */
function recoverSlots({ log, chosenIndex }: LogState, { ballot, votes }: Attempt): number | null {
  let last = log.lastIndex;
  for (const index of votes.keys()) if (index > last) last = index;

  let { timeMs } = log.base;
  for (let index = chosenIndex + 1; index <= last; index++) {
    const reported = votes.get(index);
    const own = log.at(index);
    const highest = reported === undefined ? own : higherOf(own, reported);
    if (highest === null) {
      log.put({ index, ballot, origin: ballot, kind: 'noop', timeMs, bytes: NO_BYTES });
    } else {
      log.put({ ...highest, ballot });
    }

    if (highest?.kind === 'members') return index;
    timeMs = log.at(index)!.timeMs;
  }
  return null;
}

/** Steps down after an acceptor reports a higher ballot. The next campaign exceeds that ballot. */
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

  // The rejection may come from a competing candidate that has since become a follower. If not, it also rejects the
  // next heartbeats.
  const isNewLeader = s.leading !== null && now - s.leading.clock.at < s.settings.electionTimeoutMs.min;
  if (isNewLeader && promised.id === from) return;

  becomeFollower(s, null, 'higher ballot', now, out);
  resetElectionTimer(s, now);
}

/**
 * Handles a member that is too far ahead to report its votes. The candidate continues if the remaining members can form
 * a quorum, and otherwise withdraws.
 */
export function onBehind(s: LogState, from: NodeId, ballot: Ballot, now: number, out: Outputs): void {
  const { attempt, id } = s;
  if (attempt === null || !isSameBallot(ballot, attempt.ballot) || attempt.asked.get(from) === null) return;

  const asked = new Map(attempt.asked).set(from, VOTES_UNAVAILABLE);
  s.attempt = { ...attempt, asked };

  const mayPromise = (voter: LogMember): boolean => voter.id === id || asked.get(voter.id) !== VOTES_UNAVAILABLE;
  const epochs = epochsAfter(s.epochs, s.chosenIndex);
  if (epochs.every(({ members }) => votersHave(members, members.phase1, mayPromise))) return;

  becomeFollower(s, null, 'behind', now, out);
  resetElectionTimer(s, now);
}
