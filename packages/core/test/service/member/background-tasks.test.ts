/** When a background task ticks. Its interval is 100 ms. */
import { expect, test, vi } from 'vitest';
import { ManualClock } from '../../../src/driver/time/manual-clock.ts';
import { pause } from '../../../src/service/deadline.ts';
import { BackgroundTasks, type Task } from '../../../src/service/member/background-tasks.ts';

function start(task: Partial<Task> = {}, clock = new ManualClock()) {
  const [stopping, onError] = [new AbortController(), vi.fn()];
  const tasks = new BackgroundTasks(clock, stopping.signal, onError);
  const ticks: number[] = [];
  tasks.add(100, {
    ...task,
    tick() {
      ticks.push(clock.now());
      return task.tick?.();
    },
  });
  async function runUntil(endMs: number) {
    for (; clock.now() < endMs; await clock.settle()) clock.advance(10);
    return ticks;
  }
  return { clock, tasks, stopping, onError, runUntil };
}

test('a task without work ticks once, and leaves no timer', async () => {
  const { clock, runUntil } = start();
  expect([await runUntil(500), clock.pending.wakers]).toEqual([[100], 0]);
});

test('the events of one interval cause one tick', async () => {
  const { tasks, runUntil } = start();
  for (const ms of [310, 350, 390, 400]) {
    await runUntil(ms);
    tasks.wake();
  }
  expect(await runUntil(900)).toEqual([100, 400, 500]);
});

test('an event during a tick causes another, which does not overlap it', async () => {
  const { clock, tasks, runUntil } = start({ tick: () => pause(clock, 250) });
  await runUntil(150);
  tasks.wake();
  expect(await runUntil(1_000)).toEqual([100, 400]);
});

test('an event does not postpone a tick whose timer is late', async () => {
  const { clock, tasks, runUntil } = start();
  clock.stall(130);
  tasks.wake();
  expect(await runUntil(500)).toEqual([130]);
});

test('a pending task keeps ticking, and ticks once more if its condition ends during a tick', async () => {
  let count = 0;
  const { runUntil } = start({ tick: () => void count++, isPending: () => count === 1 || count === 2 });
  expect(await runUntil(900)).toEqual([100, 200, 300, 400]);
});

test('a task ticks for its deadline, also after an earlier event, and until it has met it', async () => {
  const { clock, tasks, runUntil } = start({ dueAtMs: () => (clock.now() < 700 ? 510 : Infinity) });
  await runUntil(250);
  tasks.wake();
  expect(await runUntil(1_000)).toEqual([100, 300, 600, 700]);
});

test('a timer that fires early causes no second tick in the same interval', async () => {
  const clock = new ManualClock();
  const wakeAfter = clock.wakeAfter.bind(clock);
  clock.wakeAfter = (ms, wake) => wakeAfter(ms - 10, wake);
  expect(await start({ isPending: () => true }, clock).runUntil(300)).toEqual([90, 190, 290]);
});

test('a failed task is reported once, and a stop cancels the timer', async () => {
  const { clock, tasks, stopping, onError, runUntil } = start({ tick: () => Promise.reject('broken') });
  tasks.add(100, { tick: () => undefined, isPending: () => true });
  await runUntil(300);
  stopping.abort();
  tasks.wake();
  expect([onError.mock.calls, clock.pending.wakers]).toEqual([[['broken']], 0]);
});

test('on a clock with `setTimer`, as in the simulator, tasks use the same scheduler', async () => {
  const { clock, tasks, runUntil } = start({}, Object.assign(new ManualClock(30), { setTimer() {} }));
  expect([await runUntil(450), clock.pending.wakers]).toEqual([[100], 0]);
  tasks.wake();
  expect(await runUntil(900)).toEqual([100, 500]);
});
