/** A burst of reads. Each is a step of its own, so a step that looked at all waiting reads would hold the node up for minutes. */
import { expect, test } from 'vitest';
import { Hand } from './harness.js';

const WAITING = 1_000;

/** Asks for one more read, and counts how often that step looks into the list of waiting reads. */
function looksOfNextRead(hand: Hand, id: string): number {
  let looks = 0;
  const get = (list: object, name: string | symbol) => {
    looks++;
    return Reflect.get(list, name);
  };
  Object.assign(hand.state(id), { reads: new Proxy(hand.state(id).reads, { get }) });
  hand.read(id);
  return looks;
}

test.each(['n1', 'n2'])('a read at %s costs the same however many wait for a round, and all are answered', (id) => {
  const hand = new Hand();
  hand.elect('n1', ['n2', 'n3']);
  hand.settle();
  const refs = Array.from({ length: WAITING }, () => hand.read(id));
  expect(looksOfNextRead(hand, id)).toBeLessThan(50);
  hand.settle();
  expect(new Set(refs.map((ref) => hand.outcome(ref)))).toEqual(new Set(['readable']));
});

test('a read by a lease costs the same however many wait for the state machine', () => {
  const hand = new Hand(undefined, { leaseReads: { maxDriftPpm: 100_000 } });
  hand.pass(300, 1, []); // Nodes that have just started promise nothing yet.
  hand.elect('n1', ['n2', 'n3']);
  hand.settle();
  hand.wake('n1');
  hand.settle();
  // The followers choose the command. The leader applies it once its own disk has it.
  hand.propose('n1', 'a');
  hand.deliver({ type: 'accept' });
  for (const id of ['n2', 'n3']) hand.flush(id);
  hand.deliver({ type: 'accepted' });
  const refs = Array.from({ length: WAITING }, () => hand.read('n1'));
  expect(hand.state('n1').reads.filter(({ index }) => index === 1)).toHaveLength(WAITING);
  expect(looksOfNextRead(hand, 'n1')).toBeLessThan(50);
  hand.settle();
  expect(new Set(refs.map((ref) => hand.outcome(ref)))).toEqual(new Set(['readable']));
});
