/** The leader's rules for validating, starting and completing a membership change or a leadership transfer. */
import { expect, test } from 'vitest';
import { type MultiPaxosOptions, readLogDisk } from '../../src/index.ts';
import { hasCapacity } from '../../src/multi/election/leader.ts';
import { type MemberInput, withEpoch } from '../../src/multi/membership/configuration.ts';
import { Harness } from './harness.ts';
import {
  accept,
  accepted,
  ballotOf,
  commit,
  eventsOf,
  flushed,
  led,
  prepare,
  receive,
  roleOf,
  runFor,
  sent,
  storeProbe,
  THREE,
} from './scripted.ts';

const FOUR = [...THREE, 'n4'];

/** Returns a cluster that n4 can join. After its probe in slot 2, a change in slot 3 takes effect at slot 5. */
function joinable(options: MultiPaxosOptions = {}): Harness {
  const harness = led({ reconfigurationDelaySlots: 2, ...options });
  harness.join('n4');
  return harness;
}

const member = (id: string, fields: Partial<MemberInput> = {}) => ({ id, incarnation: 1, address: id, ...fields });

const change = (harness: Harness, voters: unknown, learners: unknown = [], quorums?: unknown): number =>
  harness.request('n1', { type: 'changeMembers', target: { voters, learners, quorums } });

const peersOf = (harness: Harness, id: string): string[] => harness.node(id).peers.map(({ address }) => address);

test.each([
  ['voters that are not an array', 'n1', [], /voters.*array/],
  ['a voter that is null', [null], [], /voters\[0\]/],
  ['a voter that is a string', ['n1'], [], /voters\[0\] .*\{ id \}/],
  ['a voter listed twice', [member('n1'), member('n2'), member('n1')], [], /n1 twice/],
  ['a voter that is also a learner', [member('n1')], [member('n1')], /disjoint/],
  ['101 learners', [member('n1')], Array.from({ length: 101 }, (_, i) => member(`x${i}`)), /at most 100/],
  ['incarnation 0', [member('n2', { incarnation: 0 })], [], /incarnation.*from 1/],
  ['incarnation 1.5', [member('n2', { incarnation: 1.5 })], [], /incarnation.*from 1/],
  ['incarnation 2^41', [member('n2', { incarnation: 2 ** 41 })], [], /incarnation.*from 1 to/],
  ['a large incarnation repaired at boot 4,096', [member('n2', { incarnation: 2 ** 26, since: 4_096 })], [], /to 4095/],
  ['an incarnation that is a string', [{ id: 'n2', incarnation: '1' }], [], /incarnation.*a number/],
  ['an address that is a number', [{ id: 'n2', address: 1 }], [], /address.*a string/],
  ['an address of 86 characters', [member('n2', { address: 'x'.repeat(86) })], [], /at most 85/],
])('a target with %s is rejected', (_, voters, learners, message) => {
  const harness = led();
  expect(harness.answerTo(change(harness, voters, learners))).toEqual({
    outcome: 'refused',
    reason: 'bad-member',
    message: expect.stringMatching(message),
  });
});

test('a target may have 100 learners', () => {
  const harness = led();
  const learners = Array.from({ length: 100 }, (_, i) => member(`x${i}`));
  expect(harness.outcome(change(harness, [member('n1')], learners))).toBeNull();
});

test('a known member keeps its address if the target omits it, but a new member needs one', () => {
  const harness = joinable();
  const known = THREE.map((id) => ({ id }));
  expect(harness.answerTo(change(harness, [...known, { id: 'n4' }]))).toMatchObject({ reason: 'no-address' });
  expect(harness.answerTo(change(harness, known))).toMatchObject({ outcome: 'changed', index: 0 });
});

test('a cluster with custom quorums needs quorums in every target', () => {
  const counted = (needed: number) => ({ kind: 'counted', members: THREE, needed }) as const;
  const quorums = { phase1: { kind: 'majority', members: THREE }, phase2: counted(2) } as const;
  const harness = new Harness(THREE, {}, quorums);
  harness.elect('n1', ['n2']);
  const voters = THREE.map((id) => member(id));
  expect(harness.answerTo(change(harness, voters))).toMatchObject({ reason: 'no-quorums' });
  expect(harness.answerTo(change(harness, voters, [], quorums))).toMatchObject({ outcome: 'changed', index: 0 });
});

test('a target that names a replaced disk is rejected once the leader has heard the replacement', () => {
  const harness = led();
  harness.replaceDisk('n3');
  runFor(harness, 100, THREE);
  expect(harness.answerTo(harness.changeMembers('n1', THREE))).toMatchObject({ reason: 'former-incarnation' });
});

test('the promotion of a stopped learner ends as not-caught-up', () => {
  const harness = joinable();
  const members = FOUR.map((id) => member(id));
  change(harness, members.slice(0, 3), members.slice(3));
  runFor(harness, 200, FOUR, ['n1']);

  const ref = harness.request('n1', { type: 'changeMembers', target: { voters: members, learners: [] } });
  runFor(harness, 7_000, THREE, ['n1']);
  expect(harness.outcome(ref)).toBe('not-caught-up');
});

test('only the leader changes members, one change at a time, and not during a transfer', () => {
  const harness = joinable();
  for (const ref of [harness.changeMembers('n2', FOUR), harness.cancelChange('n2')])
    expect(harness.answerTo(ref)).toEqual({ outcome: 'not-leader', hint: 'n1' });
  expect(harness.answerTo(harness.cancelChange('n1'))).toMatchObject({ reason: 'no-change' });
  const first = harness.changeMembers('n1', FOUR);
  expect(harness.answerTo(harness.changeMembers('n1', THREE))).toMatchObject({ reason: 'change-under-way' });
  expect([harness.outcome(harness.cancelChange('n1')), harness.outcome(first)]).toEqual(['cancelled', 'cancelled']);
  harness.propose('n1', 'b');
  harness.transfer('n1', 'n2');
  for (const ref of [harness.changeMembers('n1', FOUR), harness.transfer('n1', 'n3'), harness.propose('n1', 'c')])
    expect(harness.answerTo(ref)).toEqual({ outcome: 'transferring', to: 'n2' });
});

test('every node reports a configuration once when it is chosen, and once when it takes effect', () => {
  const harness = joinable();
  const ref = harness.changeMembers('n1', FOUR);
  runFor(harness, 200, FOUR, ['n1']);
  commit(harness, ['b']);
  expect(harness.answerTo(ref)).toMatchObject({ outcome: 'changed', index: 3 });
  for (const id of FOUR) {
    expect(eventsOf(harness, id, 'configuration')).toMatchObject([
      { what: 'chosen', index: 3, from: 5 },
      { what: 'inForce', index: 3, from: 5 },
    ]);
    expect(peersOf(harness, id)).toEqual(FOUR.filter((other) => other !== id));
    expect(readLogDisk(harness.node(id).records).members!.voters).toHaveLength(4);
  }
  expect(harness.state('n1').log.lastIndex).toBe(5);
});

test('an idle cluster does not update its transport peers', () => {
  const harness = led();
  const updates = () => harness.node('n1').outputs.filter(({ type }) => type === 'peers').length;
  const before = updates();
  runFor(harness, 200, THREE);
  expect(updates()).toBe(before);
});

test('a changed address reaches the transport of every node', () => {
  const harness = joinable();
  change(harness, [member('n1'), member('n2'), member('n3', { address: 'moved' })]);
  runFor(harness, 200, THREE);
  expect([peersOf(harness, 'n1'), peersOf(harness, 'n2')]).toEqual([
    ['n2', 'moved'],
    ['n1', 'moved'],
  ]);
});

test('a learner receives the log, but does not count toward a quorum and cannot become leader', () => {
  const harness = joinable();
  change(
    harness,
    THREE.map((id) => member(id)),
    [member('n4')],
  );
  runFor(harness, 200, FOUR, ['n1']);
  expect(harness.applied('n4')).toEqual(['a']);
  expect(harness.answerTo(harness.transfer('n1', 'n4'))).toMatchObject({ reason: 'not-a-voter' });
  commit(harness, ['b'], ['n1', 'n4']);
  expect(harness.applied('n1')).toEqual(['a']);
});

test('a change fails after exactly 20 election timeouts without progress of a new voter', () => {
  const harness = joinable({ electionTimeoutMs: { min: 101, max: 101 } });
  const ref = harness.changeMembers('n1', FOUR);
  runFor(harness, 20 * 101 - 1, THREE);
  expect(harness.outcome(ref)).toBeNull();
  harness.now += 1;
  harness.read('n1');
  expect(harness.answerTo(ref)).toEqual({ outcome: 'not-caught-up', members: ['n4'] });
});

test.each([
  [1, 1_000, false],
  [2, 65, false],
  [2, 66, true],
])('a new voter with %i of 4 slots and a window of %i bytes has caught up: %s', (index, windowBytes, isProbed) => {
  const harness = joinable({ windowBytes });
  commit(harness, ['b']);
  harness.changeMembers('n1', FOUR);
  harness.propose('n1', 'c', 'd');
  receive(harness, 'n4', 'n1', accepted(harness, index));
  expect(harness.state('n1').log.at(5)?.kind === 'noop').toBe(isProbed);
});

test('a new voter has not caught up if another incarnation responds', () => {
  const harness = joinable();
  change(harness, [...THREE.map((id) => member(id)), member('n4', { incarnation: 2 })]);
  runFor(harness, 200, FOUR, ['n1']);
  expect([harness.applied('n4'), harness.state('n1').log.lastIndex]).toEqual([['a'], 1]);
});

test.each([
  [['n1', 'n2'], 1],
  [['n2', 'n3'], 1],
  [['n1', 'n3'], 4],
])('while n2 is down, a change to %j ends the log at slot %i', (target, lastIndex) => {
  const harness = joinable();
  runFor(harness, 350, ['n1', 'n3']);
  harness.changeMembers('n1', target);
  runFor(harness, 100, ['n1', 'n3']);
  expect(harness.state('n1').log.lastIndex).toBe(lastIndex);
});

test('a removed follower stays a peer until it has persisted its removal', () => {
  const harness = joinable();
  const ref = harness.changeMembers('n1', ['n1', 'n2']);
  runFor(harness, 200, ['n1', 'n2']);
  expect([harness.outcome(ref), peersOf(harness, 'n1')]).toEqual(['changed', ['n2', 'n3']]);
  runFor(harness, 200, THREE, ['n1']);
  expect(peersOf(harness, 'n1')).toEqual(['n2']);
  expect(eventsOf(harness, 'n3', 'configuration').at(-1)).toMatchObject({ what: 'inForce' });
});

test('a removed follower that does not respond is dropped after ten election timeouts', () => {
  const harness = joinable({ electionTimeoutMs: { min: 101, max: 101 } });
  harness.changeMembers('n1', ['n1', 'n2']);
  runFor(harness, 1_009, ['n1', 'n2']);
  expect(peersOf(harness, 'n1')).toEqual(['n2', 'n3']);
  harness.now += 1;
  harness.read('n1');
  expect(peersOf(harness, 'n1')).toEqual(['n2']);
});

test('a removed leader completes the change, stays reachable for its followers, and steps down', () => {
  const harness = joinable();
  const ref = harness.changeMembers('n1', ['n2', 'n3']);
  runFor(harness, 200, THREE);
  expect([harness.outcome(ref), roleOf(harness, 'n1')]).toEqual(['changed', 'follower: left out']);
  expect(peersOf(harness, 'n2')).toEqual(['n1', 'n3']);
});

test('a leader that is deposed during a change reports its result as unknown', () => {
  const harness = joinable();
  const ref = harness.changeMembers('n1', FOUR);
  receive(harness, 'n2', 'n1', accept(ballotOf(2, 'n2'), 2));
  expect(harness.outcome(ref)).toBe('unknown');
});

test('a snapshot has the configurations that were chosen up to its index', () => {
  const harness = joinable({ keepBytes: 0 });
  harness.changeMembers('n1', ['n1', 'n2']);
  runFor(harness, 200, ['n1', 'n2']);
  harness.takeSnapshot('n1');
  runFor(harness, 200, THREE, ['n1']);
  expect(harness.state('n1').snapshot!.eras).toMatchObject([{ index: 3, from: 5 }]);
  expect(eventsOf(harness, 'n3', 'configuration')).toMatchObject([{ what: 'inForce', index: 3 }]);
});

test('a leader hands over only once every slot is chosen and durable on the target', () => {
  const harness = led();
  harness.propose('n1', 'b');
  harness.transfer('n1', 'n2');
  expect(receive(harness, 'n2', 'n1', accepted(harness, 2))).toEqual([]);
  harness.flush('n1');
  expect(sent(harness, { type: 'handOver' })).toMatchObject([{ chosenIndex: 2 }, { chosenIndex: 2 }]);
});

test('a leader does not hand over to a node that missed the latest acknowledged round', () => {
  const harness = led();
  commit(harness, [], ['n1', 'n3']);
  harness.transfer('n1', 'n2');
  expect(sent(harness, { type: 'handOver' })).toEqual([]);
  expect(receive(harness, 'n2', 'n1', accepted(harness, 1))).toMatchObject([{ type: 'handOver' }]);
});

test('a transfer to a replacement disk fails after exactly one election timeout', () => {
  const harness = led();
  harness.replaceDisk('n2');
  runFor(harness, 120, THREE);
  const ref = harness.transfer('n1', 'n2');
  runFor(harness, 299, THREE);
  expect(harness.outcome(ref)).toBeNull();
  runFor(harness, 1, THREE);
  expect(harness.answerTo(ref)).toEqual({ outcome: 'not-transferred', leader: 'n1' });
});

test('a transfer fails as soon as a third node leads', () => {
  const harness = led();
  const ref = harness.transfer('n1', 'n2');
  receive(harness, 'n3', 'n1', accept(ballotOf(2, 'n3'), 2));
  expect(harness.answerTo(ref)).toEqual({ outcome: 'not-transferred', leader: 'n3' });
});

test('after a handover, only the target campaigns', () => {
  const harness = led();
  harness.transfer('n1', 'n2');
  harness.deliver({ type: 'handOver' });
  expect(THREE.map((id) => roleOf(harness, id))).toEqual([
    'follower: handed over',
    'candidate: handed over',
    'follower: handed over',
  ]);
});

/** Returns a cluster in which n1 has proposed, in slot 3, to remove n3. Its messages are still in flight. */
function proposed(): Harness {
  const harness = joinable();
  harness.changeMembers('n1', ['n1', 'n2']);
  storeProbe(harness);
  harness.flush('n1');
  return harness;
}

test('a leader has no room once it has used all slots before an unchosen change takes effect', () => {
  const harness = proposed();
  expect(hasCapacity(harness.state('n1'))).toBe(true);
  harness.propose('n1', 'b');
  expect(hasCapacity(harness.state('n1'))).toBe(false);
  expect(harness.answerTo(harness.cancelChange('n1'))).toMatchObject({ reason: 'change-under-way' });
});

test('a leader that recovers a change serves nothing, and campaigns again as soon as the change is chosen', () => {
  const harness = proposed();
  harness.deliver({ to: 'n2' });
  harness.flush('n2');
  harness.drop();
  harness.elect('n2', ['n3']);
  const refs = [harness.propose('n2', 'b'), harness.changeMembers('n2', THREE), harness.read('n2')];
  harness.settle(['n2', 'n3']);
  expect(refs.map(harness.outcome)).toEqual(['busy', 'busy', null]);
  expect(eventsOf(harness, 'n2', 'role').slice(-2)).toMatchObject([
    { reason: 'members changed' },
    { role: 'candidate' },
  ]);
});

test('a change completes only once every phase 1 quorum of the target has a node that has persisted it', () => {
  const harness = joinable();
  const ref = harness.changeMembers('n1', ['n2', 'n3']);
  for (const index of [2, 3, 4]) for (const id of ['n2', 'n3']) receive(harness, id, 'n1', accepted(harness, index));
  harness.flushEach('n1');
  receive(harness, 'n3', 'n1', { ...accepted(harness, 4), inForce: 5 }, 2 ** 26 + 1);
  expect([harness.state('n1').chosenIndex, harness.outcome(ref)]).toEqual([4, null]);
  receive(harness, 'n2', 'n1', { ...accepted(harness, 4), inForce: 5 });
  expect(harness.outcome(ref)).toBe('changed');
});

test('a change does not wait for a current voter that lags', () => {
  const harness = joinable();
  commit(harness, ['b'], ['n1', 'n2']);
  const ref = harness.changeMembers('n1', FOUR);
  runFor(harness, 200, ['n1', 'n2', 'n4'], ['n1']);
  expect(harness.outcome(ref)).toBe('changed');
});

test('a change waits if its quorum needs a voter whose disk was replaced', () => {
  const harness = joinable();
  runFor(harness, 350, ['n1', 'n3']);
  harness.changeMembers('n1', ['n1', 'n2']);
  harness.replaceDisk('n2');
  runFor(harness, 100, THREE, ['n1']);
  expect(harness.state('n1').log.lastIndex).toBe(1);
});

test('the leader readmits a voter with a corrupted log, and only then do its votes count', () => {
  const harness = joinable();
  harness.corrupt('n3', 1);
  runFor(harness, 200, THREE, ['n1']);
  expect(eventsOf(harness, 'n1', 'configuration').at(-1)).toMatchObject({
    what: 'inForce',
    configuration: { voters: [{ since: 0 }, { since: 0 }, { since: 2 }] },
  });
  expect(harness.answerTo(harness.changeMembers('n1', THREE))).toMatchObject({ outcome: 'changed', index: 2 });
  commit(harness, ['b'], ['n1', 'n3']);
  expect(harness.applied('n1')).toEqual(['a', 'b']);
});

test('a removed node promises a non-member only if that candidate knows the latest configuration', () => {
  const harness = joinable();
  harness.changeMembers('n1', ['n1', 'n2']);
  runFor(harness, 200, THREE, ['n1']);
  harness.now += 300;
  for (const newest of [0, 3]) {
    receive(harness, 'n4', 'n3', prepare(ballotOf(2, 'n4'), 5, newest));
    expect(flushed(harness, 'n3')).toHaveLength(newest === 3 ? 1 : 0);
  }
});

test('a snapshot omits a configuration that is chosen but not yet applied, and includes it afterward', () => {
  const harness = joinable();
  harness.changeMembers('n1', ['n1', 'n2']);
  storeProbe(harness);
  for (const id of ['n2', 'n3']) receive(harness, id, 'n1', accepted(harness, 3));
  for (const indexes of [[0], [0, 3]]) {
    harness.takeSnapshot('n1');
    expect(harness.state('n1').snapshot!.eras.map(({ index }) => index)).toEqual(indexes);
    harness.flush('n1');
  }
});

test('a later change supersedes one that would take effect at the same slot or later', () => {
  const { members } = led().state('n1').epochs[0]!;
  const eras = [1, 5, 6].map((from) => ({ from, index: 0, members }));
  expect(withEpoch(eras, { from: 5, index: 3, members })).toMatchObject([{ from: 1 }, { from: 5, index: 3 }]);
});

test('a replacement disk does not inherit the corruption of its predecessor', () => {
  const harness = joinable();
  harness.corrupt('n3', 1);
  runFor(harness, 200, THREE, ['n1']);
  harness.replaceDisk('n3');
  const ref = change(harness, [member('n1'), member('n2'), member('n3', { incarnation: 2 })]);
  runFor(harness, 300, THREE, ['n1']);
  expect(harness.outcome(ref)).toBe('changed');
});
