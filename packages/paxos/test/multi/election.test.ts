/** The rules of phase 1 and of stepping down. */
import { expect, test } from 'vitest';
import type { MultiPaxosOptions } from '../../src/index.ts';
import { Harness } from './harness.ts';
import {
  accept,
  accepted,
  ballotOf,
  commit,
  eventsOf,
  FIVE,
  flushed,
  led,
  prepare,
  promise,
  receive,
  roleOf,
  runFor,
  sent,
  THREE,
  voteOf,
} from './scripted.ts';

/** Returns a cluster in which n2 campaigns in round 9. Its messages are lost. */
function campaigning(ids = THREE, options: MultiPaxosOptions = {}, harness = led(options, ids)) {
  receive(harness, 'n3', 'n2', prepare(ballotOf(8, 'n3'))); // Ignored, because n2 has a leader.
  harness.campaign('n2');
  harness.drop();
  return { harness, ballot: ballotOf(9, 'n2') };
}

test.each([
  [5, 3, 4, 'own'],
  [3, 5, 4, 'first'],
  [3, 4, 5, 'second'],
])('with votes from rounds %i, %i and %i, a new leader proposes the %s one', (own, first, second, expected) => {
  const before = led({}, FIVE);
  receive(before, 'n1', 'n2', accept(ballotOf(own, 'n1'), 2, ['own']));
  before.flush('n2');
  const { harness, ballot } = campaigning(FIVE, {}, before);
  receive(harness, 'n3', 'n2', promise(ballot, [voteOf(2, ballotOf(first, 'n1'), 'first')]));
  receive(harness, 'n4', 'n2', promise(ballot, [voteOf(2, ballotOf(second, 'n1'), 'second')]));
  harness.settle();
  expect(harness.applied('n2')).toEqual(['a', expected]);
});

test('a new leader recovers every reported slot, whichever promise has the last one', () => {
  const { harness, ballot } = campaigning(FIVE);
  receive(harness, 'n3', 'n2', promise(ballot, [voteOf(4, ballotOf(1, 'n1'), 'd')]));
  receive(harness, 'n4', 'n2', promise(ballot, [voteOf(2, ballotOf(1, 'n1'), 'b')]));
  harness.settle();
  expect(harness.applied('n2')).toEqual(['a', 'b', 'd']);
});

test('a candidate leads only after its own promise is durable, however many others promise', () => {
  const { harness, ballot } = campaigning();
  receive(harness, 'n3', 'n2', promise(ballot));
  receive(harness, 'n1', 'n2', promise(ballot));
  expect(roleOf(harness, 'n2')).toBe('candidate: election timeout');
  harness.flush('n2');
  expect(roleOf(harness, 'n2')).toBe('leader: promised by a quorum');
});

test('a candidate without a quorum has promised nothing, and returns to the old leader', () => {
  const { harness, ballot } = campaigning(FIVE);
  receive(harness, 'n3', 'n2', promise(ballot));
  expect(receive(harness, 'n1', 'n2', accept(ballotOf(1, 'n1'), 2))).toMatchObject([{ type: 'accepted' }]);
  expect(roleOf(harness, 'n2')).toBe('follower: heard a leader');
});

test('a candidate repeats its prepare every heartbeat interval, in one ballot, to the nodes that have not promised', () => {
  const { harness, ballot } = campaigning(FIVE);
  receive(harness, 'n3', 'n2', promise(ballot));
  const start = harness.now;
  for (const afterMs of [50, 100, 150, 200, 250, 300, 350]) {
    while (harness.mail.length === 0) harness.wake('n2');
    expect(harness.now).toBe(start + afterMs);
    expect(harness.take()).toMatchObject(['n1', 'n4', 'n5'].map((to) => ({ to, message: { ballot, first: 2 } })));
  }
});

test('a candidate stops asking a node that is too far ahead, and withdraws once no quorum remains', () => {
  const { harness, ballot } = campaigning();
  receive(harness, 'n3', 'n2', { type: 'behind', ballot });
  harness.wake('n2');
  expect(harness.take().map(({ to }) => to)).toEqual(['n1']);
  receive(harness, 'n1', 'n2', { type: 'behind', ballot });
  expect(roleOf(harness, 'n2')).toBe('follower: behind');
});

test('a rejected candidate withdraws, and its next ballot exceeds the reported one', () => {
  const { harness, ballot } = campaigning();
  receive(harness, 'n3', 'n2', { type: 'refused', ballot, promised: ballotOf(20, 'n3') });
  expect(roleOf(harness, 'n2')).toBe('follower: higher ballot');
  receive(harness, 'n3', 'n2', prepare(ballotOf(1, 'n3')));
  harness.flush('n2');
  harness.campaign('n2');
  expect(sent(harness, { to: 'n1' })).toMatchObject([{ ballot: { round: 21 } }]);
});

test.each([
  [299, 'n2', 'leader: promised by a quorum'],
  [300, 'n2', 'follower: higher ballot'],
  [0, 'n3', 'follower: higher ballot'],
])('%i ms after an election, n2 rejects the leader for a ballot of %s, leaving a %s', (afterMs, owner, role) => {
  const harness = new Harness();
  harness.elect('n1', ['n2']);
  harness.now += afterMs;
  receive(harness, 'n2', 'n1', { type: 'refused', ballot: ballotOf(1, 'n1'), promised: ballotOf(2, owner) });
  expect(roleOf(harness, 'n1')).toBe(role);
});

test('a follower keeps its leader if a rejection names the leader’s ballot', () => {
  const harness = led();
  receive(harness, 'n3', 'n2', { type: 'refused', ballot: ballotOf(1, 'n1'), promised: ballotOf(2, 'n3') });
  expect(roleOf(harness, 'n2')).toBe('follower: heard a leader');
});

test('a role event is emitted for each change of role or leader, and for nothing else', () => {
  const harness = led();
  runFor(harness, 200, THREE);
  receive(harness, 'n2', 'n3', accept(ballotOf(2, 'n2'), 2));
  receive(harness, 'n2', 'n3', accept(ballotOf(3, 'n2'), 2));
  receive(harness, 'n2', 'n3', prepare(ballotOf(4, 'n2')));
  expect(eventsOf(harness, 'n3', 'role').map(({ leader, reason }) => [leader, reason])).toEqual([
    ['n1', 'heard a leader'],
    ['n2', 'heard a leader'],
    [null, 'higher ballot'],
  ]);
});

test('election timeouts are spread over the configured range', () => {
  const harness = led({ electionTimeoutMs: { min: 300, max: 302 } });
  const timeouts = new Set<number>();
  for (let i = 0; i < 20; i++) {
    receive(harness, 'n1', 'n2', accept(ballotOf(1, 'n1'), 2));
    timeouts.add(harness.deadline('n2') - harness.now);
  }
  expect(timeouts).toEqual(new Set([300, 301, 302]));
});

test('a node whose disk hangs does not campaign', () => {
  const harness = led();
  receive(harness, 'n1', 'n2', accept(ballotOf(1, 'n1'), 2, ['b']));
  harness.wake('n2');
  expect(roleOf(harness, 'n2')).toBe('follower: election timeout');
  expect(harness.deadline('n2')).toBe(harness.now + 300);
});

test('a node that waits to be added never campaigns', () => {
  const harness = led();
  harness.join('n4');
  harness.wake('n4');
  expect(harness.mail).toEqual([]);
  expect(harness.deadline('n4')).toBe(harness.now + 11 * 300);
});

test('a leader steps down exactly one election timeout after it last heard a quorum', () => {
  const harness = led();
  runFor(harness, 100, THREE);
  harness.wake('n1');
  harness.settle();
  runFor(harness, 299, ['n1']);
  expect(roleOf(harness, 'n1')).toMatch(/^leader/);
  runFor(harness, 1, ['n1']);
  expect(roleOf(harness, 'n1')).toBe('follower: no quorum');
});

test('responses from a replacement disk do not keep a leader in office', () => {
  const harness = led();
  harness.replaceDisk('n2');
  runFor(harness, 400, ['n1', 'n2']);
  expect(roleOf(harness, 'n1')).toBe('follower: no quorum');
});

/** These followers restart, and so forget that slot 1 is chosen. n1 has compacted it, and leads in a new ballot. */
function needingSnapshot(followers: string[], ids = THREE): Harness {
  const harness = led({ electionTimeoutMs: { min: 300, max: 320 } }, ids);
  harness.takeSnapshot('n1');
  harness.settle();
  for (const id of ['n1', ...followers]) harness.restart(id);
  harness.elect('n1', ['n2', 'n3']);
  return harness;
}

/** Deletes the snapshot of n1, and leaves no space for a replacement. */
function loseSnapshot(harness: Harness): void {
  harness.node('n1').snapshots.clear();
  harness.node('n1').snapshotSpace = 0;
}

test('a leader that cannot read its snapshot sends a new one', () => {
  const harness = needingSnapshot(['n2']);
  harness.node('n1').snapshots.clear();
  runFor(harness, 400, ['n1', 'n2']);
  expect(harness.applied('n2')).toEqual(['a']);
});

test('a leader that cannot read the snapshot that all its followers need lets one of them lead', () => {
  const harness = needingSnapshot(['n2', 'n3']);
  loseSnapshot(harness);
  runFor(harness, 2_000, THREE);
  harness.propose(harness.state('n2').leader!, 'b');
  runFor(harness, 100, THREE);
  expect(THREE.map((id) => harness.applied(id).join(''))).toEqual(['ab', 'ab', 'ab']);
  expect(eventsOf(harness, 'n1', 'role').map(({ reason }) => reason)).toContain('snapshot unreadable');
});

test('a member that is down does not keep a leader with an unreadable snapshot in office', () => {
  const harness = needingSnapshot(['n2', 'n3'], FIVE);
  loseSnapshot(harness);
  runFor(harness, 400, [...THREE, 'n4']);
  expect(roleOf(harness, 'n1')).toBe('follower: snapshot unreadable');
});

test.each([
  ['a quorum does not need it', THREE],
  ['the others have no quorum', ['n1', 'n2']],
])('a leader that cannot read its snapshot stays if %s', (_, among) => {
  const harness = needingSnapshot(['n2']);
  const changes = eventsOf(harness, 'n1', 'role');
  loseSnapshot(harness);
  runFor(harness, 2_000, among);
  expect([harness.applied('n2'), eventsOf(harness, 'n1', 'role')]).toEqual([[], changes]);
});

test('a leader stays while it reads the snapshot that all its followers need', () => {
  const harness = needingSnapshot(['n2', 'n3']);
  const changes = eventsOf(harness, 'n1', 'role');
  harness.slow.add('n1');
  runFor(harness, 2_000, THREE);
  expect([harness.applied('n2'), eventsOf(harness, 'n1', 'role')]).toEqual([[], changes]);
});

test('a new leader gives its followers one election timeout for their first response', () => {
  const harness = new Harness();
  harness.elect('n1', ['n2']);
  runFor(harness, 299, ['n1']);
  expect(roleOf(harness, 'n1')).toMatch(/^leader/);
});

test('a leader steps down as soon as a write has taken hungDiskMs', () => {
  const harness = led({ hungDiskMs: 70 });
  const start = harness.now;
  harness.propose('n1', 'b');
  for (let i = 0; i < 3 && harness.state('n1').role === 'leader'; i++) harness.wake('n1');
  expect([roleOf(harness, 'n1'), harness.now - start]).toEqual(['follower: disk hangs', 70]);
});

test('a former leader reports a pending command as unknown after two election timeouts', () => {
  const harness = led();
  const ref = harness.propose('n1', 'b');
  harness.flush('n1');
  receive(harness, 'n2', 'n1', accept(ballotOf(2, 'n2'), 2));
  harness.now += 20;
  receive(harness, 'n2', 'n1', accept(ballotOf(2, 'n2'), 2));
  runFor(harness, 579, ['n1']);
  expect(harness.outcome(ref)).toBeNull();
  runFor(harness, 1, ['n1']);
  expect(harness.outcome(ref)).toBe('unknown');
});

test('a leader without a local vote chooses a slot only with a quorum of followers', () => {
  const harness = led();
  harness.propose('n1', 'b');
  receive(harness, 'n2', 'n1', accepted(harness, 2));
  expect(harness.state('n1').chosenIndex).toBe(1);
  receive(harness, 'n3', 'n1', accepted(harness, 2));
  expect(harness.state('n1').chosenIndex).toBe(2);
});

test('a new leader sends recovered slots only to the nodes that have not reported them as chosen', () => {
  const { harness, ballot } = campaigning();
  receive(harness, 'n3', 'n2', { ...promise(ballot, [voteOf(2, ballotOf(1, 'n1'), 'b')]), chosenIndex: 2 });
  harness.flush('n2');
  expect(sent(harness, { to: 'n3' })).toMatchObject([{ first: 3, entries: [] }]);
  expect(sent(harness, { to: 'n1' })).toMatchObject([{ first: 2, entries: [{ index: 2 }] }, { first: 3 }]);
});

test('a candidate that learns late that its promises suffice does not lead without its own promise', () => {
  const harness = led({ reconfigurationDelaySlots: 2 });
  harness.join('n4');
  harness.changeMembers('n1', ['n1', 'n2', 'n4']);
  for (const _ of ['n4 reports its gap', 'n4 catches up']) commit(harness, []);
  // n2 has voted in slot 4, the last one of the old members, but does not know that it is chosen.
  expect(harness.state('n2')).toMatchObject({ chosenIndex: 3, acceptedIndex: 4 });
  harness.campaign('n2');
  const { ballot } = harness.state('n2').attempt!;
  receive(harness, 'n4', 'n2', { ...promise(ballot), first: 4 });
  const readable = { type: 'readable', ballot: ballotOf(1, 'n1'), incarnation: 1, boot: 1, number: 1 } as const;
  receive(harness, 'n1', 'n2', { ...readable, index: 4 });
  expect(flushed(harness, 'n2')).toEqual([]);
  expect(roleOf(harness, 'n2')).toMatch(/^candidate/);
});

test.each([
  [['n1', 'n2'], 'leader: promised by a quorum'],
  [THREE, 'follower: disk full'],
])('a leader with a full disk whose last slot only %j have seen is a %s', (among, role) => {
  const harness = led();
  harness.full.add('n1');
  harness.propose('n1', 'b');
  runFor(harness, 100, among, ['n1']);
  expect(roleOf(harness, 'n1')).toBe(role);
});

test('a new leader’s clock continues from the latest timestamp in its log', () => {
  const { harness, ballot } = campaigning();
  receive(harness, 'n3', 'n2', promise(ballot, [voteOf(2, ballotOf(1, 'n1'), 'b', 9_000)]));
  harness.flush('n2');
  harness.now += 5;
  harness.propose('n2', 'c');
  expect(harness.state('n2').log.at(3)!.timeMs).toBe(9_005);
});

test('a candidate ignores a reported vote that is further ahead than any leader could propose', () => {
  const { harness, ballot } = campaigning(FIVE);
  const last = 1 + 2 ** 22;
  const votes = [last, last + 1].map((index) => voteOf(index, ballotOf(1, 'n1'), 'x'));
  receive(harness, 'n3', 'n2', promise(ballot, votes));
  expect([...harness.state('n2').attempt!.votes.keys()]).toEqual([last]);
});

test('a candidate that is rejected while it persists its promise sends no promise to itself', () => {
  const { harness, ballot } = campaigning();
  receive(harness, 'n3', 'n2', promise(ballot));
  receive(harness, 'n1', 'n2', { type: 'refused', ballot, promised: ballotOf(20, 'n3') });
  expect(flushed(harness, 'n2')).toEqual([]);
});

test('the target of a handover does not campaign if its disk hangs', () => {
  const harness = led({ hungDiskMs: 10 });
  receive(harness, 'n1', 'n2', accept(ballotOf(1, 'n1'), 2, ['b']));
  harness.now += 10;
  receive(harness, 'n1', 'n2', { type: 'handOver', ballot: ballotOf(1, 'n1'), chosenIndex: 1, to: 'n2' });
  expect(roleOf(harness, 'n2')).toBe('follower: handed over');
});

test('a voter on a replacement disk does not campaign, even after a handover', () => {
  const harness = led();
  harness.replaceDisk('n2');
  runFor(harness, 150, THREE, ['n1']);
  receive(harness, 'n1', 'n2', { type: 'handOver', ballot: ballotOf(1, 'n1'), chosenIndex: 1, to: 'n2' });
  harness.wake('n2');
  expect([roleOf(harness, 'n2'), harness.mail]).toEqual(['follower: handed over', []]);
});
