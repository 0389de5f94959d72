/** The order of a member's writes, and of a leader's lease timers. */
import { ManualClock } from '@dsys/core/driver';
import { expect, test } from 'vitest';
import { LeaseSchedule } from '../../src/driver/leases/lease-schedule.ts';
import { Machine, put, txn } from '../store/harness.ts';
import { virtualInstances } from '../virtual-instances.ts';

test('a transaction does not overtake an earlier put that waits for its batch', async () => {
  const { store, finish } = await virtualInstances();
  await finish(Promise.all([store.backend.execute(put('k', 'first')), store.backend.execute(txn(put('k', 'second')))]));
  expect(await finish(store.getText('k'))).toBe('second');
});

test('the renewal of the lease that was due first does not delay the expiry of the next', () => {
  const machine = new Machine();
  const schedule = new LeaseSchedule(machine.store.leases, new ManualClock());
  for (const id of [1, 2]) machine.apply({ type: 'grant', id: BigInt(id), ttlSeconds: id, quotaBytes: 1_000 });
  schedule.set(schedule.timerOf(machine.store.leases.get(1n)!), { expiresAt: 9_000, checkpointAt: 9_000 });
  expect(schedule.due(2_000).map(({ lease }) => lease.id)).toEqual([2n]);
});
