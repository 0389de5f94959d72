import { ManualClock } from '@dsys/core/driver';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { HashCheck } from '../../src/driver/maintenance/hash-check.ts';
import { Scheduler } from '../../src/driver/scheduler.ts';
import type { KvMember } from '../../src/index.ts';
import { Store } from '../../src/store/store.ts';
import { bytes } from '../store/harness.ts';
import { virtualCluster } from '../virtual-cluster.ts';

describe('a checksum', () => {
  /** Members of different releases compare checksums, so this value is frozen. */
  const FROZEN = '5d4c3a32';

  function setUp(leafSize = 256) {
    const clock = new ManualClock();
    const local = { store: new Store(leafSize), scheduler: new Scheduler(clock) };
    for (let i = 0; i < 200; i++) local.store.put(bytes(`k${i}`), new Uint8Array(4_000), 0n);
    return { clock, local, store: local.store, check: new HashCheck(local) };
  }

  test.each([2, 256])(
    'with leaves of %i keys is computed in slices, while writes and compactions continue',
    async (size) => {
      const { clock, store, check } = setUp(size);
      const checksum = check.checksum();
      let slices = 0;
      do {
        store.begin();
        store.put(bytes(`k${199 - slices++}`), bytes('later'), 0n);
        store.compact(store.revision);
        store.reclaim(1_000);
      } while (clock.turn() > 0);
      expect(await checksum).toBe(FROZEN);
      expect(slices).toBeGreaterThan(12);
    },
  );

  test.each<[string, (parts: ReturnType<typeof setUp>) => unknown]>([
    ['a later check', ({ check }) => check.checksum()],
    ['a snapshot install', ({ local }) => (local.store = new Store())],
    ['a shutdown', ({ check }) => check.cancel()],
  ])('is abandoned at %s, and releases its revisions', async (_, interrupt) => {
    const parts = setUp();
    const checksum = parts.check.checksum();
    interrupt(parts);
    await parts.clock.settle();
    expect([await checksum, parts.store.pins.size]).toEqual([null, 0]);
  });
});

describe('a cluster', () => {
  const warningsOf = (member: KvMember) => member.health().warnings.map(({ code }) => code);

  test.each<[string, (store: Store) => unknown]>([
    ['value', (store) => store.versions.valueView(store.get(bytes('a'))).fill(0)],
    ['lease', (store) => store.leases.remove([...store.leases.values()][0]!)],
  ])('excludes a member with a corrupt %s, and repairs it, which ends its watches', async (_, corrupt) => {
    const { leader, a, b, finish, until } = await virtualCluster();
    const events = [];
    b.on('diverged', (event) => events.push(event));
    await finish(a.backend.grantLease(600, 0n));
    await finish(a.put('a', 'value'));
    const watch = await finish(a.backend.watch({ key: bytes('a') }));
    corrupt(a.backend.parts.local.store);
    await until(() => [leader, a, b].every((member) => warningsOf(member).includes('diverged')));
    expect(events).toMatchObject([{ checksums: { [a.id]: expect.any(String) } }]);
    expect(b.health().warnings[0]!.detail).toContain('dsys kv repair --from');
    expect([leader, a, b].map((member) => member.health().ready)).toEqual([true, false, true]);
    for (const use of [() => a.get('a'), () => a.put('a', 'lost')])
      await expect(finish<unknown>(use())).rejects.toMatchObject({ name: 'NotApplied', code: 'diverged' });
    await until(() => a.health().ready);
    await expect(finish(watch.next())).rejects.toMatchObject({ name: 'Compacted' });
    expect([await finish(a.get('a')), a.status().leases]).toEqual([await finish(b.get('a')), 1]);
    await finish(b.put('a', 'next'));
    await until(() => warningsOf(b).length === 0);
  });

  /** Each follower has another corrupt value, and the leader has the correct one. */
  async function withThreeStores(prepare: (parts: Awaited<ReturnType<typeof virtualCluster>>) => Promise<unknown>) {
    const parts = await virtualCluster();
    const { leader, a, b, finish, until } = parts;
    await finish(leader.put('a', 'value'));
    await prepare(parts);
    for (const [i, member] of [a, b].entries()) {
      await finish(member.get('a'));
      const { store } = member.backend.parts.local;
      store.versions.valueView(store.get(bytes('a'))).fill(i);
    }
    await until(() => [leader, a, b].every((member) => !member.health().ready));
    return parts;
  }

  test('without a majority refuses all requests but backups, also after a restart, until a repair', async () => {
    const { cluster, leader, a, finish, elapse } = await withThreeStores(({ a, finish }) =>
      finish(a.backend.grantLease(600, 7n)),
    );
    for (const use of [
      () => leader.get('a'),
      () => leader.put('a', 'lost'),
      () => leader.backend.watch({ key: bytes('a') }),
      () => leader.backend.renewLease(7n),
      () => leader.backend.leaseStatus(7n, false),
    ]) {
      const message = expect.stringContaining('dsys kv repair --from');
      await expect(finish<unknown>(use())).rejects.toMatchObject({ code: 'diverged', message });
    }
    await elapse(500);
    expect((await finish(a.backup())).byteLength).toBeGreaterThan(0);

    await finish(Promise.all(['n1', 'n2', 'n3'].map((id) => cluster.restart(id))));
    const restarted = cluster.member(a.id);
    expect(restarted.health().ready).toBe(false);
    await finish(restarted.repair({ from: leader.id }));
    expect(await finish(restarted.get('a'))).toMatchObject({ value: bytes('value') });
  });

  test('without a majority expires no lease, and starts its timers again after the repair', async () => {
    const { leader, finish, elapse, until } = await withThreeStores(({ a, finish }) =>
      finish(a.backend.grantLease(8, 7n)),
    );
    await elapse(8_000);
    await finish(leader.repair({ from: leader.id }));
    expect(leader.status().leases).toBe(1);
    await until(() => leader.status().leases === 0);
  });

  test('raises no alarm through compactions, expiries, restarts, snapshot installs and a raised revision', async () => {
    const checks = vi.spyOn(HashCheck.prototype, 'checksum');
    onTestFinished(() => checks.mockRestore());
    const nodeOptions = { snapshotAfterBytes: 1_000, keepBytes: 0 };
    const { cluster, leader, a, finish, elapse } = await virtualCluster({ nodeOptions, history: { maxBytes: 500 } });
    const events = [];
    leader.on('diverged', (event) => events.push(event));
    const disturbances = [
      () => cluster.restart(a.id),
      () => cluster.wipe(a.id).then(() => cluster.restart(a.id)),
      () => leader.backend.bumpRevision(1_000),
    ];
    for (const disturb of disturbances) {
      await finish<unknown>(disturb());
      checks.mockClear();
      for (let i = 0; i < 12; i++) {
        const { id } = await finish(leader.backend.grantLease(1, 0n));
        await finish(leader.put(`k${i % 5}`, 'x'.repeat(100), { lease: id }));
        await elapse(500);
      }
      expect(checks.mock.calls.length).toBeGreaterThanOrEqual(3);
    }
    expect(events).toEqual([]);
  });
});
