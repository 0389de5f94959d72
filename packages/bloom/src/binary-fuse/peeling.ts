/**
 * Builds a binary fuse filter, in which the XOR of a key's three slots must equal its fingerprint. Construction uses
 * peeling: it repeatedly finds a slot that only one key maps to, assigns the slot to that key, and removes the key from
 * all three of its slots. The assigned slots are then filled in reverse order, so that a key's other two slots already
 * have their final values.
 *
 *     slot       0    1    2    3    4    5         key x maps to 0, 2, 5; y to 2, 3, 5; z to 1, 3, 4
 *     keys       1    1    2    2    1    2    →    peel x from slot 0, then y from slot 2, then z
 *
 * If some keys cannot be peeled, construction restarts with another seed (Graf, Lemire 2022, §3). Just after the
 * segment length doubles, the paper's table can be too small for nearly every seed, as with 11,500 keys. It then gets
 * another segment. Readers need no rule for that, because the segment count is stored.
 */
import { assert } from '@dsys/codec';
import { type FuseShape, locate, mixed, places } from './slots.ts';

/** A filled fingerprint table, with its seed and segment sizes. */
export interface FuseTable extends FuseShape {
  readonly fingerprints: Uint8Array | Uint16Array;
}

const MAX_SEGMENT_LENGTH = 262_144;
/** Number of seeds that are tried for each table size. Changing it would change the bytes of some filters. */
const MAX_TRIES = 100;
/** One more segment is enough in practice. The limit turns a bug into an error instead of an endless loop. */
const MAX_EXTRA_SEGMENTS = 8;

/** Chooses the segment length and count as in §4 of the paper, with the constants from xor_singleheader. */
export function segmentsFor(keyCount: number): { segmentLength: number; segmentCount: number } {
  const segmentLength =
    keyCount === 0 ? 4 : Math.min(2 ** Math.floor(Math.log(keyCount) / Math.log(3.33) + 2.25), MAX_SEGMENT_LENGTH);
  const factor = Math.max(1.125, 0.875 + (0.25 * Math.log(1_000_000)) / Math.log(keyCount));
  const capacity = keyCount <= 1 ? 0 : Math.round(keyCount * factor);
  return { segmentLength, segmentCount: Math.max(Math.ceil(capacity / segmentLength) - 2, 1) };
}

/**
 * Builds the table from distinct hashes, each a pair of 32-bit values with the low half first. The result is
 * deterministic, because seeds are tried in a fixed order.
 */
export function buildFuse(lanes: Uint32Array, fingerprintBits: 8 | 16): FuseTable {
  const { segmentLength, segmentCount } = segmentsFor(lanes.length / 2);
  for (let extra = 0; extra <= MAX_EXTRA_SEGMENTS; extra++) {
    const table = trySeeds(lanes, fingerprintBits, segmentLength, segmentCount + extra);
    if (table !== undefined) return table;
  }

  assert(false, 'peeling must succeed in an enlarged table when the hashes are distinct');
}

/** Builds a table of the given size with the first seed that works, if there is one. */
function trySeeds(
  lanes: Uint32Array,
  fingerprintBits: 8 | 16,
  segmentLength: number,
  segmentCount: number,
): FuseTable | undefined {
  const keyCount = lanes.length / 2;
  const placeCount = (segmentCount + 2) * segmentLength;

  // For each slot, track the number of keys that map to it and the XOR of their indexes. When one key remains, the XOR
  // is that key's index.
  const touched = new Uint8Array(placeCount);
  const numbers = new Uint32Array(placeCount);
  const queue = new Uint32Array(placeCount);
  const peeled = new Uint32Array(keyCount);
  const owned = new Uint32Array(keyCount);
  let counter = 0x726b2b9d438b9d4dn;

  for (let tries = 0; tries < MAX_TRIES; tries++) {
    const seed = splitMix64((counter = BigInt.asUintN(64, counter + 0x9e3779b97f4a7c15n)));
    const shape = {
      seedLow: Number(seed & 0xffff_ffffn),
      seedHigh: Number(seed >> 32n),
      segmentLength,
      segmentCount,
    };

    touched.fill(0);
    numbers.fill(0);
    let crowded = false;
    for (let n = 0; n < keyCount; n++) {
      locate(lanes[2 * n]! | 0, lanes[2 * n + 1]! | 0, shape);
      for (let i = 0; i < 3; i++) {
        const place = places[i]!;
        touched[place]!++;
        // The counter overflowed, which happens only with an unlucky seed.
        if (touched[place] === 0) crowded = true;
        numbers[place]! ^= n;
      }
    }

    if (crowded || peel(lanes, shape, touched, numbers, queue, peeled, owned) < keyCount) continue;

    const fingerprints = fingerprintBits === 8 ? new Uint8Array(placeCount) : new Uint16Array(placeCount);
    for (let i = keyCount - 1; i >= 0; i--) {
      const n = peeled[i]!;
      locate(lanes[2 * n]! | 0, lanes[2 * n + 1]! | 0, shape);
      // The key's assigned slot is still 0, so including it in the XOR has no effect.
      fingerprints[owned[i]!] =
        mixed[0]! ^ mixed[1]! ^ fingerprints[places[0]!]! ^ fingerprints[places[1]!]! ^ fingerprints[places[2]!]!;
    }

    return { ...shape, fingerprints };
  }

  return undefined;
}

/**
 * Peels as many keys as possible and returns their number. Writes the key indexes to `peeled` in peeling order, and
 * their assigned slots to `owned`.
 */
function peel(
  lanes: Uint32Array,
  shape: FuseShape,
  touched: Uint8Array,
  numbers: Uint32Array,
  queue: Uint32Array,
  peeled: Uint32Array,
  owned: Uint32Array,
): number {
  let waiting = 0;
  let count = 0;
  for (let place = 0; place < touched.length; place++) if (touched[place] === 1) queue[waiting++] = place;

  while (waiting > 0) {
    const own = queue[--waiting]!;
    if (touched[own] !== 1) continue;

    const n = numbers[own]!;
    peeled[count] = n;
    owned[count++] = own;
    locate(lanes[2 * n]! | 0, lanes[2 * n + 1]! | 0, shape);

    for (let i = 0; i < 3; i++) {
      const place = places[i]!;
      numbers[place]! ^= n;
      // A slot's count reaches 1 at most once, so the queue needs at most one entry per slot.
      if (--touched[place]! === 1) queue[waiting++] = place;
    }
  }

  return count;
}

/** SplitMix64's output function (Steele, Lea, Flood, 2014). */
function splitMix64(state: bigint): bigint {
  let z = state;
  z = BigInt.asUintN(64, (z ^ (z >> 30n)) * 0xbf58476d1ce4e5b9n);
  z = BigInt.asUintN(64, (z ^ (z >> 27n)) * 0x94d049bb133111ebn);
  return z ^ (z >> 31n);
}
