/** Hashes many keys and delivers the hashes in chunks, so that a sketch can loop over them without a call per key. */

import { withCode } from '../errors.ts';
import { type HashedKey, hash } from '../keys/hashed-key.ts';
import { isUint8Array } from '../keys/is-uint8-array.ts';
import type { Key } from '../keys/key.ts';
import { ofRange } from '../xxhash/xxh64.ts';
import { BATCH, BYTES, CAPACITY } from '../xxhash/xxh64-kernel.ts';
import { hashKeys } from './hash-keys.ts';
import { checkPacked, isPacked, keysTypeError, type PackedKeys } from './packed-keys.ts';
import { type Scratch, withScratch } from './scratch.ts';

/**
 * A batch of keys: an iterable, a 64-bit typed array of integer keys, or packed keys. A key has the same hash in every
 * form, so `BigUint64Array.of(42n)` is equivalent to `[42]`.
 */
export type KeyBatch = Iterable<Key | HashedKey> | BigUint64Array | BigInt64Array | PackedKeys;

type Visit = (lanes: Uint32Array, count: number) => void;

/**
 * Computes XXH64 with seed 0 for every key, and passes the hashes to `visit` in order, in chunks. Prehashed keys pass
 * through unchanged. `visit` and the iterable may call `hashBatches` again. Do not modify typed arrays or packed keys
 * during the call.
 *
 * @param visit - Receives `count` hashes (at most 2,048): `lanes[2 * i]` is the lower half of hash i, and
 * `lanes[2 * i + 1]` the upper half. `lanes` is valid only until `visit` returns.
 * @returns The number of keys.
 * @throws TypeError or RangeError if a key is invalid. Earlier chunks have already been delivered.
 * @throws TypeError `keys-type` if `keys` is a single string or `Uint8Array`.
 * @throws TypeError `packed-type`, or RangeError `packed-offsets`, if packed keys are invalid. Nothing has been
 * delivered.
 * @example
 * ```ts
 * import { hashBatches } from '@dsys/hash/batch';
 *
 * hashBatches(['a', 'b', 'c'], (lanes, count) => {
 *   for (let i = 0; i < count; i++) console.log(lanes[2 * i], lanes[2 * i + 1]);
 * });
 * ```
 */
export function hashBatches(keys: KeyBatch, visit: (lanes: Uint32Array, count: number) => void): number {
  // Unlike `instanceof`, the type tag also identifies a typed array from another realm.
  const kind = Object.prototype.toString.call(keys).slice(8, -1);
  if (typeof visit !== 'function') {
    throw withCode(new TypeError(`visit must be a function, got ${typeof visit}`), 'visit-type');
  }
  if (typeof keys !== 'object' || keys === null || isUint8Array(keys)) throw keysTypeError(kind);
  if (kind === 'BigUint64Array' || kind === 'BigInt64Array') return hashColumn(keys as BigUint64Array, visit);
  if (isPacked(keys)) return hashPacked(keys, visit);

  const iterate = (keys as Iterable<Key | HashedKey>)[Symbol.iterator];
  if (typeof iterate !== 'function') throw keysTypeError(kind);

  // Fast path: an array with the default iterator is read by index, without copying.
  if (Array.isArray(keys) && iterate === Array.prototype[Symbol.iterator]) return hashArray(keys, visit);
  return hashIterable(keys as Iterable<Key | HashedKey>, visit);
}

/**
 * Repeatedly fills the scratch lanes and calls `visit`, until all keys are done. `fill` returns the number of keys that
 * it hashed.
 */
function inBatches(
  keys: { readonly length: number },
  fill: (scratch: Scratch, from: number, count: number) => number,
  visit: Visit,
): number {
  let from = 0;
  // Like an array iterator, this loop also reads keys that `visit` appends to the array.
  while (from < keys.length) {
    withScratch((scratch) => {
      const count = fill(scratch, from, Math.min(BATCH, keys.length - from));
      visit(scratch.lanes, count);
      from += count;
    });
  }
  return from;
}

const hashArray = (keys: readonly (Key | HashedKey)[], visit: Visit): number =>
  inBatches(keys, (scratch, from, count) => hashKeys(scratch, keys, from, count), visit);

/**
 * Collects each chunk before acquiring the scratch buffer, so that the buffer is free while the iterable runs. Byte
 * keys are hashed immediately, because a generator may reuse its byte array.
 */
function hashIterable(keys: Iterable<Key | HashedKey>, visit: Visit): number {
  const gathered: (Key | HashedKey)[] = [];
  let total = 0;
  for (const key of keys) {
    if (gathered.push(isUint8Array(key) ? hash(key) : key) < BATCH) continue;
    total += hashArray(gathered, visit);
    gathered.length = 0;
  }
  return total + hashArray(gathered, visit);
}

function hashColumn(keys: BigUint64Array, visit: Visit): number {
  const { buffer, byteOffset, length } = keys;
  const fill = (scratch: Scratch, from: number, count: number): number => {
    // This throws if `visit` has detached the typed array's buffer.
    const bytes = new Uint8Array(buffer, byteOffset + 8 * from, 8 * count);
    if (scratch.kernel === null) return hashKeys(scratch, keys, from, count);
    scratch.kernel.words.set(bytes);
    scratch.kernel.hashWords(0, count);
    return count;
  };
  return inBatches({ length }, fill, visit);
}

function hashPacked(keys: PackedKeys, visit: Visit): number {
  const { bytes, offsets } = checkPacked(keys);

  const fill = ({ kernel, lanes, pair }: Scratch, from: number, most: number): number => {
    const start = offsets[from]!;
    let count = most;
    if (kernel !== null) {
      while (offsets[from + count]! - start > CAPACITY) count >>>= 1;
      if (count > 0) {
        kernel.ends.set(offsets.subarray(from, from + count + 1));
        kernel.bytes.set(bytes.subarray(start, offsets[from + count]));
        kernel.hashRanges(0, count, BYTES - start);
        return count;
      }
      // The first key does not fit into the kernel's memory, so hash it separately.
      count = 1;
    }

    for (let i = 0; i < count; i++) {
      ofRange(bytes, offsets[from + i]!, offsets[from + i + 1]!, pair, 0, 0);
      lanes[2 * i] = pair[0]!;
      lanes[2 * i + 1] = pair[1]!;
    }
    return count;
  };

  return inBatches({ length: offsets.length - 1 }, fill, visit);
}
