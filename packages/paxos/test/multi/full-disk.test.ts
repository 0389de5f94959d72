/** A leader that can keep nothing more, while others can. */
import { expect, test } from 'vitest';
import { Hand } from './harness.js';

test('a leader whose disk stays full makes way for a node that has room', () => {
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

test('where all disks are full, the leader stays, and answers reads', () => {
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
