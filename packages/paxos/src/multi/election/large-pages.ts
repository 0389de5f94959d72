/**
 * Keeps an acceptor from flooding a narrow link with the pages of its promise. A candidate repeats its request at every
 * heartbeat interval, and dueling candidates start a ballot at every election timeout. Pages are not acknowledged, so a
 * large one counts as in transit for its longest transfer time, or until a leader is elected.
 */
import { maxTransferMs } from '@dsys/core';
import { type Ballot, compareBallots } from '../../ballot.ts';
import { type SlotEntry, sizeOf } from '../replication/entry.ts';
import { isSameBallot, type LogState } from '../state.ts';

/**
 * A page of a promise that may take longer than a timeout to arrive.
 *
 * @internal
 */
export interface LargePage {
  readonly ballot: Ballot;
  readonly first: number;
  /** The page counts as lost from this time on. */
  readonly until: number;
  /** Whether it may be waiting behind a page for an earlier ballot. */
  readonly isQueued: boolean;
  readonly isResent: boolean;
}

const latestPageFor = ({ largePages }: LogState, { id }: Ballot): LargePage | undefined =>
  largePages?.find(({ ballot }) => ballot.id === id);

/** Returns the requested page if it is large and was already sent. */
export function sentPageOf(s: LogState): LargePage | null {
  const page = latestPageFor(s, s.promised!);
  return page?.first === s.pageFrom && isSameBallot(page.ballot, s.promised) ? page : null;
}

/** Records that the requested page is being sent. */
export function recordPage(s: LogState, votes: readonly SlotEntry[], now: number): void {
  const transferMs = maxTransferMs(votes.reduce((sum, vote) => sum + sizeOf(vote), 0));
  if (transferMs === 0) return;
  const ballot = s.promised!;
  const previous = latestPageFor(s, ballot);
  const isQueued = previous !== undefined && now < previous.until && !isSameBallot(previous.ballot, ballot);
  const until = (isQueued ? previous.until : now) + transferMs;
  const page = { ballot, first: s.pageFrom, until, isQueued, isResent: sentPageOf(s) !== null };
  s.largePages = [...(s.largePages ?? []).filter((each) => each !== previous), page];
}

/**
 * Whether pages for two earlier ballots of this candidate may be in transit. The acceptor then ignores the candidate,
 * and soon campaigns itself, which needs no transfer of its votes.
 */
export function isLinkCongested(s: LogState, ballot: Ballot, now: number): boolean {
  const page = latestPageFor(s, ballot);
  return page?.isQueued === true && now < page.until && compareBallots(ballot, page.ballot) > 0;
}

/** Called when a leader is known, so that the pages do not delay the next election. */
export function forgetPages(s: LogState): void {
  s.largePages &&= undefined;
}
