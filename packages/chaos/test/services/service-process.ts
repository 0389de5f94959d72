/** Small services. Each is correct, unless the environment variable `BUG` names one of its bugs. */
import { openSync, readFileSync, writeSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { type Call, clientOf, type Methods, serve } from './rpc.ts';

const { ROLE, BUG, DIR, PORT, PEER_PORT } = process.env;
const peer = clientOf(Number(PEER_PORT));
/** Number of items by which background work lags. Unlike a time, it does not depend on the machine's speed. */
const LAG = 20;
const LONG_TIMEOUT_MS = 5000;

/** A list that survives a restart. */
function journal<T = number>(name: string): { items: T[]; add(item: T): number } {
  const file = openSync(`${DIR}/${name}`, 'a+');
  const lines = readFileSync(file, 'utf8').split('\n').slice(0, -1);
  const items: T[] = lines.map((line) => JSON.parse(line));
  const buffer: T[] = [];
  return {
    items,
    add(item) {
      if (BUG !== 'saves-nothing') buffer.push(item);
      if (BUG !== 'saves-late' || buffer.length > LAG)
        for (const oldest of buffer.splice(0, 1)) writeSync(file, `${JSON.stringify(oldest)}\n`);
      return items.push(item);
    },
  };
}

function database(): Methods {
  const { items, add } = journal('items');
  const writes = journal<[string, number]>('writes');
  const values = new Map<string, unknown>(writes.items);
  const isReadOnly = BUG === 'restarts-read-only' && values.size > 0;
  return {
    add,
    addOnce: (item: number) => items.includes(item) || add(item),
    list: () => items,
    get: (key: string) => values.get(key),
    async put(key: string, value: number) {
      if (isReadOnly) throw new Error('read-only');
      if (BUG === 'overwrites-in-place') values.set(key, '');
      await sleep(3);
      writes.add([key, value]);
      values.set(key, value);
    },
  };
}

function app(): Methods {
  const cache = new Map<string, unknown>();
  let hasGivenUp = false;
  const db: Call = (...args) => {
    if (hasGivenUp) return Promise.reject(new Error('not connected'));
    return peer(...args).catch((error) => {
      hasGivenUp = BUG === 'never-reconnects';
      throw error;
    });
  };
  const briefly: Call = (...args) =>
    Promise.race([db(...args), sleep(500).then(() => Promise.reject(new Error('timeout')))]);
  if (BUG === 'ignores-its-database') return database();
  return {
    add(item: number) {
      const attempt = () => briefly(BUG === 'retries-blindly' ? 'add' : 'addOnce', item);
      return attempt().catch(attempt);
    },
    list: () => db('list'),
    put: (key: string, value: number) => briefly('put', key, value),
    async get(key: string) {
      try {
        cache.set(key, await briefly('get', key));
      } catch (error) {
        if (BUG !== 'falls-back-to-cache') throw error;
      }
      return cache.get(key);
    },
  };
}

/** Like `app`, but its timeouts are longer than most faults. */
function gateway(): Methods {
  const cache = new Map<string, unknown>();
  const pending = new Set<{ time: number }>();
  function db(...args: Parameters<Call>): Promise<unknown> {
    const call = { time: performance.now() };
    pending.add(call);
    return peer(...args).finally(() => pending.delete(call));
  }
  const isCircuitOpen = () => [...pending].some(({ time }) => performance.now() - time > LONG_TIMEOUT_MS);
  return {
    async add(item: number) {
      const method = BUG === 'retries-after-5-s' ? 'add' : 'addOnce';
      return (await Promise.race([db(method, item), sleep(LONG_TIMEOUT_MS)])) ?? db(method, item);
    },
    list: () => db('list'),
    put: (key: string, value: number) => db('put', key, value),
    async get(key: string) {
      if (!isCircuitOpen()) cache.set(key, await db('get', key));
      else if (BUG !== 'serves-its-cache-after-5-s') throw new Error('the circuit is open');
      return cache.get(key);
    },
  };
}

/** Forwards calls to the primary, and checks that it is alive. */
function backup(): Methods {
  const own = database();
  let heardAt = performance.now();
  setInterval(() => peer('get', 'heartbeat').then(() => (heardAt = performance.now()), String), 200);
  function forward(method: string, ...args: never[]): unknown {
    if (performance.now() - heardAt < LONG_TIMEOUT_MS) return peer(method, ...args);
    if (BUG === 'promotes-itself-after-5-s') return own[method]!(...args);
    throw new Error('no primary');
  }
  return { add: (item) => forward('add', item), list: () => forward('list') };
}

function replica(): Methods {
  const { items, add } = journal('items');
  return { add: (item: number) => peer('copy', item).then(() => add(item)), copy: add, list: () => items };
}

function locks(): Methods {
  const { items: owners, add } = journal<number | null>('owners');
  return {
    acquire: (client: number) => (owners.at(-1) ?? client) === client && add(client),
    release: (client: number) => owners.at(-1) === client && add(null),
  };
}

function queue(): Methods {
  const [jobs, acknowledged, effects] = [journal('jobs'), journal('acknowledged'), journal('effects')];
  const started = jobs.items.filter((job) => !acknowledged.items.includes(job));
  const finished: number[] = [];
  function work(lag: number): void {
    for (const job of started.splice(0, started.length - lag)) {
      if (BUG === 'repeats-effects' || !effects.items.includes(job)) effects.add(job);
      finished.push(job);
    }
    for (const job of finished.splice(0, finished.length - lag)) acknowledged.add(job);
  }
  return {
    enqueue(job: number) {
      jobs.add(job);
      if (BUG === 'acknowledges-first') acknowledged.add(job);
      started.push(job);
      work(LAG);
    },
    pending() {
      setTimeout(work, 500, 0);
      return started.length + finished.length;
    },
    list: () => effects.items,
  };
}

function payments(): Methods {
  const { items, add } = journal('payments');
  const ids = new Map(BUG === 'forgets-keys' ? [] : items.map((key, index) => [key, index + 1]));
  return {
    async pay(key: number) {
      if (ids.has(key)) return ids.get(key);
      await sleep(1);
      if (BUG === 'checks-then-acts' || !ids.has(key)) ids.set(key, add(key));
      return ids.get(key);
    },
    list: () => items,
  };
}

const ROLES: Record<string, () => Methods> = { database, app, gateway, backup, replica, locks, queue, payments };
serve(Number(PORT), ROLES[ROLE!]!());
