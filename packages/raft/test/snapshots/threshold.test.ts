import { expect, test } from 'vitest';
import { Harness } from '../harness.ts';

test('small entries are compacted by their number, and are retained for a silent follower only at first', () => {
  const harness = new Harness(3, { snapshotAfterEntries: 20, snapshotAfterPercent: 0 });
  harness.elect('n1');
  const { log } = harness.state('n1');
  const lengths = Array.from({ length: 400 }, () => {
    harness.propose('n1', '');
    harness.heartbeat('n1', ['n1', 'n2']);
    harness.heartbeat('n1', ['n1', 'n2']);
    harness.drop();
    return log.lastIndex - log.baseIndex;
  });
  expect(Math.max(...lengths.slice(0, 50))).toBeGreaterThan(35);
  expect(Math.max(...lengths.slice(-50))).toBe(30);
});
