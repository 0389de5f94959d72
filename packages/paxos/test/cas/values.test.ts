/** The pure rules of CASPaxos: vote histories, change functions, joint quorums and size bounds. */
import { bytesOf, textOf } from '@dsys/scenario-kit';
import { expect, test } from 'vitest';
import { changed, pairOf, withBuiltIn } from '../../src/cas/change.ts';
import { areSame, type CasMember, checkVoters, hasQuorum, keepsState } from '../../src/cas/members.ts';
import { bytesOf as sizeOf } from '../../src/cas/message.ts';
import { type CasVote, descendsFrom, isNextBallot, isSameValue, MAX_RUNS, voteOn } from '../../src/cas/vote.ts';
import { type Ballot, type CasPart, casPaxos } from '../../src/index.ts';
import { ballotOf, voteOf } from './scripted.ts';

const bytes = (text: string | null) => (text === null ? null : bytesOf(text));

/** Returns the last vote of a history in which each ballot builds on the previous one. */
const historyOf = (ballots: readonly Ballot[], floor: Ballot | null = null): CasVote =>
  ballots.reduce<CasVote | null>((base, ballot) => voteOn(base, floor, { ballot, value: null }), null)!;

test('the next ballot has the next round, and the same node, boot and incarnation', () => {
  const next = ballotOf(4);
  const others = [ballotOf(3), ballotOf(5), ballotOf(4, 'n3'), { ...next, boot: 2 }, { ...next, incarnation: 2 }];
  expect([next, ...others].filter((each) => isNextBallot(ballotOf(3), each))).toEqual([next]);
});

test('a history includes exactly the ballots that its value was derived from', () => {
  const ballots = [ballotOf(3, 'n1'), ballotOf(4, 'n1'), ballotOf(6, 'n2'), ballotOf(7, 'n2'), ballotOf(8, 'n2')];
  const vote = historyOf(ballots);
  expect(vote.earlier).toHaveLength(1);
  const all = [2, 3, 4, 5, 6, 7, 8, 9].flatMap((round) => [ballotOf(round, 'n1'), ballotOf(round, 'n2')]);
  expect(all.filter((ballot) => descendsFrom(vote, ballot) !== 'no')).toEqual(ballots);
  expect(descendsFrom(vote, { ...ballotOf(7, 'n2'), boot: 2 })).toBe('no');
});

test('a history is unknown strictly below the floor', () => {
  const vote = historyOf([ballotOf(9)], ballotOf(5, 'n1'));
  expect([4, 5].map((round) => descendsFrom(vote, ballotOf(round, 'n1')))).toEqual(['forgotten', 'no']);
});

test('a history keeps MAX_RUNS earlier runs, and reports older ballots as forgotten', () => {
  const ballots = Array.from({ length: MAX_RUNS + 2 }, (_, i) => ballotOf(10 * (i + 1), `p${i}`));
  expect(descendsFrom(historyOf(ballots.slice(0, -1)), ballots[0]!)).toBe('yes');
  expect(ballots.slice(0, 2).map((ballot) => descendsFrom(historyOf(ballots), ballot))).toEqual(['forgotten', 'yes']);
});

test('two values are the same only if both are absent or all their bytes match', () => {
  const texts = [null, '', 'a', 'ab', 'ac', 'bb'];
  for (const a of texts) expect(texts.filter((b) => isSameValue(bytes(a), bytes(b)))).toEqual([a]);
});

const builtIn = (name: string, value: string | null, argument: Uint8Array): string | null | false => {
  const next = withBuiltIn({}).get(name)!(bytes(value), argument);
  return next === null || next === false ? next : textOf(next);
};

test.each([
  [null, '2', '2'],
  ['-5', '2', '-3'],
  ['x', '2', false],
  ['1', 'x', false],
  ['01', '2', false],
  ['0.5', '0.5', false],
  [`${Number.MAX_SAFE_INTEGER}`, '1', false],
])('add on %j with %j returns %j', (value, amount, expected) => {
  expect(builtIn('add', value, bytesOf(amount))).toBe(expected);
});

test('compareAndSet distinguishes an absent value from an empty one', () => {
  const texts = [null, '', 'a'];
  for (const value of texts)
    for (const expected of texts)
      for (const next of texts)
        expect(builtIn('compareAndSet', value, pairOf(bytes(expected), bytes(next)))).toBe(value === expected && next);
});

test('a custom change function needs a valid, unused name', () => {
  const named = (name: string) => () => withBuiltIn({ [name]: () => null });
  for (const name of ['', 'a b', 'x'.repeat(65), 'get']) expect(named(name)).toThrow(RangeError);
  expect(named('x'.repeat(64))).not.toThrow();
  for (const changes of [null, 7]) expect(() => withBuiltIn(changes as never)).toThrow(/an object of functions/);
  expect(() => withBuiltIn({ f: 1 } as never)).toThrow(/changes\.f/);
});

test('a change function may return at most valueBytes, and its errors are reported', () => {
  const run = (change: () => unknown) => changed(change as () => null, null, { argument: bytesOf(''), valueBytes: 2 });
  expect(run(() => bytesOf('ab'))).toMatchObject({ isApplied: true });
  expect(run(() => bytesOf('abc'))).toEqual({ fault: expect.stringMatching(/at most 2 bytes/) });
  expect(run(() => 'a')).toEqual({ fault: expect.stringMatching(/got string/) });
  for (const thrown of [new Error('boom'), 'boom'])
    expect(
      run(() => {
        throw thrown;
      }),
    ).toEqual({ fault: 'it threw boom' });
});

/** Parses members such as `a b#2`, where the suffix is the incarnation. */
const membersOf = (text: string, since = 1): CasMember[] =>
  text.split(' ').map((name) => ({ id: name[0]!, incarnation: Number(name[2] ?? 1), address: '', since }));

test.each([
  ['a b c', 'c d e', 'a c d', true],
  ['a b c', 'c d e', 'a b c', false],
  ['a b c', 'c d e', 'c d e', false],
  ['a b c', 'a b c#2', 'a b', true],
  ['a b c', 'a b c#2', 'a c', false],
  ['a b c', 'a#2 b c', 'b c', true],
  ['a b', 'a b c', 'a c', false],
])('during a change from %s to %s, the nodes %s are a quorum: %s', (voters, next, ids, expected) => {
  const members = { era: 2, voters: membersOf(voters), next: membersOf(next), floor: null };
  expect(hasQuorum(members, ids.split(' '))).toBe(expected);
});

test('member lists are the same only with the same IDs and incarnations', () => {
  const lists = ['a', 'a b', 'a c', 'a b#2'];
  for (const a of lists) expect(lists.filter((b) => areSame(membersOf(a), membersOf(b)))).toEqual([a]);
});

test('a node keeps its state only if it has been a voter since the epoch that it last knew', () => {
  const members = { era: 5, voters: membersOf('a', 4), next: null, floor: null };
  expect([3, 4].map((era) => keepsState(era, members, 'a', 1))).toEqual([false, true]);
  expect([keepsState(4, members, 'a', 2), keepsState(4, members, 'b', 1)]).toEqual([false, false]);
});

const many = (length: number) => Array.from({ length }, (_, i) => ({ id: `n${i}`, address: 'x'.repeat(85) }));

test.each([
  ['is not an array', 'n1', /an array/],
  ['is empty', [], /1\.\.100/],
  ['has 101 members', many(101), /1\.\.100/],
  ['has null', [null], /voters\[0\] .*\{ id \}/],
  ['has a string', ['n1'], /voters\[0\] .*\{ id \}/],
  ['has a node twice', [{ id: 'a' }, { id: 'b' }, { id: 'a' }], /a twice/],
  ['has incarnation 0', [{ id: 'a', incarnation: 0 }], /from 1/],
  ['has incarnation 1.5', [{ id: 'a', incarnation: 1.5 }], /from 1/],
  ['has a string as an incarnation', [{ id: 'a', incarnation: '1' }], /a number/],
  ['has a number as an address', [{ id: 'a', address: 1 }], /a string/],
  ['has a long address', [{ id: 'a', address: 'x'.repeat(86) }], /at most 85/],
  ['has a lone surrogate in an address', [{ id: 'a', address: '\ud800' }], /surrogates/],
])('a voter list that %s is rejected', (_, voters, message) => {
  expect(() => checkVoters(voters as never, 'voters', 1)).toThrow(message);
});

test('a voter list may have 100 members with addresses of 85 characters', () => {
  expect(checkVoters(many(100), 'voters', 1)).toHaveLength(100);
});

test('the estimated size of a part is never below its encoded size', () => {
  const long = (round: number) => ballotOf(round, '€'.repeat(85));
  const vote = { ...voteOf(long(5), 'x'.repeat(300)), forgotten: long(1) };
  const voters = [{ id: 'n1', incarnation: 1, address: '€'.repeat(85), since: 1 }];
  const parts: CasPart[] = [
    { type: 'prepare', key: 'a', ballot: long(9) },
    { type: 'promise', key: 'a', ballot: long(9), vote, floor: null },
    { type: 'promise', key: 'a', ballot: long(9), vote: null, floor: long(1) },
    { type: 'accept', key: 'a', vote },
    { type: 'refused', key: 'a', ballot: long(1), promised: long(9) },
    { type: 'adopted', key: '', incarnation: 1, hasCarried: true, floor: long(1) },
    { type: 'members', key: '', members: { era: 2, voters, next: voters, floor: long(1) } },
  ];
  const { encodeMessage } = casPaxos({ cluster: 'test', members: [{ id: 'n1' }] });
  for (const part of parts) {
    const encoded = encodeMessage({ parts: [part, part] }).length - encodeMessage({ parts: [part] }).length;
    expect(sizeOf(part), part.type).toBeGreaterThanOrEqual(encoded);
  }
});
