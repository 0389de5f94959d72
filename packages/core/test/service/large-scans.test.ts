import { describe, expect, test } from 'vitest';
import { ManualClock } from '../../src/driver/index.ts';
import { original } from '../../src/replicated/transactions/original.ts';
import { largeScanLog, queryHeapCheck } from '../../src/service/diagnostics/large-scans.ts';
import { Queue, SavingQueue, TYPES } from '../replicated/instance-types.ts';
import { call, runnerOf } from '../replicated/runner.ts';

function loggingRunnerOf(state: object) {
  const lines: object[] = [];
  const onLargeScan = largeScanLog('n1', (_, message, fields) => void lines.push({ message, ...fields }));
  const runner = runnerOf(state, TYPES, { onLargeScan });
  return { runner, lines };
}

describe('large-scan', () => {
  const cost = { isCommand: false, openedObjects: 100_001, largestCopy: null, hidingType: null };

  test.each([
    [
      'an index for a command',
      { isCommand: true },
      /twice the memory of those records\. Keep an index, let a query find the IDs/,
    ],
    ['original() for a query', {}, /\. Scan original\(part\)/],
    ['a savepoint for the type that disables original()', { hidingType: 'queue' }, /type "queue".*beginSavepoint/],
  ])('advises %s, once', (_, changes, remedy) => {
    const messages: string[] = [];
    const listen = largeScanLog('n1', (_, message) => void messages.push(message));
    listen('small', { ...cost, ...changes, openedObjects: 100_000 });
    listen('scan', { ...cost, ...changes });
    listen('scan', { ...cost, ...changes });
    expect(messages).toEqual([expect.stringMatching(remedy)]);
  });

  test('learns from the transaction which type has disabled original(), and counts long byte arrays', () => {
    const costs: unknown[] = [];
    const runner = runnerOf({ queue: new Queue(), bytes: new Uint8Array(2_560) }, TYPES, {
      onLargeScan: (_, { hidingType, openedObjects }) => void costs.push([hidingType, openedObjects]),
    });
    runner.read((state) => original(state).bytes.length);
    expect(costs).toEqual([['queue', 12]]);
  });
});

describe('large-instance', () => {
  const items = (bytes: number) => ['x'.repeat(bytes - '[""]'.length)];

  test('is logged once, at the 21st call that copies a large instance', () => {
    const { runner, lines } = loggingRunnerOf([new Queue(), new Queue(items(16_385)), new Queue()]);
    const counts = Array.from({ length: 23 }, () => call(runner, (list) => [...list].length) && lines.length);
    expect(counts.slice(19)).toEqual([0, 1, 1, 1]);
    expect(lines).toMatchObject([
      { code: 'large-instance', type: 'queue', bytes: 16_385, message: expect.stringContaining('beginSavepoint()') },
    ]);
  });

  test('is not logged for a small instance, one with a savepoint, or one that is not read', () => {
    const state = {
      small: new Queue(items(16_384)),
      saving: new SavingQueue(items(20_000)),
      x: new Queue(items(20_000)),
    };
    const { runner, lines } = loggingRunnerOf(state);
    for (let i = 0; i < 23; i++) call(runner, ({ small, saving }) => small === saving);
    expect(lines).toEqual([]);
  });
});

test('a query on a simulated clock does not depend on the heap', () => {
  expect(queryHeapCheck(new ManualClock(0))).toBeUndefined();
});
