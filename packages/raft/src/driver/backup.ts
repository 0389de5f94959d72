/** Online backup: a file with everything that was committed before the request. */
import { backUpLog, type CallOptions, type Clock, maskConfiguration, type ReadResult } from '@dsys/core/driver';
import type { SnapshotStore } from '@dsys/wal';
import type { Configuration } from '../membership/configuration.ts';
import { encodeBackupHead } from '../snapshots/backup.ts';
import type { SnapshotPoint } from '../snapshots/snapshot-point.ts';
import type { RaftState } from '../state.ts';
import type { RaftNode } from './raft-node.ts';

/** The result of {@link RaftNode.backup}: a readable backup, or the reason why there is none. */
export type BackupResult =
  | {
      readonly outcome: 'backed-up';
      /** The backup contains all entries up to this index. */
      readonly index: number;
      readonly members: Configuration;
      readonly byteLength: number;
      /** The backup file, for `openBackup`. Read errors are thrown, so a stream that ends normally is complete. */
      readonly bytes: AsyncIterable<Uint8Array>;
    }
  /** The snapshot could not be written, because the disk is full or failing. Try another node. */
  | { readonly outcome: 'no-snapshot' }
  | Exclude<ReadResult, { outcome: 'readable' }>;

/** The parts of a node that a backup needs. */
export interface BackupParts {
  readonly node: Pick<RaftNode, 'read' | 'status' | 'takeSnapshot' | 'on'>;
  readonly state: () => RaftState;
  readonly snapshots: Pick<SnapshotStore, 'read'>;
  readonly onUnreadable: (name: string) => void;
  /** Resolves when the node has stopped. */
  readonly ended: Promise<void>;
  readonly clock: Clock;
}

/** Implements `RaftNode.backup`. */
export async function backUp({ state, ...parts }: BackupParts, options: CallOptions): Promise<BackupResult> {
  const newest = (): SnapshotPoint | null => state().snapshot;
  const headOf = (snapshot: SnapshotPoint): Uint8Array => encodeBackupHead(state().identity, snapshot);
  const backup = await backUpLog<SnapshotPoint>({ ...parts, newest, headOf }, options);
  if (backup.outcome !== 'backed-up') return backup;
  const { snapshot, ...file } = backup;
  return { ...file, index: snapshot.index, members: maskConfiguration(snapshot.configuration) };
}
