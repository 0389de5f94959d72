/** The state for batching, request quotas and the delivery of results. */

import type { Ref } from '@dsys/core';
import type { Request, Vouch } from '../message.ts';

/**
 * The fields that `ordering/` adds to the state.
 *
 * @internal
 */
export interface OrderingFields {
  // Admission and batching
  /** Quota usage per source replica, and per client within each source. */
  quotaUsage: Map<string, QuotaUsage>;
  /** Digests of the requests that the primary has yet to propose. */
  proposalQueue: string[];
  /** Time before which a partial batch waits for the slots in flight. Null if it need not wait. */
  partialBatchAt: number | null;
  /** The highest timestamp of each client that was executed since this start. */
  lastTimestamps: Map<string, number>;
  /** Number of replays accepted from each replica in the current `resendMs` interval. */
  replayCounts: number[];

  // Execution
  /** The last slot that the state machine has finished. It trails `lastExecuted`. */
  lastApplied: number;
  /** The last entry index that a durable state machine had applied before this start. */
  readonly appliedIndexAtStart: number;
  /** Callers that wait for the result of an entry, by entry index. */
  callersByIndex: Map<number, readonly Caller[]>;

  // Results for requests that arrive after their execution
  /** Recently executed requests by digest, oldest first. */
  recentRequests: Map<string, { readonly index: number; readonly executedAt: number }>;
  /** Their results by entry index, or null until the state machine returns them. */
  recentResults: Map<number, Uint8Array | null>;
  /** Total size of `recentResults`. */
  recentBytes: number;
}

/** A pending request. */
export interface PendingRequest {
  readonly digest: string;
  readonly request: Request;
  /** Index of the replica that the request came from. */
  readonly source: number;
  /** The local callers that wait for the result. */
  readonly refs: readonly Caller[];
  /** Whether this replica has verified the client's signature. If not, it has accepted the request for its vouches. */
  readonly isVerified: boolean;
  /** At most one per replica. */
  readonly vouches: readonly Vouch[];
  readonly arrivedAt: number;
  /** Time of the next retransmission, and the pause after it. */
  readonly resendAt: number;
  readonly resendMs: number;
  /** Time at which the request is dropped unless f + 1 replicas vouch for it. Null until it is first retransmitted. */
  readonly expiresAt: number | null;
  /** Time at which f + 1 vouches were first sent to the current primary. Until then, the request has no deadline. */
  readonly relayedAt: number | null;
}

/** A local caller that waits for a request: a call, or one position in the call for a bundle. */
export type Caller = Ref | { readonly ref: Ref; readonly position: number };

/** Quota usage: a number of pending requests and the size of their operations. */
export interface QuotaUsage {
  readonly requests: number;
  readonly bytes: number;
}
