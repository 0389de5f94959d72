/**
 * Snapshots of a replicated log: taken, sent in chunks, received, and let go of. The functions here hold the rules; the state
 * stays plain data in the protocol's own core, which has the fields that they name.
 *
 *     sender                                                        receiver
 *     startSending ─► readSnapshot ─► chunkRead ─── chunk ──────► takeChunk ─► writeSnapshot
 *     goOnSending  ◄──────────────────────────────── offset ─────── chunkWritten
 *                                                    null           the whole is there, and is what the sender has
 *
 * A protocol uses them so:
 *
 * - Its state has `snapshot`, `outdated`, `taking`, `takeAgainAt` (`Keeper`), `receiving` (`Receiver`) and `chunkReads`
 *   (`Sender`); its state of each peer has `sending` and `matchIndex` (`Fed`).
 * - `takeSnapshot` asks the state machine for one, and `snapshotTaken` follows the input `snapshotted`. The protocol then writes a
 *   record that names `snapshot`. Once that record is durable, and not before, it calls `removeOutdated`.
 * - Where a peer needs an entry that the log has no more, `startSending` begins, and `retrySending` is called with each heartbeat.
 *   `chunkRead` follows the input `snapshotRead` and says which peers get the chunk; `goOnSending` follows their answers.
 * - `takeChunk` follows a chunk, and `chunkWritten` the input `snapshotWritten`. Both give the offset to answer with.
 * - A snapshot that is whole takes the place of the log that it covers (`coverLog`), and a record names it. Once that
 *   is durable the protocol may acknowledge the entries that it covers, and says `install`.
 *
 * `sealBackupHead` and `openBackupFile` make a file of a snapshot, and read it again: `backUpLog` of `/driver` takes the snapshot. Protocols
 * without a log have `sealPart` and `readParts`: see `parts.ts`. `checkNewDisk` and `appendAll` make the disk of a new cluster from either.
 *
 * Where the sender may lie, both ends add SHA-256: see `digest.ts`.
 *
 * @module
 */
export { type BackupFile, type BackupFormat, openBackupFile, sealBackupHead, type Wrong } from './backup.js';
export { type Digest, type Digester, goOnDigesting, sha256, startDigesting } from './digest.js';
export { type PartsFormat, readParts, sealPart } from './parts.js';
export {
  type Chunk,
  chunkWritten,
  giveUpReceiving,
  type Receiver,
  type Receiving,
  type ReceivingOptions,
  takeChunk,
} from './receiving.js';
export { appendAll, checkNewDisk } from './restore.js';
export {
  type CoverableLog,
  coverLog,
  type Keeper,
  type KeepOptions,
  keptBehind,
  removeOutdated,
  snapshotName,
  snapshotTaken,
  type TrimmableLog,
  takeSnapshot,
} from './retention.js';
export {
  chunkRead,
  type Fed,
  goOnSending,
  retrySending,
  type Sender,
  type Sending,
  type SendingOptions,
  startSending,
} from './sending.js';
export type { SnapshotHead, SnapshotOutputs } from './snapshot-head.js';
