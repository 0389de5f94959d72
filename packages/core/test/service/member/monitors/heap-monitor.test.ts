import { expect, onTestFinished, test, vi } from 'vitest';
import * as heap from '../../../../src/driver/configuration/heap.ts';
import { systemClock } from '../../../../src/driver/time/clock.ts';
import { HeapMonitor } from '../../../../src/service/member/monitors/heap-monitor.ts';

test('heap-low ends when the live heap falls below 25 % of the limit', () => {
  vi.spyOn(heap, 'heapLimitBytes').mockReturnValue(1_000);
  const live = vi.spyOn(heap, 'liveHeapBytes').mockReturnValue(250);
  onTestFinished(() => void vi.restoreAllMocks());
  const monitor = new HeapMonitor({} as never, systemClock());
  expect(monitor.warnings()).toMatchObject([{ code: 'heap-low' }]);
  live.mockReturnValue(249);
  expect(monitor.warnings()).toEqual([]);
});

test('heap-low is not reported if the runtime has raised its limit since the start', () => {
  const limit = vi.spyOn(heap, 'heapLimitBytes').mockReturnValue(1_000);
  vi.spyOn(heap, 'liveHeapBytes').mockReturnValue(500);
  onTestFinished(() => void vi.restoreAllMocks());
  const monitor = new HeapMonitor({} as never, systemClock());
  limit.mockReturnValue(10_000);
  expect(monitor.warnings()).toEqual([]);
});
