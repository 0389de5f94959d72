/** A pool of Redis servers, with node-redis. */
import { once } from 'node:events';
import { type NodeSource, openPool, type PoolOptions } from '@dsys/hashring/pool';
import { createClient } from 'redis';

type Server = { id: string; url: string; weight?: number };
type RedisPoolOptions = Omit<PoolOptions<Server, ReturnType<typeof openClient>>, 'nodes' | 'open'>;

export function openRedisPool(nodes: NodeSource<Server>, options: RedisPoolOptions = {}) {
  return openPool({
    nodes,
    addressOf: urlOf,
    open: openClient,
    close: (redis) => redis.destroy(),
    probe: async (redis, { signal }) => {
      if (!redis.isReady) await once(redis, 'ready', { signal }); // Rejects with the reason why it cannot connect.
      await redis.ping();
    },
    ...options,
  });
}

function openClient(server: Server) {
  const socket = { reconnectStrategy: (retries: number) => Math.min(50 * retries, 500) };
  const redis = createClient({ url: urlOf(server), socket, disableOfflineQueue: true }).on('error', () => {});
  redis.connect().catch(() => {}); // It retries forever, even with a wrong password, so do not await it.
  return redis;
}

/** Without a URL, the client would connect to localhost:6379. */
function urlOf({ url }: Server): string {
  if (typeof url === 'string' && url !== '') return url;
  throw new TypeError("a server has no url; list each as { id: 'cache-1', url: 'redis://host:6379' }");
}
