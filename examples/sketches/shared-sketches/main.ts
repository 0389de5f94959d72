/**
 * Three instances share a Bloom filter, a count-min sketch and a HyperLogLog. Then they deduplicate events across
 * a restart. It needs `redis-server`.
 *
 *     node sketches/shared-sketches/main.ts
 */
import { BloomFilter } from '@dsys/bloom';
import { CountMinSketch } from '@dsys/cms';
import { HyperLogLog } from '@dsys/hll';
import { Redis } from 'ioredis';
import { startRedis } from '../../servers/server-process.ts';
import { deduplicate } from './deduplicate.ts';
import { shareSketch } from './shared-sketch.ts';

const server = await startRedis();

function startInstance() {
  const redis = new Redis(server.url);
  const filter = BloomFilter.forItems({ expected: 10_000, falsePositiveRate: 0.001 });
  const counts = CountMinSketch.forError({ epsilon: 0.001, delta: 0.01 });
  const seen = shareSketch(redis, 'seen', filter, BloomFilter.fromBytes);
  const views = shareSketch(redis, 'views', counts, CountMinSketch.fromBytes);
  const visitors = shareSketch(redis, 'visitors', HyperLogLog.create(), HyperLogLog.fromBytes);
  return {
    visit(user: string, page: string): void {
      seen.add(user);
      views.add(page);
      visitors.add(user);
    },
    sync: () => Promise.all([seen.sync(), views.sync(), visitors.sync()]),
    summary: () =>
      `${views.view().estimate('/café')} views, ${Math.round(visitors.view().estimate())} visitors, ` +
      `${users.filter((user) => seen.view().has(user)).length} recognized`,
    stop: () => redis.quit(),
  };
}

const users = Array.from({ length: 100 }, (_, i) => `user:${i}`);
const instances = [startInstance(), startInstance(), startInstance()];

async function report(event: string): Promise<void> {
  for (let round = 0; round < 10; round++) await Promise.all(instances.map(({ sync }) => sync()));
  console.log(`${event}: ${[...new Set(instances.map(({ summary }) => summary()))].join(' or ')}`);
}

/** Every user views the page three times, while syncs are in flight. */
async function browse(): Promise<void> {
  const syncs = instances.map(({ sync }) => sync());
  for (let round = 0; round < 3; round++)
    for (const [i, user] of users.entries()) instances[i % 3]!.visit(user, '/café');
  await Promise.all(syncs);
}

await browse();
await report('after ten syncs');

await instances[0]!.stop();
instances[0] = startInstance();
await report('after a restart');

await browse();
await report('after more visits');

await Promise.all(instances.map(({ stop }) => stop()));

const redis = new Redis(server.url);
for (const event of ['first start', 'second start']) {
  const events = await deduplicate(redis, 'events', 60_000, {
    expected: 10_000,
    falsePositiveRate: 0.001,
    generations: 6,
  });
  let handled = 0;
  for (const user of users) await events.once(`signup:${user}`, () => handled++);
  console.log(`${event}: ${handled} new events`);
  await events.stop();
}
await redis.quit();
await server.kill();
