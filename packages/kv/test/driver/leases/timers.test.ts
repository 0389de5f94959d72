import { ManualClock } from '@dsys/core/driver';
import { expect, test } from 'vitest';
import { LeaseTimers } from '../../../src/driver/leases/lease-timers.ts';
import { Machine } from '../../store/harness.ts';

/** A leader in term 1, without checkpoints, with one lease, whose timer has started. Its expiries stay in `proposed`. */
async function setUp(ttlSeconds = 2) {
  const [machine, clock] = [new Machine(), new ManualClock()];
  machine.apply({ type: 'grant', id: 7n, ttlSeconds, quotaBytes: 1_000 });
  const leader = { term: 1, proposed: [], sync: async () => true };
  const timers = new LeaseTimers({
    clock,
    store: () => machine.store,
    leadingTerm: () => leader.term,
    sync: () => leader.sync(),
    // `checkpoints.test.ts` has the tests of the other commands.
    tryCommand: async (command) => command.type !== 'expire' || leader.proposed.push(command as never) > 0,
  });
  const tickAfter = (ms: number) => {
    clock.advance(ms);
    return timers.tick();
  };
  await timers.tick();
  return { leader, timers, tickAfter, clock };
}

test('a lease expires one time to live after its last renewal', async () => {
  const { leader, timers, tickAfter } = await setUp();
  await tickAfter(1_500);
  expect(await timers.answer(7n, false)).toMatchObject({ remainingSeconds: 0 });
  expect(await timers.answer(7n, true)).toEqual({ type: 'alive', ttlSeconds: 2, remainingSeconds: 2 });
  await tickAfter(1_999);
  expect(leader.proposed).toEqual([]);
  await tickAfter(1);
  expect(leader.proposed).toEqual([{ type: 'expire', term: 1, leases: [{ id: 7n, grantIndex: 1 }] }]);
});

test('K10: a leader that is cut off neither renews nor expires a lease', async () => {
  const { leader, timers, tickAfter } = await setUp();
  leader.sync = async () => false;
  expect(await timers.answer(7n, true)).toEqual({ type: 'retry' });
  await tickAfter(5_000);
  expect(leader.proposed).toEqual([]);
});

test('K11: a leader that is deposed during the read barrier does not renew', async () => {
  const { leader, timers } = await setUp();
  leader.sync = async () => (leader.term = 0) === 0;
  expect(await timers.answer(7n, true)).toEqual({ type: 'retry' });
});

test('K12: a lease whose expiry is in flight is not renewed', async () => {
  const { timers, tickAfter } = await setUp();
  await tickAfter(2_000);
  expect(await timers.answer(7n, true)).toEqual({ type: 'retry' });
});

test('K13: a renewal during the read barrier of an expiry saves the lease', async () => {
  const { leader, timers, clock } = await setUp();
  clock.advance(2_000);
  const [answer] = await Promise.all([timers.answer(7n, true), timers.tick()]);
  expect([answer.type, leader.proposed]).toEqual(['alive', []]);
});

test('K14: a leader that is elected again starts full timers', async () => {
  const { leader, tickAfter } = await setUp();
  leader.term = 3;
  await tickAfter(5_000);
  await tickAfter(1_999);
  expect(leader.proposed).toEqual([]);
});

test('a lease whose checkpoint is due, but not its expiry, costs no read barrier', async () => {
  const { leader, tickAfter } = await setUp(3_600);
  let barriers = 0;
  leader.sync = async () => ++barriers > 0;
  await tickAfter(3_000_000);
  expect([barriers, leader.proposed]).toEqual([0, []]);
});

test('a new leader stays pending until a read barrier lets it start its timers', async () => {
  const { leader, timers } = await setUp();
  const pending: boolean[] = [];
  for (const [term, isConfirmed] of [
    [0, false],
    [2, false],
    [2, true],
  ] as const) {
    Object.assign(leader, { term, sync: async () => isConfirmed });
    await timers.tick();
    pending.push(timers.isPending());
  }
  expect([pending, timers.dueAtMs()]).toEqual([[false, true, false], 1_000]);
});

test('an expiry stays due until it has been applied', async () => {
  const { timers, tickAfter } = await setUp();
  await tickAfter(2_000);
  expect(timers.dueAtMs()).toBeLessThanOrEqual(2_000);
});
