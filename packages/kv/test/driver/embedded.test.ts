/** The embedded member on a three-member cluster, in virtual time. */
import { expect, test } from 'vitest';
import { openKv as openInBrowser } from '../../src/browser.ts';
import { openKv } from '../../src/index.ts';
import { bytes } from '../store/harness.ts';
import { track, virtualCluster } from '../virtual-cluster.ts';

test('a leader that is cut off does not renew a lease, and does not expire one that its successor renews', async () => {
  const { cluster, leader, a, finish, elapse } = await virtualCluster();
  const { id } = await finish(a.backend.grantLease(3, 0n));
  await finish(a.put('key', 'value', { lease: id }));
  cluster.partition(leader.id);
  const renewal = track(leader.backend.renewLease(id, { timeoutMs: 5_000 }));
  for (let i = 0; i < 6; i++) expect((await finish(Promise.all([a.backend.renewLease(id), elapse(1_000)])))[0]).toBe(3);
  expect(renewal.error).toMatchObject({ name: 'NotApplied', code: 'timeout' });
  cluster.heal();
  expect(await finish(leader.getText('key'))).toBe('value');
  await elapse(3_500);
  expect(await finish(leader.get('key'))).toBeNull();
});

test('a write is applied once and returns its response, although the leader crashes', async () => {
  const { cluster, leader, a, finish } = await virtualCluster();
  await finish(a.put('key', '1'));
  const written = a.put('key', '2', { previous: true });
  await finish(cluster.crash(leader.id));
  expect((await finish(written)).previous?.text()).toBe('1');
  expect(await finish(a.get('key'))).toMatchObject({ version: 2 });
});

test('history never fills the quota, and a full store accepts writes again after a delete', async () => {
  const { a, finish } = await virtualCluster({ quotaBytes: 10_000 });
  const value = 'x'.repeat(3_000);
  for (let i = 0; i < 10; i++) await finish(a.put('a', value));
  await finish(a.put('b', value));
  await finish(a.put('c', value));
  await expect(finish(a.put('d', value))).rejects.toMatchObject({ code: 'quota-exceeded' });
  expect(a.backend.status().isFull).toBe(true);
  await finish(a.delete('a'));
  await finish(a.put('d', value));
  expect(a.backend.status()).toMatchObject({ isFull: false, keys: 4 });
});

test('history is compacted by age', async () => {
  const { a, finish, elapse } = await virtualCluster({ history: { maxAgeMs: 2_000 } });
  const { revision } = await finish(a.put('key', '1'));
  await finish(a.put('key', '2'));
  await elapse(1_800);
  expect(await finish(a.getText('key', { revision }))).toBe('1');
  await elapse(1_000);
  await expect(finish(a.get('key', { revision }))).rejects.toMatchObject({ compactRevision: revision + 1 });
});

test.each([
  [{ maxBytes: 2_500 }, 1_100],
  ['manual', 4_400],
] as const)('with the history option %o, %i bytes of history remain', async (history, expected) => {
  const { a, finish, elapse } = await virtualCluster({ history });
  await finish(Promise.all([1, 2, 3, 4, 5].map(() => a.put('some', 'x'.repeat(1_000)))));
  await elapse(300);
  expect(a.backend.status().historyBytes).toBe(expected);
});

test('a member that lost its disk receives the keys, history and leases in a snapshot', async () => {
  const { cluster, leader, a, finish } = await virtualCluster({
    nodeOptions: { snapshotAfterBytes: 1_000, keepBytes: 0 },
  });
  const { id } = await finish(leader.backend.grantLease(600, 0n));
  for (let i = 0; i < 20; i++) await finish(leader.put(`k${i % 7}`, 'x'.repeat(200), { lease: id }));
  await finish(cluster.wipe(a.id));
  const replaced = await finish(cluster.restart(a.id));
  expect(await finish(replaced.backend.hash())).toEqual(await finish(leader.backend.hash()));
  expect((await finish(replaced.backend.leaseStatus(id, true)))?.keys).toHaveLength(7);
});

test.each([
  [{ quota: 1 }, /quota/],
  [{ quotaBytes: 10 }, /quotaBytes must be.*1024/],
  [{ maxRequestBytes: 2 ** 30 }, /maxRequestBytes/],
  [{ history: 'off' }, /history must be an object/],
  [{ watch: { stallTimeoutMs: 0 } }, /watch.stallTimeoutMs/],
  [{ dir: undefined }, /name must be/],
  [{ name: 'a', id: 'n1', members: { n1: '127.0.0.1:1' }, avoidLeadership: 1 }, /avoidLeadership must be a boolean/],
])('openKv(%o) is refused', (options, message) => expect(openKv(options as never)).rejects.toThrow(message));

test('openKv refuses an explicit undefined, also in a browser', async () => {
  for (const open of [openKv, openInBrowser]) await expect(open(undefined)).rejects.toThrow('pass {} or no argument');
});

test('a request above maxRequestBytes is refused before it reaches the log', async () => {
  await using kv = await openKv({ maxRequestBytes: 1_024 });
  await expect(kv.put('key', bytes('x'.repeat(1_024)))).rejects.toMatchObject({ code: 'request-too-large' });
  expect(kv.backend.revision).toBe(1);
});

test('an undefined bound or condition is refused instead of widening a write', async () => {
  await using kv = await openKv();
  await expect(kv.delete({ start: 'a', end: undefined })).rejects.toThrow(/end must be/);
  await expect(kv.txn({ if: undefined, do: [{ put: 'a', value: '' }] } as never)).rejects.toThrow(/if must be/);
});

test('a condition accepts a lease object', async () => {
  await using kv = await openKv();
  const lease = await kv.lease();
  await kv.put('a', '', { lease });
  expect((await kv.txn({ if: [{ key: 'a', lease }] })).succeeded).toBe(true);
});

test('return() ends a watch or a live view while next() is pending', async () => {
  await using kv = await openKv();
  const view = kv.discover('service')[Symbol.asyncIterator]();
  await view.next();
  for (const iterator of [kv.watch({ key: 'quiet' })[Symbol.asyncIterator](), view]) {
    const pending = iterator.next();
    await iterator.return?.();
    expect((await pending).done).toBe(true);
  }
});

test('a write that can never fit neither compacts the history nor makes the store full', async () => {
  await using kv = await openKv({ quotaBytes: 2_000 });
  await kv.put('key', '1');
  await kv.put('key', '2');
  await expect(kv.put('key', 'x'.repeat(3_000))).rejects.toMatchObject({ code: 'quota-exceeded' });
  expect(kv.status()).toMatchObject({ compactRevision: 0, isFull: false });
});

test('concurrent writes share a log entry, keep their order, and fail separately', async () => {
  const { leader: kv, finish } = await virtualCluster();
  const before = kv.status().appliedIndex;
  const writes = [kv.put('key', '1'), kv.put('key', '2', { lease: 7n }), kv.put('key', '3', { timeoutMs: 60_000 })];
  expect(await finish(Promise.allSettled(writes))).toMatchObject([
    { value: { revision: 3 } },
    { reason: { code: 'lease-not-found' } },
    { value: { revision: 4 } },
  ]);
  expect(kv.status().appliedIndex).toBe(before + 2);
});
