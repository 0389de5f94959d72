/** Compaction, and recovery from torn writes, corruption and a full disk. */
import { expect, test } from 'vitest';
import { Harness } from './harness.ts';

test('compaction bounds the log of a proposer without a quorum, and the promise survives a restart', () => {
  const harness = new Harness({ proposers: ['p'], learners: ['p'] });
  harness.propose('p', 'a');
  for (let ballots = 0; ballots < 300; ballots++) {
    harness.deliver({ to: 'n1', type: 'prepare' });
    harness.flush('n1');
    harness.drop({});
    harness.nextBallot('p');
  }
  const { promised } = harness.state('n1').durable;
  expect(promised!.round).toBe(300);
  expect(harness.node('n1').records.length).toBeLessThan(70);
  harness.restart('n1');
  expect(harness.state('n1').saved.promised).toEqual(promised);
});

test('P2: an acceptor keeps its promise if power fails at any point during compaction', () => {
  for (const count of [0, 1, 2, 3]) {
    const harness = new Harness();
    harness.propose('n1', 'a');
    harness.deliver({ to: 'n2', type: 'prepare' });
    harness.flush('n1');
    harness.flush('n2');
    harness.deliver({ to: 'n1', type: 'promise' });
    harness.deliver({ to: 'n2', type: 'accept' });
    harness.flush('n2');
    const nextPrepare = () => {
      harness.drop({});
      harness.nextBallot('n1');
      harness.deliver({ to: 'n2', type: 'prepare' });
    };
    for (let round = 2; round < 64; round++) {
      nextPrepare();
      harness.flush('n2');
    }
    nextPrepare();
    harness.tear('n2', count);
    // The records are identity, vote and promise. Only the last one has the new promise.
    expect(harness.state('n2').saved.promised!.round).toBe(count === 3 ? 64 : 63);
    expect(harness.state('n2').saved.vote!.ballot.round).toBe(1);
  }
});

test('P15: an acceptor with a corrupted log never votes again, even after another restart', () => {
  const harness = new Harness();
  harness.propose('n2', 'a');
  harness.deliver({ to: 'n1', type: 'prepare' });
  harness.flush('n1');
  harness.mail = [];
  harness.corrupt('n1', 1);
  harness.flush('n1');
  harness.restart('n1');
  expect(harness.node('n1').records.length).toBe(2); // the identity and `forgot`
  harness.propose('n3', 'b');
  harness.deliver({ from: 'n3', to: 'n1', type: 'prepare' });
  harness.flush('n1');
  expect(harness.waiting({ from: 'n1' })).toEqual([]);
  harness.settle();
  expect(harness.decisions).toEqual(['b']); // n2 and n3 are enough
  expect(harness.state('n1').saved.chosen).not.toBeNull();
});

test('an acceptor with a full disk keeps promising, even after a vote was rejected', () => {
  const harness = new Harness({ proposers: ['p'], learners: ['p'] });
  harness.propose('p', 'a');
  for (const id of ['n1', 'n2']) {
    harness.deliver({ to: id, type: 'prepare' });
    harness.flush(id);
  }
  harness.deliver({ type: 'promise' });
  harness.full.add('n1');
  harness.deliver({ to: 'n1', type: 'accept' });
  harness.flush('n1');
  harness.drop({});
  harness.nextBallot('p');
  harness.deliver({ to: 'n1', type: 'prepare' });
  harness.now = Math.max(harness.now, harness.deadline('n1'));
  harness.wake('n1');
  harness.flush('n1');
  const [promise] = harness.waiting({ from: 'n1' });
  expect(promise!.message).toMatchObject({ type: 'promise', ballot: { round: 2 }, vote: null });
  harness.full.delete('n1');
  harness.settle();
  expect(harness.decisions).toEqual(['a']);
});
