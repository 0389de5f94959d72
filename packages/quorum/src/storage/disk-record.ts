/** The records of a node's log. Recovery replays them in order, and later records supersede earlier ones. */
import type { Identity } from '@dsys/core';
import type { NodeId } from '@dsys/transport';
import type { RingPlan } from '../configuration/cluster.ts';
import type { Fence } from '../message.ts';
import type { Rings } from '../rebalancing/ring-transition.ts';
import type { KeyRecord } from '../records/record.ts';
import type { StoredTopology } from '../topology/state.ts';

/** Records the data that a replica has lost. The replica's actor ID is derived from this record. Immutable. */
export interface ReplicaHistory {
  /** The boot number at which the node chose its actor ID. */
  readonly life: number;
  /** How often the node changed its actor ID because it found the ID already in use. */
  readonly losses: number;
  /** Whether the node has lost stored writes, and has not been refilled since. */
  readonly hasForgotten: boolean;
}

/** The state that remains after tombstones have been garbage-collected. Immutable. */
export interface GcState {
  /** New dots must have a higher count than this, because lower counts may have been used for a collected key. */
  readonly floor: number;
  /** New `linearizable` writes must have a higher timestamp count than this. */
  readonly stampFloor: number;
  /** Fences against old messages, sorted by node ID. */
  readonly fences: readonly Fence[];
}

/** One record of a node's log. `version` is its format version, 1 by default. */
export type QuorumRecord = { readonly version?: number } & (
  | {
      /** Identifies the owner of the log. `mark` is the hash of `n` and `prefixes`, which must match on restart. */
      readonly type: 'identity';
      readonly identity: Identity;
      readonly mark: bigint;
      readonly memory: ReplicaHistory;
    }
  /** Stores the record of a key: the node's own copy if `home` is null, or else a hint for that replica. */
  | { readonly type: 'keep'; readonly home: NodeId | null; readonly key: string; readonly record: KeyRecord }
  /** Removes a hint that was delivered to `home`. */
  | { readonly type: 'drop'; readonly home: NodeId; readonly key: string }
  /** Removes the node's own copy of a key. */
  | { readonly type: 'forget'; readonly key: string }
  | { readonly type: 'collected'; readonly collected: GcState }
  | { readonly type: 'rings'; readonly rings: Rings<RingPlan> }
  /** The latest epoch, and the node's votes for the next one. Once there is an epoch, it takes precedence over `rings`. */
  | { readonly type: 'topology'; readonly stored: StoredTopology }
);

/** The state of a node that has never collected a tombstone. */
export const NOTHING_COLLECTED: GcState = { floor: 0, stampFloor: 0, fences: [] };
