/** Rolling upgrade to a mock next release, and rollback. */
import { expect, test } from 'vitest';
import { NewerDisk } from '../src/index.js';
import { mockUpgrade, needsNewer } from '../src/upgrade-testing.js';
import { Hand } from './harness.js';

const NODES = ['n1', 'n2', 'n3'];
const { older, newer } = mockUpgrade({ name: 'by hand', acceptors: NODES });
const ONE_PROPOSER = { name: 'by hand', acceptors: NODES, proposers: ['n1'], learners: ['n1'] };

/** The format versions of in-flight messages and of the records on all disks. */
const spokenIn = (hand: Hand) => new Set(hand.mail.map(({ bytes }) => bytes![0]));
const writtenIn = (hand: Hand) => new Set(NODES.flatMap((id) => hand.records(id).map((bytes) => bytes[0])));

/** Lets all nodes query for the decision, so that they exchange versions. */
function meet(hand: Hand): void {
  hand.now += 1_000;
  for (const id of NODES) hand.wake(id);
  hand.deliver({ type: 'learn' });
}

test('all nodes use version 1 while any node runs the older release', () => {
  const hand = new Hand({}, {}, older);
  for (const id of ['n1', 'n2']) hand.restart(id, newer);
  meet(hand);
  hand.propose('n1', 'a');
  while (hand.mail.length > 0) {
    expect(spokenIn(hand)).toEqual(new Set([1]));
    hand.deliver();
    for (const id of NODES) hand.flush(id);
  }
  expect(hand.decisions).toEqual(['a']);
  expect(writtenIn(hand)).toEqual(new Set([1]));
});

test('once all nodes advertise version 2, they send and write it', () => {
  const hand = new Hand({}, {}, older);
  for (const id of NODES) hand.restart(id, newer);
  meet(hand);
  hand.propose('n1', 'a');
  hand.deliver({ type: 'prepare' });
  expect(NODES.some((id) => needsNewer(hand.records(id).map((bytes, i) => ({ position: i, bytes }))))).toBe(false);
  hand.flush('n2');
  expect(hand.waiting({ from: 'n2', type: 'promise' })[0]!.bytes![0]).toBe(2);
  hand.settle();
  expect(hand.decisions).toEqual(['a']);
  expect(writtenIn(hand)).toEqual(new Set([1, 2]));

  expect(() => hand.restart('n2', older)).toThrow(NewerDisk);
  hand.restart('n2', newer);
  expect(hand.decisions).toEqual(['a']);
});

test('a node that rolls back drops version 2 messages and takes part again in the next ballot', () => {
  const hand = new Hand({ proposers: ['n1'], learners: ['n1'] }, {}, mockUpgrade(ONE_PROPOSER).newer);
  const prepare = () => {
    hand.deliver({ type: 'prepare' });
    for (const id of NODES) hand.flush(id);
  };
  hand.propose('n1', 'a');
  prepare();
  hand.deliver({ type: 'promise' });
  hand.lose({});
  hand.restart('n3', mockUpgrade(ONE_PROPOSER).older);

  hand.nextBallot('n1');
  prepare();
  hand.deliver({ from: 'n2', type: 'promise' });
  expect(hand.waiting({ to: 'n3', type: 'accept' })[0]!.bytes![0]).toBe(2);
  hand.deliver({ to: 'n3', type: 'accept' });
  hand.flush('n3');
  expect(hand.waiting({ from: 'n3', type: 'accepted' })).toEqual([]);
  hand.lose({ to: 'n2' });

  hand.nextBallot('n1');
  hand.lose({ to: 'n2' }); // n1 and n3 are left
  hand.settle();
  expect(hand.decisions).toEqual(['a']);
});
