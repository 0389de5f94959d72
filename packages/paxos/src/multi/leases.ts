/**
 * Leases: a leader answers reads without a round of heartbeats, for as long as no other can lead (off by default).
 *
 *     leader        round begins ─────────────────────────── lease, by its own clock, less the drift ──┤
 *     acceptors           heard: no promise to another candidate for the least election timeout ─────────┤
 *
 * The next leader needs a promise of one of the acceptors that answered that round. Three things would make a lease outlive its
 * grounds, and end it (P13): a machine that was suspended, and new members, whom the round didn't ask; and an acceptor that starts anew has
 * forgotten whom it heard, so it waits that long before its first promise.
 */
import type { Leading, LogState } from './state.js';

/** Most rounds without an answer whose beginning is kept. */
const MOST_ROUNDS = 32;

/** A new round begins. Answers to it say that no other leader was promised before. */
export function beginRound(leading: Leading, now: number): void {
  leading.round++;
  leading.rounds = [...leading.rounds.slice(1 - MOST_ROUNDS), { round: leading.round, since: now }];
}

/** Quorums for all slots to come have answered the rounds up to this one. */
export function settleLease(leading: Leading, quorumRound: number): void {
  if (quorumRound === leading.quorumRound) return;
  leading.quorumRound = quorumRound;
  const answered = leading.rounds.findLast(({ round }) => round <= quorumRound);
  if (answered === undefined) return;
  leading.leaseSince = answered.since;
  leading.rounds = leading.rounds.filter(({ round }) => round > quorumRound);
}

/** Only rounds that begin later give a lease. */
export function endLease({ leading }: LogState): void {
  if (leading === null) return;
  leading.leaseSince = null;
  leading.rounds = [];
}

/** Whether no other node can lead yet. Both clocks are read in whole milliseconds, so two go off. */
export function hasLease({ leading, settings }: LogState, now: number): boolean {
  const { leaseReads, electionTimeoutMs } = settings;
  const since = leading?.leaseSince ?? null;
  if (leaseReads === null || since === null) return false;
  return now - since < electionTimeoutMs.min * (1 - leaseReads.maxDriftPpm / 1_000_000) - 2;
}

/** When an acceptor that has just started may promise anything: a leader may count on what it heard before. */
export const silentUntil = ({ leaseReads, electionTimeoutMs }: LogState['settings'], now: number): number =>
  leaseReads === null ? now : now + electionTimeoutMs.min;
