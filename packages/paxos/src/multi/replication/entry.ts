import type { Entry } from '@dsys/core';
import type { SnapshotHead } from '@dsys/core/snapshots';
import type { Ballot } from '../../ballot.ts';
import type { ConfigurationEpoch } from '../membership/configuration.ts';

/** A log entry: this node's latest vote in a slot. Immutable. */
export interface SlotEntry extends Entry {
  /** The slot, from 1. */
  readonly index: number;
  /** The ballot of the vote. */
  readonly ballot: Ballot;
  /**
   * The ballot in which the value was first proposed. Recovery preserves it, so the original leader can distinguish its
   * own command from an identical one.
   */
  readonly origin: Ballot;
  /**
   * A `noop` fills a gap in the log, and `members` is a reconfiguration entry. Neither is passed to the state machine.
   */
  readonly kind: 'command' | 'noop' | 'members';
  /**
   * The proposer's timestamp in milliseconds. It can be lower than the previous slot's, because slots are recovered
   * independently.
   */
  readonly timeMs: number;
}

/** Metadata of a snapshot that covers all slots up to `index`. */
export interface LogSnapshot extends SnapshotHead {
  /** The highest timestamp in the covered slots, in milliseconds. */
  readonly timeMs: number;
  /** The configurations for later slots that were chosen up to `index`. */
  readonly eras: readonly ConfigurationEpoch[];
}

/** Overhead counted per slot, so that size limits also bound empty commands. */
export const SLOT_OVERHEAD_BYTES = 32;

/** The size of an entry as counted by all limits. */
export const sizeOf = ({ bytes }: SlotEntry): number => bytes.length + SLOT_OVERHEAD_BYTES;
