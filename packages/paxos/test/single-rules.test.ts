/** The rules of the single-decree acceptor, learner and proposer. n1 receives hand-written messages. */
import { bytesOf } from '@dsys/scenario-kit';
import { expect, test } from 'vitest';
import { FAST_BALLOT, isRecovery, recoveryBallot } from '../src/ballot.ts';
import { MAX_ROUND } from '../src/codec/limits.ts';
import { type Ballot, compareBallots, disjointQuorums, hasQuorum, type PaxosMessage } from '../src/index.ts';
import { Harness } from './harness.ts';

const FIVE = ['n1', 'n2', 'n3', 'n4', 'n5'];

const ballotOf = (round: number, id = 'n2'): Ballot => ({ round, incarnation: 1, boot: 1, id });
const prepare = (ballot: Ballot): PaxosMessage => ({ type: 'prepare', ballot });
const accept = (ballot: Ballot, text = 'x'): PaxosMessage => ({ type: 'accept', ballot, value: bytesOf(text) });
const accepted = (ballot: Ballot, text = 'x'): PaxosMessage => ({ type: 'accepted', ballot, value: bytesOf(text) });
const CHOSEN: PaxosMessage = { type: 'chosen', value: bytesOf('x') };

/** Runs an action, and returns the messages that it sends to n2. */
function sentBy(harness: Harness, act: () => unknown): PaxosMessage[] {
  harness.drop();
  act();
  return harness.take({ to: 'n2' }).map(({ message }) => message);
}

const receive = (harness: Harness, message: PaxosMessage, from = 'n2') =>
  sentBy(harness, () => harness.inject({ from, to: 'n1', message }));
const flushed = (harness: Harness, count?: number) => sentBy(harness, () => harness.flush('n1', count));
const pendingWrites = (harness: Harness): string[][] =>
  harness.node('n1').writing.map(({ writes }) => writes.map(({ type }) => type));

test('ballots are ordered by round, incarnation, boot and ID', () => {
  const ascending = [
    { round: 1, incarnation: 2, boot: 2, id: 'b' },
    { round: 2, incarnation: 1, boot: 2, id: 'b' },
    { round: 2, incarnation: 2, boot: 1, id: 'b' },
    { round: 2, incarnation: 2, boot: 2, id: 'a' },
    { round: 2, incarnation: 2, boot: 2, id: 'b' },
  ];
  for (const [i, a] of ascending.entries())
    for (const [j, b] of ascending.entries()) expect(Math.sign(compareBallots(a, b))).toBe(Math.sign(i - j));
  const ballots = [FAST_BALLOT, recoveryBallot('n1'), ballotOf(1)];
  expect(ballots.filter(isRecovery)).toEqual([recoveryBallot('n1')]);
});

test('a grid quorum is a full row, a full column, or both', () => {
  const rows = [
    ['a', 'b'],
    ['c', 'd'],
  ];
  const quorumsOf = (quorum: 'row' | 'column' | 'row-and-column') =>
    ['ab', 'ac', 'ad', 'abc'].filter((ids) => hasQuorum({ kind: 'grid', rows, quorum }, (id) => ids.includes(id)));
  expect(quorumsOf('row')).toEqual(['ab', 'abc']);
  expect(quorumsOf('column')).toEqual(['ac', 'abc']);
  expect(quorumsOf('row-and-column')).toEqual(['abc']);
});

test.each([
  ['prepare', prepare(ballotOf(5)), 'promise', 'promise'],
  ['accept', accept(ballotOf(5)), 'vote', 'accepted'],
])('a repeated %s needs no write, and is answered only once the first is durable', (_, message, record, type) => {
  const harness = new Harness();
  receive(harness, accept(ballotOf(3)));
  harness.flush('n1');
  expect([receive(harness, message), receive(harness, message)]).toEqual([[], []]);
  expect(pendingWrites(harness)).toEqual([[record]]);
  expect(flushed(harness)).toMatchObject([{ type, ballot: ballotOf(5) }]);
  expect(receive(harness, message)).toMatchObject([{ type, ballot: ballotOf(5) }]);
  expect(pendingWrites(harness)).toEqual([]);
});

test('a flush releases only the response of its own write', () => {
  const harness = new Harness();
  for (const round of [3, 4]) receive(harness, prepare(ballotOf(round)));
  for (const round of [3, 4]) expect(flushed(harness, 1)).toMatchObject([{ ballot: { round } }]);
});

test('the log is compacted once per 64 rounds, and keeps the vote and the promise', () => {
  const harness = new Harness();
  receive(harness, accept(ballotOf(3)));
  for (const round of [63, 64, 65]) receive(harness, prepare(ballotOf(round)));
  expect(pendingWrites(harness)).toEqual([['vote'], ['promise'], ['identity', 'vote', 'promise'], ['promise']]);
  expect(harness.node('n1').writing.map((write) => 'compactTo' in write)).toEqual([false, false, true, false]);
});

test('only a promise that queues behind a vote is not essential', () => {
  const harness = new Harness();
  const essential = () => harness.node('n1').writing.map((write) => write.essential);
  for (const message of [prepare(ballotOf(3)), accept(ballotOf(3)), prepare(ballotOf(4))]) receive(harness, message);
  expect(essential()).toEqual([true, false, false]);

  harness.flush('n1');
  receive(harness, prepare(ballotOf(5)));
  expect(essential()).toEqual([true]);
});

test('a full disk discards the vote, and writes resume after the minimum retry delay', () => {
  const harness = new Harness({ learners: ['n2'], proposers: ['n2'] }, { retryMs: { min: 40, max: 40 } });
  receive(harness, accept(ballotOf(5)));
  harness.refuse('n1');
  expect(receive(harness, prepare(ballotOf(3)))).toEqual([]);
  harness.request('n1', { type: 'learn' });
  harness.wake('n1');
  expect(pendingWrites(harness)).toEqual([]);
  harness.wake('n1', harness.deadline('n1'));
  expect([harness.now, flushed(harness)]).toEqual([40, [{ type: 'promise', ballot: ballotOf(3), vote: null }]]);
});

test('a decision that a full disk rejected is kept, and written later', () => {
  const harness = new Harness();
  receive(harness, CHOSEN);
  harness.refuse('n1');
  harness.wake('n1', harness.deadline('n1'));
  expect([harness.decisions, pendingWrites(harness)]).toEqual([['x'], [['chosen']]]);
  expect(harness.node('n1').writing).toMatchObject([{ essential: false }]);
});

test('a node that knows the decision answers every request with it, and writes it once', () => {
  const harness = new Harness();
  receive(harness, prepare(ballotOf(3)));
  for (const _ of ['first', 'duplicate']) receive(harness, CHOSEN);
  expect(flushed(harness, 1)).toEqual([]);
  for (const message of [prepare(ballotOf(9)), accept(ballotOf(9), 'y'), { type: 'learn' } as const])
    expect(receive(harness, message)).toEqual([CHOSEN]);
  for (const ref of [harness.propose('n1', 'y'), harness.request('n1', { type: 'learn' })])
    expect(harness.answerTo(ref)).toEqual({ outcome: 'chosen', value: bytesOf('x') });
  expect([pendingWrites(harness), harness.events('n1').length]).toEqual([[['chosen']], 1]);
  expect(harness.core('n1').deadline()).toBeNull();
});

test('a query is answered with the durable vote only', () => {
  const harness = new Harness();
  receive(harness, accept(ballotOf(3)));
  expect(receive(harness, { type: 'learn' })).toEqual([]);
  harness.flush('n1');
  expect(receive(harness, { type: 'learn' })).toEqual([accepted(ballotOf(3))]);
});

test('votes for one value in different ballots are not a quorum, and a delayed vote replaces no later one', () => {
  const harness = new Harness();
  receive(harness, accepted(ballotOf(5)));
  receive(harness, accepted(ballotOf(3)), 'n3');
  receive(harness, accepted(ballotOf(3)));
  expect(harness.decisions).toEqual([]);
  expect(receive(harness, accepted(ballotOf(5)), 'n3')).toEqual([]);
  expect(harness.decisions).toEqual(['x']);
});

test('a learner keeps the first fast-round vote of each acceptor, and needs a fast quorum for one value', () => {
  const harness = new Harness({ acceptors: FIVE, fast: true });
  harness.replace('n1', { incarnation: 2 }); // Prevents coordinated recovery.
  receive(harness, accepted(FAST_BALLOT, 'xy'));
  for (const from of ['n2', 'n3', 'n4', 'n5']) receive(harness, accepted(FAST_BALLOT), from);
  expect([harness.decisions, pendingWrites(harness)]).toEqual([[], []]);
});

test('fast-round votes choose nothing in an instance without a fast round', () => {
  const harness = new Harness();
  for (const [from, text] of Object.entries({ n2: 'x', n3: 'x', n1: 'y' }))
    harness.step('n1', { type: 'receive', from, message: accepted(FAST_BALLOT, text) });
  expect([harness.decisions, pendingWrites(harness)]).toEqual([[], []]);
});

test.each([
  ['a quorum has split its votes', ['x', 'y', 'x'], null, [['vote']]],
  ['the votes agree', ['x', 'x', 'x'], null, []],
  ['a minority has split its votes', ['x', 'y'], null, []],
  ['it has promised a classic ballot', ['x', 'y', 'x'], ballotOf(3), []],
])('a coordinator recovers a collision only if it must and may: %s', (_, texts, promised, writes) => {
  const harness = new Harness({ acceptors: FIVE, fast: true });
  if (promised !== null) receive(harness, prepare(promised));
  harness.flush('n1');
  for (const [i, text] of texts.entries()) receive(harness, accepted(FAST_BALLOT, text), FIVE[i + 1]);
  expect(pendingWrites(harness)).toEqual(writes);
});

test('only the coordinator recovers a collision, and only it relays the recovery ballot', () => {
  const harness = new Harness({ acceptors: ['n0', 'n1', 'n2'], fast: true });
  receive(harness, accepted(FAST_BALLOT, 'x'), 'n0');
  receive(harness, accepted(FAST_BALLOT, 'y'));
  expect(pendingWrites(harness)).toEqual([]);
  receive(harness, accept(recoveryBallot('n0')), 'n0');
  expect(flushed(harness)).toEqual([]);
});

test('a proposer sends one prepare and one accept per acceptor, for the first of its values', () => {
  const harness = new Harness();
  expect(sentBy(harness, () => harness.propose('n1', 'x'))).toEqual([prepare(ballotOf(1, 'n1'))]);
  expect(sentBy(harness, () => harness.propose('n1', 'y'))).toEqual([]);
  harness.flush('n1');
  const promise = { type: 'promise', ballot: ballotOf(1, 'n1'), vote: null } as const;
  expect(receive(harness, promise, 'n9')).toEqual([]);
  expect(receive(harness, promise)).toEqual([accept(ballotOf(1, 'n1'))]);
  expect([receive(harness, promise, 'n3'), receive(harness, promise), flushed(harness)]).toEqual([[], [], []]);
  expect(receive(harness, accepted(ballotOf(1, 'n1')))).toEqual([CHOSEN]);
});

test('a value may have valueBytes, and only a proposer accepts one', () => {
  const harness = new Harness({ proposers: ['n1'] }, { valueBytes: 2 });
  const outcome = (id: string, text: string) => harness.answerTo(harness.propose(id, text))?.outcome;
  expect([outcome('n1', 'abc'), outcome('n2', 'a'), harness.mail]).toEqual(['too-large', 'not-a-proposer', []]);
  expect(outcome('n1', 'ab')).toBeUndefined();
});

test('a proposer retries after its backoff, above the highest rejection', () => {
  const harness = new Harness({}, { retryMs: { min: 40, max: 40 }, learnIntervalMs: 30 });
  harness.propose('n1', 'x');
  for (const round of [9, 5])
    receive(harness, { type: 'refused', ballot: ballotOf(1, 'n1'), promised: ballotOf(round) });
  const next = () => [sentBy(harness, () => harness.wake('n1', harness.deadline('n1'))), harness.now];
  expect([next(), next(), next()]).toEqual([
    [[{ type: 'learn' }], 0],
    [[{ type: 'learn' }], 30],
    [[prepare(ballotOf(10, 'n1'))], 40],
  ]);
});

test('the fast round is used only for the first attempt, and only before any classic ballot', () => {
  const [fresh, late] = [new Harness({ fast: true }), new Harness({ fast: true })];
  expect(sentBy(fresh, () => fresh.propose('n1', 'x'))).toEqual([accept(FAST_BALLOT)]);
  fresh.nextBallot('n1');
  expect(fresh.waiting({ type: 'prepare' })).toHaveLength(2);
  receive(late, prepare(ballotOf(3)));
  expect(sentBy(late, () => late.propose('n1', 'x'))).toEqual([prepare(ballotOf(4, 'n1'))]);
});

test('a proposer starts no ballot once the rounds are exhausted', () => {
  const harness = new Harness();
  receive(harness, prepare(ballotOf(MAX_ROUND)));
  expect(sentBy(harness, () => harness.propose('n1', 'x'))).toEqual([]);
});

test.each([
  [['n1'], ['prepare', 'learn']],
  [['n2'], ['learn']],
])('with the proposers %j, a learner that has seen a vote sends %j', (proposers, types) => {
  const harness = new Harness({ proposers });
  receive(harness, accepted(ballotOf(3)));
  expect(sentBy(harness, () => harness.wake('n1')).map(({ type }) => type)).toEqual(types);
});

test('an acceptor that is not a learner queries for the decision only on request, once per interval', () => {
  const harness = new Harness({ proposers: ['n2'], learners: ['n2'] }, { learnIntervalMs: 30 });
  expect(harness.core('n1').deadline()).toBeNull();
  for (const deadline of [0, 30]) {
    harness.request('n1', { type: 'learn' });
    expect(harness.deadline('n1')).toBe(deadline);
    harness.wake('n1');
  }
});

test('only an acceptor votes, and only an acceptor reports that it abstains', () => {
  const harness = new Harness({ acceptors: ['n2', 'n3'], learners: ['n1'] });
  receive(harness, accept(ballotOf(3)));
  expect(pendingWrites(harness)).toEqual([]);
  for (const id of ['n1', 'n2']) harness.replace(id, { incarnation: 2 });
  harness.corrupt('n3', 1);
  expect(['n1', 'n2', 'n3'].map(harness.events)).toEqual([
    [],
    [{ type: 'abstains', reason: 'replaced' }],
    [{ type: 'abstains', reason: 'damaged' }],
  ]);
});

test('the disjoint quorums in a report are minimal', () => {
  const one = { kind: 'counted', members: ['a', 'b', 'c'], needed: 1 } as const;
  expect(disjointQuorums(one, one)).toEqual({ phase1: [expect.any(String)], phase2: [expect.any(String)] });
});

test('a message for the node itself is not sent, and a known decision leaves no request pending', () => {
  const harness = new Harness({ acceptors: ['n1'] });
  harness.propose('n1', 'x');
  harness.settle();
  harness.request('n1', { type: 'learn' });
  expect([harness.decisions, harness.state('n1').waiting]).toEqual([['x'], null]);
  expect(harness.node('n1').outputs.filter(({ type }) => type === 'send')).toEqual([]);
});

test('an identity that a full disk rejected is written later', () => {
  const harness = new Harness({ learners: ['n2'], proposers: ['n2'] });
  harness.boot('n1');
  harness.refuse('n1');
  harness.wake('n1', harness.deadline('n1'));
  expect(pendingWrites(harness)).toEqual([['identity']]);
});
