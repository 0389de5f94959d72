/**
 * Compatibility with RedisBloom: `RedisBloomFilter.fromChunks` reads the replies from `BF.SCANDUMP`, and `chunks()`
 * yields the arguments for `BF.LOADCHUNK`.
 *
 * @module
 */
export { BloomError, type BloomErrorCode } from '../../errors.ts';
export {
  type RedisBloomChunk,
  RedisBloomFilter,
  type RedisKey,
  type ReserveOptions,
} from './redis-bloom-filter.ts';
