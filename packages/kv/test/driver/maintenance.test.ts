/** The decisions of a member's background tasks and operations, against scripted parts. */
import { ManualClock } from '@dsys/core/driver';
import { NotApplied, OutcomeUnknown } from '@dsys/core/service';
import * as shared from '@dsys/core/service/internal';
import { describe, expect, test } from 'vitest';
import { backUp } from '../../src/driver/backup/backup.ts';
import { adoptRevisions } from '../../src/driver/backup/backup-revisions.ts';
import { LocalStore } from '../../src/driver/local-store.ts';
import { AutoCompaction } from '../../src/driver/maintenance/auto-compaction.ts';
import { transferLeadership, withHandover } from '../../src/driver/maintenance/members.ts';
import { quotaWarnings } from '../../src/driver/telemetry/health.ts';
import { encodeCommand } from '../../src/store/commands.ts';
import { bytes, Machine, put } from '../store/harness.ts';
import { track } from '../virtual-cluster.ts';

describe('automatic compaction', () => {
  test('targets the revision that was current maxAgeMs ago, once, and only if there is history', () => {
    const [machine, compaction] = [new Machine(), new AutoCompaction({ maxAgeMs: 100, maxBytes: 1e6 }, 1e9)];
    const targetAt = (ms: number) => compaction.target(machine.store, ms);
    expect([targetAt(0), targetAt(100)]).toEqual([null, null]);
    for (const ms of [105, 110, 115]) {
      machine.run(put('a'));
      targetAt(ms);
    }
    expect([209, 210, 215].map(targetAt)).toEqual([1, 3, 3]);
    machine.apply({ type: 'compact', revision: 3 });
    expect(targetAt(216)).toBeNull();
  });

  test.each([
    [400, 1e9, null],
    [399, 1e9, 4],
    [1e6, 899, 4],
  ])('with 400 bytes of history, maxBytes %i and a quota of %i, targets %s', (maxBytes, quotaBytes, target) => {
    const machine = new Machine();
    for (let i = 0; i < 5; i++) machine.run(put('a', 'xyz'));
    expect(new AutoCompaction({ maxAgeMs: 100, maxBytes }, quotaBytes).target(machine.store, 0)).toBe(target);
  });
});

test.each([
  [{ usedBytes: 8_192, historyBytes: 0, quotaBytes: 10_240 }, true, '(8.0 KiB of 10.0 KiB). Delete'],
  [{ usedBytes: 2 ** 20, historyBytes: 1, quotaBytes: 2 ** 20 }, false, '(1.0 MiB of 1.0 MiB). Delete'],
])('the quota warning for %o suggests no useless compaction', (status, isManual, detail) =>
  expect(quotaWarnings(status as never, isManual)[0]!.detail).toContain(detail),
);

describe('adopting a restored store at revision 1,000', () => {
  /** Returns the increments that the member attempts. The first attempt fails with the error, if there is one. */
  async function adopt(wallMs: number, error?: Error) {
    const metadata = new Map([['cluster-id', 'old']]);
    const increments: number[] = [];
    const backend = {
      revision: 1_000,
      metadata: () => metadata,
      setMetadata: async (name: string, value: string) => metadata.set(name, value),
      async bumpRevision(by: number) {
        if (increments.push(by) === 1 && error) throw error;
      },
    };
    const replica = { clusterId: 'new', clock: new ManualClock(wallMs), signal: new AbortController().signal };
    await adoptRevisions(backend as never, replica as never, { log() {} } as never);
    return increments;
  }

  test('raises the revision by the clock, or by 10^9 if the clock is not ahead', async () =>
    expect([await adopt(11), await adopt(10)]).toEqual([[100], [1e9]]));

  test.each([new NotApplied('timeout', ''), new OutcomeUnknown('unavailable', '')])(
    'retries after $name',
    async (error) => expect(await adopt(11, error)).toEqual([100, 100]),
  );

  test.each([new NotApplied('rejected', ''), Object.assign(new Error('from the disk'), { code: 'timeout' })])(
    'fails after $name with the code $code',
    (error) => expect(adopt(11, error)).rejects.toBe(error),
  );
});

describe('an operation of the Raft node', () => {
  type Script = (signal: AbortSignal, stop: () => void) => Promise<object>;

  /** Returns the error of an operation with a timeout of 100 ms, whose call of the node runs the script. */
  async function errorOf(operation: 'backup' | 'transfer', script: Script) {
    const [clock, stopping] = [new ManualClock(), new AbortController()];
    const deadline = shared.deadlineIn(clock, 100);
    const call = ({ signal }) => script(signal, () => stopping.abort());
    async function barrier() {
      const reason = stopping.signal.aborted ? 'closed' : shared.interruptionOf(clock, deadline);
      if (reason !== null) throw shared.interrupted(reason);
    }
    const service = { leader: 'n1', node: { backup: call, transferLeadership: (_, options) => call(options) } };
    const embedded = {
      clock,
      service,
      replica: { adminBarrier: barrier, signal: stopping.signal },
      prepareHandover() {},
    } as never;
    const outcome = track<unknown>(
      operation === 'backup' ? backUp(embedded, deadline) : transferLeadership(embedded, 'n2', deadline),
    );
    for (await clock.settle(); clock.now() < 300; await clock.settle()) clock.advance(50);
    return outcome.error;
  }
  const fail = () => Promise.reject(new RangeError('from the node'));

  test.each([
    ['backup', 'NotApplied'],
    ['transfer', 'OutcomeUnknown'],
  ] as const)('an interrupted %s fails with %s, and any other error passes through', async (operation, name) => {
    const timingOut: Script = (signal) => shared.whenAborted(signal).then(fail);
    expect(await errorOf(operation, timingOut)).toMatchObject({ name, code: 'timeout' });
    expect(await errorOf(operation, (_, stop) => fail().finally(stop))).toMatchObject({ name, code: 'closed' });
    expect(await errorOf(operation, fail)).toBeInstanceOf(RangeError);
  });

  test('a transfer waits for the new leader to be known until its deadline', async () =>
    expect(await errorOf('transfer', async () => ({ outcome: 'transferred' }))).toMatchObject({ code: 'timeout' }));

  test('a backup without space for a snapshot is rejected', async () =>
    expect(await errorOf('backup', async () => ({ outcome: 'no-snapshot' }))).toMatchObject({ code: 'rejected' }));

  test('a transfer through the admin API checkpoints the leases first', async () => {
    const steps: string[] = [];
    const node = { id: 'n1', transferLeadership: (to: string) => steps.push(to) };
    const view = withHandover(node as never, { prepareHandover: async () => steps.push('checkpoint') } as never);
    await view.transferLeadership('n2');
    expect([view.id, steps]).toEqual(['n1', ['checkpoint', 'n2']]);
  });
});

test('memory is reclaimed by one task, one slice per turn', () => {
  const clock = new ManualClock();
  const local = new LocalStore({ quotaBytes: 1, watch: { maxQueueBytes: 1, stallTimeoutMs: 1 } }, clock, 0);
  for (let i = 0; i < 3_000; i++) local.store.put(bytes(`${i}`), bytes(''), 0n);
  local.machine.apply([{ index: 1, bytes: encodeCommand({ type: 'bump', by: 1 }) }]);
  local.reclaim();
  local.reclaim();
  const progress = [local.store.history.start];
  while (clock.turn() > 0) progress.push(local.store.history.start);
  expect(progress).toEqual([1_024, 2_048, 3_000]);
});

test('reclaiming stays pending while a reader pins compacted versions', async () => {
  const clock = new ManualClock();
  const local = new LocalStore({ quotaBytes: 1, watch: { maxQueueBytes: 1, stallTimeoutMs: 1 } }, clock, 0);
  const pin = local.store.pin(local.store.revision);
  local.machine.apply([{ index: 1, bytes: encodeCommand({ type: 'bump', by: 1 }) }]);
  await clock.settle();
  expect(local.isReclaimPending).toBe(true);
  local.store.pins.delete(pin);
  expect(local.isReclaimPending).toBe(false);
});
