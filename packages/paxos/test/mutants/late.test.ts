/** Learning a decision after all nodes that knew it have failed. */
import { expect, test } from 'vitest';
import { Hand } from '../harness.js';

/** Lets these nodes query for the decision a few times, and delivers their messages. */
function ask(hand: Hand, ids: readonly string[]): void {
  for (let times = 0; times < 10; times++) {
    hand.now = Math.max(hand.now, ...ids.map((id) => hand.deadline(id)).filter(Number.isFinite));
    for (const id of ids) hand.wake(id);
    hand.settle();
  }
}

/** n1 gets its value chosen by itself and n2, responds to its client, and crashes before notifying any peer. */
function decideUnheard(): Hand {
  const hand = new Hand();
  hand.propose('n1', 'a');
  hand.flush('n1');
  hand.deliver({ to: 'n2', type: 'prepare' });
  hand.flush('n2');
  hand.deliver({ type: 'promise' });
  hand.flush('n1');
  hand.deliver({ to: 'n2', type: 'accept' });
  hand.flush('n2');
  hand.deliver({ to: 'n1', type: 'accepted' });
  expect(hand.decisions).toEqual(['a']);
  hand.restart('n1');
  hand.lose({});
  return hand;
}

test('P18: an acceptor that queries for the decision counts its own vote', () => {
  const hand = decideUnheard();
  hand.restart('n2');
  hand.wake('n1');
  hand.deliver({ to: 'n2', type: 'learn' });
  hand.deliver({ to: 'n1', type: 'accepted' });
  expect(hand.decisions).toEqual(['a']);
});

test('P18: a decision whose votes are split across two ballots is learned without a new proposal', () => {
  const hand = decideUnheard();
  // n3 gets the vote of n2 once more, in a higher ballot, and all of them crash.
  hand.propose('n3', 'b');
  hand.flush('n3');
  hand.deliver({ from: 'n3', to: 'n2', type: 'prepare' });
  hand.flush('n2');
  hand.deliver({ to: 'n3', type: 'promise' });
  hand.deliver({ from: 'n3', to: 'n2', type: 'accept' });
  hand.flush('n2');
  for (const id of ['n1', 'n2', 'n3']) hand.restart(id);
  hand.lose({});
  expect(hand.decisions).toEqual([]);
  ask(hand, ['n1', 'n2', 'n3']);
  expect(hand.decisions).toEqual(['a']);
});
