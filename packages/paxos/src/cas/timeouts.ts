/**
 * The proposer's timeouts. They adapt to the duration of recent phases, so that ballots still finish when disks are
 * slow or nodes are distant. Lost messages do not extend them: only a late response proves that a timeout was too
 * short.
 *
 * `docs/decisions/0079-slow-disks-and-contention.md` has the reasons.
 */
import { below, nextBackoffMs } from '@dsys/core';
import { compareBallots } from '../ballot.ts';
import { isImpliedByVote } from './acceptor.ts';
import type { CasAttempt, CasState, Cell, Turn, Work } from './state.ts';

/**
 * After this time without a slow phase, one fast phase replaces the estimates. Time alone does not, or on slow disks every
 * occasional request would start with too short a timeout.
 */
const OUTDATED_MS = 15_000;

/** The fields of a node's state for ballot timeouts. */
export interface TimeoutFields {
  /** The estimated duration of a phase, by which timeouts are extended. 0 while phases are fast. */
  backoffMs: number;
  /** Moving average of the duration of a phase, or 0 if it is unknown or negligible. */
  phaseMs: number;
  /** When the estimates become outdated. `null` while no phase has been slow. */
  backoffUntilMs: number | null;
  /** Lower bound on the timers in `proposals`. */
  wakeAtMs: number | null;
}

/** Returns the timeout for one phase of a ballot. A write may wait for an earlier flush, and then takes twice as long. */
export const phaseTimeoutMs = ({ settings, backoffMs }: CasState): number => settings.ballotTimeoutMs + 2 * backoffMs;

/**
 * Returns the timeout for phase 2. The promises for a repeated prepare do not show whether disks are slow or messages were
 * lost. Their delay therefore extends only this phase, whose duration then decides.
 */
export function phase2TimeoutMs(s: CasState, { sinceMs, firstSentMs = sinceMs }: CasAttempt): number {
  const delayMs = Math.min(sinceMs - firstSentMs, maxBackoffMs(s));
  return Math.max(phaseTimeoutMs(s), s.settings.ballotTimeoutMs + 2 * delayMs);
}

/** Updates the estimates after a quorum has responded to a phase. */
export function recordPhase(s: CasState, t: Turn, work: Work, { sinceMs, firstSentMs, vote }: CasAttempt): void {
  // If the votes are as slow as the promises for a repeated prepare, it was not a single stall. So back off at once.
  if (vote !== null && firstSentMs !== undefined) setBackoff(s, Math.max(s.backoffMs, t.now - sinceMs));

  // A phase can outlast its timeout only if this process was paused.
  const durationMs = Math.min(t.now - sinceMs, phaseTimeoutMs(s));
  const isSlow = nextBackoffMs(0, durationMs, s.settings.ballotTimeoutMs) > 0;
  if (isSlow) {
    s.backoffUntilMs = t.now + OUTDATED_MS;
  } else if (t.now >= (s.backoffUntilMs ?? Infinity)) {
    s.backoffMs = s.phaseMs = 0;
    s.backoffUntilMs = null;
  }

  s.phaseMs = s.phaseMs === 0 ? durationMs : Math.round((3 * s.phaseMs + durationMs) / 4);

  // A full disk stores promises but no votes. Phase 2 may then need a slow disk that phase 1 did not wait for, so a fast
  // phase 1 is no evidence that the timeout suffices.
  if (vote === null && !isSlow) return;

  work.expiredMs = 0;
  setBackoff(s, nextBackoffMs(s.backoffMs, durationMs, s.settings.ballotTimeoutMs));
}

/** Backs off after a response to an earlier ballot, if a phase for that key has timed out. */
export function recordLateResponse(s: CasState, t: Turn, work: Work | undefined): void {
  if (work === undefined || work.expiredMs === 0) return;
  setBackoff(s, Math.max(s.backoffMs, work.expiredMs));
  s.backoffUntilMs = t.now + OUTDATED_MS;
  work.expiredMs = 0;
}

function setBackoff(s: CasState, backoffMs: number): void {
  s.backoffMs = Math.min(backoffMs, maxBackoffMs(s));
}

/** The limit leaves a request time for a second attempt. */
const maxBackoffMs = ({ settings }: CasState): number => Math.floor(settings.requestTimeoutMs / 4);

/**
 * Returns the delay after a rejected ballot. It is randomized and grows exponentially, so that dueling proposers do not
 * preempt each other forever. It stops growing once every node could finish a ballot in that time. Otherwise the
 * proposers that have waited the longest would retry the least often, and starve.
 */
export function pauseMs({ settings, random, phaseMs, nodes }: CasState, { refusedCount }: Work): number {
  const { min, max } = settings.retryMs;
  const enough = phaseMs === 0 ? max : Math.max(min, 2 * phaseMs * nodes.length);
  const longest = Math.min(max, enough, min * 2 ** Math.min(refusedCount - 1, 30)) + phaseMs;
  return longest === 1 ? 1 : 1 + below(random, longest);
}

/**
 * Returns how long to wait before preempting another proposer, or 0. If this node has promised that proposer's ballot
 * for an existing key but has not voted in it, the ballot is probably about to finish.
 */
export function yieldMs({ id, random, phaseMs }: CasState, work: Work, cell: Cell): number {
  const { promised, vote } = cell;
  if (phaseMs === 0 || vote === null || promised!.id === id || isImpliedByVote(cell)) return 0;

  // A proposer that has not used its last turn gets no other, whether it still has that ballot or keeps restarting.
  const { yieldedTo } = work;
  const hasWastedTurn = yieldedTo?.id === promised!.id && compareBallots(vote.ballot, yieldedTo) < 0;
  if (hasWastedTurn) return 0;

  work.yieldedTo = promised;
  // The proposer with the shortest delay gets the next ballot. For fairness, each rejection shortens the delay.
  return phaseMs + below(random, Math.ceil((4 * phaseMs) / (1 + work.refusedCount)));
}
