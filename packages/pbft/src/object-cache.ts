/**
 * Findings about small objects that were used lately, such as their digests, by the object itself. A `WeakMap` does the same for large ones. For all
 * of them it was a tenth of a simulated replica's work, since the garbage collector visits each of its entries.
 */

const PLACES = 256;

/** See the top of `object-cache.ts`. Each object has one place, which the caller takes from some random bytes in it; the latest there is known. */
export class Lately<K extends object, V> {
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
/** As much as a socket gives at once. */
const MOST_HELD_BYTES = 64 << 10;

/** Whether an object with these bytes is small. A part of a large frame isn't: it keeps all of that in memory. Nor is what is no bytes at all. */
export const isSmall = (bytes: Uint8Array): boolean =>
  bytes instanceof Uint8Array && bytes.length <= SMALL_BYTES && bytes.buffer.byteLength <= MOST_HELD_BYTES;

/** The place of a frame, or of a request: both end in a signature, as a rule. */
export const placeOf = (bytes: Uint8Array): number => (bytes.length < 64 ? bytes.length : bytes[bytes.length - 64]!);
