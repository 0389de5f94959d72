/** The steps and timers of a CASPaxos membership change. n1 receives hand-written parts. */
import { expect, test } from 'vitest';
import { decodeMembers } from '../../src/cas/codec/members.ts';
import type { Ballot, CasMembers, CasPart } from '../../src/index.ts';
import { Harness } from './harness.ts';
import { begun, changed, eraOf, OLD } from './members-harness.ts';
import { accept, ballotOf, flushed, prepare, receive, runFor, sent } from './scripted.ts';

const TARGET = ['n1', 'n2', 'n4'];
const GREETING: CasPart = { type: 'greeting', key: '' };

const votersOf = (ids: readonly string[]) =>
  ids.map((id) => ({ id, incarnation: 1, address: `at ${id}`, since: OLD.includes(id) ? 1 : 2 }));

function configuration(era: number, voters: string[], next: string[] | null, floor: Ballot | null = null): CasPart {
  const members: CasMembers = { era, voters: votersOf(voters), next: next && votersOf(next), floor };
  return { type: 'members', key: '', members };
}

const JOINT = configuration(2, OLD, TARGET);

const adopted = (hasCarried = false, floor: Ballot | null = null, incarnation = 1): CasPart => ({
  type: 'adopted',
  key: '',
  incarnation,
  hasCarried,
  floor,
});

/** Returns the keys for which n1 has started a ballot since the last call. */
const startedKeys = (harness: Harness): string[] =>
  sent(harness, { from: 'n1', to: 'n2' }).flatMap(({ type, key }) => (type === 'prepare' ? [key] : []));

const isProposing = (harness: Harness): boolean => harness.state('n1').proposals.has('');

/** Returns a cluster in which n1, which has no keys, has persisted this configuration. */
function knowing(part: CasPart): Harness {
  const harness = new Harness();
  receive(harness, 'n2', part);
  harness.flush('n1');
  harness.drop();
  return harness;
}

test('a node responds to an older epoch with its configuration, and to a newer one with a greeting', () => {
  const harness = knowing(JOINT);
  const responseIn = (era: number) => {
    harness.inject({ from: 'n2', to: 'n1', message: { era, parts: [prepare(ballotOf(3))] } });
    return sent(harness).map(({ type }) => type);
  };
  expect([1, 2, 3].map(responseIn)).toEqual([['members'], [], ['greeting']]);
});

test('a node reports a configuration only once it is durable, and reports it once', () => {
  const harness = new Harness();
  receive(harness, 'n2', prepare(ballotOf(3)));
  receive(harness, 'n2', JOINT);
  expect(flushed(harness, 1)).toMatchObject([{ type: 'promise' }]);
  expect(receive(harness, 'n2', GREETING)).toEqual([]);
  expect(flushed(harness)).toEqual([adopted()]);
  receive(harness, 'n2', JOINT, prepare(ballotOf(5)));
  expect(flushed(harness)).toMatchObject([{ type: 'promise' }]);
  expect(receive(harness, 'n9', GREETING)).toEqual([adopted()]);
});

test('the votes of a node that is not a member are ignored', () => {
  const harness = new Harness();
  receive(harness, 'n9', prepare(ballotOf(3, 'n9')));
  expect(harness.node('n1').writing).toEqual([]);
});

test('a node ignores another cluster, but answers a joining node that knows none', () => {
  const harness = new Harness();
  const responseTo = (mark: number) => {
    harness.step('n1', { type: 'receive', from: 'n2', message: { mark, parts: [GREETING] } });
    return sent(harness);
  };
  expect([responseTo(7), responseTo(0)]).toEqual([[], [adopted()]]);
  expect(responseTo(7)).toEqual([]);
});

test('a configuration raises the floor of a node, but never lowers it', () => {
  const harness = knowing(configuration(3, TARGET, null, ballotOf(5)));
  for (const [era, round, floor] of [
    [5, 9, 9],
    [7, 7, 9],
  ] as const) {
    receive(harness, 'n2', configuration(era, TARGET, null, ballotOf(round)));
    expect(receive(harness, 'n2', prepare(ballotOf(1)))).toMatchObject([{ promised: ballotOf(floor) }]);
  }
});

test('the joint configuration is proposed once all new voters and a majority of the target have responded', () => {
  const harness = new Harness();
  harness.change('n1', [...OLD, 'n4']);
  expect(harness.addresses('n1')).toEqual(['at n2', 'at n3', 'at n4']);
  receive(harness, 'n4', adopted());
  expect(isProposing(harness)).toBe(false);
  receive(harness, 'n4', adopted(false, null, 2));
  receive(harness, 'n2', adopted());
  receive(harness, 'n3', adopted());
  expect(isProposing(harness)).toBe(false);
  receive(harness, 'n4', adopted());
  receive(harness, 'n4', adopted());
  expect(harness.state('n1').proposals.get('')!.requests).toHaveLength(1);
});

test.each([
  [[], { outcome: 'not-caught-up', members: ['n2', 'n4'] }],
  [['n4'], { outcome: 'not-caught-up', members: ['n2', 'n3'] }],
])('with responses from %j, a change ends at requestTimeoutMs with %j', (responders, answer) => {
  const harness = new Harness({ requestTimeoutMs: 1_000 });
  const ref = harness.change('n1', TARGET);
  for (const from of responders) receive(harness, from, adopted());
  runFor(harness, 999, ['n1']);
  expect(harness.answerTo(ref)).toBeUndefined();
  runFor(harness, 1, ['n1']);
  expect([harness.answerTo(ref), harness.addresses('n1')]).toEqual([answer, ['at n2', 'at n3']]);
});

test('a change to the current members completes once a majority confirms them, without a new epoch', () => {
  const harness = new Harness();
  const ref = harness.change('n1', OLD);
  expect(harness.outcome(ref)).toBeNull();
  receive(harness, 'n2', adopted());
  expect([harness.outcome(ref), isProposing(harness)]).toEqual(['changed', false]);
});

test('a change of addresses takes two epochs, and reaches the transport of every node', () => {
  const harness = new Harness();
  const ref = harness.change('n1', OLD, 'moved');
  runFor(harness, 500, OLD);
  expect([harness.outcome(ref), eraOf(harness, 'n2')]).toEqual(['changed', 3]);
  expect(harness.addresses('n2')).toEqual(['moved n1', 'moved n3']);
});

test('a repeated change shares the result of the first, and a different one is rejected meanwhile', () => {
  const harness = begun();
  const refs = [TARGET, TARGET, ['n1']].map((voters) => harness.change('n1', voters));
  runFor(harness, 500, [...OLD, 'n4']);
  expect(refs.map((ref) => harness.outcome(ref))).toEqual(['changed', 'changed', 'change-under-way']);
  expect(harness.outcome(harness.change('n3', OLD))).toBe('not-a-member');
});

test.each([
  ['another joint configuration', configuration(2, OLD, ['n1']), 'change-under-way'],
  ['another final configuration', configuration(3, ['n1', 'n2'], null), 'change-under-way'],
  ['its own joint configuration', JOINT, null],
  ['its own target', configuration(3, TARGET, null), null],
  ['a later change', configuration(4, TARGET, OLD), 'unknown'],
])('a coordinator that learns of %s responds accordingly', (_, part, outcome) => {
  const harness = new Harness();
  const ref = harness.change('n1', TARGET);
  receive(harness, 'n2', part);
  expect(harness.outcome(ref)).toBe(outcome);
});

test('a chosen change completes once a majority of the target has persisted it within requestTimeoutMs', () => {
  const harness = new Harness({ requestTimeoutMs: 1_000 });
  const ref = harness.change('n1', TARGET);
  receive(harness, 'n2', configuration(3, TARGET, null));
  runFor(harness, 500, ['n1']);
  expect([harness.outcome(ref), isProposing(harness)]).toEqual([null, false]);
  receive(harness, 'n4', adopted());
  expect(harness.outcome(ref)).toBe('changed');
});

test.each([
  [null, 5, 5],
  [9, 5, 9],
  [5, 9, 9],
  [5, null, 5],
])('with floors %j and %j, the target has floor %i once a majority of old voters has migrated', (own, other, floor) => {
  const ballotIn = (round: number | null) => (round === null ? null : ballotOf(round));
  const harness = knowing(configuration(2, OLD, TARGET, ballotIn(own)));
  harness.change('n1', TARGET);
  receive(harness, 'n2', adopted(false));
  receive(harness, 'n4', adopted(true));
  expect(isProposing(harness)).toBe(false);
  receive(harness, 'n3', adopted(true, ballotIn(other)));
  const [request] = harness.state('n1').proposals.get('')!.requests;
  expect(decodeMembers(request!.argument)).toMatchObject({ era: 3, next: null, floor: ballotOf(floor) });
});

test('a node completes another coordinator’s change only after four ballot timeouts', () => {
  const harness = knowing(JOINT);
  receive(harness, 'n2', adopted(true));
  runFor(harness, 1_999, ['n1']);
  expect(isProposing(harness)).toBe(false);
  runFor(harness, 1, ['n1']);
  expect(isProposing(harness)).toBe(true);
});

test('a voter migrates its own and orphaned keys at once, and the others after four ballot timeouts', () => {
  const harness = new Harness();
  const proposers = { theirs: 'n2', orphaned: 'n9', own: 'n1', done: 'n2' };
  for (const [key, id] of Object.entries(proposers)) receive(harness, 'n2', accept(ballotOf(3, id), 'x', key));
  flushed(harness);
  harness.inject({ from: 'n2', to: 'n1', message: { parts: [JOINT] } });
  expect(startedKeys(harness)).toEqual(['own', 'orphaned']);
  for (const key of ['own', 'orphaned', 'done']) receive(harness, 'n2', { type: 'carried', key });
  runFor(harness, 1_999, ['n1']);
  expect(harness.state('n1').proposals.size).toBe(0);
  harness.wake('n1');
  expect([harness.now, startedKeys(harness)]).toEqual([2_000, ['theirs']]);
  expect(receive(harness, 'n2', { type: 'carried', key: 'theirs' })).toEqual([adopted(true)]);
  expect(receive(harness, 'n2', { type: 'carried', key: 'theirs' })).toEqual([]);
});

test('a migrated key keeps its client requests, and progress is reported only after the last key', () => {
  const harness = new Harness();
  receive(harness, 'n2', accept(ballotOf(3)), accept(ballotOf(3), 'x', 'b'));
  receive(harness, 'n2', JOINT);
  flushed(harness);
  const ref = harness.ask('n1', 'get');
  expect(receive(harness, 'n2', { type: 'carried', key: 'a' })).toEqual([]);
  expect([harness.outcome(ref), harness.state('n1').proposals.has('a')]).toEqual([null, true]);
});

test('a voter migrates at most 256 keys at a time, and other proposers’ keys in random order', () => {
  const harness = new Harness();
  const keys = Array.from({ length: 257 }, (_, i) => `${i}`);
  receive(harness, 'n2', ...keys.map((key) => prepare(ballotOf(3, 'n9'), key)));
  harness.inject({ from: 'n2', to: 'n1', message: { parts: [JOINT] } });
  const started = startedKeys(harness);
  expect(new Set(started).size).toBe(256);
  expect(started).not.toEqual(keys.slice(0, 256));
});

test('a new voter does not report migrated keys, even if it replaces the disk of an old one', () => {
  const harness = new Harness();
  harness.replace('n1', { incarnation: 2 });
  const next = votersOf(OLD).map((each) => (each.id === 'n1' ? { ...each, incarnation: 2, since: 2 } : each));
  receive(harness, 'n2', { type: 'members', key: '', members: { era: 2, voters: votersOf(OLD), next, floor: null } });
  expect(flushed(harness)).toEqual([adopted(false, null, 2)]);
});

test('a removed node discards its keys, and fails its pending requests', () => {
  const harness = begun();
  const refs = [harness.ask('n1', 'set', '2'), harness.ask('n1', 'set', '2', 'b')];
  receive(harness, 'n2', configuration(3, ['n2', 'n3'], null));
  expect(refs.map((ref) => harness.outcome(ref))).toEqual(['unknown', 'unavailable']);
  expect([flushed(harness), harness.state('n1').slots.size]).toEqual([[adopted()], 0]);
});

test('after a change, a node greets only the members that have not responded, until they do', () => {
  const harness = knowing(configuration(3, TARGET, null));
  receive(harness, 'n2', adopted());
  runFor(harness, 1_999, ['n1']);
  expect(harness.addresses('n1')).toEqual(['at n2', 'at n3', 'at n4']);
  for (const atMs of [2_000, 7_000]) {
    harness.wake('n1');
    expect([harness.now, harness.take().map(({ to }) => to)]).toEqual([atMs, ['n4']]);
    expect(harness.addresses('n1')).toEqual(['at n2', 'at n4']);
  }
  receive(harness, 'n4', adopted());
  harness.wake('n1');
  expect([harness.mail, harness.core('n1').deadline()]).toEqual([[], null]);
});

test('a cluster is idle again after a change, and a restarted member polls its peers', () => {
  const harness = begun();
  expect(changed(harness, 'n1', TARGET)).toBe('changed');
  runFor(harness, 10_000, [...OLD, 'n4']);
  expect([...OLD, 'n4'].map((id) => harness.core(id).deadline())).toEqual([null, null, null, null]);
  harness.restart('n4');
  expect([harness.deadline('n4') - harness.now, harness.addresses('n4')]).toEqual([500, ['at n1', 'at n2']]);
});

test('a voter whose disk is being replaced does not report migrated keys', () => {
  const next = votersOf(OLD).map((each) => (each.id === 'n1' ? { ...each, incarnation: 2, since: 2 } : each));
  const harness = knowing({ type: 'members', key: '', members: { era: 2, voters: votersOf(OLD), next, floor: null } });
  expect(receive(harness, 'n2', GREETING)).toEqual([adopted(false)]);
});

test('a message of the initial members omits the epoch and the hash', () => {
  const harness = new Harness();
  harness.ask('n1', 'get');
  expect(Object.keys(harness.mail[0]!.message)).toEqual(['parts']);
});

test('an added voter does not report migrated keys', () => {
  const harness = knowing(configuration(2, ['n2', 'n3'], OLD));
  expect(receive(harness, 'n2', GREETING)).toEqual([adopted(false)]);
});

test.each([
  [TARGET, 2],
  [OLD, 1],
  [['n2', 'n3'], 1],
])('after a change to %j, a node updates its transport peers %i times', (voters, count) => {
  const harness = knowing(configuration(3, voters, null));
  runFor(harness, 10_000, ['n1']);
  expect(harness.node('n1').outputs.filter(({ type }) => type === 'peers')).toHaveLength(count);
});

test('a voter with a corrupted log stops polling once its peers have responded', () => {
  const harness = knowing(configuration(3, OLD, null));
  harness.corrupt('n1', 2);
  for (const from of ['n2', 'n3']) receive(harness, from, adopted());
  runFor(harness, 2_000, ['n1']);
  expect(harness.core('n1').deadline()).toBeNull();
});

test('a change keeps the addresses that it omits, and is rejected if it does not fit a message', () => {
  const change = (harness: Harness) =>
    harness.request('n1', { type: 'changeMembers', target: { voters: OLD.map((id) => ({ id })) } });
  const [small, harness] = [new Harness({ valueBytes: 100, batchBytes: 100 }), new Harness()];
  expect(small.outcome(change(small))).toBe('bad-member');
  const ref = change(harness);
  receive(harness, 'n2', adopted());
  expect(harness.outcome(ref)).toBe('changed');
});

test('a node that has voted on a configuration checks for the result after a restart', () => {
  const harness = new Harness();
  receive(harness, 'n2', accept(ballotOf(3), 'x', ''));
  harness.flush('n1');
  harness.restart('n1');
  expect(harness.deadline('n1')).toBe(500);
});

test('a key that is collected during its migration counts as migrated', () => {
  const harness = new Harness();
  receive(harness, 'n2', accept(ballotOf(3), null));
  receive(harness, 'n2', JOINT);
  harness.flush('n1');
  expect(receive(harness, 'n2', { type: 'forget', key: 'a', ballot: ballotOf(3) })).toEqual([
    adopted(true, ballotOf(4)),
  ]);
});

test('a promise for the membership register is never collected', () => {
  const harness = new Harness();
  receive(harness, 'n2', prepare(ballotOf(3), ''));
  runFor(harness, 60_000, ['n1']);
  expect(harness.state('n1').slots.has('')).toBe(true);
});

test('a node that is in neither half of a joint configuration does not complete the change', () => {
  const harness = knowing(configuration(4, ['n2', 'n3'], ['n2']));
  harness.now = 2_000;
  for (const from of ['n2', 'n3']) receive(harness, from, adopted(true));
  expect(isProposing(harness)).toBe(false);
});

test('a single node changes its address without announcing that to anyone', () => {
  const harness = new Harness({}, ['n1']);
  const ref = harness.change('n1', ['n1'], 'moved');
  runFor(harness, 1_000, ['n1']);
  expect(harness.outcome(ref)).toBe('changed');
  expect(harness.node('n1').outputs.filter(({ type }) => type === 'send')).toEqual([]);
});
