/**
 * Leader leases (off by default). The leader serves reads without a heartbeat round while no other node can be elected.
 *
 *     leader      round starts ──────── lease by its own clock, minus drift ──┤
 *     acceptors        received: no promise to others for electionTimeoutMs.min ──┤
 *
 * The next leader needs a promise from an acceptor that acknowledged that round. Three cases could break this. A system
 * suspend stops the leader's clock, and a new configuration has members that did not take part in the round; both end
 * the lease. A restarted acceptor does not remember the round, so it waits for one lease duration before it promises.
 */

import type { Leading } from '../election/leader-state.ts';
import type { LogState } from '../state.ts';

/** Maximum number of unacknowledged rounds whose start times are kept. */
const MAX_PENDING_ROUNDS = 32;

/**
 * Starts a heartbeat round. An acknowledgement shows that the acceptor had promised no higher ballot when the round
 * started.
 */
export function startRound(leading: Leading, now: number): void {
  leading.round++;
  leading.rounds = [...leading.rounds.slice(1 - MAX_PENDING_ROUNDS), { round: leading.round, since: now }];
}

/** Renews the lease after quorums of all current and future configurations have acknowledged this round. */
export function settleLease(leading: Leading, quorumRound: number): void {
  if (quorumRound === leading.quorumRound) return;
  leading.quorumRound = quorumRound;
  const answered = leading.rounds.findLast(({ round }) => round <= quorumRound);
  if (answered === undefined) return;
  leading.leaseSince = answered.since;
  leading.rounds = leading.rounds.filter(({ round }) => round > quorumRound);
}

/** Revokes the lease. Only rounds that start later can renew it. */
export function endLease({ leading }: LogState): void {
  if (leading === null) return;
  leading.leaseSince = null;
  leading.rounds = [];
}

/** Whether the lease is valid. Subtracts 2 ms because both clocks are rounded to milliseconds. */
export function hasLease({ leading, settings }: LogState, now: number): boolean {
  const { leaseReads, electionTimeoutMs } = settings;
  const since = leading?.leaseSince ?? null;
  if (leaseReads === null || since === null) return false;
  return now - since < electionTimeoutMs.min * (1 - leaseReads.maxDriftPpm / 1_000_000) - 2;
}

/**
 * Returns when a restarted acceptor may first promise. A lease may depend on a round that it acknowledged before the
 * restart.
 */
export const noPromisesUntil = ({ leaseReads, electionTimeoutMs }: LogState['settings'], now: number): number =>
  leaseReads === null ? now : now + electionTimeoutMs.min;
