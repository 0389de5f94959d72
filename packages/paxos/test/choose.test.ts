import { describe, expect, test } from 'vitest';
import { fastQuorumSizes } from '../src/fast-quorums.ts';
import { choose, possiblyChosen } from '../src/single/choose.ts';

const ballot = (round) => ({ round, incarnation: 1, boot: 1, id: 'n1' });
const bytes = (text) => new TextEncoder().encode(text);
const textOf = (value) => value && new TextDecoder().decode(value);

/** `{ n1: '3x' }`: n1 reports its vote for x in round 3. */
const promises = (votes) =>
  new Map(
    Object.entries(votes).map(([id, vote]) => [
      id,
      vote && { ballot: ballot(Number(vote[0])), value: bytes(vote.slice(1)) },
    ]),
  );
const chosen = (votes, fast) => {
  const { isFree, value } = choose(promises(votes), fast);
  return `${isFree ? 'any, ' : ''}${textOf(value)}`;
};

describe('after phase 1', () => {
  test('any value may be proposed if there are no votes (Paxos Made Simple §2.2)', () => {
    expect(chosen({ n1: null, n2: null })).toBe('any, null');
  });

  test('P1: the highest-ballot vote is selected, not the lowest or the most frequent', () => {
    expect(chosen({ n1: '1x', n2: '3y', n3: '2x' })).toBe('y');
    expect(chosen({ n1: '9x', n2: null })).toBe('x');
  });

  const fast = { kind: 'counted', members: ['n1', 'n2', 'n3', 'n4'], needed: 3 };

  test('a value that a fast round may have chosen is selected (O4 in Fast Paxos §2.2)', () => {
    expect(chosen({ n1: '1x', n2: '1x', n3: '1y' }, fast)).toBe('x');
    expect(chosen({ n1: '1y', n2: '1x', n3: '1y' }, fast)).toBe('y');
  });

  test('a collision without a possible winner allows any value and suggests one', () => {
    expect(chosen({ n1: '1x', n2: '1y', n3: '1z' }, fast)).toBe('any, x');
    expect(chosen({ n1: '1y', n2: '1x', n3: '1x', n4: '1y' }, fast)).toBe('any, y');
  });

  test('P9: with more promises than a quorum, O4 finds at most one value where counting finds two', () => {
    // The rule "two votes are enough" holds for three promises, but matches both values here.
    expect(chosen({ n1: '1x', n2: '1x', n3: '1y', n4: '1y' }, fast)).toBe('any, x');
  });

  test('two values in one classic ballot fail an assertion', () => {
    expect(() => chosen({ n1: '1x', n2: '1y' })).toThrow('A classic ballot has votes for two values');
  });
});

describe('all vote patterns of a fast round, seen by every classic quorum', () => {
  test.each([
    [4, { classic: 3, fast: 3 }, { cases: 1_024, none: 544, ambiguous: 0, missed: 0, wrong: 0 }],
    [5, { classic: 3, fast: 4 }, { cases: 10_240, none: 5_440, ambiguous: 0, missed: 0, wrong: 0 }],
  ])(
    '%i acceptors and quorums %o: at most one value qualifies, and it is the chosen one if there is any',
    (n, sizes, expected) => {
      expect(fastQuorumSizes(n)).toEqual(sizes);
      expect(countCases(n, sizes)).toEqual(expected);
    },
  );

  test.each([
    [3, { classic: 2, fast: 2 }, { cases: 192, ambiguous: 72, missed: 36, wrong: 0 }],
    [5, { classic: 3, fast: 3 }, { cases: 10_240, ambiguous: 6_720, missed: 1_980, wrong: 0 }],
  ])(
    '%i acceptors and quorums %o are too small: a second value qualifies in addition to the chosen one',
    (n, sizes, expected) => {
      expect(countCases(n, sizes)).toMatchObject(expected);
    },
  );
});

/** Every vector of votes for x, y, z or nothing, and every smallest classic quorum of the acceptors. */
function countCases(n, { classic, fast }) {
  const members = Array.from({ length: n }, (_, i) => `n${i + 1}`);
  const system = { kind: 'counted', members, needed: fast };
  const votes = [null, ...['x', 'y', 'z'].map((value) => ({ ballot: ballot(1), value: bytes(value) }))];
  const found = { cases: 0, none: 0, ambiguous: 0, missed: 0, wrong: 0 };
  for (let vector = 0; vector < 4 ** n; vector++) {
    const vote = members.map((_, i) => votes[Math.floor(vector / 4 ** i) % 4]);
    const winner = votes.find((each) => each !== null && vote.filter((other) => other === each).length >= fast);
    for (let set = 0; set < 2 ** n; set++) {
      const quorum = members.flatMap((id, i) => ((set >> i) & 1 ? [[id, vote[i]]] : []));
      if (quorum.length !== classic) continue;
      const possible = possiblyChosen(new Map(quorum), system);
      found.cases++;
      if (possible.length === 0) found.none++;
      if (possible.length > 1) found.ambiguous++;
      if (winner && !(possible.length === 1 && possible[0] === winner.value)) found.missed++;
      if (winner && possible.length === 1 && possible[0] !== winner.value) found.wrong++;
    }
  }
  return found;
}
