import { expect, test } from 'vitest';
import { Harness } from './harness.ts';

function startedFromSnapshot(): Harness {
  const harness = new Harness();
  harness.elect('n1', ['n2', 'n3']);
  harness.propose('n1', 'a');
  harness.settle();
  harness.takeSnapshot('n1');
  harness.settle();
  harness.restart('n1');
  return harness;
}

test.each<[string, (harness: Harness) => void, boolean]>([
  ['before its record is written', () => undefined, false],
  ['after a full disk has rejected its record', (harness) => harness.node('n1').refuse(), false],
  ['in the middle of its write to the log', (harness) => harness.node('n1').tear(2), false],
  ['before the old file is removed', (harness) => harness.node('n1').tear(3), true],
  ['after the old file is removed', (harness) => harness.flush('n1'), true],
])('a node that replaces a snapshot at the same index survives a crash %s', (_, proceed, isReplaced) => {
  const harness = startedFromSnapshot();
  const old = harness.state('n1').snapshot!;
  harness.step('n1', { type: 'snapshotUnreadable', name: old.name });
  const replacement = harness.state('n1').snapshot!;
  expect(replacement).toEqual({ ...old, name: expect.not.stringMatching(old.name) });

  proceed(harness);
  harness.restart('n1');
  expect([...harness.node('n1').snapshots.keys()]).toEqual([(isReplaced ? replacement : old).name]);
  expect(harness.applied('n1')).toEqual(['a']);
});

test('a snapshot is replaced only after a failed read, and not again within a second', () => {
  const harness = startedFromSnapshot();
  const newest = () => harness.state('n1').snapshot!;
  const read = (bytes) =>
    harness.step('n1', { type: 'snapshotRead', name: newest().name, offset: 0, bytes, isLast: true });
  harness.step('n1', { type: 'snapshotUnreadable', name: newest().name });
  harness.flush('n1');
  expect([harness.step('n1', { type: 'takeSnapshot' }), read(null)]).toEqual([[], []]);

  harness.now += 1_000;
  expect(read(new Uint8Array(newest().bytes))).toEqual([]);
  harness.node('n1').snapshotSpace = 0;
  expect([read(null), read(null)]).toMatchObject([[{ type: 'snapshot' }], []]);
});
