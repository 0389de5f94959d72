/** The state for suspicions and the adaptive view change timeout. */
import type { Suspicion } from '../message.ts';

/**
 * The fields that `view-change/` adds to the state.
 *
 * @internal
 */
export interface ViewChangeFields {
  /** The latest suspicion of each replica. */
  suspicions: (Suspicion | null)[];

  // The length of the timeout
  /** Number of view changes since a request was last executed. */
  viewChangeAttempts: number;
  /** Number of times that the timeout is doubled because of overload. */
  overloadDoublings: number;
  /** Time at which one of those doublings is undone. */
  overloadUntil: number | null;
  /** Duration of the slowest recent log write, in milliseconds. */
  writeLatencyMs: number;
  /** The longest recent wait for the verification of a frame, in milliseconds. Short waits are not reported. */
  verifyLatencyMs: number;

  // The primary's progress
  /** Time at which the current view was entered, or last executed a slot of its NEW-VIEW. */
  viewEnteredAt: number;
  /** Time at which a request was last executed in the current view. */
  executedAt: number | null;
  /** Time since which the next slot is known to be proposed in the current view. */
  proposedAt: number | null;
}
