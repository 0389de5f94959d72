/**
 * Maps an element to a register as Redis does. The hash is MurmurHash64A with a fixed seed. Its low 14 bits are the
 * index, and the number of zeros above them determines the rank.
 */
import { type Key, murmur64aLanes } from '@dsys/hash';
import { zerosAbove } from '../../hyperloglog/rank.ts';

/** Number of index bits, which is fixed in Redis. */
export const PRECISION = 14;
/** Highest value of a register: 64 − 14 + 1. */
export const MAX_RANK = 51;
const SEED = 0xadc83b19;

let lanes: Uint32Array | undefined;

/**
 * Writes an element's index and rank to `out`. Strings are hashed as UTF-8, which is how clients send them to Redis.
 */
export function indexAndRankOf(key: Key, out: { index: number; rank: number }): void {
  lanes ??= new Uint32Array(2);
  murmur64aLanes(key, lanes, SEED);
  // Convert to int32, because JavaScript engines box large uint32 values in calls that are not inlined.
  const low = lanes[0]! | 0;
  out.index = low & ((1 << PRECISION) - 1);
  // If all 50 bits above the index are 0, the rank is as if a 1 followed them.
  out.rank = zerosAbove(low, lanes[1]! | 0, PRECISION) + 1;
}
