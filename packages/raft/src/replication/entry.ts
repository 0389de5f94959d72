import type { Entry } from '@dsys/core';

/** The kinds of entries. Only commands reach the state machine. */
export type EntryKind = 'command' | 'noop' | 'configuration' | 'version';

/** An entry of the Raft log. It is immutable, and shared between logs, messages and records. */
export interface LogEntry extends Entry {
  /** The position in the log, starting at 1. */
  readonly index: number;
  /** The term of the leader that appended it. */
  readonly term: number;
  /** What `bytes` contains. */
  readonly kind: EntryKind;
  /**
   * The log time, in ms. It never decreases, advances with the leader's monotonic clock, and is unrelated to the wall
   * clock. Client sessions expire by this time, so they expire identically on every node.
   */
  readonly timeMs: number;
  /** A command, an encoded {@link Configuration} or {@link Version}, or empty for a no-op. */
  readonly bytes: Uint8Array;
}
