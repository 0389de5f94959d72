/**
 * Reads and writes the Bloom filters in Parquet files. `findParquetBloomFilters` locates them, `readParquetBloomFilter`
 * decodes one as a `BloomFilter`, `parquetKey` encodes a column value as a key, and `writeParquetBloomFilter` encodes a
 * filter.
 *
 *     const [place] = findParquetBloomFilters(file);
 *     const filter = readParquetBloomFilter(file.subarray(place.offset));
 *     filter.has(parquetKey(place.type, 'user:42'));
 *
 * @module
 */
export { parquetBitCount, readParquetBloomFilter, writeParquetBloomFilter } from './filter-bytes.ts';
export { findParquetBloomFilters, type ParquetBloomFilterPlace } from './footer.ts';
export { type ParquetType, type ParquetValue, parquetKey } from './value.ts';
