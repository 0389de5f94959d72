/** Behavior at the size limits. */
import { expect, test } from 'vitest';
import type { SlotEntry } from '../../src/index.ts';
import { encodeRecords, RECORD_BYTES } from '../../src/multi/codec/records.ts';
import { hasCapacity } from '../../src/multi/election/leader.ts';
import { Harness } from './harness.ts';

test('a record of recovered votes stays within the size limit, even with long node IDs', () => {
  const ballot = { round: 2, incarnation: 1, boot: 1, id: 'n'.repeat(255) };
  const origin = { ...ballot, round: 1 };
  const entries = Array.from({ length: 12_000 }, (_, i): SlotEntry => {
    return { index: i + 1, ballot, origin, kind: 'command', timeMs: 0, bytes: new Uint8Array(1) };
  });
  const records = encodeRecords([{ type: 'votes', chosenIndex: 0, entries }]);
  expect(Math.max(...records.map(({ length }) => length))).toBeLessThanOrEqual(RECORD_BYTES);
});

test('a leader has no more unchosen slots than a candidate accepts', { tags: 'extended' }, () => {
  const harness = new Harness(undefined, { maxUnchosenBytes: 1 << 30 });
  harness.elect('n1', ['n2']);
  const ballot = harness.state('n1').promised!;
  const vote = { ballot, origin: ballot, kind: 'command', timeMs: 0, bytes: new Uint8Array(0) } as const;
  harness.state('n1').log.put({ ...vote, index: 1 << 21 });
  expect(harness.outcome(harness.propose('n1', 'a'))).toBe('busy');
  expect(hasCapacity(harness.state('n1'))).toBe(false);
});
