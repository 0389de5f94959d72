/**
 * Measures the cost of a call, and how a move scales with the number of keys. It needs `redis-server`.
 *
 *     node hash-ring/migrate/bench.ts [KEYS …]
 */
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { Ring } from '@dsys/hashring';
import { Redis } from 'ioredis';
import { startRedis } from '../../servers/server-process.ts';
import { ShardedClient } from './client.ts';
import { moveTo } from './move.ts';
import { RedisStore } from './redis-store.ts';
import { initRing } from './setup.ts';

const sizes = process.argv.length > 2 ? process.argv.slice(2).map(Number) : [20_000, 200_000];
const VALUE = 'x'.repeat(100);
const CALLS = 2 * sizes[0]!;
const CALLERS = 32;

setFlagsFromString('--expose-gc');
const collectGarbage: () => void = runInNewContext('gc');

const processes = await Promise.all([0, 1, 2, 3].map(() => startRedis()));
const servers = processes.map(({ url }, i) => ({
  id: 'abcd'[i]!,
  address: new URL(url).host,
  redis: new Redis(url, { connectionName: 'bench' }),
}));
const [three, four] = [Ring.of(servers.slice(0, 3)), Ring.of(servers)];
const options = { seeds: [servers[0]!.address], connect: (address: string) => new RedisStore(address) };

async function fill(count: number): Promise<void> {
  await Promise.all(servers.map(({ redis }) => redis.flushall()));
  await initRing(three, options);
  for (let first = 0; first < count; first += 10_000) {
    const keys = Array.from({ length: Math.min(10_000, count - first) }, (_, i) => `key:${first + i}`);
    for (const server of three.nodes) {
      const own = keys.filter((key) => three.owner(key) === server);
      if (own.length > 0) await server.redis.mset(own.flatMap((key) => [key, VALUE]));
    }
  }
}

async function readClocks() {
  const infos = await Promise.all(servers.map(({ redis }) => redis.info('cpu')));
  const fields = [...infos.join('').matchAll(/^used_cpu_(?:sys|user):(.+)$/gm)];
  const { user, system } = process.cpuUsage();
  const redis = fields.reduce((sum, [, seconds]) => sum + Number(seconds), 0);
  return { wall: performance.now() / 1e3, node: (user + system) / 1e6, redis };
}

/** Returns the elapsed time, and the processor time of this process and of all servers, in seconds. */
async function measure(work: () => Promise<unknown>) {
  const before = await readClocks();
  await work();
  const after = await readClocks();
  return { wall: after.wall - before.wall, node: after.node - before.node, redis: after.redis - before.redis };
}

async function measureCalls(): Promise<void> {
  await fill(1_000);
  const client = await ShardedClient.open(options);
  const ways = {
    plain: (key: string) => three.owner(key).redis.get(key),
    fenced: (key: string) => client.run('GET', key),
  };
  for (const isWarm of [false, true]) {
    for (const [name, get] of Object.entries(ways)) {
      const caller = async (_: unknown, first: number) => {
        for (let i = first; i < CALLS; i += CALLERS) await get(`key:${i % 1_000}`);
      };
      const { node, redis } = await measure(() => Promise.all(Array.from({ length: CALLERS }, caller)));
      const perCall = (seconds: number) => `${((seconds / CALLS) * 1e6).toFixed(1)} µs`;
      if (isWarm) console.log(`${name} GET: processor time ${perCall(node)} in the client, ${perCall(redis)} in Redis`);
    }
  }
  client.close();
}

async function measureMove(count: number): Promise<string> {
  const move = (onProgress: () => void) => moveTo(four, { ...options, ignoreClients: ['bench'], onProgress });
  await fill(count);
  const { wall, node, redis } = await measure(() => move(() => {}));
  const moved = (await servers[3]!.redis.dbsize()) - 1;

  // Collecting garbage takes time, so a second move measures the memory, about 30 times.
  await fill(count);
  let [pages, maxBytes] = [0, 0];
  await move(() => {
    if (pages++ % Math.ceil(count / 2_500) !== 0) return;
    collectGarbage();
    const { heapUsed, arrayBuffers } = process.memoryUsage();
    maxBytes = Math.max(maxBytes, heapUsed + arrayBuffers);
  });
  return (
    `${count} keys, ${moved} moved: ${wall.toFixed(1)} s; processor time ${node.toFixed(2)} s in the copier, ` +
    `${redis.toFixed(2)} s in Redis; live memory at most ${(maxBytes / 1e6).toFixed(1)} MB`
  );
}

await measureCalls();
await measureMove(Math.ceil(sizes[0]! / 2)); // Warms up the compiler.
for (const count of sizes) console.log(await measureMove(count));

for (const { redis } of servers) redis.disconnect();
await Promise.all(processes.map((each) => each.kill()));
