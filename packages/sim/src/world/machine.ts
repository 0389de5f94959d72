import type { Entry } from '@dsys/core';

/**
 * A synchronous state machine for simulation. A crash discards it, and the node rebuilds it from its snapshot and log,
 * unless the system sets `isMachineDurable`.
 */
export interface Machine {
  /** Applies the entries and returns one result per entry. */
  apply(entries: readonly Entry[]): Uint8Array[];
  /** Serializes the complete state. */
  snapshot(): Uint8Array;
  /** Replaces the state with a snapshot. */
  restore(bytes: Uint8Array): void;
  /** Returns an independent copy. */
  clone(): Machine;
  /** Returns a string that is equal only for equal states. */
  fingerprint(): string;
}

/** Returns a stateless machine with empty results, for protocols that apply no entries. */
export const noMachine = (): Machine => ({
  apply: (entries) => entries.map(() => new Uint8Array(0)),
  snapshot: () => new Uint8Array(0),
  restore: () => undefined,
  clone: noMachine,
  fingerprint: () => '',
});
