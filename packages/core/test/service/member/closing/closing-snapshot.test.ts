/** What counts as progress of the snapshot in `close()`. */
import { expect, test, vi } from 'vitest';
import { ManualClock } from '../../../../src/driver/time/manual-clock.ts';
import { snapshotBeforeClose } from '../../../../src/service/member/closing/closing-snapshot.ts';

/** Starts to close a member whose snapshot ends only when the test sets `durable.snapshotIndex`. */
function closing(prepare?: () => Promise<void>) {
  const clock = new ManualClock();
  const progress = { slices: 0, snapshotWrittenBytes: 0 };
  const durable = { snapshotIndex: 0 };
  const node = {
    health: () => ({ live: true }),
    logView: () => ({ applyingIndex: 5, snapshot: null, durable }),
    on: () => () => undefined,
    status: () => progress,
    takeSnapshot() {},
  };
  const log = vi.fn();
  const context = { id: 'n1', clock, node, runner: null, settings: { log }, serializerSlices: () => progress.slices };
  const outcome = { endedAtMs: null };
  void snapshotBeforeClose(context as never, prepare).then(() => Object.assign(outcome, { endedAtMs: clock.now() }));

  async function elapse(ms: number) {
    for (let passed = 0; passed < ms; passed += 250) {
      clock.advance(250);
      await clock.settle();
    }
  }
  return { clock, durable, elapse, log, outcome, progress };
}

test.each(['slices', 'snapshotWrittenBytes'])('the wait ends 5 s after the last change of %s', async (measure) => {
  const { elapse, log, outcome, progress } = closing();
  for (let i = 0; i < 3; i++) {
    await elapse(4_750);
    progress[measure]++;
  }
  await elapse(6_000);
  expect(outcome.endedAtMs).toBe(3 * 4_750 + 250 + 5_000);
  expect(log.mock.lastCall[1]).toContain('closing without a snapshot');
});

test('a blocked event loop does not end the wait, and nothing is logged after the snapshot', async () => {
  const { clock, durable, elapse, log, outcome } = closing();
  clock.stall(20_000);
  await elapse(500);
  expect(outcome.endedAtMs).toBeNull();

  durable.snapshotIndex = 5;
  await elapse(10_000);
  expect(outcome.endedAtMs).toBe(20_750);
  expect(log.mock.calls.map(([, message]) => message)).toEqual(['close() is waiting for its snapshot']);
});

test('the progress is logged every 2 s, and as a warning from 5 s on', async () => {
  const { clock, elapse, log, progress } = closing();
  await elapse(2_000);
  progress.snapshotWrittenBytes = 7;
  clock.stall(2_750);
  await elapse(250);
  expect(log.mock.calls.map(([level, , fields]) => [level, fields.elapsedMs, fields.writtenBytes])).toEqual([
    ['info', 2_000, 0],
    ['warn', 5_000, 7],
  ]);
});

test('the snapshot waits for the preparation, and the end of close() logs nothing', async () => {
  const prepared = Promise.withResolvers<void>();
  const { clock, durable, elapse, log, outcome } = closing(() => prepared.promise);
  durable.snapshotIndex = 5;
  await elapse(1_000);
  expect(outcome.endedAtMs).toBeNull();

  clock.stall(1_000);
  prepared.resolve();
  await clock.settle();
  expect([outcome.endedAtMs, log.mock.calls]).toEqual([2_000, []]);
});
