import { expect, test } from 'vitest';
import { Harness } from './harness.js';

test.each<[string, (harness: Harness) => void, boolean]>([
  ['before its record is written', () => undefined, false],
  ['after a full disk has rejected its record', (harness) => harness.node('n1').refuse(), false],
  ['in the middle of its write to the log', (harness) => harness.node('n1').tear(2), false],
  ['before the old file is removed', (harness) => harness.node('n1').tear(3), true],
  ['after the old file is removed', (harness) => harness.flush('n1'), true],
])('a node that replaces a snapshot at the same index survives a crash %s', (_, proceed, isReplaced) => {
  const harness = new Harness();
  harness.elect('n1', ['n2', 'n3']);
  harness.propose('n1', 'a');
  harness.settle();
  harness.takeSnapshot('n1');
  harness.settle();
  harness.restart('n1');
  const old = harness.state('n1').snapshot!;
  harness.step('n1', { type: 'snapshotUnreadable', name: old.name });
  const replacement = harness.state('n1').snapshot!;
  expect(replacement).toEqual({ ...old, name: expect.not.stringMatching(old.name) });

  proceed(harness);
  harness.restart('n1');
  expect([...harness.node('n1').snapshots.keys()]).toEqual([(isReplaced ? replacement : old).name]);
  expect(harness.applied('n1')).toEqual(['a']);
});
