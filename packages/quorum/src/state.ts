/**
 * The state of a node. This file has the state in the Dynamo paper (DeCandia et al., SOSP 2007, §4). The `state.ts` of
 * each folder declares the fields that its concern adds.
 */

import type { Output, Random } from '@dsys/core';
import type { NodeId } from '@dsys/transport';
import { cloneTree, type Tree } from './anti-entropy/merkle-tree.ts';
import type { AntiEntropyFields } from './anti-entropy/state.ts';
import type { Placement } from './configuration/cluster.ts';
import type { Settings } from './configuration/options.ts';
import type { FormatVersionFields } from './format-version.ts';
import type { MessageBody } from './message.ts';
import type { RingPosition } from './rebalancing/ring-transition.ts';
import type { RebalancingFields } from './rebalancing/state.ts';
import type { ReplicationFields, Request } from './replication/state.ts';
import type { RecordTable } from './storage/record-table.ts';
import type { StorageFields } from './storage/state.ts';
import { cloneControl, type TopologyFields } from './topology/state.ts';
import type { QuorumTypes } from './types.ts';

/** A node's state, in one flat object for speed. Records and requests are immutable. */
export interface QuorumState
  extends ReplicationFields,
    AntiEntropyFields,
    StorageFields,
    TopologyFields,
    RebalancingFields,
    FormatVersionFields {
  readonly id: NodeId;
  readonly settings: Settings;
  /** Takes the place of `maxValueBytes` for values that are already stored, possibly under a higher limit. */
  readonly maxStoredValueBytes: number;
  /** The latest record of a peer that was too large to store. Only the driver reads it, to log the record. */
  lastOversized?: { readonly valueBytes: number };
  readonly random: Random;

  /** The ring, which gives each key its preference list (§4.2, §4.3). Requests may also use the next ring. */
  placement: Placement;
  /** All durable records: this node's own under its ID, and hints (§4.6) under the ID of their intended replica. */
  readonly tables: Map<NodeId, RecordTable>;
  /** The requests that this node coordinates (§4.5), by request number, in deadline order. */
  requests: Map<number, Request>;
  /** The hashes of this node's records, for anti-entropy (§4.7). */
  merkleTree: Tree;
  /** Nodes that let a request or a heartbeat time out, and have sent nothing since (§4.8). */
  readonly suspected: Set<NodeId>;
}

/**
 * The outputs of one step, before the `RingPosition` is added to their messages. Frequent messages are created with
 * that field (`at`) already set, because adding a property to an existing object is ten times slower.
 */
export type Outputs = Output<
  Omit<QuorumTypes, 'message'> & { message: MessageBody & { readonly at?: RingPosition } }
>[];

/** Returns a copy of the state that shares only immutable parts. */
export const cloneState = (s: QuorumState): QuorumState => ({
  ...s,
  random: { ...s.random },
  control: cloneControl(s.control),
  tables: new Map(Array.from(s.tables, ([home, table]) => [home, table.clone()])),
  merkleTree: cloneTree(s.merkleTree),
  tombstones: new Set(s.tombstones),
  pendingRecords: cloneEach(s.pendingRecords),
  queuedWrites: [...s.queuedWrites],
  writesInFlight: [...s.writesInFlight],
  deferredReplies: [...s.deferredReplies],
  requests: new Map(s.requests),
  listings: new Map(s.listings),
  suspected: new Set(s.suspected),
  down: new Set(s.down),
  unansweredSince: new Map(s.unansweredSince),
  links: new Map(Array.from(s.links, ([id, link]) => [id, { ...link, repairKeys: new Set(link.repairKeys) }])),
  peerStages: new Map(s.peerStages),
  versions: new Map(s.versions),
  changeRequests: new Map(s.changeRequests),
  queuedChangeRequests: [...s.queuedChangeRequests],
  conflictingRings: new Map(s.conflictingRings),
  refill: s.refill && { ...s.refill, unverified: cloneEach(s.refill.unverified) },
  rebalance: s.rebalance && { ...s.rebalance, tasks: [...s.rebalance.tasks], sent: new Map(s.rebalance.sent) },
});

const cloneEach = <A, B, T>(maps: ReadonlyMap<A, ReadonlyMap<B, T>>): Map<A, Map<B, T>> =>
  new Map(Array.from(maps, ([id, map]) => [id, new Map(map)]));
