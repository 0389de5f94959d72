/**
 * A backup is the snapshot of a stable checkpoint, with the proof that a quorum has signed it. It can be verified with
 * the initial configuration alone, so the replica that made it need not be trusted.
 *
 *     envelope "pbft-bk": cluster name │ history │ stable checkpoint │ checksum
 *     the snapshot
 */
import { BrandedError, outOfRange, resolveOptions } from '@dsys/codec';
import * as f from '@dsys/codec/schema';
import {
  appendAll,
  type BackupFormat,
  checkNewDisk,
  openBackupFile,
  type SnapshotHead,
  sealBackupHead,
  sha256,
} from '@dsys/core/snapshots';
import type { NodeId } from '@dsys/transport';
import type { Storage } from '@dsys/wal';
import { isStable } from '../authentication/certificates.ts';
import { checkpointText } from '../authentication/statement.ts';
import { type Cluster, checkCluster, type PbftCluster } from '../cluster.ts';
import { CHECKSUM, STABLE } from '../codec/fields.ts';
import { MAX_CLUSTER_BYTES, MAX_EPOCH } from '../codec/limits.ts';
import { decodeAs, encodeAs, TRANSITION } from '../codec/reconfiguration.ts';
import { encodeRecords } from '../codec/records.ts';
import { checkHistory, InvalidHistory, isSignedBy } from '../keys/history.ts';
import type { StableCheckpoint } from '../message.ts';
import { endOf } from '../ordering/slots.ts';
import type { CheckpointId, Transition } from '../reconfiguration/types.ts';

/** A backup is corrupted or forged, or belongs to another cluster. */
export class WrongBackup extends BrandedError {
  protected static override readonly errorBrand: string = '@dsys/pbft WrongBackup';
  override readonly name: string = 'WrongBackup';
  /**
   * The backup failed verification against the cluster's configuration. Check that the configuration is the right one,
   * or use another replica's backup.
   */
  readonly code = 'pbft-wrong-backup';

  constructor(problem: string, options?: { readonly cause: unknown }) {
    super(`This is not a valid backup of the PBFT cluster: ${problem}.`, options);
  }
}

/** The header of a backup file. */
export interface BackupHead {
  readonly cluster: string;
  readonly history: readonly Transition[];
  readonly stable: StableCheckpoint;
  readonly checksum: string;
}

const HEAD = f.struct<BackupHead>({
  cluster: f.string(MAX_CLUSTER_BYTES),
  history: f.list(TRANSITION, { maxCount: MAX_EPOCH, minItemBytes: 32 }),
  stable: STABLE,
  checksum: CHECKSUM,
});

/** Describes the snapshot of a backup as the shared backup code expects it. */
export const snapshotOf = ({ stable, checksum }: BackupHead, name: string): SnapshotHead => ({
  name,
  index: endOf(stable.sequence),
  term: 1,
  bytes: stable.bytes,
  checksum,
});

const FORMAT: BackupFormat<BackupHead & { readonly snapshot: SnapshotHead }> = {
  kind: 'pbft-bk',
  version: 1,
  maxHeadBytes: 16 << 20,
  read(records) {
    if (records.length !== 1) return null;
    const head = decodeAs(HEAD, records[0]!.bytes);
    return { ...head, snapshot: snapshotOf(head, '') };
  },
  wrong: (problem, options) => new WrongBackup(problem, options),
};

export const encodeBackupHead = (head: BackupHead): Uint8Array => sealBackupHead(FORMAT, [encodeAs(HEAD, head)]);

/** A backup whose header has been verified. */
export interface PbftBackup {
  /** The state in the backup. To restore it, pass this as `restoredFrom` in a new cluster configuration. */
  readonly checkpoint: CheckpointId;
  /** The configuration at that checkpoint. */
  readonly configuration: Cluster;
  /** The snapshot. Iteration throws {@link WrongBackup} at the end if it is not the one that the quorum has signed. */
  readonly bytes: AsyncIterable<Uint8Array>;
}

/**
 * Verifies that a quorum of the cluster has signed the state in a backup. Read `bytes` to its end to verify the
 * snapshot too.
 *
 * @param chunks - The backup file.
 * @param cluster - The initial configuration of the cluster that was backed up.
 * @throws {@link WrongBackup} if the file is corrupted or forged, or belongs to another cluster.
 * @example
 * ```ts
 * import { createReadStream } from 'node:fs';
 * import type { PbftCluster } from '@dsys/pbft';
 * import { openBackup } from '@dsys/pbft/driver';
 *
 * declare const cluster: PbftCluster;
 * const { checkpoint, bytes } = await openBackup(createReadStream('monday.backup'), cluster);
 * for await (const _ of bytes);
 * console.log(`valid up to slot ${checkpoint.sequence}`);
 * ```
 */
export async function openBackup(chunks: AsyncIterable<Uint8Array>, cluster: PbftCluster): Promise<PbftBackup> {
  const initial = checkCluster(cluster);
  const { head, bytes } = await openBackupFile(chunks, FORMAT);
  if (head.cluster !== initial.name) throw new WrongBackup(`it belongs to cluster ${JSON.stringify(head.cluster)}`);

  const configuration = configurationOf(initial, head);
  const { signatures, ...checkpoint } = head.stable;
  const isSigned = signatures.every(
    ({ replica, signature }) =>
      replica < configuration.ids.length &&
      isSignedBy(configuration, replica, checkpointText(configuration, checkpoint, replica), signature),
  );
  if (!isSigned || !isStable(configuration, head.stable)) throw new WrongBackup('no quorum has signed its checkpoint');
  return { checkpoint, configuration, bytes: withDigest(bytes, checkpoint.digest) };
}

function configurationOf(initial: Cluster, { history }: BackupHead): Cluster {
  try {
    return checkHistory(initial, history).current;
  } catch (cause) {
    throw cause instanceof InvalidHistory ? new WrongBackup('no quorum has signed its history', { cause }) : cause;
  }
}

async function* withDigest(chunks: AsyncIterable<Uint8Array>, expected: string): AsyncIterable<Uint8Array> {
  let digest = sha256();
  for await (const chunk of chunks) {
    digest = digest.update(chunk);
    yield chunk;
  }
  if (digest.hex() !== expected) throw new WrongBackup('its snapshot does not have the signed digest');
}

/** Options of {@link restoreReplica}. */
export interface RestoreReplicaOptions {
  /** The new cluster. It needs a new name, and its `restoredFrom` must be the backup's `checkpoint`. */
  readonly cluster: PbftCluster;
  /** The replica that will own the storage. */
  readonly id: NodeId;
}

/**
 * Writes a backup to the empty storage of a new cluster's replica. Start the replica with `PbftNode.restart`. If this
 * function fails, discard the storage.
 *
 * @throws RangeError if the storage is not empty, or the new cluster does not match the backup.
 * @throws {@link WrongBackup} if the file is corrupted.
 * @example
 * ```ts
 * import { createReadStream } from 'node:fs';
 * import type { PbftCluster } from '@dsys/pbft';
 * import { restoreReplica } from '@dsys/pbft/driver';
 * import { openLog } from '@dsys/wal/file';
 *
 * declare const cluster: PbftCluster;
 * const storage = await openLog('data/acme');
 * await restoreReplica(storage, createReadStream('monday.backup'), { cluster, id: 'acme' });
 * await storage.close();
 * ```
 */
export async function restoreReplica(
  storage: Storage,
  chunks: AsyncIterable<Uint8Array>,
  options: RestoreReplicaOptions,
): Promise<void> {
  const { id, cluster } = resolveOptions('restoreReplica', options, { cluster: true, id: true });
  const { name, ids, mark, start } = checkCluster(cluster);
  if (!ids.includes(id)) throw outOfRange('id', `one of ${ids.join(', ')}`, id);

  const { head, bytes } = await openBackupFile(chunks, FORMAT);
  checkNewDisk(storage, { cluster: name, old: head.cluster });
  const { sequence, digest } = head.stable;
  if (start?.sequence !== sequence || start.digest !== digest || start.bytes !== head.stable.bytes) {
    throw outOfRange('restoredFrom', 'the checkpoint of the verified backup', start?.digest);
  }

  const snapshot = `restored-${sequence}`;
  const writer = await storage.snapshots.create(snapshot);
  for await (const chunk of withDigest(bytes, digest)) await writer.write(chunk);

  const { checksum } = await writer.finish();
  // Write the identity last, so that no replica can start from an incomplete restore.
  const records = encodeRecords([
    { type: 'stable', stable: start, name: snapshot, checksum },
    { type: 'identity', identity: { cluster: name, group: 0, id, incarnation: 1 }, mark },
  ]);
  await appendAll(storage, records);
}
