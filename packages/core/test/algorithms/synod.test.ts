import { describe, expect, test } from 'vitest';
import {
  type Acceptor,
  afterAccept,
  afterPrepare,
  type Ballot,
  compareBallots,
  hasVotedInPromised,
  highestVotes,
  type Vote,
} from '../../src/algorithms/synod.ts';

const ballot = (round: number, incarnation = 1, boot = 1, id = 'n1'): Ballot => ({ round, incarnation, boot, id });
const vote = (round: number, value: string): Vote<string> => ({ ballot: ballot(round), value });
const EMPTY: Acceptor<string> = { promised: null, vote: null };
const PROMISED: Acceptor<string> = { promised: ballot(3), vote: vote(1, 'x') };
const VOTED: Acceptor<string> = { promised: ballot(3), vote: vote(3, 'x') };

describe('compareBallots', () => {
  test.each([
    ['round', ballot(1, 2, 2, 'n2'), ballot(2, 1, 1, 'n1')],
    ['incarnation', ballot(1, 1, 2, 'n2'), ballot(1, 2, 1, 'n1')],
    ['boot', ballot(1, 1, 1, 'n2'), ballot(1, 1, 2, 'n1')],
    ['id', ballot(1, 1, 1, 'n1'), ballot(1, 1, 1, 'n2')],
  ])('%s decides if the earlier fields are equal', (_, lower, higher) => {
    expect(compareBallots(lower, higher)).toBeLessThan(0);
    expect(compareBallots(higher, lower)).toBeGreaterThan(0);
    expect(compareBallots(lower, { ...lower })).toBe(0);
  });
});

describe('afterPrepare', () => {
  test('promises a first or higher ballot, and keeps the vote', () => {
    expect(afterPrepare(EMPTY, ballot(1))).toEqual({ promised: ballot(1), vote: null });
    expect(afterPrepare(VOTED, ballot(4))).toEqual({ promised: ballot(4), vote: VOTED.vote });
  });

  test('returns the same acceptor for a duplicate', () => {
    expect(afterPrepare(PROMISED, ballot(3))).toBe(PROMISED);
  });

  test('rejects a ballot below the promise', () => {
    expect(afterPrepare(PROMISED, ballot(2))).toBeNull();
  });
});

describe('afterAccept', () => {
  test.each([
    ['without a promise', EMPTY, 1],
    ['in the promised ballot', PROMISED, 3],
    ['above the promised ballot', VOTED, 4],
  ])('votes %s, and promises that ballot', (_, acceptor, round) => {
    expect(afterAccept(acceptor, vote(round, 'y'))).toEqual({ promised: ballot(round), vote: vote(round, 'y') });
  });

  test('keeps the first vote of a ballot', () => {
    expect(afterAccept(VOTED, vote(3, 'y'))).toBe(VOTED);
  });

  test.each([1, 2])('rejects round %i after a promise for round 3', (round) => {
    expect(afterAccept(PROMISED, vote(round, 'x'))).toBeNull();
  });
});

test('hasVotedInPromised is true only for a vote in the promised ballot', () => {
  expect([EMPTY, PROMISED, VOTED].map(hasVotedInPromised)).toEqual([false, false, true]);
});

describe('highestVotes', () => {
  test('is empty if no acceptor has voted', () => {
    expect(highestVotes(new Map([['n1', null]]))).toEqual([]);
  });

  test('returns every vote of the highest ballot, and no other', () => {
    const promises = { n1: vote(1, 'w'), n2: vote(3, 'x'), n3: null, n4: vote(2, 'y'), n5: vote(3, 'z') };
    expect(highestVotes(new Map(Object.entries(promises)))).toEqual([
      ['n2', promises.n2],
      ['n5', promises.n5],
    ]);
  });
});
