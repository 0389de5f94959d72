/**
 * The proposer runs ballots until a value is chosen (Paxos Made Simple §2.2).
 *
 *     prepare b ──► a quorum promises ──► `choose` selects the value ──► accept b ──► a quorum votes: chosen
 *
 * After a failed ballot, it retries with a higher one after a randomized exponential backoff. Without the backoff,
 * dueling proposers could preempt each other forever.
 */
import { assert } from '@dsys/codec';
import type { Command } from '@dsys/core';
import { below } from '@dsys/core';
import type { NodeId } from '@dsys/transport';
import { type Ballot, compareBallots, FAST_BALLOT } from '../ballot.ts';
import { MAX_ROUND } from '../codec/limits.ts';
import { hasQuorum } from '../quorums.ts';
import { choose, type Vote } from './choose.ts';
import { isProposer, type Outputs, type PaxosState, withEntry } from './state.ts';

const NO_PROMISES: ReadonlyMap<NodeId, Vote | null> = new Map();

/** All commands wait for the same decision. The first is proposed, unless phase 1 finds an earlier value. */
export function propose(s: PaxosState, commands: readonly Command[], now: number, out: Outputs): void {
  const { chosen } = s.saved;
  const { valueBytes } = s.settings;
  for (const { ref, bytes } of commands) {
    if (chosen !== null) {
      out.push({ type: 'answer', ref, answer: { outcome: 'chosen', value: chosen } });
    } else if (!isProposer(s)) {
      out.push({ type: 'answer', ref, answer: { outcome: 'not-a-proposer' } });
    } else if (bytes.length > valueBytes) {
      out.push({ type: 'answer', ref, answer: { outcome: 'too-large', valueBytes } });
    } else {
      s.waiting = { ref, before: s.waiting };
      s.own ??= bytes;
    }
  }
  if (s.own !== null && s.attempt === null) startBallot(s, now, out);
}

/**
 * Proposes a value that acceptors have voted for, in case its proposer has failed. The value may already be chosen even
 * if the reported votes do not form a quorum, because each acceptor reports only its latest vote. A new ballot settles
 * this (Paxos Made Simple §2.3).
 */
export function takeOver(s: PaxosState, now: number, out: Outputs): void {
  const [vote] = s.votes.values();
  if (vote === undefined || s.attempt !== null || !isProposer(s)) return;
  s.own = vote.value;
  startBallot(s, now, out);
}

/**
 * Starts the fast round if it is enabled and no ballot has been seen. Otherwise starts a ballot above all known ones.
 */
export function startBallot(s: PaxosState, now: number, out: Outputs): void {
  assert(s.own !== null, 'a proposer starts a ballot only with a value');
  const { acceptors, fast } = s.instance;
  const highest = Math.max(s.round, s.saved.promised?.round ?? 0);
  if (highest >= MAX_ROUND) {
    s.attempt = null; // The rounds are exhausted. Reusing a ballot is unsafe, because it must not carry two values.
    return;
  }

  s.attempts++;
  s.retryAt = now + pauseMs(s);

  // Fast Paxos: no ballot precedes the fast round, so it needs no phase 1.
  if (fast !== null && s.attempts === 1 && highest === 0) return startPhase2(s, FAST_BALLOT, s.own, out);

  // Phase 1a: send a new ballot to the acceptors.
  s.round = highest + 1;
  const ballot: Ballot = { round: s.round, incarnation: s.settings.incarnation, boot: s.boot, id: s.id };
  s.attempt = { ballot, promises: NO_PROMISES, value: null };
  out.push({ type: 'send', to: acceptors, message: { type: 'prepare', ballot } });
}

/** Collects the promises for the current ballot, and starts phase 2 once they form a quorum. */
export function onPromise(s: PaxosState, from: NodeId, ballot: Ballot, vote: Vote | null, out: Outputs): void {
  const { attempt, instance } = s;
  if (!instance.acceptors.includes(from)) return;

  // Ignore promises for other ballots.
  if (attempt === null || attempt.value !== null || compareBallots(ballot, attempt.ballot) !== 0) return;

  const promises = withEntry(attempt.promises, from, vote);
  if (!hasQuorum(instance.phase1, (acceptor) => promises.has(acceptor))) {
    s.attempt = { ballot, promises, value: null };
    return;
  }

  // Rule P2c: propose the value of the highest reported vote. Only if there is none is the proposer free to choose.
  assert(s.own !== null, 'a proposer keeps its value until the decision');
  const value = choose(promises, instance.fast).value ?? s.own;
  startPhase2(s, ballot, value, out);
}

/** Phase 2a: requests the acceptors' votes for a value. */
function startPhase2(s: PaxosState, ballot: Ballot, value: Uint8Array, out: Outputs): void {
  s.attempt = { ballot, promises: NO_PROMISES, value };
  out.push({ type: 'send', to: s.instance.acceptors, message: { type: 'accept', ballot, value } });
}

/**
 * Records the round that the next ballot must exceed. The retry still waits for the backoff, because the other
 * proposer may be about to finish.
 */
export function onRefused(s: PaxosState, promised: Ballot): void {
  if (s.attempt !== null && promised.round > s.round) s.round = promised.round;
}

/** Returns the randomized timeout of the current ballot. */
function pauseMs({ settings, random, attempts }: PaxosState): number {
  const { min, max } = settings.retryMs;
  const longest = Math.min(max, min * 2 ** Math.min(attempts, 30));
  return min + below(random, longest - min + 1);
}
