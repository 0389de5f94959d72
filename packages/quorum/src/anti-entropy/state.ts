/** The state of anti-entropy and of tombstone garbage collection. */

import type { NodeId } from '@dsys/transport';
import type { GcPhase, KeyDigest } from '../message.ts';
import type { RequestId } from '../records/record.ts';
import type { GcState } from '../storage/disk-record.ts';

/** The fields that `anti-entropy/` adds to the state. */
export interface AntiEntropyFields {
  // Merkle tree exchange
  /** Time of the next exchange. */
  antiEntropyAt: number;
  /** The peer of the last exchange. Peers are chosen round-robin. */
  antiEntropyPeerIndex: number;
  /** While the tree is being rebuilt: the next shard to add, and when. */
  reindex: { readonly shard: number; readonly at: number } | null;

  // Tombstone garbage collection
  /** This node's keys that are tombstones. */
  readonly tombstones: Set<string>;
  /** The fences and version floors that replace the collected tombstones. */
  gcState: GcState;
  /** Time of the next round. */
  tombstoneGcAt: number;
  /** The round in progress, or null. */
  gcRound: GcRound | null;
}

/** A tombstone collection that this node coordinates. Immutable. */
export interface GcRound {
  readonly number: number;
  readonly step: GcPhase;
  /** The keys to which all responders so far have agreed. */
  readonly keys: readonly KeyDigest[];
  /** The last request ID that each responder had issued. */
  readonly heard: ReadonlyMap<NodeId, RequestId>;
  /** Deadline of this phase. */
  readonly at: number;
}
