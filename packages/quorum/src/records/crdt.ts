/**
 * CRDTs built on dotted version vectors. A CRDT key has one *entry* per part of its value, and each entry is stored as a sibling:
 *
 *     counter   an entry for each replica: the sum of its increments
 *     set       an entry for each element
 *     map       an entry for each field, with its timestamp
 *
 * An update replaces only those entries of its own part that the replica has seen. Records therefore merge like any siblings, and an
 * addition wins over a concurrent removal (an observed-remove set; Bieniusa et al., 2012).
 *
 *     n1: milk(n1:1)            n2: milk(n1:1)
 *     n1 removes milk           n2 adds milk again: milk(n2:1)
 *     merged: n1:1 was seen and removed, milk(n2:1) survives
 *
 * `docs/decisions/0061-crdts.md` has the reasons.
 */
import {
  ByteReader,
  ByteWriter,
  isDecodeError,
  joinBytes,
  type Read,
  readBytes,
  readF64,
  readString,
  readVarint,
  writeBytes,
  writeF64,
  writeString,
  writeVarint,
} from '@dsys/codec';
import { MAX_KEY_BYTES, MAX_VALUE_BYTES } from '../codec/limits.ts';
import type { Rule } from '../configuration/prefix-config.ts';
import { isSameValue } from './record.ts';
import { compareDots, countOf, joinSeen, type Versions } from './version-vector.ts';

/** A field of a map. */
export interface Field {
  readonly name: string;
  /** Timestamp. Of concurrent values of a field, the latest wins. */
  readonly timeMs: number;
  readonly value: Uint8Array;
}

/** The first byte of an update is its operation. The entry follows, or only the name when a field is removed. */
const [REMOVE, PUT] = [0, 1];

/** Encodes an update that adds or replaces an entry. */
export const encodePut = (entry: Uint8Array): Uint8Array => joinBytes([Uint8Array.of(PUT), entry]);
/** Encodes an update that removes an element or field. */
export const encodeRemove = (part: Uint8Array): Uint8Array => joinBytes([Uint8Array.of(REMOVE), part]);
/** Whether the update is a removal or a delete, and so cannot increase the number of entries. */
export const isRemoval = (change: Uint8Array | null): boolean => change === null || change[0] === REMOVE;

/** Maximum magnitude of one replica's count, so that the sum over all replicas remains a safe integer. */
const MAX_REPLICA_COUNT = 2 ** 44;

/**
 * Applies an update and returns the new record. A null update removes all entries. Returns null if the update is
 * invalid or overflows a counter.
 */
export function withChange(
  of: Versions | null,
  rule: Rule,
  { by, change, floor }: { readonly by: string; readonly change: Uint8Array | null; readonly floor: number },
): Versions | null {
  const { seen, siblings } = of ?? { seen: [], siblings: [] };
  const dot = { by, count: Math.max(countOf(seen, by), floor) + 1 };
  const after = { type: 'versions', seen: joinSeen(seen, [dot]) } as const;
  if (change === null) return { ...after, siblings: [] };

  const entry = change.subarray(1);
  if (rule === 'counter') {
    const own = siblings.find((sibling) => sibling.by === by)?.value ?? amountEntry(0);
    const count = countIn([own, entry]);
    if (isRemoval(change) || Math.abs(count) > MAX_REPLICA_COUNT) return null;
    const others = siblings.filter((sibling) => sibling.by !== by);
    return { ...after, siblings: [...others, { ...dot, value: amountEntry(count) }].sort(compareDots) };
  }

  const part = partOf(rule, entry);
  if (part === null) return null;

  const others = siblings.filter(({ value }) => {
    const other = value === null ? null : partOf(rule, value);
    return other === null || !isSameValue(other, part);
  });
  return { ...after, siblings: isRemoval(change) ? others : [...others, { ...dot, value: entry }].sort(compareDots) };
}

/** Returns the bytes that identify an entry: the element itself, or the name of a field. */
function partOf(rule: Rule, entry: Uint8Array): Uint8Array | null {
  if (rule === 'set') return entry;
  const end = decoded(entry, (reader) => {
    readString(reader, 'name', MAX_KEY_BYTES);
    return reader.offset;
  });
  return end === null ? null : entry.subarray(0, end);
}

const encoded = (write: (writer: ByteWriter) => void): Uint8Array => {
  const writer = new ByteWriter();
  write(writer);
  return writer.finish();
};

/** Decodes an entry, or returns null if it is malformed or belongs to another CRDT type. */
function decoded<T>(bytes: Uint8Array, read: Read<T>): T | null {
  try {
    return read(new ByteReader(bytes), 'entry');
  } catch (error) {
    if (isDecodeError(error)) return null;
    throw error;
  }
}

/** Encodes a counter entry. */
export const amountEntry = (amount: number): Uint8Array => encoded((writer) => writeF64(writer, amount));

/** Encodes the name of a map field. */
export const fieldName = (name: string): Uint8Array => encoded((writer) => writeString(writer, name, MAX_KEY_BYTES));

/** Encodes a map entry. */
export const fieldEntry = ({ name, timeMs, value }: Field): Uint8Array =>
  encoded((writer) => {
    writeString(writer, name, MAX_KEY_BYTES);
    writeVarint(writer, timeMs);
    writeBytes(writer, value, MAX_VALUE_BYTES);
  });

/** Returns the value of a counter: the sum over all replicas. */
export function countIn(entries: readonly Uint8Array[]): number {
  let sum = 0;
  for (const entry of entries) {
    const amount = decoded(entry, readF64) ?? 0;
    if (Number.isSafeInteger(amount)) sum += amount;
  }
  return sum;
}

/** Returns the distinct elements of a set. An element that was added concurrently has several entries. */
export function elementsIn(entries: readonly Uint8Array[]): Uint8Array[] {
  const elements: Uint8Array[] = [];
  for (const entry of entries) if (!elements.some((other) => isSameValue(other, entry))) elements.push(entry);
  return elements;
}

/** Returns the value of each map field. Entries are sorted by dot, and the later one wins a timestamp tie. */
export function fieldsIn(entries: readonly Uint8Array[]): Map<string, Uint8Array> {
  const latest = new Map<string, Field>();
  for (const entry of entries) {
    const field = decoded(entry, readField);
    if (field !== null && field.timeMs >= (latest.get(field.name)?.timeMs ?? 0)) latest.set(field.name, field);
  }
  return new Map(Array.from(latest, ([name, { value }]) => [name, value]));
}

const readField: Read<Field> = (reader) => ({
  name: readString(reader, 'name', MAX_KEY_BYTES),
  timeMs: readVarint(reader, 'timeMs'),
  value: readBytes(reader, 'value', MAX_VALUE_BYTES),
});
