/** The records of a node's disk. `recover` plays them in order: a later one takes the place of an earlier one. */
import type { Identity } from '@dsys/core';
import type { NodeId } from '@dsys/transport';
import type { RingPlan } from './cluster.js';
import type { Fence } from './message.js';
import type { KeyRecord } from './record.js';
import type { Rings } from './ring-transition.js';

/** How far a node can trust its disk. Replaced as a whole, never changed. */
export interface ReplicaHistory {
  /** The start of the disk in which the node took its name in versions, and how often it found that name used already. */
  readonly life: number;
  readonly losses: number;
  /** The node has forgotten writes once: it doesn't count in linearizable ranges any more. */
  readonly hasForgotten: boolean;
}

/** The traces of deleted keys that the node has forgotten. Replaced as a whole, never changed. */
export interface GcState {
  /** No write that the node takes has a count up to this one: it may have given it out for a forgotten key. */
  readonly floor: number;
  /** The same for the stamps of linearizable writes. */
  readonly stampFloor: number;
  /** In the order of their ids. */
  readonly fences: readonly Fence[];
}

/** One record on a node's disk, and the version of its bytes. Default: 1. */
export type QuorumRecord = { readonly version?: number } & (
  | {
      /** Says whose disk it is. It can't go on with another `mark`, which stands for copies and ranges. */
      readonly type: 'identity';
      readonly identity: Identity;
      readonly mark: bigint;
      readonly memory: ReplicaHistory;
    }
  /** The record of a key: the node's own, or one that it keeps for `home`. */
  | { readonly type: 'keep'; readonly home: NodeId | null; readonly key: string; readonly record: KeyRecord }
  /** `home` has the record that was kept for it. */
  | { readonly type: 'drop'; readonly home: NodeId; readonly key: string }
  /** The node has forgotten a deleted key of its own. */
  | { readonly type: 'forget'; readonly key: string }
  | { readonly type: 'collected'; readonly collected: GcState }
  | { readonly type: 'rings'; readonly rings: Rings<RingPlan> }
);

export const NOTHING_COLLECTED: GcState = { floor: 0, stampFloor: 0, fences: [] };
