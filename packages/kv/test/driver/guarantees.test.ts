/** An embedded member connects its store to the log as the rules of reads, responses, watches and leases require. */
import { seededRandom } from '@dsys/core';
import { ManualClock } from '@dsys/core/driver';
import { openBackup, recoverFromSurvivor } from '@dsys/raft';
import { restoreCluster } from '@dsys/raft/driver';
import { memoryNetwork } from '@dsys/transport';
import { MemoryDisk, openMemory } from '@dsys/wal';
import { describe, expect, onTestFinished, test } from 'vitest';
import { openKvIn, testKvCluster } from '../../src/testing/index.ts';
import { take } from '../iteration.ts';
import { track, virtualCluster, virtualTime } from '../virtual-cluster.ts';
import { virtualInstances } from '../virtual-instances.ts';

const TIMED_OUT = { reason: { name: 'NotApplied', code: 'timeout' } };

test('K64: a member that has missed a write serves only stale reads', async () => {
  const { cluster, leader, a, finish } = await virtualCluster({ timeoutMs: 200 });
  cluster.partition(a.id);
  await finish(leader.put('k', ''));
  const reads = [
    a.get('k'),
    a.get('k', { timeoutMs: 100 }),
    a.list({ prefix: 'k' }),
    take(a.scan({ prefix: 'k' })),
    a.count({ prefix: 'k' }),
    a.txn({ if: [{ key: 'k', exists: true }] }),
    a.elect('e').leader(),
    a.backend.listLeases(),
    a.backup(),
  ];
  expect(await finish(Promise.allSettled(reads))).toMatchObject(reads.map(() => TIMED_OUT));
  expect(await finish(a.get('k', { stale: true }))).toBeNull();
});

test('concurrent writes through different members each get their own response', async () => {
  const { leader, a, b, finish } = await virtualCluster();
  const members = [leader, a, b];
  await finish(Promise.all(members.map(({ id }) => leader.put(id, id))));
  const results = await finish(Promise.all(members.map((member) => member.put(member.id, '', { previous: true }))));
  expect(results.map(({ previous }) => previous?.text())).toEqual(members.map(({ id }) => id));
});

test('a response that is built over many turns keeps its values while they are overwritten and compacted', async () => {
  const clock = new ManualClock();
  const { finish } = virtualTime(clock);
  const cluster = await finish(testKvCluster({ clock, members: ['n1'], history: { maxBytes: 0 } }));
  onTestFinished(() => finish(cluster.close()));
  const kv = cluster.member('n1');
  await finish(kv.put('k', new Uint8Array(2 ** 18).fill(1)));
  const read = track(kv.txn({ do: Array(64).fill({ get: 'k' }) }, { stale: true }));
  // Unlike `finish`, this lets time pass between the turns, so that compaction runs meanwhile.
  for (let step = 0; !read.isSettled && step < 200; step++) {
    if (step > 0) track(kv.put('k', 'new'));
    for (let i = 0; i < 40; i++) await null;
    clock.stall(50);
    clock.fire();
    clock.turn();
  }
  expect(read.error).toBeUndefined();
  expect(kv.status().compactRevision).toBeGreaterThan(read.value!.revision);
  expect(new Set(read.value!.results.map((entry) => entry.value.length))).toEqual(new Set([2 ** 18]));
});

test('a watch reports the changes that its member receives in a snapshot', async () => {
  const { cluster, leader, a, finish, elapse } = await virtualCluster({
    nodeOptions: { keepBytes: 0, snapshotAfterBytes: 4_096 },
  });
  const events = track(take(a.watch({ prefix: 'k' }), 2));
  const snapshotEvents: string[] = [];
  a.node.on('snapshot', ({ what }) => snapshotEvents.push(what));
  cluster.partition(a.id);
  for (const key of ['k1', 'k2']) await finish(leader.put(key, ''));
  // A failed write lengthens only the log, so the leader compacts it.
  await finish(leader.compareAndSet('other', 'absent', 'x'.repeat(10_000)));
  await elapse(100);
  cluster.heal();
  await elapse(500);
  expect(snapshotEvents).toContain('installed');
  expect(events.value).toMatchObject([{ key: 'k1' }, { key: 'k2' }]);
});

test('asking for the status of a lease does not renew it, on the leader or through a follower', async () => {
  const { leader, a, finish, elapse } = await virtualCluster();
  const { id } = await finish(a.backend.grantLease(1, 0n));
  await elapse(800);
  for (const member of [leader, a]) await finish(member.backend.leaseStatus(id, false));
  await elapse(400);
  expect(await finish(a.backend.listLeases())).toEqual([]);
});

test('a restored store has raised its revision before its first call', async () => {
  const { clock, store, finish } = await virtualInstances();
  const { records, bytes } = await openBackup(await finish(store.backup()));
  const { revision: lost } = await finish(store.put('k', ''));
  const disk = new MemoryDisk();
  const storage = openMemory(disk);
  const member = { id: 'n1', incarnation: 1, address: 'n1' };
  await finish(restoreCluster(storage, recoverFromSurvivor(records, { to: { cluster: 'new' }, member }), bytes));
  await storage.close();
  const transport = memoryNetwork().join('n1');
  const environment = { id: 'n1', transport, storage: openMemory(disk), clock, random: seededRandom(2) };
  const revision = await finish(
    openKvIn(environment, { name: 'new', members: ['n1'] }).then((restored) => {
      onTestFinished(() => finish(restored.close()));
      return restored.status().revision;
    }),
  );
  expect(revision).toBeGreaterThan(lost);
});

test("a member reports another member's status without a leader", async () => {
  const { clock, cluster, leader, a, b } = await virtualCluster();
  cluster.partition(leader.id);
  const report = track(a.statusReports.of(b.id, new AbortController().signal));
  await clock.settle();
  expect(report.value).toMatchObject({ role: 'follower', term: b.status().term });
});

describe('with leaseReads', () => {
  /** Cuts the leader off while it keeps running. The followers see their connections break, as over TCP. */
  async function withDisconnectedLeader() {
    const clock = new ManualClock();
    const time = virtualTime(clock);
    const network = memoryNetwork();
    const random = seededRandom(1);
    const lossListeners = new Set<(peer: string) => void>();
    const onPeerLost = (listener: (peer: string) => void) => {
      lossListeners.add(listener);
      return () => void lossListeners.delete(listener);
    };
    const start = (id: string) =>
      openKvIn(
        { id, transport: Object.assign(network.join(id), { onPeerLost }), storage: openMemory(), clock, random },
        { nodeOptions: { leaseReads: { maxDriftPpm: 1_000 } } },
      );
    const members = await time.finish(Promise.all(['n1', 'n2', 'n3'].map(start)));
    onTestFinished(() => time.finish(Promise.all(members.map((member) => member.close()))));
    const leader = members.find((member) => member.leader === member.id)!;
    const follower = members.find((member) => member !== leader)!;
    const { id: lease } = await time.finish(leader.backend.grantLease(60, 0n));
    await time.elapse(100);
    network.lose(({ from, to }) => from === leader.id || to === leader.id);
    for (const listener of lossListeners) listener(leader.id);
    return { ...time, leader, follower, lease };
  }

  test('a leader that is cut off serves reads and renewals only until a successor can commit', async () => {
    const { leader, follower, lease, finish } = await withDisconnectedLeader();
    const quick = { timeoutMs: 100 };
    const useLeader = () =>
      finish(Promise.allSettled([leader.get('k', quick), leader.backend.renewLease(lease, quick)]));
    expect(await useLeader()).toMatchObject([{ value: null }, { value: 60 }]);
    await finish(follower.put('k', ''));
    expect(await useLeader()).toMatchObject([TIMED_OUT, TIMED_OUT]);
  });
});
