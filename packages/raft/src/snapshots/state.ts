/** The state of log compaction and snapshot transfer (Raft §7). */

import type { Receiving as ReceivingOf, Sending as SendingOf, SnapshotState } from '@dsys/core/snapshots';
import type { SnapshotPoint } from './snapshot-point.ts';

/** The fields of a node's state for snapshots. */
export interface SnapshotFields {
  /** The latest snapshot. The log's base is at or before its index. */
  snapshot: SnapshotPoint | null;
  /** @internal The snapshot that the state machine is writing. */
  taking: Omit<SnapshotPoint, 'bytes' | 'checksum'> | null;
  /** @internal The earliest time to retry after a failed snapshot, in ms. */
  snapshotRetryAt: number;
  /** @internal The latest attempt to replace an unreadable snapshot. */
  rewrite?: NonNullable<SnapshotState['rewrite']>;
  /** @internal A counter that makes snapshot names unique within a boot. */
  snapshotNumber: number;
  /** @internal Snapshots to remove once their successor is durable and no follower is receiving them. */
  outdated: readonly string[];

  /** @internal On a follower, the snapshot that is being received. */
  receiving: Receiving | null;
  /** @internal On the leader, the snapshot chunks that are being read from the storage. */
  chunkReads: readonly { readonly name: string; readonly offset: number }[];
}

/** @internal A snapshot that is being sent to a follower, one chunk at a time. */
export type Sending = SendingOf<SnapshotPoint>;

/** @internal A snapshot that is being received. */
export type Receiving = ReceivingOf<SnapshotPoint>;
