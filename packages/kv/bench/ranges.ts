/**
 * Compares prefix watches with watches of single keys, and descending scans with ascending ones. Each store is one
 * member in memory, so that neither disk nor network hides the difference.
 */
import { Bench } from '@dsys/bench-kit';
import { type KeySelector, type Kv, openKv } from '@dsys/kv';

const bench = new Bench('kv-ranges', { peers: [], from: import.meta.url });
const WATCHES = bench.isQuick ? 1_000 : 20_000;
const KEYS = bench.isQuick ? 5_000 : 200_000;
const OPERATIONS = bench.isQuick ? 500 : 2_000;
const CALLERS = 100;
const ROUNDS = { rounds: 5, warmup: 1, minRoundSeconds: 2, clock: 'cpu' } as const;

async function repeat(count: number, call: (i: number) => Promise<unknown>): Promise<void> {
  for (let done = 0; done < count; done += CALLERS)
    await Promise.all(Array.from({ length: CALLERS }, (_, i) => call(done + i)));
}

async function watchedStore(name: string, selectorOf: (key: string) => KeySelector) {
  const kv = await openKv();
  await repeat(WATCHES, (i) => kv.watch(selectorOf(`tenants/${i}/`)).ready);
  return { name, kv, selectorOf };
}

/** Returns a key that lies between two watched ranges, so that a search has to descend the whole index. */
const unwatchedKey = (i: number): string => `tenants/${(10 * i) % WATCHES}-`;

async function writeUnwatched(kv: Kv): Promise<void> {
  const last = kv.watch({ key: 'last' });
  await repeat(OPERATIONS, (i) => kv.put(unwatchedKey(i), 'v'));
  await kv.put('last', '');
  for await (const _ of last) break; // All earlier changes have now been dispatched.
}

async function openAndClose(kv: Kv, selector: KeySelector): Promise<void> {
  const watch = kv.watch(selector);
  await watch.ready;
  watch.close();
}

async function compareWatches(): Promise<void> {
  const stores = [
    await watchedStore('prefixes', (prefix) => ({ prefix })),
    await watchedStore('keys', (key) => ({ key })),
  ];
  const common = { ...ROUNDS, operations: OPERATIONS, baseline: 'keys' };
  await bench.compare({
    ...common,
    title: `${WATCHES} watches: write other keys`,
    unit: 'writes',
    contenders: stores.map(({ name, kv }) => ({ name, run: () => writeUnwatched(kv) })),
    atLeast: 0.67,
  });
  await bench.compare({
    ...common,
    title: `${WATCHES} watches: open and close another`,
    unit: 'watches',
    // Watches leave much garbage, and a round must include several major collections.
    minRoundSeconds: 5,
    contenders: stores.map(({ name, kv, selectorOf }) => ({
      name,
      run: () => repeat(OPERATIONS, (i) => openAndClose(kv, selectorOf(unwatchedKey(i)))),
    })),
  });
  for (const { kv } of stores) await kv.close();
}

async function compareScans(): Promise<void> {
  const kv = await openKv();
  await repeat(KEYS, (i) => kv.put(`users/${i}`, 'v'));
  const { revision: earlier } = kv.status();
  await repeat(KEYS / 50, (i) => kv.put(`users/${50 * i}`, 'w'));
  async function scan(query: { descending?: boolean; revision?: number }): Promise<void> {
    let count = 0;
    for await (const _ of kv.scan({ prefix: 'users/', ...query })) count++;
    if (count !== KEYS) throw new Error(`The scan returned ${count} keys, not ${KEYS}.`);
  }
  await bench.compare({
    ...ROUNDS,
    title: `scan ${KEYS} keys`,
    unit: 'keys',
    operations: KEYS,
    contenders: [
      { name: 'descending', run: () => scan({ descending: true }) },
      { name: 'ascending, 2 % overwritten meanwhile', run: () => scan({ revision: earlier }) },
      { name: 'ascending', run: () => scan({}) },
    ],
    baseline: 'ascending',
  });
  await kv.close();
}

await compareWatches();
await compareScans();
bench.end();
