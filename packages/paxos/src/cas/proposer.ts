/**
 * The CASPaxos proposer. It batches all pending changes to a key into one ballot (CASPaxos §2.2).
 *
 *     prepare b ──► a quorum promises ──► apply the changes ──► accept b ──► a quorum votes: respond
 *                                         └─ later changes start here, because votes are also promises (§2.2.1)
 *
 * A read is the identity function and goes through both phases. If it returned after phase 1, it could return a value
 * that only one acceptor has, and a later read from another quorum could then return an older value. The exception
 * is a key for which a quorum has no vote: there is no older value, and phase 2 would leave a tombstone.
 */
import { assert } from '@dsys/codec';
import type { NodeId } from '@dsys/transport';
import { type Ballot, compareBallots } from '../ballot.ts';
import { MAX_ROUND } from '../codec/limits.ts';
import { changesOn } from './apply-changes.ts';
import { decodeMembers } from './codec/members.ts';
import { onLateRefusal, onLateVote, trackTombstone } from './delete.ts';
import { hasQuorum } from './members.ts';
import { type CasPart, MEMBERS_KEY } from './message.ts';
import { isRemovalOrRead } from './request.ts';
import { answerRequest } from './requests.ts';
import {
  broadcast,
  type CasAttempt,
  type CasState,
  cellOf,
  hasChanged,
  type Pending,
  type Turn,
  type Work,
  withOne,
} from './state.ts';
import { pauseMs, phase2TimeoutMs, phaseTimeoutMs, recordLateResponse, recordPhase, yieldMs } from './timeouts.ts';
import type { CasAnswer } from './types.ts';
import { type CasVote, nextBallot, voteOn } from './vote.ts';

const NONE: readonly never[] = [];

/** Starts a ballot for this key, unless one is in progress or the backoff has not expired. */
export function begin(s: CasState, t: Turn, key: string, work: Work): void {
  if (work.attempt !== null || t.now < work.atMs) return;

  const cell = cellOf(s, key);
  const waitMs = yieldMs(s, work, cell);
  if (waitMs > 0) return wakeAt(s, work, t.now + waitMs);

  // One round trip (CASPaxos §2.2.1): the votes for this node's last change have already promised its next ballot.
  const cached = s.cachedVotes.get(key);
  s.cachedVotes.delete(key); // Never reuse a ballot.
  if (cached !== undefined) {
    const ballot = nextBallot(cached.ballot);
    if (isUsable(ballot, cell.promised)) return startPhase2(s, t, key, work, { ballot, base: cached, floor: null });
  }

  startPhase1(s, t, key, work, cell.promised);
}

/** Whether a ballot is within the range of rounds, and no higher promise on this node has preempted it. */
function isUsable(ballot: Ballot, promised: Ballot | null): boolean {
  const isPreempted = promised !== null && compareBallots(ballot, promised) < 0;
  return !isPreempted && ballot.round < MAX_ROUND;
}

/** Phase 1a: sends a ballot above all known ones, including the one that this node's acceptor has `promised`. */
function startPhase1(s: CasState, t: Turn, key: string, work: Work, promised: Ballot | null): void {
  assert(work.attempt === null, 'a proposer runs one ballot per key at a time');

  // A proposer that skips phase 1 advances one round per change, so repeated rejections call for a larger step.
  const step = s.phaseMs === 0 ? 1 : Math.max(1, work.refusedCount);
  const round = Math.max(s.round, promised?.round ?? 0) + step;

  // The next round must also be valid, because a vote promises it. With the rounds exhausted, requests time out.
  if (round >= MAX_ROUND) return wakeAt(s, work, t.now + s.settings.ballotTimeoutMs);

  s.round = round;
  const ballot: Ballot = { round, incarnation: s.settings.incarnation, boot: s.boot, id: s.id };
  work.attempt = {
    ballot,
    sinceMs: t.now,
    requestCount: work.requests.length,
    promises: NONE,
    refusals: NONE,
    vote: null,
    voters: NONE,
    answers: NONE,
  };

  wakeAt(s, work, t.now + phaseTimeoutMs(s));
  broadcast(t, { type: 'prepare', key, ballot });
}

/** Phase 2a: applies the pending changes to the latest value, `base`, and requests votes for the result. */
function startPhase2(
  s: CasState,
  t: Turn,
  key: string,
  work: Work,
  { ballot, base, floor }: { readonly ballot: Ballot; readonly base: CasVote | null; readonly floor: Ballot | null },
): void {
  assert(work.attempt === null || work.attempt.vote === null, 'a ballot carries one value');
  const { value, answers } = changesOn(s, t, work, { ballot, base, floor });
  if (answers.length === 0) return finish(s, t, key, work);

  const vote = voteOn(base, floor, { ballot, value });
  s.round = Math.max(s.round, ballot.round + 1); // Each vote is also a promise for the next round.
  const firstSentMs = work.attempt?.firstSentMs;
  work.attempt = {
    ballot,
    sinceMs: t.now,
    requestCount: work.requests.length,
    promises: NONE,
    refusals: NONE,
    vote,
    voters: NONE,
    answers,
  };
  if (firstSentMs !== undefined) work.attempt = { ...work.attempt, firstSentMs };

  wakeAt(s, work, t.now + phase2TimeoutMs(s, work.attempt));
  broadcast(t, { type: 'accept', key, vote });
}

/** Returns the current attempt if it has this ballot. Responses for other ballots must be ignored. */
function attemptIn(work: Work | undefined, ballot: Ballot): CasAttempt | null {
  const attempt = work?.attempt ?? null;
  return attempt !== null && compareBallots(attempt.ballot, ballot) === 0 ? attempt : null;
}

/** Collects the promises for the current ballot, and starts phase 2 once they form a quorum. */
export function onPromise(s: CasState, t: Turn, from: NodeId, part: Extract<CasPart, { type: 'promise' }>): void {
  const { key, ballot, vote, floor } = part;
  const work = s.proposals.get(key);
  const attempt = attemptIn(work, ballot);
  if (attempt === null) recordLateResponse(s, t, work);
  if (work === undefined || attempt === null || attempt.vote !== null) return;
  if (attempt.promises.some((each) => each.from === from)) return;

  // No acceptor promises a ballot after voting in a later one. A vote that is based on such a report cannot be decoded.
  if (vote !== null && compareBallots(vote.ballot, ballot) >= 0) return;

  const promises = withOne(attempt.promises, { from, vote, floor });
  attempt.promises = promises;
  const promisers = promises.map((each) => each.from);
  if (!hasQuorum(s.members, promisers)) return;
  recordPhase(s, t, work, attempt);

  // The register's current value is that of the highest reported vote. Without any vote, the register is empty.
  const base = highest(promises.map((each) => each.vote));
  if (base === null && answerAbsent(s, t, work, attempt)) return finish(s, t, key, work);

  // Any collected tombstone had a ballot below the highest floor (see `delete.ts`).
  const dropped = highest(promises.map((each) => each.floor && { ballot: each.floor }))?.ballot ?? null;
  startPhase2(s, t, key, work, { ballot, base, floor: dropped });
}

const ABSENT: CasAnswer = { outcome: 'decided', isApplied: true, value: null };

/**
 * Completes reads and deletes of an absent key without phase 2, and returns whether it did. Requests that arrived after
 * `prepare` was sent need the next ballot, because the promises may be older than a write that they must observe.
 */
function answerAbsent(s: CasState, t: Turn, work: Work, { requestCount }: CasAttempt): boolean {
  const requests = work.requests.slice(0, requestCount);
  // Phase 2 is required for an internal request, whose purpose is to write a vote, and for a request whose earlier
  // attempt changed the value, because a new vote must supersede that attempt.
  const needsVote = (request: Pending) => request.ref === null || request.tries.some(hasChanged);
  if (s.members.next !== null || !requests.every(isRemovalOrRead) || requests.some(needsVote)) return false;
  for (const request of requests) answerRequest(s, t, request, ABSENT);
  work.requests = work.requests.slice(requestCount);
  work.refusedCount = 0;
  return true;
}

const highest = <T extends { readonly ballot: Ballot }>(all: readonly (T | null)[]): T | null =>
  all.reduce((best, each) => {
    if (best === null || each === null) return best ?? each;
    return compareBallots(each.ballot, best.ballot) > 0 ? each : best;
  }, null);

/** Collects the votes for the current ballot. Once they form a quorum, the new value is chosen. */
export function onAccepted(s: CasState, t: Turn, from: NodeId, key: string, ballot: Ballot): void {
  const work = s.proposals.get(key);
  const attempt = attemptIn(work, ballot);
  if (attempt === null) recordLateResponse(s, t, work);
  if (work === undefined || attempt === null || attempt.vote === null) return onLateVote(s, t, from, key, ballot);
  if (attempt.voters.includes(from)) return;

  const voters = withOne(attempt.voters, from);
  attempt.voters = voters;
  if (!hasQuorum(s.members, voters)) return;
  recordPhase(s, t, work, attempt);

  // Return the results to the clients, and cache the value for the next change (CASPaxos §2.2.1).
  const { vote, answers } = attempt;
  answerBatch(s, t, work, answers);
  s.cachedVotes.set(key, vote);

  // A chosen tombstone starts the removal of its key (CASPaxos §3.1).
  if (vote.value === null) trackTombstone(s, t, key, { vote, voters });

  advanceMembershipChange(s, t, key, vote);
  work.refusedCount = 0;
  finish(s, t, key, work);
}

/** Completes the requests that the chosen ballot included. Later requests wait for the next ballot. */
function answerBatch(s: CasState, t: Turn, work: Work, answers: readonly CasAnswer[]): void {
  const { requests } = work;
  for (let i = 0; i < answers.length; i++) answerRequest(s, t, requests[i]!, answers[i]!);
  work.requests = requests.length === answers.length ? [] : requests.slice(answers.length);
}

/** A value chosen during a membership change migrates its key. The value of `MEMBERS_KEY` is a configuration. */
function advanceMembershipChange(s: CasState, t: Turn, key: string, { value }: CasVote): void {
  if (s.members.next !== null) broadcast(t, { type: 'carried', key });
  if (key === MEMBERS_KEY) t.members = value && decodeMembers(value);
}

/** Ends the current ballot, and starts the next one if requests are pending. */
function finish(s: CasState, t: Turn, key: string, work: Work): void {
  work.attempt = null;
  work.atMs = t.now;
  if (work.requests.length === 0) {
    s.proposals.delete(key);
  } else {
    begin(s, t, key, work);
  }
}

/** Handles a conflict: moves past the higher ballot, and retries after a backoff if no quorum remains possible. */
export function onRefused(s: CasState, t: Turn, from: NodeId, part: Extract<CasPart, { type: 'refused' }>): void {
  const { key, ballot, promised } = part;
  s.round = Math.max(s.round, promised.round);
  const work = s.proposals.get(key);
  const attempt = attemptIn(work, ballot);
  if (work === undefined || attempt === null) return onLateRefusal(s, key, ballot);
  if (attempt.refusals.includes(from)) return;

  const refusals = [...attempt.refusals, from];
  attempt.refusals = refusals;

  // The remaining acceptors may still form a quorum.
  const others = s.nodes.filter((id) => !refusals.includes(id));
  if (hasQuorum(s.members, others)) return;

  work.attempt = null;
  work.refusedCount++;
  wakeAt(s, work, t.now + pauseMs(s, work));
}

/** Handles expired timers: fails the requests that timed out and starts the next ballots. */
export function onWorkDue(s: CasState, t: Turn): void {
  s.wakeAtMs = null;
  for (const [key, work] of [...s.proposals]) {
    if (work.atMs > t.now) {
      wakeAt(s, work, work.atMs);
      continue;
    }

    const { attempt, requests } = work;
    if (attempt !== null) work.expiredMs = work.atMs - attempt.sinceMs;
    work.attempt = null;
    for (const request of work.requests) {
      if (request.untilMs <= t.now) {
        answerRequest(s, t, request, { outcome: request.tries.some(hasChanged) ? 'unknown' : 'unavailable' });
      }
    }

    work.requests = work.requests.filter(({ isOver }) => !isOver);
    if (attempt !== null && work.requests.length > 0 && isUnanswered(s, key, attempt)) {
      const requestCount = requests.slice(0, attempt.requestCount).filter(({ isOver }) => !isOver).length;
      repeatPrepare(s, t, key, work, { ...attempt, requestCount });
    } else {
      finish(s, t, key, work);
    }
  }
}

/** Whether no other node has responded to a prepare, and no higher ballot is known. */
function isUnanswered(s: CasState, key: string, { ballot, vote, promises, refusals }: CasAttempt): boolean {
  if (vote !== null || refusals.length > 0) return false;
  return promises.every(({ from }) => from === s.id) && isUsable(ballot, cellOf(s, key).promised);
}

/**
 * Sends a prepare again, in the same ballot. This node may be able to send but not to receive, and a higher ballot at each
 * timeout would then preempt the other proposers forever.
 */
function repeatPrepare(s: CasState, t: Turn, key: string, work: Work, attempt: CasAttempt): void {
  work.attempt = { ...attempt, sinceMs: t.now, firstSentMs: attempt.firstSentMs ?? attempt.sinceMs };
  wakeAt(s, work, t.now + phaseTimeoutMs(s));
  broadcast(t, { type: 'prepare', key, ballot: attempt.ballot });
}

function wakeAt(s: CasState, work: Work, atMs: number): void {
  work.atMs = atMs;
  if (s.wakeAtMs === null || atMs < s.wakeAtMs) s.wakeAtMs = atMs;
}
