/**
 * `@dsys/cms/redisbloom`: count-min sketches that are compatible with RedisBloom (`CMS.*`). They read DUMP output,
 * write RESTORE input, and compute the same counters as the server.
 *
 * @module
 */
export type { Count } from '../../counters/count.ts';
export { type DumpOptions, RedisBloomCountMin, type RedisBloomShape } from './redisbloom-count-min.ts';
