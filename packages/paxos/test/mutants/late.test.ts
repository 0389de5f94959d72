/** Learning a decision after all nodes that knew it have failed. */
import { expect, test } from 'vitest';
import { Harness } from '../harness.ts';

/** Lets these nodes query for the decision a few times, and delivers their messages. */
function ask(harness: Harness, ids: readonly string[]): void {
  for (let times = 0; times < 10; times++) {
    harness.now = Math.max(harness.now, ...ids.map((id) => harness.deadline(id)).filter(Number.isFinite));
    for (const id of ids) harness.wake(id);
    harness.settle();
  }
}

/** n1 gets its value chosen by itself and n2, responds to its client, and crashes before notifying any peer. */
function decideUnheard(): Harness {
  const harness = new Harness();
  harness.propose('n1', 'a');
  harness.flush('n1');
  harness.deliver({ to: 'n2', type: 'prepare' });
  harness.flush('n2');
  harness.deliver({ type: 'promise' });
  harness.flush('n1');
  harness.deliver({ to: 'n2', type: 'accept' });
  harness.flush('n2');
  harness.deliver({ to: 'n1', type: 'accepted' });
  expect(harness.decisions).toEqual(['a']);
  harness.restart('n1');
  harness.drop({});
  return harness;
}

test('P18: an acceptor that queries for the decision counts its own vote', () => {
  const harness = decideUnheard();
  harness.restart('n2');
  harness.wake('n1');
  harness.deliver({ to: 'n2', type: 'learn' });
  harness.deliver({ to: 'n1', type: 'accepted' });
  expect(harness.decisions).toEqual(['a']);
});

test('P18: a decision whose votes are split across two ballots is learned without a new proposal', () => {
  const harness = decideUnheard();
  // n3 gets the vote of n2 once more, in a higher ballot, and all of them crash.
  harness.propose('n3', 'b');
  harness.flush('n3');
  harness.deliver({ from: 'n3', to: 'n2', type: 'prepare' });
  harness.flush('n2');
  harness.deliver({ to: 'n3', type: 'promise' });
  harness.deliver({ from: 'n3', to: 'n2', type: 'accept' });
  harness.flush('n2');
  for (const id of ['n1', 'n2', 'n3']) harness.restart(id);
  harness.drop({});
  expect(harness.decisions).toEqual([]);
  ask(harness, ['n1', 'n2', 'n3']);
  expect(harness.decisions).toEqual(['a']);
});
