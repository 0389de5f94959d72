/**
 * A HyperLogLog that is compatible with Redis and Valkey. It computes the same registers as PFADD, reads the output of
 * GET, and writes values for SET.
 *
 *     const visitors = RedisHyperLogLog.fromBytes(await redis.getBuffer('visitors'));
 *     visitors.add('203.0.113.9');
 *     await redis.set('visitors', Buffer.from(visitors.toBytes()));         works with PFCOUNT and PFMERGE
 *
 * @module
 */
export type { RedisEncoding } from './hyll.ts';
export { type RedisBytesOptions, RedisHyperLogLog } from './redis-hyperloglog.ts';
