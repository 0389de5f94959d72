/** The rules of the CASPaxos proposer: quorums, value selection, timeouts and tombstone collection. */
import { expect, test } from 'vitest';
import { MAX_ROUND } from '../../src/codec/limits.ts';
import type { Ballot, CasPart } from '../../src/index.ts';
import { Harness } from './harness.ts';
import { accept, ballotOf, prepare, receive, runFor, sent, voteOf } from './scripted.ts';

const THREE = ['n1', 'n2', 'n3'];
const FIVE = [...THREE, 'n4', 'n5'];

const promise = (
  ballot: Ballot,
  vote: ReturnType<typeof voteOf> | null = null,
  floor: Ballot | null = null,
): CasPart => ({
  type: 'promise',
  key: 'a',
  ballot,
  vote,
  floor,
});
const accepted = (ballot: Ballot): CasPart => ({ type: 'accepted', key: 'a', ballot });
const refused = (ballot: Ballot): CasPart => ({ type: 'refused', key: 'a', ballot, promised: ballotOf(20, 'n3') });

/** Returns a cluster in which n1 has promised its own ballot of round 10, to append `!`. */
function preparing(ids = THREE) {
  const harness = new Harness({}, ids);
  receive(harness, 'n2', { type: 'refused', key: 'b', ballot: ballotOf(1, 'n1'), promised: ballotOf(9) });
  const ref = harness.ask('n1', 'append', '!');
  harness.flush('n1');
  harness.drop();
  return { harness, ref, ballot: ballotOf(10, 'n1') };
}

/** Returns a cluster in which n1 and n2 have chosen a tombstone that n3 has not seen. */
function deleted(ids = THREE) {
  const harness = new Harness({ tombstoneGcIntervalMs: 1_000 }, ids);
  harness.done('n1', 'set', '1');
  harness.ask('n1', 'delete');
  harness.settle(ids.slice(0, (ids.length + 1) / 2));
  return { harness, ballot: ballotOf(2, 'n1') };
}

test('half of an even number of nodes is not a quorum in either phase', () => {
  const { harness, ref, ballot } = preparing(FIVE.slice(0, 4));
  expect(receive(harness, 'n2', promise(ballot), promise(ballot))).toEqual([]);
  expect(receive(harness, 'n3', promise(ballot))).toMatchObject([{ type: 'accept' }]);
  harness.flush('n1');
  receive(harness, 'n2', accepted(ballot), accepted(ballot));
  expect(harness.outcome(ref)).toBeNull();
  receive(harness, 'n3', accepted(ballot));
  expect(harness.outcome(ref)).toBe('!');
});

test.each([
  [3, 5],
  [5, 3],
  [5, null],
  [null, 5],
])('with votes from rounds %j and %j, a change builds on the later one', (first, second) => {
  const { harness, ballot } = preparing(FIVE);
  const voteIn = (round: number | null) => (round === null ? null : voteOf(ballotOf(round), `${round}`));
  receive(harness, 'n2', promise(ballot, voteIn(first)));
  expect(receive(harness, 'n3', promise(ballot, voteIn(second)))).toMatchObject([
    { vote: { value: voteOf(ballot, '5!').value, earlier: [{ ballot: ballotOf(5) }] } },
  ]);
});

test('the history of a new key is unknown below the highest reported floor', () => {
  const { harness, ballot } = preparing(FIVE);
  receive(harness, 'n2', promise(ballot, null, ballotOf(5)));
  expect(receive(harness, 'n3', promise(ballot, null, ballotOf(3)))).toMatchObject([
    { vote: { forgotten: ballotOf(5) } },
  ]);
});

test('a ballot continues after a minority rejects it', () => {
  const { harness, ballot } = preparing();
  receive(harness, 'n3', refused(ballot), refused(ballot));
  expect(receive(harness, 'n2', promise(ballot))).toMatchObject([{ type: 'accept' }]);
});

test('a ballot that a majority rejects is retried above the reported one after the backoff, even if requests arrive', () => {
  const { harness, ballot } = preparing();
  for (const from of ['n2', 'n3']) receive(harness, from, refused(ballot));
  harness.ask('n1', 'get');
  expect(harness.mail).toEqual([]);
  harness.wake('n1');
  expect([harness.now, sent(harness, { to: 'n2' })]).toEqual([1, [prepare(ballotOf(21, 'n1'))]]);
});

test('a proposer does not skip phase 1 once its own acceptor has promised a higher ballot', () => {
  const harness = new Harness();
  harness.done('n1', 'set', '1');
  receive(harness, 'n2', prepare(ballotOf(5)));
  harness.ask('n1', 'get');
  expect(sent(harness, { to: 'n2' })).toEqual([prepare(ballotOf(6, 'n1'))]);
});

test('each key has its own ballot timeout', () => {
  const { harness } = preparing();
  harness.now = 100;
  harness.ask('n1', 'get', '', 'b');
  harness.drop();
  for (const [atMs, key] of [
    [500, 'a'],
    [600, 'b'],
    [1_000, 'a'],
  ]) {
    harness.wake('n1');
    expect([harness.now, sent(harness, { to: 'n2' })]).toMatchObject([atMs, [{ type: 'prepare', key }]]);
  }
});

test('at requestTimeoutMs, a proposed change is unknown, and a read or an unproposed change is unavailable', () => {
  const harness = new Harness({ requestTimeoutMs: 1_000 });
  for (const key of ['a', 'b']) harness.done('n1', 'set', '1', key);
  const refs = [harness.ask('n1', 'set', '2'), harness.ask('n1', 'set', '1', 'b'), harness.ask('n1', 'set', '', 'c')];
  runFor(harness, 999, ['n1']);
  expect(refs.map((ref) => harness.outcome(ref))).toEqual([null, null, null]);
  runFor(harness, 1, ['n1']);
  expect(refs.map((ref) => harness.outcome(ref))).toEqual(['unknown', 'unavailable', 'unavailable']);
  expect(harness.state('n1').proposals.size).toBe(0);
});

test('at most maxPendingRequests are pending, and a completed request frees its place', () => {
  const harness = new Harness({ maxPendingRequests: 2 });
  const refs = [1, 2, 3].map(() => harness.ask('n1', 'append', 'x'));
  harness.settle();
  expect(refs.map((ref) => harness.outcome(ref))).toEqual(['x', 'xx', 'busy']);
  expect(harness.done('n1', 'get')).toBe('xx');
});

test('a malformed command or an empty key is reported as faulty', () => {
  const harness = new Harness();
  const refs = [harness.propose('n1', Uint8Array.of(9)), harness.ask('n1', 'get', '', '')];
  expect([refs.map((ref) => harness.outcome(ref)), harness.mail]).toEqual([['faulty', 'faulty'], []]);
});

test('a single node decides without sending a message', () => {
  const harness = new Harness({}, ['n1']);
  expect(harness.done('n1', 'set', '1')).toBe('1');
  expect(harness.node('n1').outputs.filter(({ type }) => type === 'send')).toEqual([]);
});

test('a cluster without requests or tombstones sets no timer', () => {
  const harness = new Harness();
  harness.done('n1', 'set', '1');
  runFor(harness, 20_000, THREE);
  harness.restart('n2');
  expect(THREE.map((id) => harness.core(id).deadline())).toEqual([null, null, null]);
});

test('a tombstone is collected only once every acceptor has voted in its own ballot', () => {
  const { harness, ballot } = deleted(FIVE);
  expect(receive(harness, 'n4', accepted(ballot), accepted(ballot))).toEqual([]);
  expect(receive(harness, 'n5', accepted(ballotOf(1, 'n1')))).toEqual([]);
  expect(receive(harness, 'n5', accepted(ballot))).toEqual([{ type: 'forget', key: 'a', ballot }]);
});

test('a late rejection of another ballot does not stop the collection of a tombstone', () => {
  const { harness, ballot } = deleted();
  expect(receive(harness, 'n3', refused(ballotOf(1, 'n1')), accepted(ballot))).toMatchObject([{ type: 'forget' }]);
});

test('after a late rejection of a tombstone, the next change of the key starts with phase 1', () => {
  const { harness, ballot } = deleted();
  receive(harness, 'n3', refused(ballot));
  harness.ask('n1', 'get');
  expect(sent(harness, { to: 'n2' })).toMatchObject([{ type: 'prepare' }]);
});

test('a tombstone is resent every tombstoneGcIntervalMs, and not when other timers fire', () => {
  const { harness, ballot } = deleted();
  const resentAt: number[] = [];
  while (harness.now < 6_000) {
    if (harness.now === 1_000) harness.ask('n1', 'set', '', 'b');
    harness.wake('n1');
    for (const part of sent(harness, { to: 'n3' }).filter(({ key }) => key === 'a')) {
      expect(part).toMatchObject({ type: 'accept', vote: { ballot } });
      resentAt.push(harness.now);
    }
  }
  expect(resentAt).toEqual([1_000, 2_000, 3_000, 4_000, 5_000, 6_000]);
});

test('a tombstone is not resent once the key has a later vote', () => {
  const { harness } = deleted();
  receive(harness, 'n2', accept(ballotOf(9)));
  harness.settle();
  harness.wake('n1', 1_000);
  expect(harness.mail).toEqual([]);
});

test('an acceptor takes over a tombstone four intervals after it last heard of it', () => {
  const harness = new Harness({ tombstoneGcIntervalMs: 1_000 });
  for (const _ of ['first', 'resent']) {
    receive(harness, 'n2', accept(ballotOf(3), null), accept(ballotOf(3), 'live', 'b'));
    runFor(harness, 2_000, ['n1']);
  }
  while (harness.mail.length === 0) harness.wake('n1');
  expect([harness.now, sent(harness, { to: 'n2' })]).toMatchObject([6_000, [{ type: 'prepare', key: 'a' }]]);
});

test('a key with only a promise is not collected before that promise is durable', () => {
  const harness = new Harness({ tombstoneGcIntervalMs: 1_000 });
  receive(harness, 'n2', prepare(ballotOf(3)));
  harness.wake('n1', 4_000);
  expect(harness.state('n1').floor).toBeNull();
});

test('an acceptor takes over at most 100 tombstones per interval', () => {
  const harness = new Harness({ tombstoneGcIntervalMs: 1_000 });
  receive(harness, 'n2', ...Array.from({ length: 101 }, (_, i) => accept(ballotOf(3), null, `${i}`)));
  runFor(harness, 4_000, ['n1']);
  expect(harness.state('n1').proposals.size).toBe(100);
});

test.each([
  [2, ['prepare']],
  [1, []],
])('after a promise for the round %i below the maximum, a proposer sends %j', (below, types) => {
  const harness = new Harness();
  receive(harness, 'n2', prepare(ballotOf(MAX_ROUND - below)));
  harness.ask('n1', 'set', '1');
  expect(sent(harness, { to: 'n2' }).map(({ type }) => type)).toEqual(types);
  harness.settle();
  harness.ask('n1', 'set', '2');
  expect(harness.mail).toEqual([]);
});

test('a proposer that does not vote skips phase 1 too', () => {
  const harness = new Harness();
  harness.replace('n1', { incarnation: 2 });
  harness.done('n1', 'set', '1');
  harness.ask('n1', 'set', '2');
  expect(sent(harness, { to: 'n2' })).toMatchObject([{ type: 'accept' }]);
});
