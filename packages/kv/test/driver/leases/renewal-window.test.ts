import { ManualClock } from '@dsys/core/driver';
import { expect, test } from 'vitest';
import { RenewalWindow } from '../../../src/driver/leases/renewal-window.ts';

function setUp() {
  // These waits never time out.
  const clock = Object.assign(new ManualClock(), { wakeAfter: () => () => undefined });
  const state = { isOpen: true };
  const window = new RenewalWindow(
    clock,
    new AbortController().signal,
    () => state.isOpen,
    () => 0,
  );
  /** The deadlines of the renewals that have a place. */
  const admitted: number[] = [];

  async function enter(count: number, atMs = 1, signal?: AbortSignal) {
    for (let i = 0; i < count; i++) void window.enter({ atMs, signal }).then((isIn) => isIn && admitted.push(atMs));
    await clock.settle();
  }

  /** Ends all renewals in flight, and returns how many take their place. */
  async function round(answeredInMs: number | null) {
    for (const _ of admitted.splice(0)) window.leave(answeredInMs);
    await clock.settle();
    return admitted.length;
  }

  return { window, state, admitted, enter, round };
}

test.each([
  ['doubles per round trip up to 2,048', 300, [64, 128, 256, 512, 1_024, 2_048, 2_048]],
  ['stops growing at 10,000 renewals per second', 10, [64, 100, 100]],
  ['stays small while renewals are refused', null, [32, 32]],
])('the window %s', async (_, answeredInMs, sizes) => {
  const { enter, round } = setUp();
  await enter(sizes.reduce((sum, size) => sum + size, 40));
  for (const size of sizes) expect(await round(answeredInMs)).toBe(size);
});

test.each(['a restart', 'it was idle'])('the window is small again after %s', async (event) => {
  const { window, admitted, enter, round } = setUp();
  await enter(96);
  expect(await round(100)).toBe(64);
  if (event === 'it was idle') await round(100);
  await enter(100);
  if (event === 'a restart') {
    window.restart();
    await round(null);
  }
  expect(admitted).toHaveLength(32);
});

test('a closed window admits nothing, and then the earliest deadlines that are still wanted', async () => {
  const { window, state, admitted, enter, round } = setUp();
  const cancelled = new AbortController();
  state.isOpen = false;
  await enter(32, 9_000);
  await enter(5, 1_000, cancelled.signal);
  await enter(2, 2_000);
  cancelled.abort();
  expect(admitted).toEqual([]);

  state.isOpen = true;
  window.restart();
  await round(null);
  expect(admitted).toEqual([2_000, 2_000, ...Array(30).fill(9_000)]);
});

test('if the window opens unannounced, the next renewal admits those that wait', async () => {
  const { state, admitted, enter } = setUp();
  state.isOpen = false;
  await enter(1, 1_000);
  state.isOpen = true;
  await enter(1, 2_000);
  expect(admitted.toSorted()).toEqual([1_000, 2_000]);
});

function closedWindow() {
  const [clock, stopped] = [new ManualClock(), new AbortController()];
  return {
    clock,
    stopped,
    window: new RenewalWindow(
      clock,
      stopped.signal,
      () => false,
      () => 100,
    ),
  };
}

test('each wait ends at its own deadline, with one timer for all', async () => {
  const { clock, window } = closedWindow();
  const ends = [300, 100, 200].map(async (atMs) => [await window.enter({ atMs }), clock.now()]);
  for (let i = 0; i < 3; i++) {
    expect(clock.pending.wakers).toBe(1);
    clock.advance(100);
    await clock.settle();
  }
  expect(clock.pending.wakers).toBe(0);
  expect(await Promise.all(ends)).toEqual([300, 100, 200].map((atMs) => [false, atMs]));
});

test.each(['the caller aborts', 'the window stops'])('if %s, waits end at once and leave no timer', async (event) => {
  const { clock, stopped, window } = closedWindow();
  const caller = new AbortController();
  const earlier = window.enter({ atMs: 100, signal: caller.signal });
  (event === 'the caller aborts' ? caller : stopped).abort();
  const later = window.enter({ atMs: 100, signal: caller.signal });
  expect(clock.pending.wakers).toBe(0);
  expect([await earlier, await later]).toEqual([false, false]);
});

test('without answers, 32 further renewals enter every 10 ms up to the limit, also after a restart', async () => {
  const clock = new ManualClock();
  const window = new RenewalWindow(
    clock,
    new AbortController().signal,
    () => true,
    () => 100,
  );
  let admitted = 0;
  for (let i = 0; i < 200; i++) void window.enter({ atMs: 9_000 }).then(() => admitted++);
  for (const expected of [64, 96, 100]) {
    clock.advance(10);
    await clock.settle();
    expect(admitted).toBe(expected);
    window.restart();
  }
  expect(clock.pending.wakers).toBe(1); // That of the deadlines.
});

test('a window that stops while it is widening leaves no timer', () => {
  const [clock, stopped] = [new ManualClock(), new AbortController()];
  const window = new RenewalWindow(
    clock,
    stopped.signal,
    () => true,
    () => 100,
  );
  for (let i = 0; i < 33; i++) void window.enter({ atMs: 9_000 });
  expect(clock.pending.wakers).toBe(2);
  stopped.abort();
  expect(clock.pending.wakers).toBe(0);
});

test('a full window widens again once it is restarted after refusals', async () => {
  const clock = new ManualClock();
  let [maxUnanswered, admitted] = [0, 0];
  const window = new RenewalWindow(
    clock,
    new AbortController().signal,
    () => true,
    () => maxUnanswered,
  );
  for (let i = 0; i < 40; i++) void window.enter({ atMs: 9_000 }).then(() => admitted++);
  maxUnanswered = 100;
  window.restart();
  clock.advance(10);
  await clock.settle();
  expect(admitted).toBe(40);
});
