import { isUint8Array } from '@dsys/codec';
import type { HashedKey, Key } from '@dsys/hash';
import type { KeyBatch, PackedKeys } from '@dsys/hash/batch';
import { HllError, outOfRange, wrongType } from '../errors.ts';

/**
 * Calls `visit` for each key of a batch, and returns the batch size. Used by sketches whose hash function has no batch
 * API.
 */
export function eachKey(keys: KeyBatch, visit: (key: Key) => void): number {
  let count = 0;
  if (isPacked(keys)) {
    const { bytes, offsets } = keys;
    for (; count + 1 < offsets.length; count++) {
      const [start, end] = [offsets[count]!, offsets[count + 1]!];
      if (!(start <= end && end <= bytes.length)) throw outOfRange('offsets', `ascending, up to ${bytes.length}`, end);
      visit(bytes.subarray(start, end));
    }
    return count;
  }

  if (typeof keys !== 'object' || keys === null || isUint8Array(keys) || !(Symbol.iterator in keys)) {
    throw wrongType('keys', 'an iterable of keys, a 64-bit typed array or packed keys', keys);
  }

  for (const key of keys as Iterable<Key | HashedKey>) {
    visit(asKey(key));
    count++;
  }
  return count;
}

/** Rejects a `HashedKey`, because third-party formats cannot use its XXH64 hash. */
function asKey(key: Key | HashedKey): Key {
  if (typeof key === 'object' && key !== null && 'algorithm' in key) {
    throw new HllError(
      'foreign-hash',
      `this dialect uses a different hash function; pass the original key, not its ${key.algorithm} hash`,
    );
  }
  return key as Key;
}

const isPacked = (keys: KeyBatch): keys is PackedKeys => keys !== null && typeof keys === 'object' && 'offsets' in keys;
