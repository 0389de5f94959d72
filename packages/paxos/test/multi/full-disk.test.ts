/** Behavior of a leader with a full disk. */
import { expect, test } from 'vitest';
import { Hand } from './harness.js';

test('a leader whose disk stays full steps down for a node with free space', () => {
  const hand = new Hand();
  hand.elect('n1', ['n2', 'n3']);
  hand.full.add('n1');
  const lost = hand.propose('n1', 'a');
  hand.pass(3_000, 1);
  const leader = ['n2', 'n3'].find((id) => hand.state(id).role === 'leader');
  expect(leader).toBeDefined();
  hand.propose(leader!, 'b');
  hand.pass(100, 1);
  expect(hand.applied(leader!)).toEqual(['a', 'b']);
  expect(hand.outcome(lost)).toBe('unknown');
});

test('if all disks are full, the leader remains and serves reads', () => {
  const hand = new Hand();
  hand.elect('n1', ['n2', 'n3']);
  for (const id of ['n1', 'n2', 'n3']) hand.full.add(id);
  hand.propose('n1', 'a');
  hand.pass(3_000, 1);
  expect(hand.state('n1').role).toBe('leader');
  const read = hand.read('n1');
  hand.pass(100, 1);
  expect(hand.outcome(read)).toBe('readable');
});
