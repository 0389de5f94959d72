/**
 * Compatibility with npm `bloom-filters`: `NpmBloomFilter.fromJSON` reads the output of its `saveAsJSON`, from
 * versions 2 and 3. It is only for stored filters. For a new filter, use `BloomFilter` from `@dsys/bloom`.
 *
 * @module
 */
export {
  type NpmBitSetJson,
  NpmBloomFilter,
  type NpmBloomFilterJson,
  NpmFormatError,
} from './npm-bloom-filter.ts';
