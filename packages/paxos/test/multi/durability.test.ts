/** Full disks, snapshots, compaction and restarts of a Multi-Paxos node. */
import { expect, test } from 'vitest';
import { readLogDisk } from '../../src/index.ts';
import { isBehind } from '../../src/multi/election/follower.ts';
import type { Harness } from './harness.ts';
import {
  accept,
  ballotOf,
  commit,
  eventsOf,
  flushed,
  led,
  pendingRecords,
  prepare,
  receive,
  runFor,
  sent,
  THREE,
} from './scripted.ts';

const FIRST = ballotOf(1, 'n1');
const SECOND = ballotOf(2, 'n2');

const snapshotsOf = (harness: Harness, id: string): string[] =>
  eventsOf(harness, id, 'snapshot').map(({ what, index }) => `${what} ${index}`);

/** Returns a cluster in which n3 has missed slots 2 and 3, which n1 has compacted. */
function lagging(chunkBytes = 2): Harness {
  const harness = led({ keepBytes: 0, chunkBytes });
  commit(harness, ['b', 'c'], ['n1', 'n2']);
  harness.takeSnapshot('n1');
  harness.flush('n1');
  return harness;
}

/** Runs n1 and n3 until a chunk is in flight, and returns it. */
function nextChunk(harness: Harness) {
  for (let i = 0; i < 5 && harness.waiting({ type: 'chunk' }).length === 0; i++) {
    if (harness.mail.length === 0) harness.wake('n1');
    else harness.deliver();
  }
  return harness.take({ type: 'chunk' })[0]!;
}

test('rejected votes are retried after one heartbeat interval, but a promise is written at once', () => {
  const harness = led();
  const start = harness.now;
  receive(harness, 'n1', 'n3', accept(FIRST, 2, ['b']));
  harness.refuse('n3');
  receive(harness, 'n2', 'n3', accept(SECOND, 2));
  expect(pendingRecords(harness, 'n3')).toEqual(['promise']);
  harness.flush('n3');
  expect(harness.state('n3').isDiskFull).toBe(true);
  harness.wake('n3');
  expect([harness.now - start, pendingRecords(harness, 'n3')]).toEqual([50, ['votes']]);
  expect(harness.state('n3').isDiskFull).toBe(true);
  harness.flush('n3');
  expect(harness.state('n3').isDiskFull).toBe(false);
});

test('a rejected promise is retried after one heartbeat interval, even if another timer fires first', () => {
  const harness = led();
  receive(harness, 'n2', 'n3', accept(SECOND, 2));
  harness.read('n3');
  harness.now += 10;
  harness.refuse('n3');
  harness.wake('n3');
  expect(pendingRecords(harness, 'n3')).toEqual([]);
  harness.wake('n3');
  expect(pendingRecords(harness, 'n3')).toEqual(['promise']);
  expect(harness.state('n3').isDiskFull).toBe(false);
});

test('a node with a full disk waits an extra election timeout before it campaigns', () => {
  const harness = led();
  receive(harness, 'n1', 'n3', accept(FIRST, 2, ['b']));
  harness.refuse('n3');
  receive(harness, 'n1', 'n3', accept(FIRST, 3));
  expect(harness.state('n3').electionAt).toBe(harness.now + 600);
});

test.each([
  [1 << 20, ['taken 1']],
  [null, []],
])('with snapshotAfterBytes %j, a node with a full disk takes the snapshots %j', (snapshotAfterBytes, taken) => {
  const harness = led({ snapshotAfterBytes });
  receive(harness, 'n1', 'n3', accept(FIRST, 2, ['b']));
  harness.refuse('n3');
  harness.wake('n3');
  expect(snapshotsOf(harness, 'n3')).toEqual(taken);
});

test('a flush acknowledges only the votes in its own writes', () => {
  const harness = led();
  receive(harness, 'n1', 'n3', accept(FIRST, 2, ['b']));
  receive(harness, 'n1', 'n3', accept(FIRST, 3, ['c']));
  harness.flush('n3', 1);
  expect(sent(harness)).toMatchObject([{ index: 2 }]);
});

test('a snapshot is taken once the applied slots exceed snapshotAfterBytes, and not again without new slots', () => {
  const harness = led({ snapshotAfterBytes: 66 });
  commit(harness, ['b']);
  expect(snapshotsOf(harness, 'n1')).toEqual([]);
  commit(harness, ['c']);
  harness.takeSnapshot('n1');
  expect(snapshotsOf(harness, 'n1')).toEqual(['taken 3']);
});

test('a failed snapshot is retried after exactly one election timeout', () => {
  const harness = led({ snapshotAfterBytes: 40 });
  harness.node('n1').snapshotSpace = 0;
  harness.propose('n1', 'b');
  harness.settle();
  harness.node('n1').snapshotSpace = 100;
  runFor(harness, 299, THREE);
  expect(snapshotsOf(harness, 'n1')).toEqual(['failed 2']);
  harness.now += 1;
  harness.read('n1');
  expect(snapshotsOf(harness, 'n1')).toEqual(['failed 2', 'taken 2']);
});

test('only one snapshot is written at a time, and the older file is removed after the newer one is durable', () => {
  const harness = led();
  harness.slow.add('n2');
  harness.takeSnapshot('n2');
  commit(harness, ['b']);
  harness.takeSnapshot('n2');
  harness.node('n2').finishSnapshots();
  harness.flush('n2');
  expect(snapshotsOf(harness, 'n2')).toEqual(['taken 1']);
  harness.slow.clear();
  harness.takeSnapshot('n2');
  expect(harness.node('n2').snapshots.size).toBe(2);
  harness.flush('n2');
  expect(harness.node('n2').snapshots.size).toBe(1);
});

test('compaction frees the records that a snapshot covers, and keeps the promise and later votes', () => {
  const harness = led();
  commit(harness, ['b']);
  receive(harness, 'n1', 'n3', accept(FIRST, 3, ['c']));
  harness.flush('n3');
  const { nextPosition } = harness.node('n3').disk.status();
  harness.takeSnapshot('n3');
  expect(harness.node('n3').writing).toMatchObject([{ compactTo: nextPosition - 1 }]);
  harness.flush('n3');
  harness.restart('n3');
  expect(readLogDisk(harness.node('n3').records)).toMatchObject({ promised: FIRST, lastIndex: 3, holes: 0 });
  expect(harness.applied('n3')).toEqual(['a', 'b']);
  expect(pendingRecords(harness, 'n3')).toEqual([]);
});

test('compaction keeps a high slot that was written before a lower one', () => {
  const harness = led();
  for (const index of [3, 2]) {
    receive(harness, 'n1', 'n3', accept(FIRST, index, ['x']));
    harness.flush('n3');
  }
  const { nextPosition } = harness.node('n3').disk.status();
  receive(harness, 'n1', 'n3', { ...accept(FIRST, 4), chosenIndex: 2 });
  harness.takeSnapshot('n3');
  expect(harness.node('n3').writing).toMatchObject([{ compactTo: nextPosition - 2 }]);
});

test('a follower acknowledges and installs a received snapshot only after its record is durable', () => {
  const harness = lagging(100);
  harness.deliver(nextChunk(harness));
  expect(sent(harness, { from: 'n3' }).at(-1)).toMatchObject({ index: 1 });
  expect([harness.applied('n3'), isBehind(harness.state('n3'))]).toEqual([['a'], true]);
  harness.flush('n3');
  expect([harness.applied('n3'), isBehind(harness.state('n3'))]).toEqual([['a', 'b', 'c'], false]);
  expect(snapshotsOf(harness, 'n1')).toEqual(['taken 3']);
  harness.settle();
  expect([snapshotsOf(harness, 'n1'), snapshotsOf(harness, 'n3')]).toEqual([['taken 3', 'sent 3'], ['installed 3']]);
  expect(eventsOf(harness, 'n3', 'configuration')).toEqual([]);
});

test('each stored chunk is acknowledged once, and a lost chunk is resent after an election timeout', () => {
  const harness = lagging();
  const first = nextChunk(harness);
  harness.drop();
  harness.deliver(first);
  expect(harness.waiting()).toMatchObject([{ message: { snapshotIndex: 3, offset: 2 } }]);
  expect(nextChunk(harness).message).toMatchObject({ offset: 2 });
  runFor(harness, 290, THREE);
  expect(harness.applied('n3')).toEqual(['a']);
  runFor(harness, 60, THREE);
  expect(harness.applied('n3')).toEqual(['a', 'b', 'c']);
});

test('a snapshot is discarded if its slots are chosen while it is being written', () => {
  const harness = lagging(100);
  harness.slow.add('n3');
  harness.deliver(nextChunk(harness));
  receive(harness, 'n1', 'n3', { ...accept(FIRST, 2, ['b', 'c']), chosenIndex: 3 });
  harness.node('n3').finishSnapshots();
  harness.flush('n3');
  expect([harness.node('n3').snapshots.size, harness.applied('n3')]).toEqual([0, ['a', 'b', 'c']]);
});

test('a chunk is not acknowledged in a ballot whose promise is not durable', () => {
  const harness = lagging();
  const chunk = nextChunk(harness).message as Extract<ReturnType<typeof sent>[0], { type: 'chunk' }>;
  for (const _ of ['first', 'duplicate'])
    expect(receive(harness, 'n2', 'n3', { ...chunk, ballot: SECOND })).toEqual([]);
  // In the new ballot, n3 also requests its last chosen slot for the history check.
  const response = { ballot: SECOND, offset: 2 };
  expect(flushed(harness, 'n3')).toMatchObject([{ ...response, missing: 1 }, response]);
});

test('a snapshot keeps the votes after it', () => {
  const harness = lagging(100);
  const chunk = nextChunk(harness);
  receive(harness, 'n1', 'n3', accept(FIRST, 4, ['d']));
  harness.deliver(chunk);
  harness.flush('n3');
  expect(receive(harness, 'n1', 'n3', accept(FIRST, 5))).toMatchObject([{ index: 4, missing: 0 }]);
});

test('a former leader reports its commands as unknown only if a received snapshot covers them', () => {
  const harness = led({ keepBytes: 0 });
  const refs = ['b', 'c'].map((command) => harness.propose('n1', command));
  harness.flush('n1');
  harness.drop();
  harness.elect('n2', ['n3']);
  harness.propose('n2', 'x');
  harness.settle(['n2', 'n3']);
  harness.takeSnapshot('n2');
  runFor(harness, 100, THREE, ['n2']);
  expect([harness.applied('n1'), refs.map(harness.outcome)]).toEqual([
    ['a', 'x'],
    ['unknown', null],
  ]);
});

test('a node with a corrupted log keeps its snapshot, reports the damage, and discards the old records', () => {
  const harness = led();
  harness.takeSnapshot('n3');
  harness.flush('n3');
  harness.corrupt('n3', harness.node('n3').records.length);
  expect(eventsOf(harness, 'n3', 'damage')).toEqual([{ type: 'damage', index: 1 }]);
  harness.flush('n3');
  expect(harness.applied('n3')).toEqual(['a']);
  harness.restart('n3');
  expect(eventsOf(harness, 'n3', 'damage')).toEqual([]);
  expect(readLogDisk(harness.node('n3').records)).toMatchObject({ since: 2, promised: null, chosenIndex: 1 });
});

test('a snapshot that is stored after its sender has lost leadership is not acknowledged', () => {
  const harness = lagging();
  harness.slow.add('n3');
  harness.deliver(nextChunk(harness));
  receive(harness, 'n1', 'n3', { type: 'handOver', ballot: FIRST, chosenIndex: 1, to: 'n2' });
  const { outputs } = harness.node('n3');
  const count = outputs.length;
  harness.node('n3').finishSnapshots();
  expect(outputs.slice(count)).toEqual([]);
});

test('a follower that is receiving a snapshot is behind, even before a heartbeat reports later slots', () => {
  const harness = lagging();
  const chunk = nextChunk(harness);
  harness.restart('n3');
  harness.deliver(chunk);
  expect(isBehind(harness.state('n3'))).toBe(true);
});

test('a snapshot beyond the end of the log leaves an empty log that continues after it', () => {
  const harness = lagging(100);
  harness.deliver(nextChunk(harness));
  receive(harness, 'n1', 'n3', accept(FIRST, 4, ['d']));
  expect(flushed(harness, 'n3').at(-1)).toMatchObject({ index: 4 });
});

test('a node whose first record is corrupted is not treated as a new initial member', () => {
  const harness = led();
  harness.corrupt('n3', 0);
  expect(harness.state('n3').epochs).toEqual([]);
});

test('a node with a corrupted log and no snapshot file starts empty', () => {
  const harness = led();
  harness.takeSnapshot('n3');
  harness.flush('n3');
  harness.node('n3').snapshots.clear();
  harness.corrupt('n3', harness.node('n3').records.length);
  expect(eventsOf(harness, 'n3', 'damage')).toEqual([{ type: 'damage', index: 0 }]);
});

test('a rejected write does not affect the earlier writes', () => {
  const harness = led();
  for (const index of [2, 3]) receive(harness, 'n1', 'n3', accept(FIRST, index, ['x']));
  const [first, second] = harness.node('n3').writing;
  const core = harness.core('n3').clone();
  core.step({ type: 'refused', id: second!.id }, harness.now);
  expect(core.step({ type: 'persisted', id: first!.id, position: 9 }, harness.now)).toMatchObject([
    { message: { type: 'accepted', index: 2 } },
  ]);
});

test('timers take no snapshot on a disk that has space', () => {
  const harness = led({ snapshotAfterBytes: 1 << 20 });
  runFor(harness, 100, THREE);
  expect(snapshotsOf(harness, 'n1')).toEqual([]);
});

test('on a full disk, a failed snapshot is retried after exactly one election timeout', () => {
  const harness = led({ snapshotAfterBytes: 1 << 20 });
  harness.node('n3').snapshotSpace = 0;
  harness.full.add('n3');
  receive(harness, 'n1', 'n3', accept(FIRST, 2, ['b']));
  runFor(harness, 349, ['n3']);
  expect(snapshotsOf(harness, 'n3')).toEqual(['failed 1']);
  runFor(harness, 1, ['n3']);
  expect(snapshotsOf(harness, 'n3')).toEqual(['failed 1', 'failed 1']);
});

test('a fast flush does not postpone the election timer', () => {
  const harness = led();
  receive(harness, 'n1', 'n3', prepare(ballotOf(2, 'n1')));
  const deadline = harness.deadline('n3');
  harness.now += 1;
  harness.flush('n3');
  expect(harness.deadline('n3')).toBe(deadline);
});
