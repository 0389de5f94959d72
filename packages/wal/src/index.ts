/**
 * A write-ahead log. This entry point has the {@link Storage} interface, an in-memory implementation and the storage
 * format, and works in any runtime. `@dsys/wal/file` has the file-based log, and `@dsys/wal/testing` has the
 * conformance suite.
 *
 * @module
 */

export { type Damage, DamagedLog, type RecordTooLarge, WalError, type WalErrorCode } from './errors.js';
export {
  bytesOnDisk,
  DATA,
  MARK,
  MARK_BYTES,
  type MarkPayload,
  RECORD_HEADER_BYTES,
  type RecordPlace,
  RecordReader,
  writeData,
  writeMark,
} from './format/record.js';
export {
  BLOCK_BYTES,
  decodeSegmentHeader,
  encodeSegmentHeader,
  FORMAT_VERSION,
  type HeaderProblem,
  RECORDS_OFFSET,
  type Seed,
  type SegmentHeader,
  segmentSeed,
} from './format/segment.js';
export { SNAPSHOT_BLOCK_BYTES, SnapshotDigest } from './format/snapshot-blocks.js';
export {
  type Fault,
  type LogSource,
  type SegmentBytes,
  type SegmentFile,
  type WalkEnd,
  type WalkEvent,
  walkLog,
} from './format/walk.js';
export { type CrashOptions, MemoryDisk, type MemoryDiskOptions } from './memory/disk.js';
export { MemorySnapshots } from './memory/snapshots.js';
export { MemoryStorage, type MemoryStorageOptions, openMemory } from './memory/storage.js';
export type { SideFile } from './side-file.js';
export type { ReadSnapshotOptions, SnapshotInfo, SnapshotStore, SnapshotWriter } from './snapshot.js';
export type {
  Appended,
  AppendOptions,
  CloseOptions,
  Position,
  Storage,
  StorageStatus,
  StoredRecord,
  TornTail,
} from './storage.js';
