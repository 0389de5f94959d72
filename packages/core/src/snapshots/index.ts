/**
 * Snapshots of a replicated log: taken, sent in chunks, received, and let go of. The functions here hold the rules; the state
 * stays plain data in the protocol's own core, which has the fields that they name.
 *
 *     sender                                                        receiver
 *     startSending ─► readSnapshot ─► chunkRead ─── chunk ──────► receiveChunk ─► writeSnapshot
 *     continueSending  ◄──────────────────────────────── offset ─────── chunkWritten
 *                                                    null           the whole is there, and is what the sender has
 *
 * A protocol uses them so:
 *
 * - Its state has `snapshot`, `outdated`, `taking`, `takeAgainAt` (`SnapshotState`), `receiving` (`Receiver`) and `chunkReads`
 *   (`Sender`); its state of each peer has `sending` and `matchIndex` (`PeerProgress`).
 * - `takeSnapshot` asks the state machine for one, and `snapshotTaken` follows the input `snapshotted`. The protocol then writes a
 *   record that names `snapshot`. Once that record is durable, and not before, it calls `removeOutdated`.
 * - Where a peer needs an entry that the log has no more, `startSending` begins, and `retrySending` is called with each heartbeat.
 *   `chunkRead` follows the input `snapshotRead` and says which peers get the chunk; `continueSending` follows their answers.
 * - `receiveChunk` follows a chunk, and `chunkWritten` the input `snapshotWritten`. Both give the offset to answer with.
 * - A snapshot that is whole takes the place of the log that it covers (`compactLog`), and a record names it. Once that
 *   is durable the protocol may acknowledge the entries that it covers, and says `install`.
 *
 * `sealBackupHead` and `openBackupFile` make a file of a snapshot, and read it again: `backUpLog` of `/driver` takes the snapshot. Protocols
 * without a log have `encodeBackupPart` and `readParts`: see `parts.ts`. `checkNewDisk` and `appendAll` make the disk of a new cluster from either.
 *
 * Where the sender may lie, both ends add SHA-256: see `digest.ts`.
 *
 * @module
 */
export { type BackupFile, type BackupFormat, type ErrorFactory, openBackupFile, sealBackupHead } from './backup.js';
export {
  coverLog,
  type Fed,
  giveUpReceiving,
  goOnDigesting,
  goOnSending,
  type Keeper,
  keptBehind,
  sealPart,
  takeChunk,
  type Wrong,
} from './deprecated.js';
export { continueDigest, type Digest, type Digester, sha256, startDigesting } from './digest.js';
export { encodeBackupPart, type PartsFormat, readParts } from './parts.js';
export {
  abortReceiving,
  type Chunk,
  chunkWritten,
  type Receiver,
  type Receiving,
  type ReceivingOptions,
  receiveChunk,
} from './receiving.js';
export { appendAll, checkNewDisk } from './restore.js';
export {
  type CoverableLog,
  compactLog,
  type KeepOptions,
  removeOutdated,
  retentionIndex,
  type SnapshotState,
  snapshotName,
  snapshotTaken,
  type TrimmableLog,
  takeSnapshot,
} from './retention.js';
export {
  chunkRead,
  continueSending,
  type PeerProgress,
  retrySending,
  type Sender,
  type Sending,
  type SendingOptions,
  startSending,
} from './sending.js';
export type { SnapshotHead, SnapshotOutputs } from './snapshot-head.js';
