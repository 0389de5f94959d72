/** Minimal scripted scenarios for known bugs of Paxos implementations. */
import { expect, test } from 'vitest';
import { choose } from '../../src/index.js';
import { Hand, textOf } from '../harness.js';

const vote = (round: number, value: string) => ({
  ballot: { round, incarnation: round === 0 ? 0 : 1, boot: round === 0 ? 0 : 1, id: round === 0 ? '' : 'n1' },
  value: new TextEncoder().encode(value),
});

test('P1: a proposer adopts the value of the highest ballot, not the lowest', () => {
  const promises = new Map([
    ['n1', vote(1, 'old')],
    ['n2', vote(3, 'new')],
    ['n3', vote(2, 'older')],
  ]);
  expect(textOf(choose(promises).value!)).toBe('new');
});

test('P1: a proposer ignores a vote from a node that is not an acceptor', () => {
  const hand = new Hand({ proposers: ['p'], learners: ['p', 'other'] });
  hand.propose('p', 'a');
  const { ballot } = hand.state('p').attempt!;
  hand.deliverOne({ from: 'other', to: 'p', message: { type: 'promise', ballot, vote: vote(0, 'b') } });
  hand.settle();
  expect(hand.decisions).toEqual(['a']);
});

test('P1: an acceptor that votes again stores the new ballot with the new value', () => {
  const hand = new Hand();
  voteAlone(hand, 'n1', 'a');
  // n2 gets b accepted by n1 and itself without having seen a.
  hand.propose('n2', 'b');
  hand.flush('n2');
  hand.deliver({ from: 'n2', to: 'n3', type: 'prepare' });
  hand.flush('n3');
  hand.deliver({ from: 'n3', type: 'promise' });
  hand.deliver({ from: 'n2', to: 'n1', type: 'accept' });
  hand.flush('n1');
  const { vote: latest } = hand.state('n1').durable;
  expect([latest!.ballot.id, textOf(latest!.value)]).toEqual(['n2', 'b']);
});

test('P2: an acceptor sends no promise before it is durable', () => {
  const hand = new Hand();
  hand.propose('n1', 'a');
  hand.deliver({ to: 'n2', type: 'prepare' });
  expect(hand.waiting({ from: 'n2' })).toEqual([]);
  hand.restart('n2');
  expect(hand.state('n2').saved.promised).toBeNull();
});

test('P2: a vote is durable before it is sent, and survives a restart', () => {
  const hand = new Hand();
  hand.propose('n1', 'a');
  hand.flush('n1');
  hand.deliver({ to: 'n2', type: 'prepare' });
  hand.flush('n2');
  hand.deliver({ type: 'promise' });
  hand.deliver({ to: 'n2', type: 'accept' });
  expect(hand.waiting({ from: 'n2', type: 'accepted' })).toEqual([]);
  hand.flush('n2');
  expect(hand.waiting({ from: 'n2', type: 'accepted' })).toHaveLength(1);
  hand.restart('n2');
  expect(textOf(hand.state('n2').saved.vote!.value)).toBe('a');
});

test('P2: a promise survives a restart', () => {
  const hand = new Hand();
  hand.propose('n3', 'a');
  hand.deliver({ to: 'n2', type: 'prepare' });
  hand.flush('n2');
  hand.restart('n2');
  hand.propose('n1', 'b');
  hand.deliver({ from: 'n1', to: 'n2', type: 'prepare' });
  expect(hand.waiting({ from: 'n2', to: 'n1' }).map(({ message }) => message.type)).toEqual(['refused']);
});

test('P3: a restarted proposer ignores promises for its ballots from before the restart', () => {
  const hand = new Hand({ proposers: ['p'], learners: ['p'] });
  hand.propose('p', 'a');
  hand.deliver({ to: 'n1', type: 'prepare' });
  hand.deliver({ to: 'n2', type: 'prepare' });
  hand.flush('n1');
  hand.flush('n2');
  hand.restart('p');
  hand.propose('p', 'b');
  hand.deliver({ type: 'promise' });
  expect(hand.waiting({ type: 'accept' })).toEqual([]);
});

test('P3: a proposer with a higher incarnation ignores promises for ballots of its old disk', () => {
  const hand = new Hand({ proposers: ['p'], learners: ['p'] });
  hand.propose('p', 'a');
  for (const id of ['n1', 'n2']) {
    hand.deliver({ to: id, type: 'prepare' });
    hand.flush(id);
  }
  hand.replace('p', { incarnation: 2 });
  hand.propose('p', 'b');
  hand.deliver({ type: 'promise' });
  expect(hand.waiting({ type: 'accept' })).toEqual([]);
});

test('P4: a promise for one ballot does not count for the next', () => {
  const hand = new Hand({ proposers: ['p'], learners: ['p'] });
  hand.propose('p', 'a');
  for (const id of ['n1', 'n2']) {
    hand.deliver({ to: id, type: 'prepare' });
    hand.flush(id);
  }
  hand.nextBallot('p');
  hand.deliver({ type: 'promise' });
  expect(hand.waiting({ type: 'accept' })).toEqual([]);
});

test('P5: an acceptor that missed the prepare still votes, and then rejects lower ballots', () => {
  const hand = new Hand();
  hand.propose('n2', 'a');
  hand.flush('n2');
  hand.deliver({ to: 'n3', type: 'prepare' });
  hand.flush('n3');
  hand.deliver({ type: 'promise' });
  hand.lose({ to: 'n1', type: 'prepare' });
  hand.deliver({ to: 'n1', type: 'accept' });
  hand.flush('n1');
  expect(hand.waiting({ from: 'n1', type: 'accepted' })).toHaveLength(1);
  expect(hand.state('n1').durable.promised!.id).toBe('n2');
});

test('P6: a promise reports the ballot of the vote, not a ballot that was only promised', () => {
  const hand = new Hand();
  voteAlone(hand, 'n1', 'a');
  // n1 promises the ballots of n2 and then n3, and votes in neither.
  for (const id of ['n2', 'n3']) {
    hand.propose(id, id);
    hand.deliver({ from: id, to: 'n1', type: 'prepare' });
    hand.flush('n1');
  }
  const [promise] = hand.waiting({ from: 'n1', to: 'n3', type: 'promise' });
  expect(promise!.message).toMatchObject({ ballot: { id: 'n3' }, vote: { ballot: { id: 'n1' } } });
});

test('P9: with more votes than a quorum, two popular values are not both treated as possibly chosen', () => {
  const acceptors = ['n1', 'n2', 'n3', 'n4', 'n5'];
  const votes = new Map(['x', 'x', 'y', 'y', 'z'].map((value, i) => [acceptors[i]!, vote(0, value)]));
  expect(choose(votes, { kind: 'counted', members: acceptors, needed: 4 }).isFree).toBe(true);
});

test('P9: an acceptor votes once in the fast round, even after a restart', () => {
  const hand = new Hand({ fast: true, proposers: ['p', 'q'], learners: ['p'] });
  hand.propose('p', 'a');
  hand.propose('q', 'b');
  hand.deliver({ from: 'p', to: 'n2', type: 'accept' });
  hand.flush('n2');
  hand.restart('n2');
  hand.deliver({ from: 'q', to: 'n2', type: 'accept' });
  hand.flush('n2');
  expect(textOf(hand.state('n2').durable.vote!.value)).toBe('a');
});

test('P9: a coordinator requests votes only after its own is durable, and keeps the value after a restart', () => {
  const hand = new Hand({ fast: true, proposers: ['p', 'q'], learners: ['p'] });
  hand.propose('p', 'a');
  hand.propose('q', 'b');
  hand.deliver({ from: 'p', to: 'n1', type: 'accept' });
  hand.deliver({ from: 'q', to: 'n2', type: 'accept' });
  hand.flush('n1');
  hand.flush('n2');
  hand.deliver({ to: 'n1', type: 'accepted' }); // n1 is the coordinator and detects the collision.
  expect(hand.waiting({ from: 'n1', type: 'accept' })).toEqual([]);
  hand.flush('n1');
  expect(hand.waiting({ from: 'n1', type: 'accept' })).toHaveLength(2);
  hand.restart('n1');
  hand.settle();
  expect(hand.decisions).toHaveLength(1);
});

test('P14: an acceptor on a replacement disk never votes, because it has lost its promises', () => {
  const hand = new Hand();
  hand.replace('n2', { incarnation: 2 });
  hand.propose('n1', 'a');
  hand.deliver({ to: 'n2', type: 'prepare' });
  hand.flush('n2');
  expect(hand.waiting({ from: 'n2' })).toEqual([]);
  hand.settle();
  expect(hand.decisions).toEqual(['a']); // n1 and n3 are enough
});

/** Makes this node vote for its own value without delivering any message. */
function voteAlone(hand: Hand, id: string, value: string): void {
  hand.propose(id, value);
  hand.flush(id);
  hand.deliver({ from: id, to: 'n3', type: 'prepare' });
  hand.flush('n3');
  hand.deliver({ from: 'n3', type: 'promise' });
  hand.flush(id);
  hand.lose({});
}
