/**
 * Guava's Bloom filters: `GuavaBloomFilter.fromBytes` reads the bytes of Java's `BloomFilter.writeTo`, and `toBytes`
 * writes bytes for its `readFrom`.
 *
 * @module
 */
export { BloomError, type BloomErrorCode } from '../../errors.ts';
export { GuavaBloomFilter, type GuavaOptions, type GuavaStrategy } from './guava-bloom-filter.ts';
export { guavaKey } from './guava-key.ts';
