/**
 * A write-ahead log. This entry point has the {@link Storage} interface, an in-memory implementation and the storage
 * format, and works in any runtime. `@dsys/wal/file` has the file-based log, and `@dsys/wal/testing` has the
 * conformance suite.
 *
 * @module
 */

export { type Damage, DamagedLog, type RecordTooLarge, WalError, type WalErrorCode } from './errors.ts';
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
} from './format/record.ts';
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
} from './format/segment.ts';
export { SNAPSHOT_BLOCK_BYTES, SnapshotDigest } from './format/snapshot-blocks.ts';
export {
  type Fault,
  type LogSource,
  type SegmentBytes,
  type SegmentFile,
  type WalkEnd,
  type WalkEvent,
  walkLog,
} from './format/walk.ts';
export { type CrashOptions, MemoryDisk, type MemoryDiskOptions } from './memory/disk.ts';
export { MemorySnapshots } from './memory/snapshots.ts';
export { MemoryStorage, type MemoryStorageOptions, openMemory } from './memory/storage.ts';
export type { SideFile } from './side-file.ts';
export type { ReadSnapshotOptions, SnapshotInfo, SnapshotStore, SnapshotWriter } from './snapshot.ts';
export type {
  Appended,
  AppendOptions,
  CloseOptions,
  Position,
  Storage,
  StorageStatus,
  StoredRecord,
  TornTail,
} from './storage.ts';
