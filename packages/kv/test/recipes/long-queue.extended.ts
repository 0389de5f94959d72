/** 10,000 waiters for one lock, on an embedded member and on the `etcd` on the PATH. */

import { systemClock } from '@dsys/core/driver';
import { describeWith, ETCD, ETCDCTL } from '@dsys/machine-kit';
import { expect, onTestFinished, test } from 'vitest';
import { Kv } from '../../src/api/index.ts';
import type { KvBackend } from '../../src/backend.ts';
import { connectKv } from '../../src/etcd-client.ts';
import { testKvCluster } from '../../src/testing/index.ts';
import { borrow } from '../backends.ts';
import { startEtcd } from '../etcd/processes.ts';
import { countReads } from './counted-reads.ts';

const WAITERS = 10_000;
/** Long enough that no lease or call ends on a slow machine. */
const LONG = { ttlSeconds: 3_600 };
const TIMEOUT_MS = 900_000;
/** A waiter that scanned the queue once would visit 5,000 keys on average. */
const MAX_KEYS_PER_WAITER = 200;

/** Two instances share the waiters, and a third client writes while they join and while the queue drains. */
async function drainQueue(client: Kv & { readonly backend: KvBackend }): Promise<void> {
  const { reads, execute } = countReads(client.backend);
  const instances = [0, 1].map(() => new Kv(borrow(client.backend, { execute }), systemClock()));
  onTestFinished(async () => void (await Promise.all(instances.map((kv) => kv.close()))));

  const holder = await client.lock('locks/report', LONG);
  const tokens: number[] = [];
  const writes: Promise<unknown>[] = [];
  let [holders, overlaps] = [0, 0];
  const work = async ({ token }: { token: number }): Promise<void> => {
    overlaps += holders++;
    tokens.push(token);
    if (tokens.length % 50 === 0) writes.push(client.put(`other/draining/${token}`, ''));
    await new Promise(setImmediate);
    holders--;
  };
  const served = Promise.all(
    Array.from({ length: WAITERS }, (_, i) => instances[i % 2]!.withLock('locks/report', work, LONG)),
  );

  while ((await client.count({ prefix: 'locks/report/' })) <= WAITERS) await client.put('other/joining', '');
  expect(tokens).toEqual([]);

  await holder.release();
  await served;
  await Promise.all(writes);

  expect([new Set(tokens).size, overlaps]).toEqual([WAITERS, 0]);
  expect(tokens).toEqual(tokens.toSorted((a, b) => a - b));
  // The writes did not wait for the end of the queue: the releases have taken the revisions between them.
  const { entries } = await client.list({ prefix: 'other/draining/' });
  const revisions = entries.map(({ modRevision }) => modRevision);
  expect(revisions).toHaveLength(WAITERS / 50);
  expect(Math.max(...revisions) - Math.min(...revisions)).toBeGreaterThan(WAITERS / 2);
  expect(reads.keys / WAITERS).toBeLessThan(MAX_KEYS_PER_WAITER);
}

const TITLE = '10,000 waiters get one lock in turn, while other writes succeed';

test(`on an embedded member, ${TITLE}`, { timeout: TIMEOUT_MS }, async () => {
  const cluster = await testKvCluster({ members: ['n1'], timeoutMs: TIMEOUT_MS });
  onTestFinished(() => cluster.close());
  await drainQueue(cluster.member('n1'));
});

describeWith([ETCD, ETCDCTL], 'on etcd', () => {
  test(TITLE, { timeout: TIMEOUT_MS }, async () => {
    const server = await startEtcd();
    const client = await connectKv({ endpoints: server.url, timeoutMs: TIMEOUT_MS });
    onTestFinished(() => client.close().then(() => server.close()));
    await drainQueue(client);
  });
});
