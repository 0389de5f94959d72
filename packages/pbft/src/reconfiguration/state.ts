/** The state for epoch changes. An epoch is a period with one configuration. */

import type { Checkpoint } from '../message.ts';
import type { CheckedChange, CheckpointId, Transition } from './types.ts';

/**
 * The fields that `reconfiguration/` adds to the state.
 *
 * @internal
 */
export interface ReconfigurationFields {
  /** The transitions that have led to the current epoch. */
  transitions: readonly Transition[];
  /** True from an epoch change until the next `timeout` input. */
  isEpochNew: boolean;
  /** The executed change that ends this epoch, or null. Once it is set, `lastExecuted` is the final checkpoint. */
  pendingChange: CheckedChange | null;
  finalSnapshot: FinalSnapshot | null;
  /** The latest FINAL-CHECKPOINT of each replica. */
  finalCheckpoints: readonly (Checkpoint & { readonly change: CheckedChange })[];
}

/** The snapshot at the end of an epoch, once it is recorded in the log. */
export interface FinalSnapshot {
  readonly checkpoint: CheckpointId;
  readonly name: string;
  readonly checksum: string;
}
