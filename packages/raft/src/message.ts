/**
 * The messages between nodes. Requests use Raft's names (Figures 2 and 13; thesis §9.6 for pre-vote and §6.4 for
 * ReadIndex). Each frame also names its cluster and group, and the codec rejects frames for any other.
 */
import type { LogEntry } from './replication/entry.ts';
import type { SnapshotPoint } from './snapshots/snapshot-point.ts';

/** The fields that every message has. */
interface MessageBase {
  /** The format version of the encoded message. If absent, it is version 1, which every node reads. */
  readonly version?: number;
  /** The sender's current term. In a pre-vote, the term in which it would campaign. */
  readonly term: number;
  /** The sender's incarnation. Messages from an earlier incarnation are ignored. */
  readonly incarnation: number;
}

/** Checks whether the receiver would vote for the sender. It does not change any node's term. */
export interface PreVote extends MessageBase {
  readonly type: 'preVote';
  readonly lastIndex: number;
  readonly lastTerm: number;
}

/** The response to {@link PreVote}. `term` is the request's term if granted, and the responder's term otherwise. */
export interface PreVoteResult extends MessageBase {
  readonly type: 'preVoteResult';
  readonly granted: boolean;
}

/** Requests a vote in this term. */
export interface RequestVote extends MessageBase {
  readonly type: 'requestVote';
  readonly lastIndex: number;
  readonly lastTerm: number;
  /**
   * Whether the election is part of a leadership transfer, in which case nodes vote even if they have a live leader.
   */
  readonly transfer: boolean;
}

/** The response to {@link RequestVote}. A granted vote is sent only once it is durable. */
export interface Vote extends MessageBase {
  readonly type: 'vote';
  readonly granted: boolean;
}

/** Replicates entries. A heartbeat has no entries, but goes through the same consistency check. */
export interface AppendEntries extends MessageBase {
  readonly type: 'appendEntries';
  readonly prevLogIndex: number;
  readonly prevLogTerm: number;
  /** Consecutive entries, starting at `prevLogIndex + 1`. */
  readonly entries: readonly LogEntry[];
  readonly commitIndex: number;
  /**
   * The leader's heartbeat round. A response with this round proves that the follower still accepted the leader after
   * the round started.
   */
  readonly round: number;
}

/** The response to {@link AppendEntries}. */
export interface AppendEntriesResult extends MessageBase {
  readonly type: 'appendEntriesResult';
  /**
   * The responder's boot count, which lets the leader ignore acknowledgements from before a corruption. If it is 0, the
   * response acknowledges nothing.
   */
  readonly boot: number;
  /** The highest round received from this leader. */
  readonly round: number;
  /** The highest format version that the responder is willing to write. */
  readonly speaks: number;
  /**
   * If `matched`, the logs match up to `matchIndex` and those entries are durable. Otherwise, a hint about where to
   * retry.
   */
  readonly result:
    | { readonly matched: true; readonly matchIndex: number }
    /**
     * `rejectedIndex` is the request's `prevLogIndex`. `conflictIndex` is the highest index up to it at which the
     * responder's term is at most the request's `prevLogTerm`; no later entry can match. `conflictTerm` is the term at
     * that index, or 0 for index 0.
     */
    | {
        readonly matched: false;
        readonly rejectedIndex: number;
        readonly conflictTerm: number;
        readonly conflictIndex: number;
      };
}

/** One chunk of a snapshot (Figure 13). */
export interface InstallSnapshot extends MessageBase {
  readonly type: 'installSnapshot';
  readonly snapshot: SnapshotPoint;
  readonly offset: number;
  readonly bytes: Uint8Array;
  readonly isLast: boolean;
  readonly round: number;
}

/**
 * The response to {@link InstallSnapshot}. `offset` is the next byte that the follower needs, or `null` if the snapshot
 * is installed or not needed.
 */
export interface InstallSnapshotResult extends MessageBase {
  readonly type: 'installSnapshotResult';
  readonly index: number;
  readonly snapshotTerm: number;
  readonly offset: number | null;
  readonly round: number;
}

/** A follower's request for the index at which it can serve a linearizable read. */
export interface ReadIndex extends MessageBase {
  readonly type: 'readIndex';
  /** The sender's boot count, so that a response to a request from before a restart is ignored. */
  readonly boot: number;
  /** The sequence number of the request within this boot. */
  readonly number: number;
}

/**
 * The response to {@link ReadIndex}. All reads of this boot up to `number` are safe once `index` is applied. If `index`
 * is `null`, the follower must retry.
 */
export interface ReadIndexResult extends MessageBase {
  readonly type: 'readIndexResult';
  /** The requester's incarnation. It is needed because the boot count restarts on a new disk. */
  readonly asker: number;
  readonly boot: number;
  readonly number: number;
  readonly index: number | null;
}

/** Makes the target of a leadership transfer start an election immediately. */
export interface TimeoutNow extends MessageBase {
  readonly type: 'timeoutNow';
  /** The leader's latest round. A follower that has received a later round ignores the message. */
  readonly round: number;
}

/**
 * The AppendEntries response of a node that is recovering from log corruption. It reports where the logs match, but
 * counts toward no quorum. It invalidates all acknowledgements from before this `boot`.
 */
export interface InDoubt extends MessageBase {
  readonly type: 'inDoubt';
  readonly boot: number;
  readonly result: AppendEntriesResult['result'];
}

/**
 * The response to {@link InDoubt}. The node is repaired once the entry at `index`, from the leader's term, is committed
 * and durable on it.
 */
export interface DoubtResult extends MessageBase {
  readonly type: 'doubtResult';
  /** The requester's incarnation. */
  readonly asker: number;
  readonly boot: number;
  readonly index: number;
}

/** Any Raft message. */
export type RaftMessage =
  | PreVote
  | PreVoteResult
  | RequestVote
  | Vote
  | AppendEntries
  | AppendEntriesResult
  | InstallSnapshot
  | InstallSnapshotResult
  | ReadIndex
  | ReadIndexResult
  | TimeoutNow
  | InDoubt
  | DoubtResult;
