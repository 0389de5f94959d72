/** Shutdown and cancellation. */
import { getEventListeners } from 'node:events';
import { expect, test, vi } from 'vitest';
import { LifeCycle } from '../../../src/service/cluster/life-cycle.ts';
import { interrupted, onAbort, whenAborted } from '../../../src/service/deadline.ts';
import { Emitter } from '../../../src/service/emitter.ts';
import { adminViewOf } from '../../../src/service/member/admin-view.ts';
import { manualTime, observed } from '../fakes.ts';

function lifeCycleOf(signal?: AbortSignal) {
  const { clock, advance } = manualTime();
  const steps: string[] = [];
  const lifeCycle = new LifeCycle({ signal, log: (level: string) => steps.push(level) } as never, clock, {
    drain: async () => void steps.push('drain'),
    release: async ({ reason }) => void steps.push(`release ${reason}`),
  });
  onAbort(lifeCycle.signal, () => steps.push('abort'));
  return { lifeCycle, steps, advance };
}

test.each([
  ['closed', true, 'drain, abort, release closed'],
  ['failed', true, 'abort, release failed'],
  ['removed', true, 'warn, abort, release removed'],
  ['removed', false, 'abort, release removed'],
] as const)('a member that stops as %s (started: %s) does this once: %s', async (reason, isStarted, expected) => {
  const { lifeCycle, steps } = lifeCycleOf();
  if (isStarted) await lifeCycle.start(async () => undefined);
  expect([lifeCycle.isReady, lifeCycle.isClosing]).toEqual([isStarted, false]);
  await Promise.all([lifeCycle.stop(reason, new Error('cause')), lifeCycle.close()]);
  expect([steps.join(', '), lifeCycle.isReady, lifeCycle.isClosing]).toEqual([expected, false, true]);
});

test('the signal option aborts a start, and has no effect afterwards', async () => {
  await expect(lifeCycleOf(AbortSignal.abort('early')).lifeCycle.start(async () => 1)).rejects.toBe('early');
  const late = new AbortController();
  const { lifeCycle, steps } = lifeCycleOf(late.signal);
  await lifeCycle.start(async () => 1);
  late.abort();
  expect(steps).toEqual([]);
});

test('a background task that throws stops the member and its other tasks', async () => {
  const { lifeCycle, steps, advance } = lifeCycleOf();
  lifeCycle.repeat(() => Promise.reject(new Error('broken')), 10);
  lifeCycle.repeat(async () => void steps.push('task'), 20);
  for (let i = 0; i < 2; i++) await advance(10);
  expect(steps).toEqual(['abort', 'release failed']);
});

test("a signal's subscribers share one listener, which stays until the last has left", async () => {
  const { signal } = new AbortController();
  const counts = [onAbort(signal, vi.fn()), onAbort(signal, vi.fn())].map((unsubscribe) => {
    unsubscribe();
    return getEventListeners(signal, 'abort').length;
  });
  const aborted = observed(whenAborted(signal));
  await manualTime().advance();
  expect([counts, aborted()]).toEqual([[1, 0], 'pending']);
});

test('an event without a listener is not created', () => {
  const create = vi.fn();
  new Emitter<{ applied: object }>(['applied']).emit('applied', create);
  expect(create).not.toHaveBeenCalled();
});

test("the admin API sees the node with the service's health, and tells a refusal from an unknown outcome", async () => {
  const resetClock = vi
    .fn()
    .mockRejectedValueOnce(interrupted('timeout'))
    .mockRejectedValueOnce(interrupted('timeout', true));
  const member = { node: new Set(['n1']), health: () => 'of the service', resetClock };
  const view = adminViewOf<Set<string> & { health(): string; service: typeof member }>(member as never);
  expect([view.size, view.has('n1'), view.health()]).toEqual([1, true, 'of the service']);
  for (const outcome of ['refused', 'unknown']) expect(await view.service.resetClock()).toMatchObject({ outcome });
});

test('a subscriber of an aborted signal is called at once, and leaves no listener', () => {
  const [signal, callback] = [AbortSignal.abort(), vi.fn()];
  onAbort(signal, callback);
  expect([callback.mock.calls.length, getEventListeners(signal, 'abort')]).toEqual([1, []]);
});
