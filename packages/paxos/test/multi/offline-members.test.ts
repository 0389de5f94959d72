/** A member that is down permanently but is not removed. */
import { expect, test } from 'vitest';
import { Harness } from './harness.ts';

test('a leader retains no slots in memory for a member that has been down for a long time', () => {
  const harness = new Harness(undefined, { snapshotAfterBytes: 2_000, snapshotAfterPercent: 0, keepBytes: 500 });
  harness.elect('n1', ['n2']);
  for (let i = 0; i < 1_000; i++) {
    harness.propose('n1', `${i}`);
    harness.pass(10, 1, ['n1', 'n2']);
  }
  const { role, log } = harness.state('n1');
  expect([role, log.lastIndex]).toEqual(['leader', 1_000]);
  expect(log.bytesBetween(log.baseIndex, log.lastIndex)).toBeLessThan(3_000);
});

test('small entries are compacted by their number while a member is down', () => {
  const harness = new Harness(undefined, { snapshotAfterBytes: 1 << 20, snapshotAfterEntries: 20 });
  harness.elect('n1', ['n2']);
  for (let i = 0; i < 200; i++) {
    harness.propose('n1', '');
    harness.pass(10, 1, ['n1', 'n2']);
  }
  expect(harness.state('n1').log.baseIndex).toBeGreaterThan(100);
});
