/**
 * Building blocks for taking, transferring and removing the snapshots of a replicated log. The functions are stateless:
 * they update plain fields in the protocol's core.
 *
 *     sender                                                        receiver
 *     startSending ─► readSnapshot ─► chunkRead ─── chunk ──────► receiveChunk ─► writeSnapshot
 *     continueSending ◄──────────────────────────── offset ─────── chunkWritten
 *                                                   null           the snapshot is complete and verified
 *
 * To use them in a protocol:
 *
 * - Give the core's state the fields of {@link SnapshotState}, {@link Receiver} and {@link Sender}, and give each
 *   peer's state the fields of {@link PeerProgress}.
 * - Call {@link takeSnapshot} to request a snapshot, and {@link snapshotTaken} on the input `snapshotted`. Then write a
 *   record that names `snapshot`. Call {@link removeOutdated} only once that record is durable.
 * - If a peer needs an entry that has been compacted, call {@link startSending}, and then {@link retrySending} on each
 *   heartbeat. Call {@link chunkRead} on the input `snapshotRead`, and {@link continueSending} on each of the peer's
 *   responses.
 * - Call {@link receiveChunk} for each incoming chunk, and {@link chunkWritten} on the input `snapshotWritten`. Both
 *   return the offset to respond with.
 * - Once a received snapshot is complete, call {@link compactLog} and write a record that names it. When that record is
 *   durable, acknowledge the entries that the snapshot covers and emit `install`.
 * - If senders may be Byzantine, verify snapshots with {@link sha256} and {@link startDigesting}.
 *
 * {@link sealBackupHead} and {@link openBackupFile} write and read backup files, whose snapshot comes from `backUpLog`
 * in `@dsys/core/driver`. Protocols without a log use {@link encodeBackupPart} and {@link readParts}.
 * {@link checkNewDisk} and {@link appendAll} restore either kind to the storage of a new cluster.
 *
 * @module
 */
export { type BackupFile, type BackupFormat, type ErrorFactory, openBackupFile, sealBackupHead } from './backup.ts';
export { addCompactionPoint } from './compaction-points.ts';
export { continueDigest, type Digest, type Digester, sha256, startDigesting } from './digest.ts';
export { type KeepOptions, retentionIndex, type TrimmableLog } from './log-limits.ts';
export { encodeBackupPart, type PartsFormat, readParts } from './parts.ts';
export {
  abortReceiving,
  type Chunk,
  chunkWritten,
  type Receiver,
  type Receiving,
  type ReceivingOptions,
  receiveChunk,
} from './receiving.ts';
export { appendAll, checkNewDisk } from './restore.ts';
export {
  type CoverableLog,
  compactLog,
  removeOutdated,
  type SnapshotState,
  snapshotName,
  snapshotTaken,
  takeSnapshot,
} from './retention.ts';
export {
  chunkRead,
  continueSending,
  type PeerProgress,
  retrySending,
  type Sender,
  type Sending,
  type SendingOptions,
  startSending,
} from './sending.ts';
export type { SnapshotHead, SnapshotOutputs } from './snapshot-head.ts';

// Internal exports, which are not a stable API.

export { DEFAULT_SNAPSHOT_AFTER_ENTRIES, isSnapshotDue, responsivePeers, snapshotThreshold } from './log-limits.ts';
export { supersedesSnapshot } from './retention.ts';
export { isFailedRead, requestRewrite } from './rewrite.ts';
