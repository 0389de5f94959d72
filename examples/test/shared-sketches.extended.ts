/** The recipes for sharing sketches, on a real Redis server. Only the clocks are simulated. */
import { randomUUID } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { BloomFilter, RotatingBloomFilter } from '@dsys/bloom';
import { CountMinSketch, WindowedCountMin } from '@dsys/cms';
import { Random } from '@dsys/codec/testing';
import { HyperLogLog } from '@dsys/hll';
import { REDIS, testWith } from '@dsys/machine-kit';
import { Redis } from 'ioredis';
import { afterAll, afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { type ServerProcess, startRedis } from '../servers/server-process.js';
import { SYNC_MS } from '../sketches/shared-sketches/background-sync.js';
import { deduplicate } from '../sketches/shared-sketches/deduplicate.js';
import { rateLimiter } from '../sketches/shared-sketches/rate-limiter.js';
import { shareSketch } from '../sketches/shared-sketches/shared-sketch.js';

const MINUTE_MS = 60_000;
const YEAR_MS = 365 * 24 * 60 * MINUTE_MS;
const START_MS = 30_000_000 * MINUTE_MS;

let server: Promise<ServerProcess> | undefined;
const connections: Redis[] = [];
let name: string;
let elapsedMs: number;
/** The errors of the instances' clock and the server's. */
let wrongBy: { localMs: number; redisMs: number };

beforeEach(() => {
  [name, elapsedMs, wrongBy] = [randomUUID(), 0, { localMs: 0, redisMs: 0 }];
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
  vi.spyOn(Date, 'now').mockImplementation(() => START_MS + elapsedMs + wrongBy.localMs);
  vi.spyOn(performance, 'now').mockImplementation(() => elapsedMs);
});
afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
  for (const redis of connections.splice(0)) redis.disconnect();
});
afterAll(async () => (await server)?.kill());

/** Connects an instance. `skewMs` shifts the server's time as it sees it, so that instances disagree on the period. */
async function connect(skewMs = 0): Promise<Redis> {
  const redis = new Redis((await (server ??= startRedis())).url);
  redis.time = async () => {
    const ms = START_MS + elapsedMs + wrongBy.redisMs + skewMs;
    return [Math.floor(ms / 1_000), (ms % 1_000) * 1_000];
  };
  connections.push(redis);
  return redis;
}

/** Stores a sketch as the recipe of release 0.5 did. */
const publishAsBefore = (redis: Redis, sketch: { toBytes(): Uint8Array }, field: string = randomUUID()) =>
  redis.hset(name, field, Buffer.from(sketch.toBytes()));

const syncAll = (instances: readonly { sync(): Promise<void> }[]) => Promise.all(instances.map((one) => one.sync()));
const idsOf = (prefix: string, count: number): string[] => Array.from({ length: count }, (_, i) => `${prefix}:${i}`);

/** Starts the background syncs again and again, until the condition holds. */
async function runTimersUntil(condition: () => boolean): Promise<void> {
  while (!condition()) {
    vi.advanceTimersByTime(SYNC_MS);
    await Promise.all(connections.map((redis) => redis.ping()));
  }
}

function filled<S extends { addMany(keys: string[]): unknown }>(sketch: S, keys: string[]): S {
  sketch.addMany(keys);
  return sketch;
}

describe('shareSketch', () => {
  const bloom = (expected = 10_000) => BloomFilter.forItems({ expected, falsePositiveRate: 0.001 });
  const countMin = () => CountMinSketch.forError({ epsilon: 0.01, delta: 0.01 });

  /** Runs 30 processes, three at a time and with overlapping syncs, after one of release 0.5. Returns a later view. */
  async function afterThirtyStarts<S extends BloomFilter | HyperLogLog | CountMinSketch>(
    create: () => S,
    decode: (bytes: Uint8Array) => S,
  ) {
    const clients = [await connect(), await connect(), await connect()];
    const share = (redis: Redis) => shareSketch(redis, name, create() as BloomFilter, decode as never);
    await publishAsBefore(clients[0]!, filled(create(), ['old']));
    const keys = ['old'];
    await Promise.all(
      clients.map(async (redis, i) => {
        for (let start = 0; start < 10; start++) {
          const shared = share(redis);
          const syncs = idsOf(`${i}:${start}`, 5).map((key) => {
            const sync = shared.sync();
            shared.add(key);
            keys.push(key);
            return sync;
          });
          await Promise.all(syncs);
        }
      }),
    );
    const last = share(clients[0]!);
    await last.sync();
    return { view: last.view() as S, all: filled(create(), keys), fields: await clients[0]!.hlen(name) };
  }

  testWith([REDIS], 'keeps one Bloom filter with every key after 30 starts', async () => {
    const { view, all, fields } = await afterThirtyStarts(bloom, BloomFilter.fromBytes);
    expect([JSON.stringify(view), fields]).toEqual([JSON.stringify(all), 1]);
  });

  for (const precision of [6, 14])
    testWith([REDIS], `keeps one HyperLogLog of precision ${precision} with every key after 30 starts`, async () => {
      const create = () => HyperLogLog.create({ precision });
      const { view, all, fields } = await afterThirtyStarts(create, HyperLogLog.fromBytes);
      expect([view.estimate(), fields]).toEqual([all.merge(view).estimate(), 1]);
    });

  testWith([REDIS], 'counts every event of a count-min sketch once after 30 starts', async () => {
    const { view, all } = await afterThirtyStarts(countMin, CountMinSketch.fromBytes);
    expect(JSON.stringify(view)).toBe(JSON.stringify(all));
  });

  testWith([REDIS], 'keeps a field that its process rewrites during a sync', async () => {
    const [redis, old] = [await connect(), await connect()];
    await publishAsBefore(old, filled(bloom(), ['a']), 'old');
    const read = redis.hgetallBuffer.bind(redis);
    vi.spyOn(redis, 'hgetallBuffer').mockImplementationOnce(async () => {
      const fields = await read(name);
      await publishAsBefore(old, filled(bloom(), ['a', 'last']), 'old');
      return fields;
    });
    const shared = shareSketch(redis, name, bloom(), BloomFilter.fromBytes);
    await shared.sync();
    await shared.sync();
    expect([shared.view().has('last'), await redis.hlen(name)]).toEqual([true, 1]);
  });

  testWith([REDIS], 'fails only the instance whose parameters differ', async () => {
    const right = shareSketch(await connect(), name, bloom(), BloomFilter.fromBytes);
    const wrong = shareSketch(await connect(), name, bloom(50), BloomFilter.fromBytes);
    await right.sync();
    await expect(wrong.sync()).rejects.toThrow('must have the same bitCount');
    await right.sync();
  });

  testWith([REDIS], 'refuses a rotating filter without periods', async () => {
    const [redis, filter] = [await connect(), RotatingBloomFilter.forItems({ expected: 100, falsePositiveRate: 0.01 })];
    expect(() => shareSketch(redis, name, filter, RotatingBloomFilter.fromBytes)).toThrow('use deduplicate()');
  });
});

describe('deduplicate', () => {
  const SIZE = { expected: 1_300, falsePositiveRate: 0.001, generations: 4 };
  const start = (redis: Redis) => deduplicate(redis, name, MINUTE_MS, SIZE);
  const seed = Number(process.env['DSYS_SEED'] ?? 1);

  testWith(
    [REDIS],
    `three instances with restarts and skewed clocks drop all duplicates for 100 periods: DSYS_SEED=${seed}`,
    async () => {
      const [STEPS_PER_PERIOD, EVENTS_PER_STEP, DUPLICATES_PER_STEP] = [5, 200, 60];
      const windowSteps = (SIZE.generations - 2) * STEPS_PER_PERIOD;
      const random = new Random(seed);
      const clients = [await connect(-27_000), await connect(), await connect(27_000)];
      const instances = await Promise.all(clients.map(start));
      const total = { events: 0, dropped: 0, duplicates: 0, passed: 0, restarts: 0, maxFields: 0 };
      for (let step = 0; step < 100 * STEPS_PER_PERIOD; step++) {
        elapsedMs = (step * MINUTE_MS) / STEPS_PER_PERIOD;
        // These syncs overlap each other and the events.
        const syncs = syncAll(instances);
        for (const id of idsOf(`${seed}:${step}`, EVENTS_PER_STEP)) {
          total.events++;
          if (!random.pick(instances).isNew(id)) total.dropped++;
        }
        // An ID is shared after two rounds of syncs: one publishes it, and the next reads it.
        for (let i = 0; i < DUPLICATES_PER_STEP && step >= windowSteps; i++) {
          const age = 2 + random.below(windowSteps - 1);
          total.duplicates++;
          if (random.pick(instances).isNew(`${seed}:${step - age}:${random.below(EVENTS_PER_STEP)}`)) total.passed++;
        }
        await syncs;
        // Sometimes all instances stop before any starts again.
        const restarting = random.below(50) === 0 ? [0, 1, 2] : random.below(10) === 0 ? [random.below(3)] : [];
        await Promise.all(restarting.map(async (i) => (instances[i] = await start(clients[i]!))));
        total.restarts += restarting.length;
        total.maxFields = Math.max(total.maxFields, await clients[0]!.hlen(name));
      }
      const figures = JSON.stringify(total);
      expect(total.passed, figures).toBe(0);
      expect(total.dropped, figures).toBeLessThanOrEqual(2 * SIZE.falsePositiveRate * total.events);
      expect(total.maxFields, figures).toBeLessThanOrEqual(instances.length);
      expect(total.restarts, figures).toBeGreaterThan(20);
    },
  );

  testWith([REDIS], 'forgets the stored IDs if all instances were down for longer than the window', async () => {
    const before = await start(await connect());
    before.isNew('a');
    await before.sync();
    elapsedMs += SIZE.generations * MINUTE_MS;
    expect((await start(await connect())).isNew('a')).toBe(true);
  });

  for (const clock of ['localMs', 'redisMs'] as const)
    testWith([REDIS], `a jump of ${clock} by a year is reported, and loses no ID`, async () => {
      const instances = [await start(await connect()), await start(await connect())] as const;
      instances[0].isNew('before');
      await instances[0].sync();
      wrongBy[clock] = YEAR_MS;
      await expect(instances[0].sync()).rejects.toThrow(`differ by ${YEAR_MS} ms`);
      await expect(start(await connect())).rejects.toThrow(`differ by ${YEAR_MS} ms`);
      expect([instances[0].isNew('before'), instances[0].isNew('during')]).toEqual([false, true]);
      wrongBy[clock] = 0;
      for (const instance of instances) await instance.sync();
      expect([instances[1].isNew('before'), instances[1].isNew('during')]).toEqual([false, false]);
    });

  testWith([REDIS], 'reports a stored filter from the future, and recovers once the hash is deleted', async () => {
    const redis = await connect();
    const instance = await start(redis);
    instance.isNew('a');
    const future = RotatingBloomFilter.forItems(SIZE);
    future.advanceTo((START_MS + YEAR_MS) / MINUTE_MS);
    await publishAsBefore(redis, future);
    await expect(instance.sync()).rejects.toMatchObject({ code: 'outside-window' });
    await redis.del(name);
    await instance.sync();
    expect((await start(redis)).isNew('a')).toBe(false);
  });

  testWith([REDIS], 'reads filters that were stored without periods, and lets their IDs expire', async () => {
    const redis = await connect();
    await publishAsBefore(redis, filled(RotatingBloomFilter.forItems(SIZE), ['a', 'b']));
    const instance = await start(redis);
    expect([instance.isNew('a'), await redis.hlen(name)]).toEqual([false, 1]);
    elapsedMs += SIZE.generations * MINUTE_MS;
    await instance.sync();
    expect(instance.isNew('b')).toBe(true);
  });

  for (const [option, value] of [
    ['periodMs', 30_000],
    ['periodMs', 120_000],
    ['expected', 2_000],
    ['falsePositiveRate', 0.01],
    ['generations', 6],
  ] as const)
    testWith([REDIS], `refuses an instance with ${option} ${value} before it changes anything`, async () => {
      const redis = await connect();
      const right = await start(redis);
      right.isNew('a');
      await right.sync();
      const stored = await redis.hgetallBuffer(name);
      const shared = { periodMs: MINUTE_MS, ...SIZE };
      const { periodMs, ...size } = { ...shared, [option]: value };
      await expect(deduplicate(redis, name, periodMs, size)).rejects.toThrow(
        new RegExp(`"${option}":${shared[option]}\\b.* this instance has .*"${option}":${value}\\b.*or a new name`),
      );
      expect(await redis.hgetallBuffer(name)).toEqual(stored);
      await right.sync();
      // Both remedies work.
      expect((await start(redis)).isNew('a')).toBe(false);
      expect((await deduplicate(redis, `${name}-2`, periodMs, size)).isNew('a')).toBe(true);
    });

  testWith([REDIS], 'admits one of two instances that start together with different periods', async () => {
    const clients = [await connect(), await connect()];
    const starts = await Promise.allSettled(clients.map((redis, i) => deduplicate(redis, name, 30_000 << i, SIZE)));
    expect(starts.map(({ status }) => status).sort()).toEqual(['fulfilled', 'rejected']);
  });

  testWith([REDIS], 'does not keep options that differ from those of a filter stored without periods', async () => {
    const redis = await connect();
    await publishAsBefore(redis, filled(RotatingBloomFilter.forItems(SIZE), ['a']));
    await expect(deduplicate(redis, name, MINUTE_MS, { ...SIZE, generations: 6 })).rejects.toThrow('generations');
    expect((await start(redis)).isNew('a')).toBe(false);
  });

  testWith([REDIS], 'refuses a period in seconds, or one that is not a number', async () => {
    const redis = await connect();
    for (const periodMs of [60, 3_600, Number.NaN, undefined, '60000'])
      await expect(deduplicate(redis, name, periodMs as number, SIZE)).rejects.toThrow('milliseconds, at least 5000');
    expect(await redis.keys(`${name}*`)).toEqual([]);
  });

  for (const factor of [2, 5])
    testWith([REDIS], `reports ${factor} times the expected IDs, and suggests a size that fits`, async () => {
      const [redis, ids] = [await connect(), idsOf('id', factor * SIZE.expected)];
      const small = await start(redis);
      for (const id of ids) small.isNew(id);
      const error = String(await small.sync().catch(String));
      expect(error).toMatch(/overfull, and drops [\d.]+ % of new events; raise expected from 1300/);
      // The IDs are still shared, and instances can still start.
      expect((await start(redis)).isNew(ids[0]!)).toBe(false);

      const expected = Number(/more than (\d+)/.exec(error)![1]);
      const large = await deduplicate(redis, `${name}-2`, MINUTE_MS, { ...SIZE, expected });
      expect(ids.filter((id) => !large.isNew(id)).length).toBeLessThanOrEqual(SIZE.falsePositiveRate * ids.length);
      await large.sync();
    });

  testWith([REDIS], 'shares IDs and logs an overfull filter without calls to sync, until it is stopped', async () => {
    const log = vi.spyOn(console, 'error').mockImplementation(() => {});
    const instances = [await start(await connect()), await start(await connect())] as const;
    for (const id of idsOf('id', 5 * SIZE.expected)) instances[0].isNew(id);
    await runTimersUntil(() => log.mock.calls.length >= 4);
    expect(String(log.mock.calls[0])).toContain('overfull');
    for (const instance of instances) await expect(instance.stop()).rejects.toThrow('overfull');
    expect([instances[1].isNew('id:0'), vi.getTimerCount()]).toEqual([false, 0]);
  });

  testWith([REDIS], "uses the real server's clock", async () => {
    vi.restoreAllMocks();
    const redis = new Redis((await (server ??= startRedis())).url);
    connections.push(redis);
    const firstPeriod = Math.floor(Date.now() / MINUTE_MS);
    await start(redis);
    const { newest } = RotatingBloomFilter.fromBytes(Object.values(await redis.hgetallBuffer(name))[0]!);
    expect(newest).toBeGreaterThanOrEqual(firstPeriod - 1);
    expect(newest).toBeLessThanOrEqual(Date.now() / MINUTE_MS + 1);
  });
});

describe('rateLimiter', () => {
  const admitted = (limiter: { isOverLimit(client: string): boolean }, clients: string[]): number =>
    clients.filter((client) => !limiter.isOverLimit(client)).length;
  const flood = new Array<string>(1_000).fill('client');

  testWith([REDIS], 'refuses a limit or an option that is not a positive integer', async () => {
    const redis = await connect();
    for (const bad of [undefined, Number.NaN, { limit: 100 }, '100', 0] as number[])
      await expect(rateLimiter(redis, name, bad)).rejects.toThrow('limit must be a positive integer');
    await expect(rateLimiter(redis, name, 10, { expected: Number.NaN })).rejects.toThrow('expected must be');
    await expect(rateLimiter(redis, name, 10, { maxExcess: 0 })).rejects.toThrow('maxExcess must be');
  });

  testWith([REDIS], 'reports more requests than expected, and keeps to maxExcess after the remedies', async () => {
    const [redis, others] = [await connect(), idsOf('other', 100_000)];
    const small = await rateLimiter(redis, name, 10);
    admitted(small, others);
    await expect(small.sync()).rejects.toThrow('raise expected from 1000 to more than 100000, and use a new name');

    const expected = 120_000;
    await expect(rateLimiter(redis, `${name}-2`, 10, { expected })).rejects.toThrow('raise maxExcess from 1 to 6');
    await expect(rateLimiter(redis, name, 10, { expected, maxExcess: 6 })).rejects.toThrow('or a new name');
    const large = await rateLimiter(redis, `${name}-2`, 10, { expected, maxExcess: 6 });
    expect(admitted(large, others)).toBe(others.length);
    const count = admitted(large, flood);
    expect(count).toBeGreaterThanOrEqual(10);
    expect(count).toBeLessThanOrEqual(16);
    await large.sync();
  });

  testWith([REDIS], 'applies one limit on three instances without calls to sync', async () => {
    const clients = [await connect(), await connect(), await connect()];
    const limiters = await Promise.all(clients.map((redis) => rateLimiter(redis, name, 100)));
    expect(admitted(limiters[0]!, flood)).toBe(100);
    // The other instances, once they have read the first one's requests.
    const hasRead = new Set<Redis>();
    for (const redis of clients.slice(1)) {
      const read = redis.hgetallBuffer.bind(redis);
      vi.spyOn(redis, 'hgetallBuffer').mockImplementation(async () => {
        const fields = await read(name);
        if (Object.values(fields).some((bytes) => WindowedCountMin.fromBytes(bytes).total > 0)) hasRead.add(redis);
        return fields;
      });
    }
    await runTimersUntil(() => hasRead.size === 2);
    expect(limiters.map((limiter) => admitted(limiter, flood))).toEqual([0, 0, 0]);
    await Promise.all(limiters.map((limiter) => limiter.stop()));
  });
});

describe('a client at 1.5 times the limit of 1,000 per minute is still served', () => {
  const window = () => WindowedCountMin.forError({ epsilon: 0.001, delta: 0.01, panes: 6 });

  /** Returns the number of admitted requests in each minute. `sync` runs every three seconds. */
  async function admittedPerMinute(
    minutes: number,
    isOverLimit: (i: number) => boolean,
    sync?: () => Promise<unknown>,
  ) {
    const admitted = new Array<number>(minutes).fill(0);
    for (let i = 0; i < 1_500 * minutes; i++) {
      elapsedMs = 40 * i;
      if (!isOverLimit(i)) admitted[Math.floor(i / 1_500)]!++;
      if (i % 75 === 74) await sync?.();
    }
    return admitted;
  }

  test('by the limiter in the count-min guide', async () => {
    const guide = readFileSync(new URL('../../apps/docs/guide/count-min-sketch.md', import.meta.url), 'utf8');
    const [source] = /^function isOverLimit[\s\S]*?^}/m.exec(guide)!;
    const isOverLimit = new Function('requests', `return ${source}`)(window()) as (client: string) => boolean;
    for (const count of await admittedPerMinute(10, () => isOverLimit('client')))
      expect(Math.abs(count - 1_000)).toBeLessThanOrEqual(3);
  });

  testWith([REDIS], 'by three instances together, one of which restarts every half minute', async () => {
    const clients = [await connect(), await connect(), await connect()];
    const limiters = await Promise.all(clients.map((redis) => rateLimiter(redis, name, 1_000)));
    const admitted = await admittedPerMinute(
      3,
      (i) => limiters[i % 3]!.isOverLimit('client'),
      async () => {
        await syncAll(limiters);
        if ((elapsedMs + 40) % 30_000 === 0) limiters[0] = await rateLimiter(clients[0]!, name, 1_000);
      },
    );
    // The excess is at most the requests of two sync intervals.
    for (const count of admitted) expect(Math.abs(count - 1_000)).toBeLessThanOrEqual(150);
    expect(limiters[0]!.isOverLimit('another client')).toBe(false);
    // The windows of stopped processes are deleted once they have expired.
    expect(await clients[0]!.hlen(name)).toBeLessThanOrEqual(6);
  });

  testWith([REDIS], 'once a window that was stored before has expired, but not one from the future', async () => {
    const [redis, stored] = [await connect(), window()];
    stored.advanceTo(START_MS / 10_000);
    stored.add('client', 1_500);
    await publishAsBefore(redis, stored);
    const limiter = await rateLimiter(redis, name, 1_000);
    stored.advanceTo((START_MS + YEAR_MS) / 10_000);
    await publishAsBefore(redis, stored);
    await expect(limiter.sync()).rejects.toThrow('a window from the future');
    expect(limiter.isOverLimit('client')).toBe(true);
    await redis.del(name);
    elapsedMs += MINUTE_MS;
    await limiter.sync();
    expect(limiter.isOverLimit('client')).toBe(false);
  });
});
