/** The words of the fixed-leader log. */
import type { Entry, Identity, Output, Ref } from '@dsys/core';
import type { SnapshotHead } from '@dsys/core/snapshots';
import type { NodeId } from '@dsys/transport';

/** The same on all nodes, but for `incarnation`. */
export interface FixedLeaderOptions {
  readonly cluster: string;
  readonly nodes: readonly NodeId[];
  readonly leader: NodeId;
  readonly incarnation?: number;
  /** Entries between two snapshots. Default 10,000. */
  readonly snapshotAfter?: number;
}

/** `timeMs` is by the leader's clock and never falls, so client sessions expire by it. */
export type LogEntry = Entry & { readonly timeMs: number };
export type Snapshot = SnapshotHead & { readonly timeMs: number };

export type Message = Readonly<
  | { type: 'append'; decidedIndex: number; entries: readonly LogEntry[] }
  | { type: 'chunk'; snapshot: Snapshot; offset: number; bytes: Uint8Array }
  /** The follower's disk has the log up to `index`, and so much of the snapshot up to `snapshotIndex`. */
  | { type: 'stored'; index: number; snapshotIndex: number; offset: number }
>;

/** `base` takes the place of all records before it: whose disk it is, and where the log begins. */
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
