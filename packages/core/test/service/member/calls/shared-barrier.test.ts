import { expect, test } from 'vitest';
import { ManualClock } from '../../../../src/driver/time/manual-clock.ts';
import { SharedBarrier } from '../../../../src/service/member/calls/shared-barrier.ts';

function barriers() {
  const clock = new ManualClock();
  /** Ends each barrier that has started. */
  const ends: ((hasPassed: boolean) => void)[] = [];
  const shared = new SharedBarrier(clock, () => new Promise((resolve) => ends.push(resolve)));
  const startedAfter = async (ms: number): Promise<number> => {
    clock.advance(ms);
    await clock.settle();
    return ends.length;
  };
  return { clock, ends, shared, startedAfter };
}

test('reads that arrive during a short barrier share the next one, which starts when it ends', async () => {
  const { clock, ends, shared, startedAfter } = barriers();
  const reads = [shared.join(), shared.join()];
  expect(await startedAfter(0)).toBe(1);
  reads.push(shared.join());
  expect(await startedAfter(5)).toBe(1);
  reads.push(shared.join());

  ends[0]!(true);
  expect([await startedAfter(0), clock.pending.wakers]).toEqual([2, 0]);
  ends[1]!(false);
  expect(await Promise.all(reads)).toEqual([true, true, false, false]);

  void shared.join();
  expect(await startedAfter(0)).toBe(3);
});

test('a long barrier delays the next one by 6 ms, and does not answer its reads', async () => {
  const { ends, shared, startedAfter } = barriers();
  const first = shared.join();
  await startedAfter(0);
  const second = shared.join();
  expect([await startedAfter(5), await startedAfter(1)]).toEqual([1, 2]);

  // The end of the first barrier does not release the reads that queue behind the second.
  ends[0]!(true);
  await startedAfter(0);
  void shared.join();
  expect([await startedAfter(0), await startedAfter(6)]).toEqual([2, 3]);
  ends[1]!(false);
  expect([await first, await second]).toEqual([true, false]);

  await startedAfter(6);
  void shared.join();
  expect(await startedAfter(0)).toBe(4);
});
