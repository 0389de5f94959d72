import type { Kv } from '@dsys/kv';
import { testKvCluster } from '@dsys/kv/testing';
import { drain, inBatches, type Row, type SetUp, times } from '../row.ts';

const keyOf = (i: number): string => `orders/${String(i).padStart(6, '0')}`;

/** Opens a store of one member. `prepare` fills it, and returns the call to measure. `views` are closed first. */
const withStore =
  (prepare: (kv: Kv, n: number, views: { close(): unknown }[]) => Promise<() => unknown>): SetUp =>
  async (n, clock) => {
    const cluster = await testKvCluster({ members: ['n1'], clock });
    const views: { close(): unknown }[] = [];
    const close = async (): Promise<void> => {
      for (const each of [...views, cluster]) await each.close();
    };
    return { run: await prepare(cluster.member('n1'), n, views), close };
  };

async function fill(kv: Kv, count: number): Promise<void> {
  await inBatches(count / 100, 10, (i) => kv.txn({ do: times(100, (j) => ({ put: keyOf(100 * i + j), value: 'v' })) }));
}

/** Two scans of revisions one write apart, after which one key in a hundred has been deleted. */
const twoScans = (areConcurrent: boolean): SetUp =>
  withStore(async (kv, n) => {
    await fill(kv, n);
    const revisions = [(await kv.put('other', 'v')).revision, (await kv.put('other', 'v')).revision];
    await inBatches(n / 100, 100, (i) => kv.delete(keyOf(100 * i)));
    const scan = (i: number): Promise<void> =>
      drain(kv.scan({ prefix: 'orders/', pageSize: 50, revision: revisions[i] }));
    return () => inBatches(2, areConcurrent ? 2 : 1, scan);
  });

export const KV_ROWS: readonly Row[] = [
  {
    operation: 'kv: put and get',
    quantity: 'keys',
    n: 10_000,
    expected: 'flat',
    setUp: withStore(async (kv, n) => {
      await fill(kv, n);
      return () => kv.put(keyOf(n / 2), 'w').then(() => kv.get(keyOf(n / 3)));
    }),
  },
  {
    operation: 'kv: put while others watch',
    quantity: 'watches of other keys',
    n: 500,
    expected: 'flat',
    setUp: withStore(async (kv, n) => {
      await inBatches(n, 100, (i) => kv.watch({ prefix: `watched/${i}/` }).ready);
      return () => kv.put('key', 'v');
    }),
  },
  {
    operation: 'kv: two overlapping scans',
    quantity: 'keys',
    n: 50_000,
    expected: { atMost: 2, times: 'consecutive scans', setUp: twoScans(false) },
    setUp: twoScans(true),
  },
  {
    operation: 'kv: lock and release',
    quantity: 'other held locks',
    n: 100,
    expected: 'flat',
    setUp: withStore(async (kv, n) => {
      await inBatches(n, 100, (i) => kv.lock(`held-${i}`));
      return () => kv.withLock('lock', () => {});
    }),
  },
  {
    operation: 'kv: acquire a semaphore',
    quantity: 'holders',
    n: 50,
    expected: 'linear',
    accepted: 'An acquisition reads all holders to count those ahead of it. Semaphores have few permits.',
    setUp: withStore(async (kv, n) => {
      const semaphore = kv.semaphore('semaphore', n + 1);
      await inBatches(n, 10, () => semaphore.acquire());
      return () => semaphore.withPermit(() => {});
    }),
  },
  {
    operation: 'kv: change seen by discover',
    quantity: 'instances',
    n: 200,
    expected: 'linear',
    accepted: 'Each change delivers a new sorted list of all instances.',
    setUp: withStore(async (kv, n, views) => {
      await inBatches(n, 100, (i) => kv.put(`web/${i}`, 'v'));
      const instances = kv.discover('web');
      views.push(instances);
      const lists = instances[Symbol.asyncIterator]();
      await lists.next();
      let changes = 0;
      return () => Promise.all([kv.put('web/0', `${changes++}`), lists.next()]);
    }),
  },
];
