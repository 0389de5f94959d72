/**
 * A vote for a register, with the history of ballots from which its value was derived.
 *
 * After a ballot times out, another proposer may have adopted its value and built on it. The history lets the original
 * proposer detect this and avoid applying its change twice.
 *
 *     n1 proposes +1 in ballot 4 and gets no response. Later it finds a value from ballot 9:
 *       9 ◄ 7 ◄ 4      the value includes the change: done
 *       9 ◄ 7 ◄ 3      the change can never take effect: retry
 *
 * Consecutive ballots of one proposer form one run. A proposer searches the history only for its own latest run, so it
 * removes its older runs when it adds a new one. The history therefore never loses a run while at most nine proposers
 * compete. This extends the paper, in which the client gets an error with an unknown outcome.
 */
import { type Ballot, compareBallots } from '../ballot.ts';

/** Consecutive ballots of one proposer, from round `since` to `ballot`. */
export interface Run {
  readonly ballot: Ballot;
  readonly since: number;
}

/** An acceptor's vote for the value of one register. `ballot` and `since` are its latest run. */
export interface CasVote extends Run {
  /** `null` if the register was deleted or never set. */
  readonly value: Uint8Array | null;
  /** Earlier runs of other proposers, newest first. */
  readonly earlier: readonly Run[];
  /** The history below this ballot is unknown. `null` if none of it was truncated or garbage-collected. */
  readonly forgotten: Ballot | null;
}

/** Maximum number of earlier runs in a vote. */
export const MAX_RUNS = 8;
export const NO_RUNS: readonly Run[] = [];

/**
 * Returns the same proposer's next ballot. A vote promises it, so the next change can skip `prepare` (CASPaxos §2.2.1).
 */
export const nextBallot = ({ round, incarnation, boot, id }: Ballot): Ballot => ({
  round: round + 1,
  incarnation,
  boot,
  id,
});

/** Whether `next` is the ballot after this one, of the same proposer. */
export const isNextBallot = (ballot: Ballot, next: Ballot): boolean =>
  next.round === ballot.round + 1 && isSameProposer(ballot, next);

const isSameProposer = (a: Ballot, b: Ballot): boolean =>
  a.id === b.id && a.boot === b.boot && a.incarnation === b.incarnation;

/** Creates a vote for a value derived from `base`. Without a base, the history below `floor` is unknown. */
export function voteOn(
  base: CasVote | null,
  floor: Ballot | null,
  { ballot, value }: Pick<CasVote, 'ballot' | 'value'>,
): CasVote {
  if (base === null) return { ballot, since: ballot.round, value, earlier: NO_RUNS, forgotten: floor };

  const { since, earlier, forgotten } = base;
  if (isNextBallot(base.ballot, ballot)) return { ballot, since, value, earlier, forgotten };

  const runs = [{ ballot: base.ballot, since }, ...earlier].filter((run) => !isSameProposer(run.ballot, ballot));
  const cut = runs[MAX_RUNS];
  return {
    ballot,
    since: ballot.round,
    value,
    earlier: runs.slice(0, MAX_RUNS),
    forgotten: cut === undefined ? forgotten : nextBallot(cut.ballot),
  };
}

/**
 * Whether the vote's value was derived from this ballot's value, and from no later run of the same proposer. Returns
 * `forgotten` if the history is too short.
 */
export function descendsFrom(vote: CasVote, ballot: Ballot): 'yes' | 'no' | 'forgotten' {
  for (const run of [vote, ...vote.earlier]) {
    if (compareBallots(ballot, run.ballot) > 0) return 'no';
    if (isSameProposer(ballot, run.ballot) && ballot.round >= run.since) return 'yes';
  }
  return isBelow(ballot, vote.forgotten) ? 'forgotten' : 'no';
}

/** Upper bound on the encoded size of a ballot. */
export const ballotBytes = ({ id }: Ballot): number => 30 + 3 * id.length;

/** Upper bound on the encoded size of a vote. */
export function voteBytes({ ballot, value, earlier, forgotten }: CasVote): number {
  let bytes = 20 + (value?.length ?? 0) + ballotBytes(ballot) + (forgotten === null ? 0 : ballotBytes(forgotten));
  for (const run of earlier) bytes += 8 + ballotBytes(run.ballot);
  return bytes;
}

export const isBelow = (ballot: Ballot, limit: Ballot | null): boolean =>
  limit !== null && compareBallots(ballot, limit) < 0;

export function isSameValue(a: Uint8Array | null, b: Uint8Array | null): boolean {
  if (a === b) return true;
  if (a === null || b === null || a.length !== b.length) return false;
  for (let i = 0; i < a.length; i++) if (a[i] !== b[i]) return false;
  return true;
}
