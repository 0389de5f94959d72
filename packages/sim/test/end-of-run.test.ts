import { setImmediate } from 'node:timers/promises';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { replayService, runOf, shrinkService, simulateService, traceOfService } from '../src/index.ts';
import { BRIEF, errorsOfOverlappingRuns, OWN_ERRORS, ticker } from './run-endings.ts';

const EVENTS = ['unhandledRejection', 'uncaughtException'];
const escaped = vi.fn();

beforeEach(() => {
  escaped.mockClear();
  for (const name of EVENTS) process.on(name, escaped);
});

afterEach(async () => {
  await setImmediate();
  for (const name of EVENTS) process.off(name, escaped);
  expect(escaped).not.toHaveBeenCalled();
});

test.each(['forbidden', 'simulated'])('with %s globals, stopping a service fails no later run', async (globals) => {
  const system = { ...ticker(), globals };
  const result = await simulateService(system, { ...BRIEF, record: true });
  const run = runOf(system, result);

  expect(result.violation).toBeNull();
  expect((await replayService(system, run)).violation).toBeNull();
  expect((await traceOfService(system, run)).map(({ type }) => type)).not.toContain('broken');
  expect((await simulateService(system, BRIEF)).violation).toBeNull();
});

test('shrinking keeps the error of the live node', async () => {
  const found = await simulateService(ticker(2), { ...BRIEF, record: true, recoveryUs: 1_000_000 });
  expect((await shrinkService(ticker(2), found)).violation.detail).toMatch(/^n1: Error: tick 2/);
});

test('an abort listener that throws at the end of a run is ignored', async () => {
  const onAbort = () => {
    throw new Error('closing');
  };
  const system = { ...ticker(), start: ({ signal }) => signal.addEventListener('abort', onAbort) };
  expect((await simulateService(system, BRIEF)).violation).toBeNull();
});

test('cleanup code cannot outlast its run by waiting for the real event loop', async () => {
  const start = ({ clock, signal }) => void clock.sleep(1e9, { signal }).finally(wait);
  const wait = () => setImmediate().then(() => setImmediate());
  for (const system of [{ ...ticker(), start }, ticker()]) {
    expect((await simulateService(system, BRIEF)).violation).toBeNull();
  }
});

test('the caller may use a real timer and change its options just after it starts a run', async () => {
  const options = { ...BRIEF };
  const run = simulateService(ticker(), options);
  options.seed++;
  await setImmediate();
  expect(await run).toMatchObject({ seed: BRIEF.seed, violation: null });
});

test('an error of the host program at the end of a run reaches its handler', async () => {
  const error = new Error('unrelated');
  const checkAfterRecovery = () => {
    void setImmediate().then(() => Promise.reject(error));
    return null;
  };

  // Vitest's own listener would report the error as a failure.
  const others = process.listeners('unhandledRejection').filter((listener) => listener !== escaped);
  for (const listener of others) process.off('unhandledRejection', listener);
  await simulateService({ ...ticker(), checkAfterRecovery }, BRIEF).finally(() => {
    for (const listener of others) process.on('unhandledRejection', listener);
  });

  expect(escaped.mock.calls.map(([thrown]) => thrown)).toEqual([error]);
  escaped.mockClear();
});

test('a call that the end of a run aborts gets no outcome in the history', async () => {
  const system = {
    ...ticker(),
    start: (env) => ({ env }),
    workload: {
      next: () => null,
      describe: () => ({ f: 'write' }),
      ask: ({ env: { clock, signal } }) => clock.sleep(1e9, { signal }).catch(() => ({ type: 'fail' })),
    },
  };
  const result = await simulateService(system, { ...BRIEF, record: true });
  const { world } = await replayService(system, runOf(system, result));

  expect(new Set(result.history.map(({ type }) => type))).toEqual(new Set(['invoke']));
  expect(world.digest()).toBe(result.finalDigest);
});

test('if runs overlap, an error fails only its own run', async () => {
  expect(await errorsOfOverlappingRuns()).toEqual(OWN_ERRORS);
});

test('a run that ends at once does not hide the error of a run that has just started', async () => {
  const prepare = () => {
    throw new Error('not prepared');
  };
  const [failing, unprepared] = await Promise.allSettled(
    [ticker(0), { ...ticker(), prepare }].map((system) => simulateService(system, BRIEF)),
  );
  expect(failing.value.violation.detail).toMatch(/^n1: Error: tick 0/);
  expect(unprepared.reason.message).toBe('not prepared');
});
