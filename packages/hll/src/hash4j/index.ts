/**
 * States of hash4j, Dynatrace's sketches for Java: `UltraLogLog.getState()` and `HyperLogLog.getState()`, read and
 * written. A state has no header: its length determines the precision, and the hash function is not recorded. You can add keys to a state if the Java side hashed their bytes with XXH64 and seed 0 (`Hashing.xxh64()`).
 *
 * @module
 */
export { type Hash4jOptions, hash4jState, hyperLogLogOfHash4j, ultraLogLogOfHash4j } from './states.js';
