import {
  type ByteReader,
  type ByteWriter,
  outOfRange,
  readFixedBytes,
  readU8,
  readU32,
  resolveOptions,
  writeU8,
  writeU32,
} from '@dsys/codec';
import type { HashedKey, Key } from '@dsys/hash';
import { deferKey, flushKeys, hashBatches, type KeyBatch } from '@dsys/hash/batch';
import { answersInBatches } from './answers.js';
import { insertAll, searchAll } from './bits.js';
import { type BloomFilterParts, CoreBloomFilter, type MadeOfParts } from './core-bloom-filter.js';
import { openSketch, readWords, sealSketch, writeWords } from './format.js';
import { insertBySimd } from './kernel.js';
import {
  type BloomLayout,
  checkParameters,
  ITEM_OPTIONS,
  type ItemOptions,
  MAX_BITS,
  SIZING_POLICY,
} from './sizing.js';

const KIND = 'bloom';
const LAYOUTS: readonly BloomLayout[] = ['split-block', 'classic'];
/** Layout, hashes and the number of words. With the head, the words begin at a multiple of 32 in the envelope. */
const PARAMETER_BYTES = 6;

/**
 * Largest filter whose keys may wait: 16 MiB. The filter that was added to last stays in memory as long as its keys
 * wait.
 */
const MOST_BITS = 2 ** 27;

/** Options of `fromBytes`. */
export interface FromBytesOptions {
  /**
   * Whether the filter works on the given bytes instead of a copy. They must begin at a multiple of 4 in their buffer.
   * `add` then changes them, and their checksum no longer holds. Default false.
   */
  readonly view?: boolean;
}

/**
 * A Bloom filter: a set that answers "certainly not" or "probably", in a few bits an item. `BloomFilter.forItems` makes
 * a filter for a number of items and a rate of wrong answers, and `BloomFilter.create` one of given parameters.
 * `BloomFilter.fromBytes` and `new BloomFilter(parts)` restore a filter.
 */
export class BloomFilter extends CoreBloomFilter {
  /** Creates the smallest filter that keeps `falsePositiveRate` with `expected` items. Warns about unknown options. */
  static override forItems<F extends CoreBloomFilter>(this: MadeOfParts<F>, options: ItemOptions): F {
    // biome-ignore lint/complexity/noThisInStatic: `super` passes the subclass on as `this`.
    return super.forItems<F>(resolveOptions('BloomFilter.forItems', options, ITEM_OPTIONS, SIZING_POLICY));
  }

  /**
   * Adds a key. A short string may wait, to be hashed together with later ones, until the filter is read in any way. It
   * never waits once other code has the words (`words`, `toParts`, `new BloomFilter(parts)`, a view), since that code
   * must see every key.
   */
  override add(key: Key | HashedKey): void {
    if (typeof key === 'string' && this.isAlone && this.bitCount <= MOST_BITS && deferKey(this, key)) return;
    super.add(key);
  }

  /**
   * Adds many keys, and returns how many there were. It is up to three times as fast as `add`. If it throws for an
   * invalid key, some of the keys before it may have been added.
   */
  addMany(keys: KeyBatch): number {
    const bySimd = this.layout === 'split-block' ? insertBySimd(this.own(), keys) : null;
    return bySimd ?? hashBatches(keys, (lanes, count) => insertAll(this.own(), this, lanes, count));
  }

  /** Returns one byte a key, in order: 1 when `has` is true, else 0. */
  hasMany(keys: KeyBatch): Uint8Array<ArrayBuffer> {
    return answersInBatches(keys, (lanes, count, answers, at) =>
      searchAll(this.own(), this, lanes, count, answers, at),
    );
  }

  /**
   * Returns the stored form, for `fromBytes` on any machine. The README has its format. Equal filters have equal bytes.
   */
  toBytes(): Uint8Array<ArrayBuffer> {
    const parts = { layout: this.layout, hashCount: this.hashCount, words: this.own() };
    return sealSketch(KIND, filterBytes(parts), (writer) => writeFilter(writer, parts));
  }

  /** @internal */
  takeHashes(lanes: Uint32Array, count: number): void {
    insertAll(this.own(), this, lanes, count);
  }

  /** @internal */
  protected override settle(): void {
    flushKeys(this);
  }

  /**
   * Reads a filter from its stored form. Throws `DecodeError` for other bytes, and `RangeError` when they can't be used
   * as a view.
   */
  static fromBytes(bytes: Uint8Array, options: FromBytesOptions = {}): BloomFilter {
    const { view = false } = resolveOptions('BloomFilter.fromBytes', options, { view: true });
    const reader = openSketch(bytes, KIND, PARAMETER_BYTES + MAX_BITS / 8);
    const parts = readFilter(reader, view);
    reader.end();
    return new BloomFilter(parts);
  }
}

/** The number of bytes that `writeFilter` writes. */
export const filterBytes = ({ words }: BloomFilterParts): number => PARAMETER_BYTES + words.byteLength;

/** Writes a filter: layout, hashes, number of words, words. */
export function writeFilter(writer: ByteWriter, { layout, hashCount, words }: BloomFilterParts): void {
  writeU8(writer, LAYOUTS.indexOf(layout));
  writeU8(writer, hashCount);
  writeU32(writer, words.length);
  writeWords(writer, words);
}

/** Reads a filter. Every number is checked before memory is allocated for it. */
export function readFilter(reader: ByteReader, view = false): BloomFilterParts {
  const layout = LAYOUTS[readU8(reader, 'layout')];
  if (layout === undefined) throw reader.invalid('layout', '0 (split-block) or 1 (classic)', 'another');
  const hashCount = readU8(reader, 'hashCount');
  const wordCount = readU32(reader, 'wordCount');
  try {
    checkParameters({ layout, hashCount, bitCount: 32 * wordCount } as BloomFilter);
  } catch (error) {
    throw reader.invalid('parameters', 'those of a filter', (error as Error).message);
  }
  if (!view) return { layout, hashCount, words: readWords(reader, 'words', wordCount) };
  const { buffer, byteOffset } = readFixedBytes(reader, 'words', 4 * wordCount);
  if (byteOffset % 4 !== 0) throw outOfRange('bytes', 'at a multiple of 4 in their buffer for a view', byteOffset % 4);
  return { layout, hashCount, words: new Uint32Array(buffer, byteOffset, wordCount) };
}
