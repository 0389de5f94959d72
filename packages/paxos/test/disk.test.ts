/** What a disk keeps, and what a node makes of one that has lost something. */
import { expect, test } from 'vitest';
import { Hand } from './harness.js';

test('a proposer that never gets a quorum leaves a few records, and a restart finds the promise in them', () => {
  const hand = new Hand({ proposers: ['p'], learners: ['p'] });
  hand.propose('p', 'a');
  for (let ballots = 0; ballots < 300; ballots++) {
    hand.deliver({ to: 'n1', type: 'prepare' });
    hand.flush('n1');
    hand.lose({});
    hand.nextBallot('p');
  }
  const { promised } = hand.state('n1').durable;
  expect(promised!.round).toBe(300);
  expect(hand.recordCount('n1')).toBeLessThan(70);
  hand.restart('n1');
  expect(hand.state('n1').saved.promised).toEqual(promised);
});

test('P2: an acceptor that writes all anew keeps its promise when power fails after any of the records', () => {
  for (const count of [0, 1, 2, 3]) {
    const hand = new Hand();
    hand.propose('n1', 'a');
    hand.deliver({ to: 'n2', type: 'prepare' });
    hand.flush('n1');
    hand.flush('n2');
    hand.deliver({ to: 'n1', type: 'promise' });
    hand.deliver({ to: 'n2', type: 'accept' });
    hand.flush('n2');
    const nextPrepare = () => {
      hand.lose({});
      hand.nextBallot('n1');
      hand.deliver({ to: 'n2', type: 'prepare' });
    };
    for (let round = 2; round < 64; round++) {
      nextPrepare();
      hand.flush('n2');
    }
    nextPrepare();
    hand.tear('n2', count);
    // Identity, vote, promise: only with the last of them is the new promise there.
    expect(hand.state('n2').saved.promised!.round).toBe(count === 3 ? 64 : 63);
    expect(hand.state('n2').saved.vote!.ballot.round).toBe(1);
  }
});

test('P15: an acceptor whose disk has lost records never votes again, also after the next restart', () => {
  const hand = new Hand();
  hand.propose('n2', 'a');
  hand.deliver({ to: 'n1', type: 'prepare' });
  hand.flush('n1');
  hand.mail = [];
  hand.damage('n1');
  hand.flush('n1');
  hand.restart('n1');
  expect(hand.recordCount('n1')).toBe(2); // whose disk it is, and that it has forgotten something
  hand.propose('n3', 'b');
  hand.deliver({ from: 'n3', to: 'n1', type: 'prepare' });
  hand.flush('n1');
  expect(hand.waiting({ from: 'n1' })).toEqual([]);
  hand.settle();
  expect(hand.decisions).toEqual(['b']); // n2 and n3 are enough
  expect(hand.state('n1').saved.chosen).not.toBeNull();
});

test('an acceptor on a full disk goes on promising, also after a vote that found no room', () => {
  const hand = new Hand({ proposers: ['p'], learners: ['p'] });
  hand.propose('p', 'a');
  for (const id of ['n1', 'n2']) {
    hand.deliver({ to: id, type: 'prepare' });
    hand.flush(id);
  }
  hand.deliver({ type: 'promise' });
  hand.full.add('n1');
  hand.deliver({ to: 'n1', type: 'accept' });
  hand.flush('n1');
  hand.lose({});
  hand.nextBallot('p');
  hand.deliver({ to: 'n1', type: 'prepare' });
  hand.now = Math.max(hand.now, hand.deadline('n1'));
  hand.wake('n1');
  hand.flush('n1');
  const [promise] = hand.waiting({ from: 'n1' });
  expect(promise!.message).toMatchObject({ type: 'promise', ballot: { round: 2 }, vote: null });
  hand.full.delete('n1');
  hand.settle();
  expect(hand.decisions).toEqual(['a']);
});
