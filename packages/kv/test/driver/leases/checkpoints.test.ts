/** The lease timers of successive leaders over one state machine. The test decides when their entries are applied. */
import { ManualClock } from '@dsys/core/driver';
import * as fc from 'fast-check';
import { describe, expect, test, vi } from 'vitest';
import { LeaseTimers } from '../../../src/driver/leases/lease-timers.ts';
import { type Command, decodeCommand, decodeResults, encodeCommand } from '../../../src/store/commands.ts';
import { Lease } from '../../../src/store/leases.ts';
import { writeSnapshot } from '../../../src/store/snapshot.ts';
import { Machine, snapshotOf } from '../../store/harness.ts';
import { track } from '../../virtual-cluster.ts';

const grant = (id: bigint, ttlSeconds: number) => ({ type: 'grant', id, ttlSeconds, quotaBytes: 2 ** 40 }) as const;
const checkpoint = (sequence: number, idleMs: number, grantIndex = 1) =>
  ({ type: 'checkpoint', term: 1, sequence, leases: [{ id: 1n, grantIndex, idleMs }] }) as const;

/** Grants leases with the IDs 1, 2 and so on, and starts their timers in term 1. */
async function setUp(ttlSeconds: number, count = 1) {
  const [machine, clock] = [new Machine(), new ManualClock()];
  for (let id = 1n; id <= count; id++) machine.apply(grant(id, ttlSeconds));
  const proposed: Command[] = [];
  const apply = (command: Command): boolean => machine.apply(command, leader.term).refusal === null;
  const leader = { term: 1, sync: async () => true, commit: async (command: Command) => apply(command) };
  const timers = new LeaseTimers({
    clock,
    store: () => machine.store,
    leadingTerm: () => leader.term,
    sync: () => leader.sync(),
    tryCommand(command) {
      proposed.push(command);
      return leader.commit(command);
    },
  });
  function tickAfter(ms: number) {
    clock.advance(ms);
    return timers.tick();
  }
  function elect(afterMs = 0) {
    leader.term++;
    return tickAfter(afterMs);
  }
  /** Runs an action whose proposals time out. */
  async function timingOut<T>(action: () => Promise<T>) {
    const { commit } = leader;
    leader.commit = async () => false;
    return action().finally(() => (leader.commit = commit));
  }
  const idleMs = () => machine.store.leases.get(1n)?.idleMsAt(machine.store.leases.clockMs);
  async function expectExpiryAfter(ms: number) {
    await tickAfter(ms - 1);
    expect(machine.store.leases.size).toBe(count);
    await tickAfter(1);
    expect(machine.store.leases.size).toBe(0);
  }
  await timers.tick();
  return { machine, clock, leader, timers, proposed, apply, tickAfter, elect, timingOut, idleMs, expectExpiryAfter };
}

describe('the schedule', () => {
  test.each([
    [10, 5_000],
    [900, 60_000],
  ])('a lease of %i s has its first checkpoint after %i ms', async (ttlSeconds, ms) => {
    const { tickAfter, proposed } = await setUp(ttlSeconds);
    await tickAfter(ms - 1);
    expect(proposed).toEqual([]);
    await tickAfter(1);
    await tickAfter(ms - 1);
    expect(proposed).toEqual([{ ...checkpoint(1, ms), type: 'clocked-checkpoint', clockMs: ms }]);
  });

  test('a short lease that is renewed on time costs no entries', async () => {
    const { timers, tickAfter, proposed } = await setUp(9);
    for (let i = 0; i < 10; i++) {
      await tickAfter(3_000);
      await timers.answer(1n, true);
    }
    expect(proposed).toEqual([]);
  });

  test('leases that were granted at different times share the entry of their second checkpoint', async () => {
    const { machine, tickAfter, proposed } = await setUp(100);
    for (let second = 1; second <= 100; second++) {
      if (second < 10) machine.apply(grant(BigInt(second + 1), 100));
      if (second === 70) proposed.length = 0;
      await tickAfter(1_000);
    }
    // Two of the ten leases were granted at time 0, and expire at that tick.
    expect(proposed.filter(({ type }) => type !== 'expire').map(({ leases }) => leases.length)).toEqual([8]);
  });

  test('a checkpoint that timed out is repeated at the next tick', async () => {
    const { tickAfter, timingOut, idleMs } = await setUp(900);
    await timingOut(() => tickAfter(60_000));
    await tickAfter(100);
    expect(idleMs()).toBe(60_100);
  });

  test('an entry covers up to 4,096 checkpoints or renewals', async () => {
    const { machine, timers, tickAfter, proposed } = await setUp(900, 8_192);
    await tickAfter(60_000);
    const renewed = [...machine.store.leases.keys()].slice(0, 4_100);
    const answers = await Promise.all(renewed.map((id) => timers.answer(id, true)));
    expect(answers.filter(({ type }) => type !== 'alive')).toEqual([]);
    expect(proposed.map(({ leases }) => leases.length)).toEqual([4_096, 4_096, 4_096, 4]);
  });

  test('a renewal is not confirmed if an expiry was proposed while it cleared its checkpoint', async () => {
    const { leader, timers, apply, tickAfter, timingOut } = await setUp(10);
    await tickAfter(5_000);
    leader.commit = async (command) => {
      await timingOut(() => tickAfter(10_000));
      return apply(command);
    };
    expect(await timers.answer(1n, true)).toEqual({ type: 'retry' });
  });

  test('a grant and an expiry visit no other lease', async () => {
    const { machine, tickAfter } = await setUp(900);
    const scans = vi.spyOn(machine.store.leases, 'values');
    machine.apply(grant(2n, 1));
    for (const ms of [100, 900]) await tickAfter(ms);
    expect([scans.mock.calls.length, machine.store.leases.size]).toEqual([0, 1]);
  });

  test('a lease that has ended causes no entry', async () => {
    const { apply, tickAfter, proposed } = await setUp(900, 1);
    await tickAfter(60_000);
    apply({ type: 'revoke', id: 1n });
    await tickAfter(900_000);
    expect(proposed).toHaveLength(1);
  });

  test('one tick expires all due leases with a read barrier per entry, and stops at the first timeout', async () => {
    const { machine, leader, tickAfter, elect, timingOut, proposed } = await setUp(1, 512);
    await timingOut(() => tickAfter(1_000));
    expect(proposed).toHaveLength(1);
    const barriers = vi.spyOn(leader, 'sync');
    await tickAfter(100);
    expect(machine.store.leases.size).toBe(0);
    await elect(); // Without leases, a new leader needs no barrier.
    expect(barriers).toHaveBeenCalledTimes(2);
  });

  test('a follower neither answers nor logs anything', async () => {
    const { leader, timers, tickAfter, proposed } = await setUp(10);
    leader.term = 0;
    expect(await timers.answer(1n, true)).toEqual({ type: 'retry' });
    await tickAfter(60_000);
    await timers.checkpointAll();
    expect(proposed).toEqual([]);
  });
});

describe('the lease clock', () => {
  test('a long lease is listed once, and later leaders continue its idle time from the clock', async () => {
    const { timers, tickAfter, elect, proposed, expectExpiryAfter } = await setUp(900, 3);
    for (let i = 0; i < 5; i++) await tickAfter(30_000);
    await elect(3_600_000); // Loses the last 30 s.
    for (let i = 0; i < 3; i++) await tickAfter(30_000);
    await timers.checkpointAll();
    await elect(3_600_000);
    expect(proposed.map(({ leases }) => leases.length)).toEqual([3, 0, 0, 0]);
    await expectExpiryAfter(900_000 - 120_000 - 90_000);
  });

  test('a renewed lease stops following the clock until its next checkpoint', async () => {
    const { timers, tickAfter, idleMs } = await setUp(900, 2);
    await tickAfter(60_000);
    await timers.answer(1n, true);
    await tickAfter(30_000);
    await timers.answer(2n, true); // Its entry advances the clock.
    expect(idleMs()).toBe(0);
    await tickAfter(30_000);
    expect(idleMs()).toBe(60_000);
  });

  test('a lease that is renewed while its checkpoint is in flight gets another one', async () => {
    const { clock, leader, timers, tickAfter, apply, idleMs } = await setUp(900, 1);
    leader.commit = (command) => new Promise((resolve) => clock.wakeAfter(1, () => resolve(apply(command))));
    const both = track(Promise.all([tickAfter(60_000), timers.answer(1n, true)]));
    for (await clock.settle(); !both.isSettled; await clock.settle()) clock.advance(1);
    leader.commit = async (command) => apply(command);
    await tickAfter(60_000);
    expect(idleMs()).toBe(60_002);
  });

  test('a checkpoint from below format level 5 does not grow with the clock', async () => {
    const { clock, timers, tickAfter, elect, apply, idleMs } = await setUp(900, 2);
    apply(checkpoint(1, 60_000));
    await elect();
    clock.advance(30_000);
    await timers.answer(2n, true);
    expect(idleMs()).toBe(60_000);
    for (let i = 0; i < 2; i++) await tickAfter(60_000);
    expect(idleMs()).toBe(210_000);
  });
});

describe('a new leader', () => {
  test('starts many timers over several turns, all from the time of its election', async () => {
    const { machine, clock, timers, elect } = await setUp(900, 0);
    for (let id = 1n; id <= 20_000n; id++) machine.store.leases.add(new Lease(id, 900, 1));
    const started = track(elect());
    await timers.answer(1n, false);
    expect(started.isSettled).toBe(false);
    clock.advance(10_000);
    await clock.settle();
    expect(started.isSettled).toBe(true);
    expect(await timers.answer(20_000n, false)).toMatchObject({ remainingSeconds: 890 });
  });

  test('continues from the last checkpoint, and does not count the time without a leader', async () => {
    const { timers, tickAfter, elect, expectExpiryAfter } = await setUp(900);
    await tickAfter(60_000);
    await tickAfter(30_000);
    await elect(3_600_000);
    expect(await timers.answer(1n, false)).toMatchObject({ remainingSeconds: 840 });
    await expectExpiryAfter(840_000);
  });

  test.each([
    { ttlSeconds: 900, idleMs: 899_000, leftMs: 5_000 },
    { ttlSeconds: 2, idleMs: 1_900, leftMs: 2_000 },
    { ttlSeconds: 900, idleMs: 904_000, leftMs: 1_000 },
  ])('gives $leftMs ms of grace after $idleMs ms of $ttlSeconds s', async ({ ttlSeconds, idleMs, leftMs }) => {
    const { clock, timers, elect, expectExpiryAfter } = await setUp(ttlSeconds);
    clock.advance(idleMs);
    await timers.checkpointAll();
    await elect();
    await expectExpiryAfter(leftMs);
  });

  test('K40: a handover every second extends a lease by one grace period in total', async () => {
    const { clock, timers, tickAfter, elect, idleMs } = await setUp(20);
    while (idleMs() !== undefined && clock.now() < 60_000) {
      await timers.checkpointAll();
      await elect();
      await tickAfter(1_000);
    }
    expect(clock.now()).toBe(25_000);
  });

  test('reads no checkpoint before it has applied the entries of its predecessor', async () => {
    const { machine, leader, tickAfter, elect, expectExpiryAfter } = await setUp(100);
    await tickAfter(90_000);
    leader.sync = async () => false;
    await elect();
    machine.apply(checkpoint(2, 0), 1);
    leader.sync = async () => true;
    await tickAfter(0);
    await expectExpiryAfter(100_000);
  });
});

describe('a renewal', () => {
  test.each(['its own', "its predecessor's"])(
    'K41: waits until the leader has cleared %s checkpoint',
    async (whose) => {
      const { timers, tickAfter, elect, timingOut, proposed, expectExpiryAfter } = await setUp(100);
      await tickAfter(50_000);
      if (whose !== 'its own') await elect();
      expect(await timingOut(() => timers.answer(1n, true))).toEqual({ type: 'retry' });
      for (let i = 0; i < 2; i++) expect(await timers.answer(1n, true)).toMatchObject({ remainingSeconds: 100 });
      expect(proposed).toHaveLength(3);
      await elect();
      await expectExpiryAfter(100_000);
    },
  );

  test('K42: supersedes a checkpoint that timed out and reaches the log later', async () => {
    const { timers, tickAfter, timingOut, proposed, apply, idleMs } = await setUp(100);
    await timingOut(() => tickAfter(50_000));
    expect(await timingOut(() => timers.answer(1n, true))).toEqual({ type: 'retry' });
    expect(await timers.answer(1n, true)).toMatchObject({ type: 'alive' });
    expect([apply(proposed[0]!), idleMs()]).toEqual([false, 0]);
  });

  test('is not acknowledged if the lease expired while its checkpoint was being cleared', async () => {
    const { clock, leader, timers, tickAfter, apply } = await setUp(2);
    await tickAfter(1_000);
    const commits: (() => void)[] = [];
    leader.commit = (command) => new Promise((resolve) => commits.push(() => resolve(apply(command))));
    const answer = timers.answer(1n, true);
    await clock.settle();
    void tickAfter(2_000);
    await clock.settle();
    for (const commit of commits) commit();
    expect(await answer).toEqual({ type: 'retry' });
  });

  test('is not acknowledged if a later leader has expired the lease while its checkpoint was being cleared', async () => {
    const { clock, leader, timers, tickAfter, elect, expectExpiryAfter } = await setUp(120);
    await tickAfter(60_000);
    await elect();
    const { commit } = leader;
    let timeOut = (): void => undefined;
    leader.commit = () => new Promise((resolve) => (timeOut = () => resolve(false)));
    const answer = timers.answer(1n, true);
    await clock.settle();
    leader.commit = commit;
    await elect();
    await expectExpiryAfter(60_000);
    timeOut();
    expect(await answer).toEqual({ type: 'retry' });
  });

  test.each([90, 120])(
    'holds for a full TTL of %i s, in any order of commits, timeouts and elections',
    async (ttlSeconds) => {
      const actions = fc.constantFrom('tick', 'tick', 'renew', 'commit', 'commit', 'timeout', 'handover', 'elect');
      const schedules = fc.array(fc.tuple(actions, fc.nat(9)), { minLength: 30, maxLength: 60 });
      const property = fc.property(schedules, async (schedule) => {
        const { clock, leader, timers, tickAfter, elect, apply, idleMs } = await setUp(ttlSeconds, 2);
        const pending: { command: Command; resolve(isApplied: boolean): void }[] = [];
        leader.commit = (command) => new Promise((resolve) => pending.push({ command, resolve }));
        const renewals = [];
        for (const [action, n] of schedule) {
          if (action === 'tick') void tickAfter(n * 6_000);
          if (action === 'renew') renewals.push({ sentAt: clock.now(), answer: track(timers.answer(1n, true)) });
          if (action === 'timeout') pending.at(-1)?.resolve(false);
          if (action === 'handover') void timers.checkpointAll();
          if (action === 'elect') void elect();
          if (action === 'commit')
            for (const { command, resolve } of pending.splice(n % pending.length, 1)) resolve(apply(command));
          await clock.settle();
          const renewedAt = renewals.findLast(({ answer }) => answer.value?.type === 'alive')?.sentAt ?? 0;
          expect(idleMs() ?? 1_000 * ttlSeconds).toBeLessThanOrEqual(clock.now() - renewedAt);
        }
      });
      await fc.assert(property, { numRuns: 60, seed: -1981316329 });
    },
  );
});

describe('the state machine', () => {
  test.each([
    ['from another term', { ...checkpoint(1, 5), term: 2 }],
    ['with a later sequence number', checkpoint(2, 5)],
    ['of an earlier lease with the same ID', checkpoint(1, 5, 9)],
    ['of a missing lease', { ...checkpoint(1, 5), leases: [{ id: 2n, grantIndex: 1, idleMs: 5 }] }],
  ])('ignores a checkpoint %s', async (_, command) => {
    const { apply, idleMs } = await setUp(60);
    apply(command);
    expect(idleMs()).toBe(0);
  });

  // These samples are frozen. A new field needs a new format version.
  const FROZEN_COMMAND = Buffer.from('0209010101010000000000000001b0ea01', 'hex');
  const FROZEN_SNAPSHOT = Buffer.from(
    '0500000001020100010e0000000201000000000000003c01b0ea010100000003010000000401000000050100000006',
    'hex',
  );

  test('a checkpoint and its snapshot keep the bytes of format version 2', async () => {
    const { machine, apply } = await setUp(60);
    expect(Buffer.from(encodeCommand(checkpoint(1, 30_000)))).toEqual(FROZEN_COMMAND);
    apply(decodeCommand(FROZEN_COMMAND));
    const frames = writeSnapshot(machine.store);
    const header = frames.next().value!;
    apply(checkpoint(2, 0)); // The snapshot has already captured the state.
    expect(Buffer.concat([header, ...frames])).toEqual(FROZEN_SNAPSHOT);
  });

  test('the frozen snapshot restores the checkpoint and its sequence number', async () => {
    const machine = new Machine();
    await machine.restore(FROZEN_SNAPSHOT, 1);
    expect(machine.store.leases.get(1n)).toMatchObject({ ttlSeconds: 60, idleMs: 30_000 });
    expect(machine.apply(checkpoint(1, 0)).refusal).toBe('superseded');
    expect(snapshotOf(machine.store)).toEqual(FROZEN_SNAPSHOT);
  });

  test('the kind of a checkpoint is still malformed in format version 1', () => {
    const [result] = new Machine().machine.apply([{ index: 1, term: 1, bytes: FROZEN_COMMAND.with(0, 1) }]);
    expect(decodeResults(result!)[0]!.refusal).toBe('malformed');
  });
});

test('a tick is due every minute for a lease that follows the lease clock', async () => {
  const { timers, tickAfter } = await setUp(3_600, 1);
  for (const expected of [60_000, 120_000, 180_000]) {
    expect(timers.dueAtMs()).toBe(expected);
    await tickAfter(60_000);
  }
});
