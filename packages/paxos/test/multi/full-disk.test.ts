/** Behavior of a leader with a full disk. */
import { expect, test } from 'vitest';
import { Harness } from './harness.ts';

test('a leader whose disk stays full steps down for a node with free space', () => {
  const harness = new Harness();
  harness.elect('n1', ['n2', 'n3']);
  harness.full.add('n1');
  const lost = harness.propose('n1', 'a');
  harness.pass(3_000, 1);
  const leader = ['n2', 'n3'].find((id) => harness.state(id).role === 'leader');
  expect(leader).toBeDefined();
  harness.propose(leader!, 'b');
  harness.pass(100, 1);
  expect(harness.applied(leader!)).toEqual(['a', 'b']);
  expect(harness.outcome(lost)).toBe('unknown');
});

test('if all disks are full, the leader remains and serves reads', () => {
  const harness = new Harness();
  harness.elect('n1', ['n2', 'n3']);
  for (const id of ['n1', 'n2', 'n3']) harness.full.add(id);
  harness.propose('n1', 'a');
  harness.pass(3_000, 1);
  expect(harness.state('n1').role).toBe('leader');
  const read = harness.read('n1');
  harness.pass(100, 1);
  expect(harness.outcome(read)).toBe('readable');
});
