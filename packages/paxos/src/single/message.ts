/**
 * Messages of single-decree Paxos, in protocol order (Paxos Made Simple §2.2 and §2.3):
 *
 *     proposer ── prepare ──► acceptors ── promise ──► proposer ── accept ──► acceptors ── accepted ──► proposer
 *              ── chosen ──► learners
 *
 * In the fast round, a proposer starts with `accept`, and acceptors send `accepted` to all learners.
 */
import type { Ballot } from '../ballot.ts';
import type { Vote } from './choose.ts';

/** A message between two nodes of one instance. */
export type PaxosMessage = {
  /** Format version, omitted if it is 1. */
  readonly version?: number;
  /** The highest format version that the sender reads, omitted if it is 1. */
  readonly reads?: number;
} & (
  | { readonly type: 'prepare'; readonly ballot: Ballot }
  /** Phase 1b: the acceptor rejects lower ballots from now on. `vote` is its latest vote in any ballot. */
  | { readonly type: 'promise'; readonly ballot: Ballot; readonly vote: Vote | null }
  | { readonly type: 'accept'; readonly ballot: Ballot; readonly value: Uint8Array }
  /** Phase 2b: the acceptor has voted for this value. */
  | { readonly type: 'accepted'; readonly ballot: Ballot; readonly value: Uint8Array }
  /** The acceptor rejected `ballot` because it has promised a higher one. */
  | { readonly type: 'refused'; readonly ballot: Ballot; readonly promised: Ballot }
  | { readonly type: 'chosen'; readonly value: Uint8Array }
  /** Requests the decision. */
  | { readonly type: 'learn' }
);
