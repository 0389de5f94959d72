/** Log records of a CASPaxos node. Recovery replays them in order. */
import type { Identity } from '@dsys/core';
import type { Ballot } from '../ballot.ts';
import type { CasMembers } from './members.ts';
import { type CasVote, voteBytes } from './vote.ts';

/**
 * A log record of a CASPaxos node. `version` is the format version, which is the same for all records of a write and
 * omitted if it is 1.
 */
export type CasRecord = {
  readonly version?: number;
} /** Identifies the storage's owner and the latest configuration. `mark` is the hash of the initial members, which must match on restart. */ & (
  | { readonly type: 'identity'; readonly identity: Identity; readonly mark: number; readonly members: CasMembers }
  | { readonly type: 'promise'; readonly key: string; readonly ballot: Ballot }
  /** A vote, which also promises the next ballot. */
  | { readonly type: 'vote'; readonly key: string; readonly vote: CasVote }
  /**
   * A tombstone was collected. The acceptor rejects lower ballots for this key and for every other key without a
   * record.
   */
  | { readonly type: 'dropped'; readonly key: string; readonly ballot: Ballot }
  /** The highest ballot of all collected tombstones. */
  | { readonly type: 'floor'; readonly ballot: Ballot }
  /** Records were lost. The acceptor may have lost a promise, so it never votes again. */
  | { readonly type: 'forgot' }
);

/** Upper bound on the size of a vote's record, or 0 without a vote. */
export const voteRecordBytes = (key: string, vote: CasVote | null): number =>
  vote === null ? 0 : 4 + 3 * key.length + voteBytes(vote);

/** Returns the size of the votes among these records. Other records hold no value, so compaction only counts them. */
export const bytesOfVotes = (records: readonly CasRecord[]): number =>
  records.reduce((sum, record) => sum + (record.type === 'vote' ? voteRecordBytes(record.key, record.vote) : 0), 0);
