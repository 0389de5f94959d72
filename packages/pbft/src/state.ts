/**
 * The state of a replica. This file has the state in the paper (Castro and Liskov, OSDI 1999, §4.2 to §4.4). The
 * `state.ts` of each folder declares the fields that its concern adds.
 */

import type { NodeId } from '@dsys/transport';
import type { Position } from '@dsys/wal';
import type { AuthenticationFields } from './authentication/state.ts';
import type { BundleFields } from './bundles/state.ts';
import type { CheckpointFields } from './checkpoints/state.ts';
import { type Cluster, primaryOf } from './cluster.ts';
import type { Certificate, Checkpoint, NewView, Request, StableCheckpoint, ViewChange, Vote } from './message.ts';
import type { Settings } from './options.ts';
import type { OrderingFields, PendingRequest } from './ordering/state.ts';
import type { ReconfigurationFields } from './reconfiguration/state.ts';
import type { StorageFields } from './storage/state.ts';
import type { ViewChangeFields } from './view-change/state.ts';

/**
 * A replica's state, in one flat object for speed. Its slots, maps and mutable arrays are modified in
 * place and never shared between states. Everything else is immutable.
 *
 * @internal
 */
export interface PbftState
  extends OrderingFields,
    ViewChangeFields,
    CheckpointFields,
    StorageFields,
    ReconfigurationFields,
    BundleFields,
    AuthenticationFields {
  readonly id: NodeId;
  /** This replica's index in the cluster: `i` in the paper. */
  replica: number;
  /** The replicas, `f` and the quorum size in the current epoch. A quorum is 2f + 1 of 3f + 1 replicas. */
  cluster: Cluster;
  /** All replicas but this one. */
  peers: readonly NodeId[];
  readonly settings: Settings;

  // Normal case (§4.2)
  /** The current view or, while `isActive` is false, the view that the replica is waiting for. */
  view: number;
  /** False during a view change. */
  isActive: boolean;
  /** The message log, by sequence number. Some slots below the low watermark are retained for lagging replicas. */
  slots: Map<number, Slot>;
  /** The next sequence number that this replica assigns when it is the primary. */
  nextSequence: number;
  /** The last slot that was passed to the state machine. */
  lastExecuted: number;
  /** The requests that are not executed yet, by digest, oldest first. */
  pendingRequests: Map<string, PendingRequest>;

  // Checkpoints (§4.3)
  /** The last stable checkpoint, with its proof. Its sequence number is the low watermark. */
  stableCheckpoint: StableCheckpoint | null;
  /** The CHECKPOINT messages for later checkpoints, by sequence number and replica. */
  checkpointVotes: Map<number, (Checkpoint | null)[]>;

  // View changes (§4.4)
  /** The deadline of the view change timer, or null if it is not running. */
  viewChangeAt: number | null;
  /** The latest VIEW-CHANGE of each replica. */
  viewChanges: (ViewChange | null)[];
  /** The NEW-VIEW of the last view entered, kept for retransmission. Null in view 0. */
  newView: NewView | null;
}

/** The logged messages for one sequence number. */
export interface Slot {
  readonly sequence: number;
  /** The PRE-PREPARE that was accepted in the highest view, and whether it is on disk. */
  proposal: Vote | null;
  isProposalDurable: boolean;
  /** Each replica's first vote in the highest view in which it voted, by replica index. */
  prepares: (Vote | null)[];
  commits: (Vote | null)[];
  /** The certificate of the highest view in which the slot was prepared here, and whether it is on disk. */
  prepared: Certificate | null;
  isPreparedDurable: boolean;
  /** The quorum of COMMITs that has committed the slot. */
  decided: Certificate | null;
  bodies: readonly Body[];
  /** A lower bound on the log positions of the slot's records, or null if it has none. */
  since: Position | null;
}

/** A batch that was received for a slot, and whether it is in a durable record. */
export interface Body {
  readonly digest: string;
  readonly batch: readonly Request[];
  readonly isDurable: boolean;
}

/** The low watermark, `h` in the paper. The window of slots that can be voted on starts after it. */
export const lowWatermark = ({ stableCheckpoint }: PbftState): number => stableCheckpoint?.sequence ?? 0;

/** Whether a sequence number is between the low and high watermarks (§4.3). */
export const isInWindow = (s: PbftState, sequence: number): boolean =>
  sequence > lowWatermark(s) && sequence <= lowWatermark(s) + s.cluster.windowSlots;

export const isPrimary = ({ cluster, view, replica }: PbftState): boolean => primaryOf(cluster, view) === replica;

/** Whether the replica may vote: no view change is in progress, and voting is not disabled. */
export const mayVote = ({ isActive, abstainReason }: PbftState): boolean => isActive && abstainReason === null;

export const peersOf = ({ peers }: PbftState): readonly NodeId[] => peers;

const noVote = (): Vote | null => null;

/** Returns a slot, creating it if necessary. The caller must have checked that the sequence number is in range. */
export function slotAt(s: PbftState, sequence: number): Slot {
  let slot = s.slots.get(sequence);
  if (slot === undefined) {
    slot = {
      sequence,
      proposal: null,
      isProposalDurable: false,
      prepares: s.cluster.ids.map(noVote),
      commits: s.cluster.ids.map(noVote),
      prepared: null,
      isPreparedDurable: false,
      decided: null,
      bodies: [],
      since: null,
    };
    s.slots.set(sequence, slot);
  }
  return slot;
}
