/** A node's part in the topology: what it stores, what it keeps in memory, and the messages that it exchanges. */

import type { Ref } from '@dsys/core';
import type { Ballot, Vote } from '@dsys/core/synod';
import type { NodeId } from '@dsys/transport';
import type { Placement } from '../configuration/cluster.ts';
import type { QuorumInput } from '../types.ts';
import type { Proposal } from './agreement.ts';
import type { Refill } from './pre-epoch-refill.ts';
import type { Disk, Epoch, Topology } from './topology.ts';
import type { Command } from './transition.ts';

/** The fields that `topology/` adds to the state. */
export interface TopologyFields {
  /** The configured incarnation, until an epoch assigns one to this disk. */
  incarnation: number;
  /** The ring and the prefixes from the configuration. */
  readonly initialPlacement: Placement;
  /** The epoch and the acceptor state that are on disk. */
  durableMembership: StoredTopology;
  /** The same, including changes that are not durable yet. */
  latestMembership: StoredTopology;
  readonly control: Control;
  /** When to poll the peers for their progress in a membership change. */
  pollAt: number;
  /** When to disconnect from former members. */
  forgetPeersAt: number | null;

  // Before the first epoch, members change by gossip (`pre-epoch-changes.ts`).
  /** The latest known stage of each node. */
  readonly peerStages: Map<NodeId, number>;
  /** Pending membership requests, each with the hash of the ring that it waits for. */
  readonly changeRequests: Map<Ref, bigint>;
  /** Membership requests that are queued until the current change finishes on this node. */
  readonly queuedChangeRequests: Extract<QuorumInput, { type: 'changeNodes' }>[];
  /** Member IDs of conflicting rings, by ring hash. */
  readonly conflictingRings: Map<bigint, readonly NodeId[]>;
  /** The highest `choice` (the number of operator decisions between conflicting rings) received from any peer. */
  highestChoice: number;
  /** Null unless the node is refilling a lost disk before the first epoch. */
  refill: Refill | null;
}

/**
 * The topology state in a node's log. Immutable.
 *
 * @internal
 */
export interface StoredTopology {
  /** The random ID of this disk. */
  readonly diskId: number;
  /** The latest known epoch, or null before the first. */
  readonly topology: Topology | null;
  /** The highest ballot that this node has promised for the next epoch. */
  readonly promised: Ballot | null;
  /** This node's last vote for the next epoch. */
  readonly vote: Vote<Topology> | null;
  /** Whether the node was removed or declared lost, or its disk was replaced. */
  readonly hasLeft: boolean;
}

/** A node's progress, which it also sends as its heartbeat. */
export interface Progress {
  readonly type: 'progress';
  /** The epoch that is in effect on the sender. */
  readonly base: Epoch;
  /** Whether the sender has finished its work for that epoch. */
  readonly isDone: boolean;
  /** Whether the sender has a key under the reserved prefix. */
  readonly isPrefixUsed: boolean;
  /** The sender's configured incarnation if its disk is waiting to be admitted, and otherwise 0. */
  readonly candidate: number;
  /** Before the first epoch: the first disk ID that the sender saw from the receiver, or 0. */
  readonly firstDiskId: number;
  /** Whether the sender requests the receiver's progress in return. */
  readonly asks: boolean;
}

/** The Paxos messages. `base` is the epoch before the one that is being decided. */
export type BallotMessage = { readonly base: Epoch; readonly ballot: Ballot } & (
  | { readonly type: 'prepare' }
  /** `disk` describes the sender's disk, for the first epoch. */
  | { readonly type: 'promise'; readonly vote: Vote<Topology> | null; readonly disk: Disk }
  | { readonly type: 'accept'; readonly value: Topology }
  | { readonly type: 'accepted' }
  /** The sender has promised a higher ballot, whose round is `round`. */
  | { readonly type: 'outbid'; readonly round: number }
);

/**
 * The messages by which nodes agree on the topology. They need format version 2.
 *
 * @internal
 */
export type TopologyMessage = Progress | BallotMessage | { readonly type: 'decided'; readonly topology: Topology };

/** A pending call of an operator. */
export interface OperatorRequest {
  readonly ref: Ref;
  readonly command: Extract<Command, { type: 'change' | 'addPrefix' }>;
}

/** A call that an epoch reflects. */
export interface RunningRequest extends OperatorRequest {
  /** The version of the requested ring, once it has reached the step `new` and can no longer be rolled back. */
  readonly version?: number;
}

/** A client request that waits until a node on an empty disk has learned whether its cluster is new. */
export type HeldRequest = Extract<QuorumInput, { type: 'get' | 'put' | 'list' }>;

/** A ballot in progress, with its purpose. */
export interface Attempt extends Proposal {
  /** Null if the ballot only completes an earlier one, or establishes the first epoch. */
  readonly command: Command | null;
  /** The operator's call that `command` belongs to, unless the value of an earlier ballot has replaced it. */
  readonly request: OperatorRequest | null;
  /** The disks of the acceptors that have promised. */
  readonly disks: readonly Disk[];
}

/** The topology state that a node loses on restart. */
export interface Control {
  /** The latest progress of each peer, with the ID of its disk. */
  readonly reports: Map<NodeId, Progress & { readonly diskId: number }>;
  /** Before the first epoch: the first disk ID seen from each peer. */
  readonly firstDiskIds: Map<NodeId, number>;
  attempt: Attempt | null;
  /** The highest round seen for the next epoch. */
  round: number;
  /** Number of this node's ballots for the next epoch that were outbid. */
  outbids: number;
  /** When to start a ballot or to repeat its messages, or null if there is nothing to propose. */
  proposeAt: number | null;
  /** Responses that wait until the acceptor state is durable. */
  responses: readonly { readonly to: NodeId; readonly message: BallotMessage }[];
  /** Calls that no epoch reflects yet. */
  requests: readonly OperatorRequest[];
  /** Calls that are decided, and wait for their change to finish. */
  running: readonly RunningRequest[];
  /** Whether the scan for this epoch has found a key under the reserved prefix. */
  isPrefixUsed: boolean;
  /** Whether the node started empty, and has not yet heard from a majority. See `first-epoch.ts`. */
  isUnconfirmed: boolean;
  /** The held client requests, or null if requests are served at once. */
  held: HeldRequest[] | null;
  /** When the held requests are served regardless. */
  releaseAt: number | null;
}

/** Returns the state after a start. */
export const initialControl = (): Control => ({
  reports: new Map(),
  firstDiskIds: new Map(),
  attempt: null,
  round: 0,
  outbids: 0,
  proposeAt: null,
  responses: [],
  requests: [],
  running: [],
  isPrefixUsed: false,
  isUnconfirmed: false,
  held: null,
  releaseAt: null,
});

/** Returns a copy that shares only immutable parts. */
export const cloneControl = (control: Control): Control => ({
  ...control,
  reports: new Map(control.reports),
  firstDiskIds: new Map(control.firstDiskIds),
  held: control.held && [...control.held],
});

/** Returns the epoch of a topology. Before the first epoch, it is 0. */
export const epochOf = (topology: Topology | null): Epoch => ({
  epoch: topology?.epoch ?? 0,
  forced: topology?.forced ?? 0,
});
