/** Combinators for lists, nullable values and nested values. Each takes a `Write` or `Read` function for its items. */
import { wrongType } from './bad-option.ts';
import { readBool, writeBool } from './fixed.ts';
import { atMost, type ByteReader, type Read, type Scope } from './reader.ts';
import { readVarint, writeVarint } from './varint.ts';
import type { ByteWriter, Write } from './writer.ts';

/** The limits of a list, which are checked before any item is read. */
export interface ListLimits {
  /** Maximum number of items. */
  readonly maxCount: number;
  /**
   * Minimum encoded size of an item in bytes, at least 1. A count that cannot fit in the remaining input is rejected
   * immediately.
   */
  readonly minItemBytes: number;
}

/**
 * Writes a varint count followed by the items.
 *
 * @example
 * ```ts
 * import { ByteReader, ByteWriter, readCount, readVarint, writeList, writeVarint } from '@dsys/codec';
 *
 * const writer = new ByteWriter();
 * writeList(writer, [4, 5], writeVarint);
 * const reader = new ByteReader(writer.finish());
 * const count = readCount(reader, 'terms', { maxCount: 100, minItemBytes: 1 });
 * console.log(Float64Array.from({ length: count }, () => readVarint(reader, 'term')).join()); // → 4,5
 * ```
 */
export function writeList<T>(writer: ByteWriter, items: readonly T[], write: Write<T>): void {
  // A string counts as a list of characters.
  if ((typeof items !== 'object' && typeof items !== 'string') || !(items?.length >= 0)) {
    throw wrongType('items', 'an array', items);
  }
  writeVarint(writer, items.length);
  for (let i = 0; i < items.length; i++) write(writer, items[i]!);
}

/**
 * Reads a list written by {@link writeList}. In error paths, an item appears as `field[index]`.
 *
 * @example
 * ```ts
 * import { ByteReader, readList, readVarint } from '@dsys/codec';
 *
 * const reader = new ByteReader(Uint8Array.of(2, 7, 8));
 * const terms = readList(reader, 'terms', { maxCount: 100, minItemBytes: 1 }, readVarint);
 * console.log(terms.join()); // → 7,8
 * ```
 */
export function readList<T>(reader: ByteReader, field: string, limits: ListLimits, read: Read<T>): T[] {
  const count = readCount(reader, field, limits);
  const outer = reader.scope;
  const scope = new Inside(outer, field, 0);
  reader.scope = scope;
  // Grow the array as items are decoded. Preallocating `count` slots would let an attacker allocate 8 bytes per byte
  // sent.
  const items: T[] = [];
  for (; scope.index < count; scope.index++) items.push(read(reader, ''));
  reader.scope = outer;
  return items;
}

/**
 * Reads and validates only a list's count. Use it to decode the items into something other than an array.
 *
 * @example
 * ```ts
 * import { ByteReader, ByteWriter, readCount, readVarint, writeList, writeVarint } from '@dsys/codec';
 *
 * const writer = new ByteWriter();
 * writeList(writer, [4, 5], writeVarint);
 * const reader = new ByteReader(writer.finish());
 * const count = readCount(reader, 'terms', { maxCount: 100, minItemBytes: 1 });
 * console.log(Float64Array.from({ length: count }, () => readVarint(reader, 'term')).join()); // → 4,5
 * ```
 */
export function readCount(reader: ByteReader, field: string, { maxCount, minItemBytes }: ListLimits): number {
  const count = atMost(reader, field, maxCount, readVarint(reader, field), ' items');
  if (!(count * minItemBytes <= reader.remaining)) throw reader.truncated(field, count * minItemBytes);
  return count;
}

/**
 * Writes the byte 0 for `null` or `undefined`, or the byte 1 followed by the value.
 *
 * @example
 * ```ts
 * import { ByteReader, ByteWriter, readNullable, readVarint, writeNullable, writeVarint } from '@dsys/codec';
 *
 * const writer = new ByteWriter();
 * writeNullable(writer, 7, writeVarint);
 * const reader = new ByteReader(writer.finish());
 * console.log(readNullable(reader, 'vote', (from) => readVarint(from, 'term'))); // → 7
 * ```
 */
export function writeNullable<T>(writer: ByteWriter, value: T | null | undefined, write: Write<T>): void {
  const isPresent = value !== null && value !== undefined;
  writeBool(writer, isPresent);
  if (isPresent) write(writer, value);
}

/**
 * Reads a value written by {@link writeNullable}. Rejects a first byte other than 0 or 1. In error paths, the value's
 * fields appear as `field.name`.
 *
 * @example
 * ```ts
 * import { ByteReader, ByteWriter, readNullable, readVarint, writeNullable, writeVarint } from '@dsys/codec';
 *
 * const writer = new ByteWriter();
 * writeNullable(writer, 7, writeVarint);
 * const reader = new ByteReader(writer.finish());
 * console.log(readNullable(reader, 'vote', (from) => readVarint(from, 'term'))); // → 7
 * ```
 */
export function readNullable<T>(reader: ByteReader, field: string, read: Read<T>): T | null {
  return readBool(reader, field) ? readNested(reader, field, read) : null;
}

/** Calls `read` so that its fields appear as `field.name` in error paths. It consumes no extra bytes. */
export function readNested<T>(reader: ByteReader, field: string, read: Read<T>): T {
  const outer = reader.scope;
  reader.scope = new Inside(outer, field, -1);
  const value = read(reader, '');
  reader.scope = outer;
  return value;
}

/** An item of a list, or, with index −1, a nested value. */
class Inside implements Scope {
  readonly #outer: Scope | null;
  readonly #field: string;
  index: number;

  constructor(outer: Scope | null, field: string, index: number) {
    this.#outer = outer;
    this.#field = field;
    this.index = index;
  }

  path(field: string): string {
    const place = this.index < 0 ? this.#field : `${this.#field}[${this.index}]`;
    const path = place + (place === '' || field === '' || field[0] === '[' ? '' : '.') + field;
    return this.#outer?.path(path) ?? path;
  }
}
