/** A backup of a cluster that runs: a file with everything that was committed when it was asked for. */
import { type AskOptions, backUpLog, type ReadResult } from '@dsys/core/driver';
import type { SnapshotStore } from '@dsys/wal';
import { encodeBackupHead } from '../backup.js';
import type { Configuration } from '../configuration.js';
import type { SnapshotPoint } from '../snapshot-point.js';
import type { RaftState } from '../state.js';
import type { RaftNode } from './raft-node.js';

/** A backup that can be read now, or why there is none. */
export type BackupResult =
  | {
      readonly outcome: 'backed-up';
      /** Everything up to this index is in it. */
      readonly index: number;
      readonly members: Configuration;
      readonly byteLength: number;
      /** The file, for `openBackup`. An error while it is read is thrown, so a stream that ends is whole. */
      readonly bytes: AsyncIterable<Uint8Array>;
    }
  /** The disk took no snapshot: it is full, or fails. Ask another node. */
  | { readonly outcome: 'no-snapshot' }
  | Exclude<ReadResult, { outcome: 'readable' }>;

/** The parts of a node that a backup needs. */
export interface BackupParts {
  readonly node: Pick<RaftNode, 'read' | 'takeSnapshot' | 'on'>;
  readonly state: () => RaftState;
  readonly snapshots: Pick<SnapshotStore, 'read'>;
  /** Resolves when the node steps nothing any more. */
  readonly ended: Promise<void>;
}

/** As `RaftNode.backup`. */
export async function backUp({ state, ...parts }: BackupParts, options: AskOptions): Promise<BackupResult> {
  const newest = (): SnapshotPoint | null => state().snapshot;
  const headOf = (snapshot: SnapshotPoint): Uint8Array => encodeBackupHead(state().identity, snapshot);
  const backup = await backUpLog<SnapshotPoint>({ ...parts, newest, headOf }, options);
  if (backup.outcome !== 'backed-up') return backup;
  const { snapshot, ...file } = backup;
  return { ...file, index: snapshot.index, members: snapshot.configuration };
}
