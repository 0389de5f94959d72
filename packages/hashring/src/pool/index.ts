/**
 * A pool of clients, one per server, with calls routed by consistent hashing. It adds health checks, timeouts, retries
 * and failover to any client library, such as ioredis, undici or a memcached client. Start with {@link openPool}.
 *
 * @module
 */
export { isConnectionError } from './connection-errors.ts';
export { PoolError, type PoolErrorCode } from './errors.ts';
export type { NodeSource, PoolClock, PoolOptions, RunOptions } from './options.ts';
export { openPool } from './pool.ts';
export type {
  CallContext,
  GroupResult,
  NodeState,
  NodeStatus,
  Pool,
  PoolEvents,
  PoolStatus,
  RunContext,
} from './types.ts';
