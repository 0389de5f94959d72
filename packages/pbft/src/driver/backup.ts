/**
 * Takes a backup of a running replica. `docs/decisions/0078-pbft-backups.md` has the reasons for its contents and its
 * steps.
 */
import { backUpLog, type CallOptions, type Clock, type Driver, systemClock } from '@dsys/core/driver';
import type { SnapshotStore } from '@dsys/wal';
import { checkpointText } from '../authentication/statement.ts';
import { servedCheckpoint } from '../checkpoints/checkpoints.ts';
import type { PbftCore } from '../core.ts';
import { isSigned } from '../message.ts';
import type { CheckpointId } from '../reconfiguration/types.ts';
import type { PbftTypes } from '../types.ts';
import { encodeBackupHead, snapshotOf } from './backup-file.ts';
import { BackupTarget } from './backup-target.ts';
import type { EpochAuthenticator } from './epoch-authenticator.ts';

/** A backup that is ready to read, or the reason why there is none. */
export type BackupResult =
  | {
      readonly outcome: 'backed-up';
      readonly checkpoint: CheckpointId;
      readonly byteLength: number;
      /** The backup file. Read errors are thrown, so a stream that ends normally is complete. */
      readonly bytes: AsyncIterable<Uint8Array>;
    }
  /** The cluster has not executed anything yet. */
  | { readonly outcome: 'no-snapshot' }
  /** The call was aborted, the node has stopped, or no quorum confirmed a recent checkpoint in time. */
  | { readonly outcome: 'unknown' };

/** The parts of a node that a backup needs. */
export interface BackupParts {
  readonly driver: Driver<PbftTypes>;
  readonly guard: EpochAuthenticator;
  readonly snapshots: Pick<SnapshotStore, 'read'>;
  readonly clock: Clock | undefined;
}

/** Number of `resendMs` intervals for which a backup waits for its checkpoint: ten minutes by default. */
const MAX_INTERVALS = 2_000;

/** Waits for a stable checkpoint that includes every acknowledged request, and streams its snapshot. */
export async function backUp(parts: BackupParts, { signal }: CallOptions): Promise<BackupResult> {
  const { driver, guard } = parts;
  const { state } = driver.core as PbftCore;
  let target = new BackupTarget(state);
  if (target.sequence === 0) return { outcome: 'no-snapshot' };

  const stopObserving = guard.observe((from, message) => target.observe(from, message));
  const clock = parts.clock ?? systemClock();
  try {
    for (let i = 0; i < MAX_INTERVALS && !signal?.aborted && driver.status().state === 'running'; i++) {
      if (target.isOutdated) target = new BackupTarget(state);
      const { sequence, isConfirmed } = target;
      const isIncluded = (servedCheckpoint(state)?.sequence ?? -1) >= sequence;
      if (isConfirmed && isIncluded) return await stream(parts);
      driver.tell({ type: 'queryVersions' });
      if (!isIncluded) driver.tell({ type: 'requestCheckpoint', sequence });
      await new Promise<void>((resolve) => clock.wakeAfter(state.settings.resendMs, resolve));
    }
    return { outcome: 'unknown' };
  } finally {
    stopObserving();
    if (parts.clock === undefined) clock.close?.();
  }
}

async function stream({ driver, guard, snapshots }: BackupParts): Promise<BackupResult> {
  const { baseSnapshot, transitions } = (driver.core as PbftCore).state;
  const { cluster, key } = guard.current();
  const { signatures: stored, ...checkpoint } = baseSnapshot!.stable;
  const signatures = stored.map(({ replica, signature }) => ({
    replica,
    signature: isSigned(signature) ? signature : key.sign(checkpointText(cluster, checkpoint, replica)),
  }));
  const head = {
    cluster: cluster.name,
    history: transitions,
    stable: { ...checkpoint, signatures },
    checksum: baseSnapshot!.checksum,
  };
  const snapshot = snapshotOf(head, baseSnapshot!.name);

  // The snapshot exists already, so the shared code has nothing to wait for.
  const read = async () => ({ outcome: 'readable', index: snapshot.index }) as const;
  const node = { read, takeSnapshot: () => undefined, on: () => () => undefined };
  const headOf = () => encodeBackupHead(head);
  const { ended, clock } = driver;
  const backup = await backUpLog({ node, newest: () => snapshot, snapshots, headOf, ended, clock }, {});
  if (backup.outcome !== 'backed-up') return { outcome: 'unknown' };
  return { outcome: 'backed-up', checkpoint, byteLength: backup.byteLength, bytes: backup.bytes };
}
