/** Protocol types of the fixed-leader log. */
import type { Entry, Identity, Output, Ref } from '@dsys/core';
import type { SnapshotHead } from '@dsys/core/snapshots';
import type { NodeId } from '@dsys/transport';

/** Identical on all nodes, except for `incarnation`. */
export interface FixedLeaderOptions {
  readonly cluster: string;
  readonly nodes: readonly NodeId[];
  readonly leader: NodeId;
  readonly incarnation?: number;
  /** Entries between two snapshots. Default 10,000. */
  readonly snapshotAfter?: number;
}

/** `timeMs` is the leader's time and never decreases. Client sessions expire by it. */
export type LogEntry = Entry & { readonly timeMs: number };
export type Snapshot = SnapshotHead & { readonly timeMs: number };

export type Message = Readonly<
  | { type: 'append'; decidedIndex: number; entries: readonly LogEntry[] }
  | { type: 'chunk'; snapshot: Snapshot; offset: number; bytes: Uint8Array }
  /** The follower has stored the log up to `index`, and `offset` bytes of the snapshot at `snapshotIndex`. */
  | { type: 'stored'; index: number; snapshotIndex: number; offset: number }
>;

/** `base` supersedes all earlier records. It identifies the disk's owner and the start of the log. */
export type LogRecord = Readonly<
  { type: 'base'; identity: Identity; snapshot: Snapshot | null } | { type: 'entry'; entry: LogEntry }
>;

export type FixedLeaderWords = {
  options: FixedLeaderOptions;
  message: Message;
  writes: readonly LogRecord[];
  answer: { outcome: 'not-leader'; hint: NodeId } | { outcome: 'busy' } | { outcome: 'readable'; index: number };
  event: never;
  input: Readonly<{ type: 'read'; ref: Ref } | { type: 'takeSnapshot' }>;
};
export type Outputs = Output<FixedLeaderWords>[];
