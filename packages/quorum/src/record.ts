/** All that a replica keeps of one key. Two records of a key can always be merged, in any order and any number of times. */
import { assert } from '@dsys/codec';
import type { NodeId } from '@dsys/transport';
import { MAX_BESIDE_BYTES } from './codec/limits.js';
import { mergeVersions, type Versions } from './version-vector.js';

/** Names one request of one node, for good: a number repeats after a restart, and a boot on another disk. */
export interface RequestId {
  readonly incarnation: number;
  readonly boot: number;
  readonly number: number;
}

/** Whether a node has given out the one ticket before the other. */
export const compareTickets = (a: RequestId, b: RequestId): number =>
  a.incarnation - b.incarnation || a.boot - b.boot || a.number - b.number;

/** The place of a write in the total order of a key's writes. */
export interface Timestamp extends RequestId {
  /** The time in ms by the clock of the writer, or in a linearizable range one more than that of the newest write. */
  readonly count: number;
  readonly id: NodeId;
}

/** The write with the highest stamp. Its value is null where the key was deleted. */
export interface Register {
  readonly type: 'register';
  readonly stamp: Timestamp;
  readonly value: Uint8Array | null;
}

/** A key's writes, by its rule: with siblings, or the latest alone. */
export type KeyRecord = Versions | Register;

export function compareStamps(a: Timestamp, b: Timestamp): number {
  if (a.count !== b.count) return a.count - b.count;
  if (a.id !== b.id) return a.id < b.id ? -1 : 1;
  return compareTickets(a, b);
}

/** Gives `a` itself where `b` has no news for it. */
export function mergeRecords(a: KeyRecord | null, b: KeyRecord | null): KeyRecord | null {
  if (a === null || b === null) return a ?? b;
  if (a.type === 'versions' && b.type === 'versions') return mergeVersions(a, b);
  assert(a.type === 'register' && b.type === 'register', 'a key has one rule');
  return compareStamps(a.stamp, b.stamp) >= 0 ? a : b;
}

/** Whether two replicas have the same versions. */
export const isSameRecord = (a: KeyRecord | null, b: KeyRecord | null): boolean =>
  a === b || (a !== null && b !== null && mergeRecords(a, b) === a && mergeRecords(b, a) === b);

/** All values of a key, in the order of their versions. None where the key was never written, or is deleted. */
export function entriesOf(record: KeyRecord | null): Uint8Array[] {
  const all = record === null ? [] : record.type === 'register' ? [record] : record.siblings;
  return all.flatMap(({ value }) => (value === null ? [] : [value]));
}

/** The values that a reader gets: equal ones come once. */
export function valuesOf(record: KeyRecord | null): Uint8Array[] {
  const values: Uint8Array[] = [];
  for (const value of entriesOf(record)) if (!values.some((other) => isSameValue(other, value))) values.push(value);
  return values;
}

/** Whether the record only says that its key was deleted. */
export const isDeleted = (record: KeyRecord): boolean =>
  record.type === 'register' ? record.value === null : record.siblings.every(({ value }) => value === null);

/** The bytes of all values together. */
export function valueBytesOf(record: KeyRecord): number {
  if (record.type === 'register') return record.value?.length ?? 0;
  return record.siblings.reduce((sum, { value }) => sum + (value?.length ?? 0), 0);
}

/**
 * The largest record of a key: each of its replicas may leave `maxValueBytes` before they hear of each other, and as much again after a
 * disk was lost.
 */
export const mostRecordBytes = (n: number, maxValueBytes: number): number => 2 * n * maxValueBytes + MAX_BESIDE_BYTES;

/** The bytes of all else in a record, and a few more: names and counts of its versions. */
export function besideBytesOf(record: KeyRecord): number {
  if (record.type === 'register') return 64 + textBytes(record.stamp.id);
  let sum = 64;
  for (const { by } of record.seen) sum += 10 + textBytes(by);
  for (const { by } of record.siblings) sum += 14 + textBytes(by);
  return sum;
}

/** At least the bytes of a text in UTF-8, and exactly those of a plain one. */
const textBytes = (text: string): number => (isPlain(text) ? text.length : 3 * text.length);

/** Whether each character is one byte of UTF-8. */
export function isPlain(text: string): boolean {
  for (let i = 0; i < text.length; i++) if (text.charCodeAt(i) > 127) return false;
  return true;
}

export const isSameValue = (a: Uint8Array, b: Uint8Array): boolean =>
  a.length === b.length && a.every((byte, i) => byte === b[i]);
