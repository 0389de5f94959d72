/** The leader's volatile state: its followers' progress, its heartbeat rounds and its pending proposals. */
import type { Contact, Ref } from '@dsys/core';
import type { PeerProgress } from '@dsys/core/snapshots';
import type { NodeId } from '@dsys/transport';
import type { Ballot } from '../../ballot.ts';
import type { Change } from '../membership/membership-change.ts';
import type { LogSnapshot } from '../replication/entry.ts';
import type { Question } from '../replication/reads.ts';

/** The leader's fields that a candidate or a former leader also needs. */
export interface LeaderFields {
  /** When a leader next sends heartbeats, or a candidate resends `prepare`. */
  heartbeatAt: number;
  /** The pending leadership transfer and its deadline. `round` is the heartbeat round that the target must acknowledge. */
  transfer: { readonly ref: Ref; readonly to: NodeId; readonly until: number; readonly round: number } | null;
  /** Pending commands, sorted by slot. After a step-down, they resolve with `unknown` at `proposalTimeoutAt`. */
  pendingProposals: Waiting[];
  proposalTimeoutAt: number | null;
}

/**
 * State that only a leader has.
 *
 * @internal
 */
export interface Leading {
  readonly peers: Map<NodeId, Peer>;
  /** An earlier leader may have chosen any slot up to this one, so reads wait until these slots are chosen. */
  readonly recoveredIndex: number;
  /** The log's timestamp and the local clock when this leader was elected. */
  readonly clock: { readonly timeMs: number; readonly at: number };
  /** The node's `diskBackoffMs` when it was elected. */
  readonly electedBackoffMs: number;
  /** When to send a heartbeat that announces the chosen index, in ms, or `null` if none is needed. */
  announceAt: number | null;
  /** Since when slots have been pending without one being chosen, in ms, or `null` if none are pending. */
  stuckSince: number | null;
  /** The current heartbeat round. */
  round: number;
  /** The latest round that a quorum has acknowledged. */
  quorumRound: number;
  /** Start times of the rounds that no quorum has acknowledged yet. */
  rounds: readonly { readonly round: number; readonly since: number }[];
  /** Start time of the round that granted the lease, or `null` if there is no lease. */
  leaseSince: number | null;
  /** Pending read-index requests, oldest first. A node's requests are from one boot, and its list is never empty. */
  questions: ReadonlyMap<NodeId, readonly Question[]>;
  /**
   * The slot of a reconfiguration recovered from an earlier leader. That leader may have continued with the new
   * members, which have not promised this ballot. This leader therefore proposes nothing after the slot, and reruns
   * phase 1 once it is chosen.
   */
  readonly stopIndex: number | null;
  /** This leader's unchosen reconfiguration entry, and the last slot before it takes effect. */
  proposed: { readonly index: number; readonly lastIndex: number } | null;
  /** The pending membership change. */
  change: Change | null;
  /** Whether `settleMembers` may have work to do. */
  isSettling: boolean;
}

/**
 * The leader's replication state for one member.
 *
 * @internal
 */
export interface Peer extends PeerProgress<LogSnapshot>, Contact {
  /** The next slot to be sent to it. */
  nextIndex: number;
  /** The first slot sent since the member last reported a gap. */
  fedFrom: number;
  /** All slots up to this one are durable on the member. */
  matchIndex: number;
  /** The member's disk generation, or 0 before its first response. */
  disk: number;
  readonly address: string;
  /** The highest format version that the member reads, or 0 before its first response. */
  reads: number;
  /** The first slot of the latest configuration that the member has persisted as being in effect. */
  inForce: number;
  /** When the member was removed. Replication continues until it learns of the removal. */
  leavingSince: number | null;
  /** The latest heartbeat round that the member acknowledged. */
  ackedRound: number;
  heardAt: number;
  /** The round in which missing slots were last resent. Gap reports from earlier rounds are ignored. */
  resentRound: number;
}

/**
 * A caller that waits for the result of its command.
 *
 * @internal
 */
export interface Waiting {
  readonly index: number;
  readonly origin: Ballot;
  readonly ref: Ref;
}
