/** Minimal scripted scenarios for known bugs of Paxos implementations. */
import { expect, test } from 'vitest';
import { choose } from '../../src/index.ts';
import { Harness, textOf } from '../harness.ts';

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
  const harness = new Harness({ proposers: ['p'], learners: ['p', 'other'] });
  harness.propose('p', 'a');
  const { ballot } = harness.state('p').attempt!;
  harness.deliver({ from: 'other', to: 'p', message: { type: 'promise', ballot, vote: vote(0, 'b') } });
  harness.settle();
  expect(harness.decisions).toEqual(['a']);
});

test('P1: an acceptor that votes again stores the new ballot with the new value', () => {
  const harness = new Harness();
  voteAlone(harness, 'n1', 'a');
  // n2 gets b accepted by n1 and itself without having seen a.
  harness.propose('n2', 'b');
  harness.flush('n2');
  harness.deliver({ from: 'n2', to: 'n3', type: 'prepare' });
  harness.flush('n3');
  harness.deliver({ from: 'n3', type: 'promise' });
  harness.deliver({ from: 'n2', to: 'n1', type: 'accept' });
  harness.flush('n1');
  const { vote: latest } = harness.state('n1').durable;
  expect([latest!.ballot.id, textOf(latest!.value)]).toEqual(['n2', 'b']);
});

test('P2: an acceptor sends no promise before it is durable', () => {
  const harness = new Harness();
  harness.propose('n1', 'a');
  harness.deliver({ to: 'n2', type: 'prepare' });
  expect(harness.waiting({ from: 'n2' })).toEqual([]);
  harness.restart('n2');
  expect(harness.state('n2').saved.promised).toBeNull();
});

test('P2: a vote is durable before it is sent, and survives a restart', () => {
  const harness = new Harness();
  harness.propose('n1', 'a');
  harness.flush('n1');
  harness.deliver({ to: 'n2', type: 'prepare' });
  harness.flush('n2');
  harness.deliver({ type: 'promise' });
  harness.deliver({ to: 'n2', type: 'accept' });
  expect(harness.waiting({ from: 'n2', type: 'accepted' })).toEqual([]);
  harness.flush('n2');
  expect(harness.waiting({ from: 'n2', type: 'accepted' })).toHaveLength(1);
  harness.restart('n2');
  expect(textOf(harness.state('n2').saved.vote!.value)).toBe('a');
});

test('P2: a promise survives a restart', () => {
  const harness = new Harness();
  harness.propose('n3', 'a');
  harness.deliver({ to: 'n2', type: 'prepare' });
  harness.flush('n2');
  harness.restart('n2');
  harness.propose('n1', 'b');
  harness.deliver({ from: 'n1', to: 'n2', type: 'prepare' });
  expect(harness.waiting({ from: 'n2', to: 'n1' }).map(({ message }) => message.type)).toEqual(['refused']);
});

test('P3: a restarted proposer ignores promises for its ballots from before the restart', () => {
  const harness = new Harness({ proposers: ['p'], learners: ['p'] });
  harness.propose('p', 'a');
  harness.deliver({ to: 'n1', type: 'prepare' });
  harness.deliver({ to: 'n2', type: 'prepare' });
  harness.flush('n1');
  harness.flush('n2');
  harness.restart('p');
  harness.propose('p', 'b');
  harness.deliver({ type: 'promise' });
  expect(harness.waiting({ type: 'accept' })).toEqual([]);
});

test('P3: a proposer with a higher incarnation ignores promises for ballots of its old disk', () => {
  const harness = new Harness({ proposers: ['p'], learners: ['p'] });
  harness.propose('p', 'a');
  for (const id of ['n1', 'n2']) {
    harness.deliver({ to: id, type: 'prepare' });
    harness.flush(id);
  }
  harness.replace('p', { incarnation: 2 });
  harness.propose('p', 'b');
  harness.deliver({ type: 'promise' });
  expect(harness.waiting({ type: 'accept' })).toEqual([]);
});

test('P4: a promise for one ballot does not count for the next', () => {
  const harness = new Harness({ proposers: ['p'], learners: ['p'] });
  harness.propose('p', 'a');
  for (const id of ['n1', 'n2']) {
    harness.deliver({ to: id, type: 'prepare' });
    harness.flush(id);
  }
  harness.nextBallot('p');
  harness.deliver({ type: 'promise' });
  expect(harness.waiting({ type: 'accept' })).toEqual([]);
});

test('P5: an acceptor that missed the prepare still votes, and then rejects lower ballots', () => {
  const harness = new Harness();
  harness.propose('n2', 'a');
  harness.flush('n2');
  harness.deliver({ to: 'n3', type: 'prepare' });
  harness.flush('n3');
  harness.deliver({ type: 'promise' });
  harness.drop({ to: 'n1', type: 'prepare' });
  harness.deliver({ to: 'n1', type: 'accept' });
  harness.flush('n1');
  expect(harness.waiting({ from: 'n1', type: 'accepted' })).toHaveLength(1);
  expect(harness.state('n1').durable.promised!.id).toBe('n2');
});

test('P6: a promise reports the ballot of the vote, not a ballot that was only promised', () => {
  const harness = new Harness();
  voteAlone(harness, 'n1', 'a');
  // n1 promises the ballots of n2 and then n3, and votes in neither.
  for (const id of ['n2', 'n3']) {
    harness.propose(id, id);
    harness.deliver({ from: id, to: 'n1', type: 'prepare' });
    harness.flush('n1');
  }
  const [promise] = harness.waiting({ from: 'n1', to: 'n3', type: 'promise' });
  expect(promise!.message).toMatchObject({ ballot: { id: 'n3' }, vote: { ballot: { id: 'n1' } } });
});

test('P9: with more votes than a quorum, two popular values are not both treated as possibly chosen', () => {
  const acceptors = ['n1', 'n2', 'n3', 'n4', 'n5'];
  const votes = new Map(['x', 'x', 'y', 'y', 'z'].map((value, i) => [acceptors[i]!, vote(0, value)]));
  expect(choose(votes, { kind: 'counted', members: acceptors, needed: 4 }).isFree).toBe(true);
});

test('P9: an acceptor votes once in the fast round, even after a restart', () => {
  const harness = new Harness({ fast: true, proposers: ['p', 'q'], learners: ['p'] });
  harness.propose('p', 'a');
  harness.propose('q', 'b');
  harness.deliver({ from: 'p', to: 'n2', type: 'accept' });
  harness.flush('n2');
  harness.restart('n2');
  harness.deliver({ from: 'q', to: 'n2', type: 'accept' });
  harness.flush('n2');
  expect(textOf(harness.state('n2').durable.vote!.value)).toBe('a');
});

test('P9: a coordinator requests votes only after its own is durable, and keeps the value after a restart', () => {
  const harness = new Harness({ fast: true, proposers: ['p', 'q'], learners: ['p'] });
  harness.propose('p', 'a');
  harness.propose('q', 'b');
  harness.deliver({ from: 'p', to: 'n1', type: 'accept' });
  harness.deliver({ from: 'q', to: 'n2', type: 'accept' });
  harness.flush('n1');
  harness.flush('n2');
  harness.deliver({ to: 'n1', type: 'accepted' }); // n1 is the coordinator and detects the collision.
  expect(harness.waiting({ from: 'n1', type: 'accept' })).toEqual([]);
  harness.flush('n1');
  expect(harness.waiting({ from: 'n1', type: 'accept' })).toHaveLength(2);
  harness.restart('n1');
  harness.settle();
  expect(harness.decisions).toHaveLength(1);
});

test('P14: an acceptor on a replacement disk never votes, because it has lost its promises', () => {
  const harness = new Harness();
  harness.replace('n2', { incarnation: 2 });
  harness.propose('n1', 'a');
  harness.deliver({ to: 'n2', type: 'prepare' });
  harness.flush('n2');
  expect(harness.waiting({ from: 'n2' })).toEqual([]);
  harness.settle();
  expect(harness.decisions).toEqual(['a']); // n1 and n3 are enough
});

/** Makes this node vote for its own value without delivering any message. */
function voteAlone(harness: Harness, id: string, value: string): void {
  harness.propose(id, value);
  harness.flush(id);
  harness.deliver({ from: id, to: 'n3', type: 'prepare' });
  harness.flush('n3');
  harness.deliver({ from: 'n3', type: 'promise' });
  harness.flush(id);
  harness.drop({});
}
