/**
 * Values that merge by themselves. Such a key has an *entry* for each part of its value, and each entry is a sibling of `version-vector.ts`:
 *
 *     counter   an entry for each replica: all that it has counted
 *     set       an entry for each element
 *     map       an entry for each field, with its time
 *
 * A change replaces the entries of its own part that its replica has seen, and no others. So two replicas can be merged like any
 * siblings, and an element that one side has removed and the other has added anew is there (Bieniusa et al., 2012).
 *
 *     n1: milk(n1:1)            n2: milk(n1:1)
 *     n1 removes milk           n2 adds milk anew: milk(n2:1)
 *     together: n1:1 is seen and gone, milk(n2:1) stays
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
import { MAX_KEY_BYTES, MAX_VALUE_BYTES } from './codec/limits.js';
import type { Rule } from './prefix-config.js';
import { isSameValue } from './record.js';
import { compareDots, countOf, joinSeen, type Versions } from './version-vector.js';

/** A field of a map. */
export interface Field {
  readonly name: string;
  /** Among concurrent values of one field the latest counts. */
  readonly timeMs: number;
  readonly value: Uint8Array;
}

/** The first byte of a change says what becomes of the part; its entry follows, or for a field that is removed the name alone. */
const [REMOVE, PUT] = [0, 1];

export const putting = (entry: Uint8Array): Uint8Array => joinBytes([Uint8Array.of(PUT), entry]);
export const removing = (part: Uint8Array): Uint8Array => joinBytes([Uint8Array.of(REMOVE), part]);
/** Whether a change leaves no more entries than there were. */
export const isRemoval = (change: Uint8Array | null): boolean => change === null || change[0] === REMOVE;

/** How far one replica counts, up and down: the sum of all is still exact. */
const MOST_COUNTED = 2 ** 44;

/** The versions after a change. Null removes all parts. Gives null for a change that there can't be. */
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
    if (isRemoval(change) || Math.abs(count) > MOST_COUNTED) return null;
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

/** The bytes that tell one part from others: the element itself, or the name of a field. */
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

/** Null for bytes that another kind of value has left, or nobody. */
function decoded<T>(bytes: Uint8Array, read: Read<T>): T | null {
  try {
    return read(new ByteReader(bytes), 'entry');
  } catch (error) {
    if (isDecodeError(error)) return null;
    throw error;
  }
}

export const amountEntry = (amount: number): Uint8Array => encoded((writer) => writeF64(writer, amount));

export const fieldName = (name: string): Uint8Array => encoded((writer) => writeString(writer, name, MAX_KEY_BYTES));

export const fieldEntry = ({ name, timeMs, value }: Field): Uint8Array =>
  encoded((writer) => {
    writeString(writer, name, MAX_KEY_BYTES);
    writeVarint(writer, timeMs);
    writeBytes(writer, value, MAX_VALUE_BYTES);
  });

/** The sum of what all replicas have counted. */
export function countIn(entries: readonly Uint8Array[]): number {
  let sum = 0;
  for (const entry of entries) {
    const amount = decoded(entry, readF64) ?? 0;
    if (Number.isSafeInteger(amount)) sum += amount;
  }
  return sum;
}

/** The elements of a set. One that was added on two sides of a partition has two entries. */
export function elementsIn(entries: readonly Uint8Array[]): Uint8Array[] {
  const elements: Uint8Array[] = [];
  for (const entry of entries) if (!elements.some((other) => isSameValue(other, entry))) elements.push(entry);
  return elements;
}

/** The value of each field. Entries come in the order of their dots, and of two with one time the later counts. */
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
