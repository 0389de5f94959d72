/**
 * Reads and writes the state of `UltraLogLog` and `HyperLogLog` from hash4j, Dynatrace's Java library, as returned by
 * `getState()`. A state has no header: its length determines the precision, and the hash function is not recorded. You
 * can add keys to a state if the Java side hashed their bytes with XXH64 and seed 0 (`Hashing.xxh64()`).
 *
 * @module
 */
export { type Hash4jOptions, hash4jState, hyperLogLogOfHash4j, ultraLogLogOfHash4j } from './states.ts';
