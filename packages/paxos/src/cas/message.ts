/**
 * Messages of CASPaxos. One message batches the parts for all keys of a step:
 *
 *     proposer ── prepare ──► acceptors ── promise ──► proposer ── accept ──► acceptors ── accepted ──► proposer
 *
 * A vote also promises the proposer's next ballot, so repeated changes by the same proposer skip `prepare`.
 */
import type { Ballot } from '../ballot.ts';
import type { CasMembers } from './members.ts';
import { ballotBytes, type CasVote, voteBytes } from './vote.ts';

/** The part of a message that concerns one key. */
export type CasPart = { readonly key: string } & (
  | { readonly type: 'prepare'; readonly ballot: Ballot }
  /**
   * The acceptor rejects lower ballots from now on. If `vote` is `null`, it may have collected a tombstone with a
   * ballot below `floor`.
   */
  | { readonly type: 'promise'; readonly ballot: Ballot; readonly vote: CasVote | null; readonly floor: Ballot | null }
  | { readonly type: 'accept'; readonly vote: CasVote }
  /** The acceptor has voted in this ballot. */
  | { readonly type: 'accepted'; readonly ballot: Ballot }
  /** The acceptor rejected `ballot` because it has promised a higher one. */
  | { readonly type: 'refused'; readonly ballot: Ballot; readonly promised: Ballot }
  /** All acceptors have accepted the tombstone of this ballot and may remove the key. */
  | { readonly type: 'forget'; readonly ballot: Ballot }
  /** The key was decided in the joint configuration, so the new members have its value. */
  | { readonly type: 'carried' }
  /**
   * Asks the receiver to respond with `adopted`. Like any message, it also shows the receiver whether the sender's
   * epoch is stale. This part and the next two use the key of the membership register.
   */
  | { readonly type: 'greeting' }
  /** The current configuration, for a node in an older epoch. */
  | { readonly type: 'members'; readonly members: CasMembers }
  /** The sender has persisted this epoch's configuration. `hasCarried` is true once it has migrated all its keys. */
  | {
      readonly type: 'adopted';
      readonly incarnation: number;
      readonly hasCarried: boolean;
      readonly floor: Ballot | null;
    }
);

/** Key of the membership register. User requests cannot use it. */
export const MEMBERS_KEY = '';

/** A message between two CASPaxos nodes. */
export interface CasMessage {
  /** The highest format version that the sender reads, omitted if it is 1. */
  readonly reads?: number;
  /** Format version, omitted if it is 1. */
  readonly version?: number;
  /** The sender's hash of the initial members, or 0 if it knows none. Omitted if it equals the protocol's hash. */
  readonly mark?: number;
  /** The sender's configuration epoch, omitted if it is 1. Only `members` parts are processed across epochs. */
  readonly era?: number;
  readonly parts: readonly CasPart[];
}

/** Upper bound on the encoded size of a configuration. */
export function membersBytes({ voters, next, floor }: CasMembers): number {
  let bytes = 20 + (floor === null ? 0 : ballotBytes(floor));
  for (const { id, address } of [...voters, ...(next ?? [])]) bytes += 20 + 3 * (id.length + address.length);
  return bytes;
}

/** Upper bound on the encoded size of a part. */
export function bytesOf(part: CasPart): number {
  const bytes = 4 + 3 * part.key.length;
  if (part.type === 'members') return bytes + membersBytes(part.members);
  if (part.type === 'carried' || part.type === 'greeting') return bytes;
  if (part.type === 'adopted') return bytes + 12 + (part.floor === null ? 0 : ballotBytes(part.floor));
  if (part.type === 'accept') return bytes + voteBytes(part.vote);
  const withBallot = bytes + ballotBytes(part.ballot);
  if (part.type === 'refused') return withBallot + ballotBytes(part.promised);
  if (part.type !== 'promise') return withBallot;
  const { vote, floor } = part;
  return withBallot + (vote === null ? 0 : voteBytes(vote)) + (floor === null ? 0 : ballotBytes(floor));
}
