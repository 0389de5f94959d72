/** The state of coordinators, replicas and the failure detector. */

import type { Ref } from '@dsys/core';
import type { NodeId } from '@dsys/transport';
import type { KeyRecord } from '../records/record.ts';
import type { Dot } from '../records/version-vector.ts';
import type { ReplicaHistory } from '../storage/disk-record.ts';
import type { FailureReason } from '../types.ts';
import type { Link } from './flow-control.ts';
import type { Listing } from './listing.ts';

/** The fields that `replication/` adds to the state. */
export interface ReplicationFields {
  // Coordinator
  /** The last request number that was issued. Each phase of a request gets a new one. */
  lastRequestNumber: number;
  /** The highest `probe` of any request. */
  lastProbe: number;
  /** Key listings in progress, by request number. */
  readonly listings: Map<number, Listing>;
  /** The flow control state for each peer. */
  readonly links: Map<NodeId, Link>;

  // Replica
  /** This replica's actor ID changes and lost writes. */
  history: ReplicaHistory;
  /** Time of the next hinted-handoff attempt. */
  handoffAt: number;

  // Failure detector
  /** The suspected nodes that let a heartbeat time out. */
  readonly down: Set<NodeId>;
  /** When the oldest unanswered heartbeat was sent to each peer. */
  readonly unansweredSince: Map<NodeId, number>;
  /** Time of the next heartbeats. */
  heartbeatAt: number;
  /** Interval between heartbeats before the first epoch. It doubles up to the request timeout. */
  heartbeatIntervalMs: number;
}

/** A client request or a hinted handoff in progress. Immutable. */
export interface Request {
  /** Null once the client has its response. The request then still waits for the remaining replicas. */
  readonly ref: Ref | null;
  readonly kind: 'get' | 'put' | 'handOff';
  readonly key: string;
  readonly phase: 'reading' | 'updating' | 'storing';
  /** The nodes to which this phase was sent. */
  readonly to: readonly NodeId[];
  /** Quorum size: R, W or `MAJORITY`. */
  readonly needed: number;
  /** Whether the client allows a sloppy quorum. */
  readonly standIns: boolean;
  /** The responses in this phase. */
  readonly heard: Responses;
  /** Lower bound for the version of a `linearizable` write, which must also supersede garbage-collected tombstones. */
  readonly above: number;
  readonly value: Uint8Array | null;
  /** The versions that the client has read, and that its write replaces. */
  readonly context: readonly Dot[];
  /**
   * The record being replicated. In the `updating` phase of a CRDT, the merged record of the replicas that were read.
   */
  readonly record: KeyRecord | null;
  /** The next deadline: first the midpoint of the request timeout, then its end. */
  readonly at: number;
  /** Whether the first half of the timeout has passed. */
  readonly isLate: boolean;
  /** Number of times that the deadline of this phase was postponed for a slow link. */
  readonly postponements: number;
  /** The request number of the probe that was sent instead of a second copy, or 0. */
  readonly probe: number;
  /** For each fallback node at the end of `to`, the replica that it stores a hint for. */
  readonly covered: readonly NodeId[];
  /** The nodes that have refused to store the record in this phase. */
  readonly refused: readonly NodeId[];
  /** The reason for the latest refusal. */
  readonly reason: FailureReason | null;
  /** Whether an earlier phase may have stored the write. */
  readonly mayBeStored: boolean;
  /** Whether this hint is the last of its batch. */
  readonly endsBatch: boolean;
}

/** The nodes that have responded, each with its record. For about three entries, a list is faster than a map. */
export type Responses = readonly (readonly [NodeId, KeyRecord | null])[];
