/**
 * The proposer: gets changes decided, all that wait for a key in one ballot (CASPaxos §2.2).
 *
 *     prepare b ──► a quorum promises ──► changes on the latest value ──► accept b ──► a quorum has voted: answers
 *                                         └─ the next changes begin here: the votes were promises too (§2.2.1)
 *
 * A read is a change that leaves the value as it is, and is decided like any other. Were it answered from a quorum's promises,
 * a later read could see an older value: one that a single acceptor has voted for, and another quorum doesn't know (P7).
 */
import { below } from '@dsys/core';
import type { NodeId } from '@dsys/transport';
import { type Ballot, compareBallots } from '../ballot.js';
import { MAX_ROUND } from '../codec/limits.js';
import { changesOn } from './apply-changes.js';
import { decodeMembers } from './codec/members.js';
import { clear, onLateRefusal, onLateVote } from './delete.js';
import { hasQuorum } from './members.js';
import { type CasPart, MEMBERS_KEY } from './message.js';
import { answerRequest } from './requests.js';
import { type CasAttempt, type CasState, cellOf, hasChanged, type Turn, tellAll, type Work, withOne } from './state.js';
import { type CasVote, nextBallot, voteOn } from './vote.js';

const NONE: readonly never[] = [];

/** Begins a ballot for this key if none is under way, and it is time. */
export function begin(s: CasState, t: Turn, key: string, work: Work): void {
  if (work.attempt !== null || t.now < work.atMs) return;
  const { promised } = cellOf(s, key);
  const own = s.owned.get(key);
  s.owned.delete(key); // a ballot is used once
  if (own !== undefined) {
    const ballot = nextBallot(own.ballot);
    const isOvertaken = promised !== null && compareBallots(ballot, promised) < 0;
    if (!isOvertaken && ballot.round < MAX_ROUND) return ask(s, t, key, work, { ballot, base: own, floor: null });
  }
  const round = Math.max(s.round, promised?.round ?? 0) + 1;
  // The round after it must be one that acceptors read, too. No ballot is left: requests are given up in time.
  if (round >= MAX_ROUND) return wakeAt(s, work, t.now + s.settings.ballotTimeoutMs);
  s.round = round;
  const ballot: Ballot = { round, incarnation: s.settings.incarnation, boot: s.boot, id: s.id };
  work.attempt = { ballot, promises: NONE, refusals: NONE, vote: null, voters: NONE, answers: NONE };
  wakeAt(s, work, t.now + s.settings.ballotTimeoutMs);
  tellAll(t, { type: 'prepare', key, ballot });
}

/** Makes the changes that wait on this value, and asks for votes. */
function ask(
  s: CasState,
  t: Turn,
  key: string,
  work: Work,
  { ballot, base, floor }: { readonly ballot: Ballot; readonly base: CasVote | null; readonly floor: Ballot | null },
): void {
  const { value, answers } = changesOn(s, t, work, { ballot, base, floor });
  if (answers.length === 0) return finish(s, t, key, work);
  const vote = voteOn(base, floor, { ballot, value });
  s.round = Math.max(s.round, ballot.round + 1); // the votes promise it
  work.attempt = { ballot, promises: NONE, refusals: NONE, vote, voters: NONE, answers };
  wakeAt(s, work, t.now + s.settings.ballotTimeoutMs);
  tellAll(t, { type: 'accept', key, vote });
}

/** The attempt to which an answer of an acceptor belongs. Answers in other ballots say nothing about it (P3, P4). */
function attemptIn(work: Work | undefined, ballot: Ballot): CasAttempt | null {
  const attempt = work?.attempt ?? null;
  return attempt !== null && compareBallots(attempt.ballot, ballot) === 0 ? attempt : null;
}

export function onPromise(s: CasState, t: Turn, from: NodeId, part: Extract<CasPart, { type: 'promise' }>): void {
  const { key, ballot, vote, floor } = part;
  const work = s.works.get(key);
  const attempt = attemptIn(work, ballot);
  if (work === undefined || attempt === null || attempt.vote !== null) return;
  if (attempt.promises.some((each) => each.from === from)) return;
  const promises = withOne(attempt.promises, { from, vote, floor });
  attempt.promises = promises;
  const promisers = promises.map((each) => each.from);
  if (!hasQuorum(s.members, promisers)) return;
  const base = highest(promises.map((each) => each.vote));
  // All acceptors that have dropped the key are below the highest floor: see `delete.ts`.
  const dropped = highest(promises.map((each) => each.floor && { ballot: each.floor }))?.ballot ?? null;
  ask(s, t, key, work, { ballot, base, floor: dropped });
}

const highest = <T extends { readonly ballot: Ballot }>(all: readonly (T | null)[]): T | null =>
  all.reduce((most, each) => {
    if (most === null || each === null) return most ?? each;
    return compareBallots(each.ballot, most.ballot) > 0 ? each : most;
  }, null);

export function onAccepted(s: CasState, t: Turn, from: NodeId, key: string, ballot: Ballot): void {
  const work = s.works.get(key);
  const attempt = attemptIn(work, ballot);
  if (work === undefined || attempt === null || attempt.vote === null) return onLateVote(s, t, from, key, ballot);
  if (attempt.voters.includes(from)) return;
  const voters = withOne(attempt.voters, from);
  attempt.voters = voters;
  if (!hasQuorum(s.members, voters)) return;
  const { vote, answers } = attempt;
  const { requests } = work;
  for (let i = 0; i < answers.length; i++) answerRequest(s, t, requests[i]!, answers[i]!);
  work.requests = requests.length === answers.length ? [] : requests.slice(answers.length);
  s.owned.set(key, vote);
  if (vote.value === null) clear(s, t, key, { vote, voters });
  if (s.members.next !== null) tellAll(t, { type: 'carried', key });
  if (key === MEMBERS_KEY) t.members = vote.value && decodeMembers(vote.value);
  work.refusedCount = 0;
  finish(s, t, key, work);
}

/** No ballot is under way for this key any more. Goes on with the requests that came meanwhile. */
function finish(s: CasState, t: Turn, key: string, work: Work): void {
  work.attempt = null;
  work.atMs = t.now;
  if (work.requests.length === 0) s.works.delete(key);
  else begin(s, t, key, work);
}

export function onRefused(s: CasState, t: Turn, from: NodeId, part: Extract<CasPart, { type: 'refused' }>): void {
  const { key, ballot, promised } = part;
  s.round = Math.max(s.round, promised.round);
  const work = s.works.get(key);
  const attempt = attemptIn(work, ballot);
  if (work === undefined || attempt === null) return onLateRefusal(s, key, ballot);
  if (attempt.refusals.includes(from)) return;
  const refusals = [...attempt.refusals, from];
  attempt.refusals = refusals;
  // The others may be enough.
  const others = s.nodes.filter((id) => !refusals.includes(id));
  if (hasQuorum(s.members, others)) return;
  work.attempt = null;
  work.refusedCount++;
  wakeAt(s, work, t.now + pauseMs(s, work));
}

/** Two proposers that always went on at once could refuse each other for ever (P19). */
function pauseMs({ settings, random }: CasState, { refusedCount }: Work): number {
  const { min, max } = settings.retryMs;
  const longest = Math.min(max, min * 2 ** Math.min(refusedCount - 1, 30));
  return longest === 1 ? 1 : 1 + below(random, longest);
}

/** Time has come for some of the keys: gives up what takes too long, and begins the next ballots. */
export function onWorkDue(s: CasState, t: Turn): void {
  s.wakeAtMs = null;
  for (const [key, work] of [...s.works]) {
    if (work.atMs > t.now) {
      wakeAt(s, work, work.atMs);
      continue;
    }
    work.attempt = null;
    for (const request of work.requests)
      if (request.untilMs <= t.now)
        answerRequest(s, t, request, { outcome: request.tries.some(hasChanged) ? 'unknown' : 'unavailable' });
    work.requests = work.requests.filter(({ isOver }) => !isOver);
    finish(s, t, key, work);
  }
}

function wakeAt(s: CasState, work: Work, atMs: number): void {
  work.atMs = atMs;
  if (s.wakeAtMs === null || atMs < s.wakeAtMs) s.wakeAtMs = atMs;
}
