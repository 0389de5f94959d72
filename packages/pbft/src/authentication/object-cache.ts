/**
 * Caches values, such as digests, by the identity of small objects. Large objects use a `WeakMap`. A `WeakMap` for all
 * objects costs a tenth of a simulated replica's CPU time, because the garbage collector visits every entry.
 */
import { isUint8Array } from '@dsys/codec';

const PLACES = 256;

/**
 * A direct-mapped cache. The caller derives `place` from random bytes in the object, and each place holds its latest
 * entry.
 */
export class ObjectCache<K extends object, V> {
  private readonly keys: (K | null)[] = new Array<K | null>(PLACES).fill(null);
  private readonly values: (V | undefined)[] = new Array<V | undefined>(PLACES).fill(undefined);

  get(place: number, key: K): V | undefined {
    const at = place % PLACES;
    return this.keys[at] === key ? this.values[at] : undefined;
  }

  set(place: number, key: K, value: V): void {
    const at = place % PLACES;
    this.keys[at] = key;
    this.values[at] = value;
  }
}

const SMALL_BYTES = 1_024;
/** The size of one socket read. */
const MAX_BUFFER_BYTES = 64 << 10;

/**
 * Whether an object with these bytes may be cached here. A slice of a large buffer may not, because it would keep the
 * whole buffer alive.
 */
export const isSmall = (bytes: Uint8Array): boolean =>
  isUint8Array(bytes) && bytes.length <= SMALL_BYTES && bytes.buffer.byteLength <= MAX_BUFFER_BYTES;

/** Returns the cache place of a frame or request. Both usually end in a signature, whose bytes are random. */
export const placeOf = (bytes: Uint8Array): number => (bytes.length < 64 ? bytes.length : bytes[bytes.length - 64]!);
