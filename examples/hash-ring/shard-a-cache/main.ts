/**
 * Reads and updates records through the cache while its Redis servers fail and change. It needs `redis-server`.
 *
 *     node hash-ring/shard-a-cache/main.ts [--seconds 60] [--no-failover]
 */
import { churn, failover } from '../../servers/churn.ts';
import { startRedis } from '../../servers/server-process.ts';
import { openCache } from './cache.ts';

const cache = openCache([], { failover });
/** In a service, a record's version comes from the database, a session or a URL. */
const versions = new Map<string, number>();
let requests = 0;

await churn(cache.pool, startRedis, async (key) => {
  const isUpdate = requests++ % 13 === 0;
  const version = (versions.get(key) ?? 0) + Number(isUpdate);
  versions.set(key, version);
  const profile = `profile of ${key}, version ${version}`;
  return (await cache.get(key, version, async () => profile)) === profile;
});
