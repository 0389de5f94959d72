/** Compaction, and recovery from torn writes, corruption and a full disk. */
import { expect, test } from 'vitest';
import { Hand } from './harness.js';

test('compaction bounds the log of a proposer without a quorum, and the promise survives a restart', () => {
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

test('P2: an acceptor keeps its promise if power fails at any point during compaction', () => {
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
    // The records are identity, vote and promise. Only the last one has the new promise.
    expect(hand.state('n2').saved.promised!.round).toBe(count === 3 ? 64 : 63);
    expect(hand.state('n2').saved.vote!.ballot.round).toBe(1);
  }
});

test('P15: an acceptor with a corrupted log never votes again, even after another restart', () => {
  const hand = new Hand();
  hand.propose('n2', 'a');
  hand.deliver({ to: 'n1', type: 'prepare' });
  hand.flush('n1');
  hand.mail = [];
  hand.damage('n1');
  hand.flush('n1');
  hand.restart('n1');
  expect(hand.recordCount('n1')).toBe(2); // the identity and `forgot`
  hand.propose('n3', 'b');
  hand.deliver({ from: 'n3', to: 'n1', type: 'prepare' });
  hand.flush('n1');
  expect(hand.waiting({ from: 'n1' })).toEqual([]);
  hand.settle();
  expect(hand.decisions).toEqual(['b']); // n2 and n3 are enough
  expect(hand.state('n1').saved.chosen).not.toBeNull();
});

test('an acceptor with a full disk keeps promising, even after a vote was rejected', () => {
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
