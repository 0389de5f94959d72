/**
 * Compatibility with npm `bloom-filters`: `NpmBloomFilter.fromJSON` reads the output of its `saveAsJSON`.
 *
 * @module
 */
export {
  type NpmBitSetJson,
  NpmBloomFilter,
  type NpmBloomFilterJson,
  NpmFormatError,
} from './npm-bloom-filter.js';
