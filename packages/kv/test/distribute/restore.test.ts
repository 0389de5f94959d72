/** A second store plays a restored etcd. As there, the watches of the old history report no error. */
import { expect, onTestFinished, test } from 'vitest';
import { testKvCluster } from '../../src/testing/index.ts';
import { PREFIX, virtualGroup } from './harness.ts';

async function setUp() {
  const { join, instance, store, clock, finish, elapse } = await virtualGroup();
  const cluster = await finish(testKvCluster({ clock, members: ['n1'] }));
  onTestFinished(() => finish(cluster.close()));
  const restored = cluster.member('n1');
  let { backend } = store;
  let lastLease = 0n;
  const endingStreams = [];
  const { kv } = instance('a', {
    execute: (...args) => backend.execute(...args),
    // Both stores would choose the same IDs.
    grantLease: (ttlSeconds) => backend.grantLease(ttlSeconds, ++lastLease),
    renewLease: (...args) => backend.renewLease(...args),
    revokeLease: (...args) => backend.revokeLease(...args),
    async watch(request, options) {
      const stream = await backend.watch(request, options);
      if (request.endsOnReconnect) endingStreams.push(stream);
      return stream;
    },
  });
  const a = await join('a', { kv, items: ['x'] });
  await elapse(100);

  return {
    a,
    elapse,
    /** Copies the instance's lease and keys, with their revisions. */
    async backUp(rename = (key: string) => key) {
      const { lease } = a.runs[0]!.guard;
      await finish(restored.backend.grantLease(2, lease));
      const { entries } = await finish(store.list({ prefix: PREFIX, descending: true }));
      for (const entry of entries) await finish(restored.put(rename(entry.key), entry.text(), { lease }));
    },
    async restore(laterWrites: number) {
      for (let i = 0; i < laterWrites; i++) await finish(restored.put('other', ''));
      backend = restored.backend;
    },
    reconnect() {
      for (const stream of endingStreams.splice(0)) stream.close();
    },
  };
}

test.each([
  { laterWrites: 0, codes: ['expired', 'token-regressed'] },
  { laterWrites: 1, codes: ['expired', 'token-regressed'] },
  { laterWrites: 2, codes: ['expired'] },
])('after a restore without its lease and $laterWrites writes, an instance resumes with $codes', async (row) => {
  const { a, elapse, restore } = await setUp();
  await restore(row.laterWrites);
  await elapse(1_200);
  expect([a.held(), a.runs.length, a.codes()]).toEqual([['x'], 2, row.codes]);
  if (row.laterWrites === 0) expect(a.errors[1]!.message).toContain('--bump-revision');
});

test('a restored claim that has had a later owner is not used again', async () => {
  const { a, elapse, backUp, restore, reconnect } = await setUp();
  await backUp();
  a.group.setItems([]);
  a.group.setItems(['x']);
  await elapse(200);
  await restore(5);
  reconnect();
  await elapse(500);
  expect([a.held(), a.runs.length, a.codes()]).toEqual([['x'], 3, ['expired']]);
  expect(a.runs[2]!.token).toBeGreaterThan(a.runs[1]!.token);
});

test('a different history with the same revision ends the lease', async () => {
  const { a, elapse, backUp, restore, reconnect } = await setUp();
  await backUp((key) => key.replace('/x/', '/y/'));
  await restore(0);
  reconnect();
  await elapse(500);
  expect([a.held(), a.codes()]).toEqual([['x'], ['expired']]);
});

test('a revision that goes back is reported, although the lease has survived', async () => {
  const { a, elapse, backUp, restore, reconnect } = await setUp();
  await backUp();
  for (const items of [['x', 'y'], ['x'], ['x', 'y']]) {
    a.group.setItems(items);
    await elapse(100);
  }
  await restore(0);
  reconnect();
  await elapse(500);
  expect([a.held(), a.codes()]).toEqual([
    ['x', 'y'],
    ['expired', 'token-regressed'],
  ]);
});

test('reconnecting to an intact store stops no work, and delays no later change', async () => {
  const { a, elapse, reconnect } = await setUp();
  for (let i = 0; i < 8; i++) {
    reconnect();
    await elapse(50);
  }
  a.group.setItems(['x', 'y']);
  await elapse(100);
  expect([a.held(), a.runs.length, a.errors]).toEqual([['x', 'y'], 2, []]);
});
