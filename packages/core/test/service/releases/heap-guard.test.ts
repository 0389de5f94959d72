import { expect, onTestFinished, test, vi } from 'vitest';
import * as heap from '../../../src/driver/configuration/heap.ts';
import { ManualClock, systemClock } from '../../../src/driver/index.ts';
import { heapGuardFor } from '../../../src/service/releases/heap-guard.ts';
import { migrationFailure } from '../../../src/service/releases/status.ts';
import { dryRunOf, shardDryRunOf } from '../../replicated/dry-run.ts';

test('a copy may grow until the further copies would not fit, and the error then names the remedy', () => {
  let usedBytes = 300;
  vi.spyOn(heap, 'usedHeapBytes').mockImplementation(() => usedBytes);
  vi.spyOn(heap, 'hasHeapRoom').mockImplementation((neededBytes) => usedBytes + neededBytes() <= 800);
  onTestFinished(() => void vi.restoreAllMocks());

  const guard = heapGuardFor(systemClock())!;
  const [checkInput, checkResult] = [guard.watchCopy(1), guard.watchCopy(0)];
  usedBytes = 550;
  expect(checkInput).not.toThrow();

  usedBytes = 551;
  expect(checkResult).not.toThrow();
  expect(checkInput).toThrow('heap has no room for the migration');
  expect(migrationFailure('the heap has no room for the migration')).toContain('--max-old-space-size');
});

test('a simulation has no guard', () => {
  expect(heapGuardFor(new ManualClock())).toBeUndefined();
});

test('a dry run without room for the result fails before it calls migrate', async () => {
  const migrate = vi.fn();
  const previous = { state: {}, commands: {} };
  const guard = { watchCopy: (furtherCopies: number) => () => expect(furtherCopies, 'no room').toBe(0) };
  await expect(dryRunOf({ ...previous, stateVersion: 2, previous, migrate }, {}, guard)).rejects.toThrow('no room');
  expect(migrate).not.toHaveBeenCalled();
});

test("a shard's dry run fails once the heap is full", async () => {
  const previous = { initial: () => ({}), commands: {} };
  const definition = { ...previous, stateVersion: 2, previous, migrate: (value: object) => value };
  const guard = { watchCopy: () => () => expect.fail('no room') };
  await expect(shardDryRunOf(definition, { ada: {} }, guard)).rejects.toThrow('no room');
});
