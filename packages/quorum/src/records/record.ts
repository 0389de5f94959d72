/** The record that a replica stores per key. Merging records is commutative, associative and idempotent. */
import { assert } from '@dsys/codec';
import type { NodeId } from '@dsys/transport';
import { MAX_METADATA_BYTES } from '../codec/limits.ts';
import { mergeVersions, type Versions } from './version-vector.ts';

/** Identifies one request of one node, uniquely across restarts and disk replacements. */
export interface RequestId {
  /** Generation number of the node's storage. */
  readonly incarnation: number;
  /** Boot number within that incarnation. */
  readonly boot: number;
  /** Sequence number within that boot. */
  readonly number: number;
}

/** Compares two request IDs of one node by the order in which they were issued. */
export const compareRequestIds = (a: RequestId, b: RequestId): number =>
  a.incarnation - b.incarnation || a.boot - b.boot || a.number - b.number;

/** The position of a write in the total order of a key's writes. Ties are broken by node ID, then by request ID. */
export interface Timestamp extends RequestId {
  /**
   * Under `last-write-wins`, the writer's clock in milliseconds. Under `linearizable`, a logical counter that is
   * higher than the previous write's.
   */
  readonly count: number;
  /** ID of the coordinating node. */
  readonly id: NodeId;
}

/** The record of a `last-write-wins` or `linearizable` key: the write with the highest timestamp. */
export interface Register {
  /** Discriminant of {@link KeyRecord}. */
  readonly type: 'register';
  /** Timestamp of the write. */
  readonly stamp: Timestamp;
  /** The value, or null for a tombstone. */
  readonly value: Uint8Array | null;
}

/** The stored state of one key: siblings with a version vector, or a single timestamped value. */
export type KeyRecord = Versions | Register;

/** Compares two timestamps. */
export function compareStamps(a: Timestamp, b: Timestamp): number {
  if (a.count !== b.count) return a.count - b.count;
  if (a.id !== b.id) return a.id < b.id ? -1 : 1;
  return compareRequestIds(a, b);
}

/** Merges two records. Returns `a` itself if `b` adds nothing. */
export function mergeRecords(a: KeyRecord | null, b: KeyRecord | null): KeyRecord | null {
  if (a === null || b === null) return a ?? b;
  if (a.type === 'versions' && b.type === 'versions') return mergeVersions(a, b);
  assert(a.type === 'register' && b.type === 'register', 'both records of a key have the same type');
  return compareStamps(a.stamp, b.stamp) >= 0 ? a : b;
}

/** Whether two replicas have the same versions. */
export const isSameRecord = (a: KeyRecord | null, b: KeyRecord | null): boolean =>
  a === b || (a !== null && b !== null && mergeRecords(a, b) === a && mergeRecords(b, a) === b);

/** Returns all values of a record, sorted by dot. The result is empty for a missing or deleted key. */
export function entriesOf(record: KeyRecord | null): Uint8Array[] {
  const all = record === null ? [] : record.type === 'register' ? [record] : record.siblings;
  return all.flatMap(({ value }) => (value === null ? [] : [value]));
}

/** Returns the distinct values of a record, as a read reports them. */
export function valuesOf(record: KeyRecord | null): Uint8Array[] {
  const values: Uint8Array[] = [];
  for (const value of entriesOf(record)) if (!values.some((other) => isSameValue(other, value))) values.push(value);
  return values;
}

/** Returns a record with the same versions and other values. Tombstones stay as they are. */
export const mapValues = (record: KeyRecord, map: (value: Uint8Array) => Uint8Array): KeyRecord =>
  record.type === 'register'
    ? { type: 'register', stamp: record.stamp, value: record.value && map(record.value) }
    : {
        type: 'versions',
        seen: record.seen,
        siblings: record.siblings.map(({ by, count, value }) => ({ by, count, value: value && map(value) })),
      };

/** Whether the record is a tombstone. */
export const isDeleted = (record: KeyRecord): boolean =>
  record.type === 'register' ? record.value === null : record.siblings.every(({ value }) => value === null);

/** Returns the total size of a record's values. */
export function valueBytesOf(record: KeyRecord): number {
  if (record.type === 'register') return record.value?.length ?? 0;
  return record.siblings.reduce((sum, { value }) => sum + (value?.length ?? 0), 0);
}

/**
 * Returns the maximum size of a record. Each of the `n` replicas can accept `maxValueBytes` concurrently, and as much
 * again after a disk loss.
 */
export const maxEncodedRecordBytes = (n: number, maxValueBytes: number): number =>
  2 * n * maxValueBytes + MAX_METADATA_BYTES;

/** Returns an upper bound on the size of a record's version metadata. */
export function metadataBytesOf(record: KeyRecord): number {
  if (record.type === 'register') return 64 + textBytes(record.stamp.id);
  let sum = 64;
  for (const { by } of record.seen) sum += 10 + textBytes(by);
  for (const { by } of record.siblings) sum += 14 + textBytes(by);
  return sum;
}

/** Returns an upper bound on the UTF-8 length of a string. It is exact for ASCII. */
const textBytes = (text: string): number => (isPlain(text) ? text.length : 3 * text.length);

/** Whether the string is ASCII. */
export function isPlain(text: string): boolean {
  for (let i = 0; i < text.length; i++) if (text.charCodeAt(i) > 127) return false;
  return true;
}

/** Whether two byte arrays are equal. */
export const isSameValue = (a: Uint8Array, b: Uint8Array): boolean =>
  a.length === b.length && a.every((byte, i) => byte === b[i]);
