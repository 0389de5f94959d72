/**
 * The records that a node persists. Each write is a list of records, and `recover` replays them in order.
 *
 *     identity    the owner of the storage; written first and repeated by each compaction.
 *                 Two in a row mark the cluster UID in the preceding log as settled.
 *     hardState   term and vote (Figure 2, persistent state)
 *     truncate    removes the entries from this index on
 *     entries     consecutive entries that continue the log
 *     snapshot    a snapshot that was completely written before this record
 *     doubt       the start or end of corruption recovery; repeated by each compaction until the end
 */
import type { Identity } from '@dsys/core';
import type { NodeId } from '@dsys/transport';
import type { LogEntry } from '../replication/entry.ts';
import type { SnapshotPoint } from '../snapshots/snapshot-point.ts';

export type { Identity };

/** A record in the write-ahead log. `version` is its format version, which is 1 if absent. */
export type RaftRecord = { readonly version?: number } & (
  | { readonly type: 'identity'; readonly identity: Identity }
  | { readonly type: 'hardState'; readonly term: number; readonly votedFor: NodeId | null }
  | { readonly type: 'truncate'; readonly fromIndex: number }
  | { readonly type: 'entries'; readonly entries: readonly LogEntry[] }
  | { readonly type: 'snapshot'; readonly snapshot: SnapshotPoint }
  /** Marks corruption recovery. `keptIndex` is the last entry that survived, or `null` once the node is repaired. */
  | { readonly type: 'doubt'; readonly keptIndex: number | null }
);
