/**
 * RedisBloom's filters: `RedisBloomFilter.fromChunks` reads the replies of `BF.SCANDUMP`, and `chunks()` gives the
 * arguments of `BF.LOADCHUNK`.
 *
 * @module
 */
export { BloomError, type BloomErrorCode } from '../errors.js';
export {
  type RedisBloomChunk,
  RedisBloomFilter,
  type RedisKey,
  type ReserveOptions,
} from './redis-bloom-filter.js';
