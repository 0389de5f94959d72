/** The state of log replication (Raft §5.3), pending proposals and linearizable reads (Raft §8). */
import type { Ref } from '@dsys/core';
import type { NodeId } from '@dsys/transport';

/** The fields of a node's state for replication and reads. */
export interface ReplicationFields {
  /** @internal On a follower, the last index known to match the current leader's log. */
  matchedIndex: number;
  /** @internal On a follower, the last index acknowledged to the leader. */
  ackedIndex: number;
  /** @internal On a follower, the highest heartbeat round received. */
  receivedRound: number;
  /** @internal On a follower, the highest heartbeat round acknowledged. */
  ackedRound: number;
  /** @internal On a follower, when to report the entry size limit next, in ms. */
  sizeLimitReportAt: number;
  /** @internal On a follower, set while the leader's messages start beyond the end of the log. Only for health checks. */
  logGap: LogGap | null;

  /**
   * The last index passed to the state machine. It is between `appliedIndex` and `commitIndex`, and is durable on this
   * node.
   *
   * @internal
   */
  applyingIndex: number;
  /** @internal Proposals that were pending when this node lost leadership. Each times out at `until`. */
  orphanedProposals: (Waiting & { readonly until: number })[];

  /** @internal On a follower, the reads that are waiting for a read index, ordered by number. */
  pendingReads: { readonly ref: Ref; readonly number: number; readonly since: number }[];
  /** @internal Confirmed reads that are waiting for the state machine. */
  confirmedReads: { readonly ref: Ref; readonly index: number; readonly since: number }[];
  /** @internal The number of the latest read on this follower. */
  readNumber: number;
  /** @internal The last read that the latest ReadIndex request covers, or 0 if that request is not in flight. */
  requestedReadNumber: number;
  /** @internal When that request was sent, in ms. */
  readRequestedAt: number;
}

/** @internal Consecutive rejections of the same `prevLogIndex` in one term. */
export interface LogGap {
  readonly term: number;
  readonly prevLogIndex: number;
  /** The time of the latest rejection, in ms. */
  readonly rejectedAt: number;
  /** The time since the first rejection, without pauses. */
  readonly durationMs: number;
}

/** @internal A pending proposal. */
export interface Waiting {
  readonly index: number;
  readonly term: number;
  readonly ref: Ref;
}

/** @internal A follower's ReadIndex request. */
export interface Question {
  readonly from: NodeId;
  readonly incarnation: number;
  readonly boot: number;
  readonly number: number;
}

/**
 * A read that is waiting for a heartbeat round on the leader. It is either local (`ref`) or from a follower (`asked`).
 *
 * @internal
 */
export interface PendingRead {
  readonly ref: Ref | null;
  readonly asked: Question | null;
  /** The first round that starts after the request. A quorum must acknowledge this round or a later one. */
  readonly round: number;
  /** The read index, or `null` if no entry of this term was committed at the time of the request. */
  readonly index: number | null;
  readonly since: number;
}
