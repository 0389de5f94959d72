/**
 * Bursts of reads. Each read is a separate step, so scanning the queue in every step would block the node for minutes.
 */
import { expect, test } from 'vitest';
import { Hand } from './harness.js';

const WAITING = 1_000;

/** Requests one more read and counts that step's accesses to the read queue. */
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

test.each(['n1', 'n2'])('a read on %s has constant cost while many wait for a round, and all complete', (id) => {
  const hand = new Hand();
  hand.elect('n1', ['n2', 'n3']);
  hand.settle();
  const refs = Array.from({ length: WAITING }, () => hand.read(id));
  expect(looksOfNextRead(hand, id)).toBeLessThan(50);
  hand.settle();
  expect(new Set(refs.map((ref) => hand.outcome(ref)))).toEqual(new Set(['readable']));
});

test('a lease read has constant cost while many wait for the state machine', () => {
  const hand = new Hand(undefined, { leaseReads: { maxDriftPpm: 100_000 } });
  hand.pass(300, 1, []); // Wait out the startup period in which nodes make no promises.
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
