/** The proposals of a new view (PBFT §4.4). */
import { expect, test } from 'vitest';
import { EMPTY_DIGEST } from '../../src/authentication/digest.ts';
import { type StableCheckpoint, UNSIGNED, type ViewChange } from '../../src/index.ts';
import { proposalsFrom } from '../../src/view-change/new-view.ts';

const stableAt = (sequence: number): StableCheckpoint => ({ sequence, bytes: 0, digest: '', signatures: [] });

/** A VIEW-CHANGE with these slots prepared, each as `[sequence, view, digest]`. */
const asking = (
  replica: number,
  stable: StableCheckpoint | null,
  ...slots: readonly (readonly [number, number, string])[]
): ViewChange => ({
  view: 9,
  replica,
  stable,
  prepared: slots.map(([sequence, view, digest]) => ({ sequence, view, digest, signatures: [] })),
  signature: UNSIGNED,
});

test('B4: of two prepared batches, a new view proposes the one from the higher view', () => {
  const viewChanges = [asking(0, null, [1, 3, 'new']), asking(1, null, [1, 2, 'old']), asking(2, null)];
  expect(proposalsFrom(viewChanges)).toEqual([{ sequence: 1, digest: 'new' }]);
  expect(proposalsFrom(viewChanges.toReversed())).toEqual([{ sequence: 1, digest: 'new' }]);
});

test('proposals start after the highest checkpoint, and gaps are filled with the empty batch', () => {
  const viewChanges = [
    asking(0, stableAt(128), [129, 0, 'a'], [132, 1, 'd']),
    asking(1, stableAt(128), [130, 0, 'b']),
    asking(2, null, [128, 5, 'z']),
  ];
  expect(proposalsFrom(viewChanges)).toEqual([
    { sequence: 129, digest: 'a' },
    { sequence: 130, digest: 'b' },
    { sequence: 131, digest: EMPTY_DIGEST },
    { sequence: 132, digest: 'd' },
  ]);
});
