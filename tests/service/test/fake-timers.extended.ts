import { testCluster } from '@dsys/raft/service-testing';
import { afterEach, expect, test, vi } from 'vitest';
import { counter } from './virtual-cluster.ts';

afterEach(() => void vi.useRealTimers().restoreAllMocks());

test('under fake timers, a test cluster prints the remedy, and still starts once they advance', async () => {
  const printed = new Promise((resolve) => vi.spyOn(console, 'error').mockImplementation(resolve));
  vi.useFakeTimers();
  const starting = testCluster(counter);
  expect(await printed).toContain('vi.useFakeTimers({ shouldAdvanceTime: true })');

  const closed = starting.then((cluster) => cluster.close());
  await vi.advanceTimersByTimeAsync(10_000);
  await closed;
});

test('with shouldAdvanceTime, a test cluster works without a warning', async () => {
  const print = vi.spyOn(console, 'error');
  vi.useFakeTimers({ shouldAdvanceTime: true });
  const cluster = await testCluster(counter);
  expect(await cluster.member('n1').call.add(1)).toBe(1);
  await new Promise((resolve) => setTimeout(resolve, 1_100));
  await cluster.close();
  expect(print).not.toHaveBeenCalled();
});
