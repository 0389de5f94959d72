/** How a leader replicates, limits proposals, serves reads and changes members, at the boundaries of each rule. */
import { describe, expect, test } from 'vitest';
import { hasCapacity } from '../../src/election/leader.ts';
import type { RaftMessage } from '../../src/index.ts';
import { hasLease } from '../../src/replication/reads.ts';
import { Harness, NEXT, sentBy, THIS } from '../harness.ts';
import { append, behind, inject, matched, vote } from '../message-builders.ts';
import {
  acknowledge,
  eventsOf,
  exchange,
  following,
  leading,
  outcomesIn,
  rejection,
  snapshotAt,
  timeoutAt,
} from './fixtures.ts';

const progressOf = (harness: Harness, id: string) => harness.state('n1').progress.get(id)!;
const ranges = (messages: RaftMessage[]) =>
  messages.flatMap((each) => (each.type === 'appendEntries' ? [`${each.prevLogIndex}+${each.entries.length}`] : []));
const sentTo = (harness: Harness, to: string) => ranges(harness.take({ to }).map(({ message }) => message));
const outcomeOf = (harness: Harness, ...commands: string[]) =>
  harness.outcome('n1', harness.propose('n1', ...commands));

/** n1 leads term 2 with the vote of n2, and no peer has acknowledged anything. */
function elected(options = {}, release = THIS): Harness {
  const harness = new Harness(3, { preVote: false, ...options }, undefined, release);
  harness.wake('n1');
  harness.flush('n1');
  exchange(harness, 'n2', 'n1', vote(2, true));
  return harness;
}

describe('proposals', () => {
  test('may fill commandBytes and uncommittedBytes exactly, and the first may exceed the latter', () => {
    const harness = leading({ commandBytes: 100, uncommittedBytes: 66 }); // An entry has 32 bytes of overhead.
    expect(outcomeOf(harness, 'x'.repeat(101))).toBe('too-large');
    expect(outcomeOf(harness, 'a')).toBeUndefined();
    expect(hasCapacity(harness.state('n1'))).toBe(true);
    expect([outcomeOf(harness, 'bb'), outcomeOf(harness, 'b')]).toEqual(['busy', undefined]);
    expect([hasCapacity(harness.state('n1')), hasCapacity(harness.state('n2'))]).toEqual([false, true]);
    harness.settle();
    expect(outcomeOf(harness, 'x'.repeat(100))).toBeUndefined();
  });

  test('and membership changes are rejected on a full disk', () => {
    const harness = leading();
    harness.propose('n1', 'a');
    harness.refuse('n1');
    expect([outcomeOf(harness, 'b'), harness.outcome('n1', harness.change('n1', 'n1 n2'))]).toEqual(['busy', 'busy']);
    expect(hasCapacity(harness.state('n1'))).toBe(false);
  });

  test('the leader tracks since when entries have waited for a commit', () => {
    const harness = leading();
    harness.propose('n1', 'a', 'b');
    harness.flush('n1');
    harness.now += 5;
    acknowledge(harness, 'n2', 3);
    expect(harness.state('n1').stuckSince).toBe(harness.now);
    acknowledge(harness, 'n2', 4);
    expect(harness.state('n1').stuckSince).toBeNull();
  });

  /** n1 has lost its leadership with proposals at indexes 3 and 4. */
  function deposed() {
    const harness = leading({ hungDiskMs: 1000 });
    const refs = [harness.propose('n1', 'a'), harness.propose('n1', 'b')];
    exchange(harness, 'n2', 'n1', append(3, 2, 2, []));
    return { harness, outcomes: () => refs.map((ref) => harness.outcome('n1', ref)) };
  }

  test('of a former leader are applied or superseded as soon as their indexes are committed', () => {
    const { harness, outcomes } = deposed();
    exchange(harness, 'n2', 'n1', append(3, 3, 2, [3], { commitIndex: 3 }));
    expect(outcomes()).toEqual(['applied', undefined]);
    exchange(harness, 'n2', 'n1', append(3, 4, 3, [], { commitIndex: 4 }));
    expect(outcomes()).toEqual(['applied', 'superseded']);
  });

  test('of a former leader are unknown after two election timeouts, or when a snapshot covers them', () => {
    const { harness, outcomes } = deposed();
    expect([199, 200].map((ms) => outcomesIn(timeoutAt(harness, 'n1', harness.now + ms)).length)).toEqual([0, 2]);
    exchange(harness, 'n2', 'n1', snapshotAt(3, 3, 3));
    expect(outcomes()).toEqual(['unknown', undefined]);
  });
});

describe('replication', () => {
  test('a follower that has not matched gets one message at a time, and then pipelined ones', () => {
    const harness = elected();
    harness.propose('n1', 'a');
    expect(sentTo(harness, 'n2')).toEqual(['1+1']);
    acknowledge(harness, 'n2', 2);
    harness.propose('n1', 'b');
    expect(sentTo(harness, 'n2')).toEqual(['2+1', '3+1']);
  });

  test('messages stop when the window is full, and continue as it is acknowledged', () => {
    const harness = leading({ appendBytes: 33, windowBytes: 66 });
    harness.propose('n1', 'a', 'b', 'c', 'd');
    expect(sentTo(harness, 'n2')).toEqual(['2+1', '3+1']);
    expect(ranges(acknowledge(harness, 'n2', 3))).toEqual(['4+1']);
  });

  test('followers at the same position share a message, and others get their own', () => {
    const harness = leading();
    const sends = () => harness.node('n1').outputs.flatMap((each) => (each.type === 'send' ? [each.to] : []));
    harness.propose('n1', 'a');
    expect(sends().at(-1)).toEqual(['n2', 'n3']);
    acknowledge(harness, 'n3', 0, rejection(3, 2, 2));
    harness.drop();
    harness.wake('n1');
    expect([sentTo(harness, 'n2'), sentTo(harness, 'n3')]).toEqual([['3+0'], ['2+0']]);
  });

  test('a match beyond the end of the log, or a round that has not started, is ignored', () => {
    const harness = leading();
    const { ackedRound } = progressOf(harness, 'n2');
    acknowledge(harness, 'n2', 3, { round: ackedRound + 1 });
    expect(progressOf(harness, 'n2')).toMatchObject({ matchIndex: 2, ackedRound });
  });

  test('a rejection backs up once, and stale rejections are ignored', () => {
    const harness = leading();
    harness.propose('n1', 'a', 'b', 'c');
    const rejects = (index: number, hint: number) => ranges(acknowledge(harness, 'n2', 0, rejection(index, hint, 2)));
    expect([rejects(2, 1), rejects(6, 5)]).toEqual([[], []]);
    expect([rejects(5, 4), rejects(5, 4), rejects(3, 2), rejects(4, 3)]).toEqual([['4+1'], [], [], ['3+2']]);
  });

  test('a follower whose log ends at the last compacted entry gets entries, and one before it a snapshot', () => {
    const harness = behind({ snapshotAfterBytes: null });
    const { baseIndex } = harness.state('n1').log;
    harness.propose('n1', 'a');
    acknowledge(harness, 'n3', 0, rejection(baseIndex + 1, baseIndex, 2));
    expect(progressOf(harness, 'n3')).toMatchObject({ mode: 'probe', nextIndex: baseIndex + 1 });
    acknowledge(harness, 'n3', 0, rejection(baseIndex, baseIndex - 1, 2));
    expect(progressOf(harness, 'n3').mode).toBe('snapshot');
  });

  test('a follower that receives a snapshot gets only heartbeats that always match, until it reports the entries', () => {
    const harness = behind({ snapshotAfterBytes: null });
    const { baseIndex } = harness.state('n1').log;
    acknowledge(harness, 'n3', 0, rejection(baseIndex, 2, 2));
    harness.drop();
    harness.propose('n1', 'a');
    harness.wake('n1');
    acknowledge(harness, 'n3', 0, rejection(baseIndex - 1, 2, 2));
    acknowledge(harness, 'n3', baseIndex - 1);
    expect([sentTo(harness, 'n3'), sentTo(harness, 'n2')]).toEqual([['0+0'], [`${baseIndex}+1`, `${baseIndex + 1}+0`]]);
    expect(ranges(acknowledge(harness, 'n3', baseIndex))).toEqual([`${baseIndex}+1`]);
  });

  test('a leader steps down when no quorum has responded for the maximum election timeout', () => {
    const harness = leading();
    const stepsDown = (ms: number) => timeoutAt(harness, 'n1', harness.now + ms).some(({ type }) => type === 'event');
    expect([stepsDown(99), stepsDown(100)]).toEqual([false, true]);
    expect([19, 20].map((ms) => sentBy(timeoutAt(harness, 'n1', harness.now + ms)).length)).toEqual([0, 1]);
  });

  test('a delayed acknowledgement lowers no match index', () => {
    const harness = leading();
    acknowledge(harness, 'n2', 1);
    expect(progressOf(harness, 'n2').matchIndex).toBe(2);
  });

  test('the log time continues from the last entry of the previous leader', () => {
    const harness = leading();
    harness.now += 50;
    harness.propose('n1', 'a');
    harness.settle();
    const { timeMs } = harness.state('n1').log.at(3);
    harness.elect('n2', ['n2', 'n3']);
    expect([timeMs > 0, harness.state('n2').log.at(4).timeMs]).toEqual([true, timeMs]);
  });

  test('a size limit report acknowledges nothing, and limits commands', () => {
    const harness = leading();
    harness.now += 50;
    acknowledge(harness, 'n2', 0, { ...rejection(2 ** 52 + 40, 0, 0), round: 0 });
    expect(progressOf(harness, 'n2').heardAt).toBe(harness.now - 50);
    expect([outcomeOf(harness, 'x'.repeat(41)), outcomeOf(harness, 'x'.repeat(40))]).toEqual(['too-large', undefined]);
  });

  test('a recovering member gets one repair point per boot, and its responses from before the corruption are ignored', () => {
    const harness = leading();
    const inDoubt = (boot: number): RaftMessage => ({
      type: 'inDoubt',
      term: 2,
      incarnation: 1,
      boot,
      result: { matched: true, matchIndex: 1 },
    });
    const pointFor = (boot: number) =>
      inject(harness, 'n2', 'n1', inDoubt(boot)).flatMap((each) => (each.type === 'doubtResult' ? [each.index] : []));
    expect([2, 2, 3, 2].map(pointFor)).toEqual([[3], [3], [4], []]);
    acknowledge(harness, 'n2', 4, { boot: 2 });
    expect(progressOf(harness, 'n2')).toMatchObject({ matchIndex: 1, doubt: { boot: 3 } });
    acknowledge(harness, 'n2', 4, { boot: 3 });
    expect([progressOf(harness, 'n2').doubt, pointFor(3)]).toEqual([null, []]);
  });

  test('a lagging follower is throttled to a quarter more than was committed, for one heartbeat interval', () => {
    // A node would count four small commands per interval as idle.
    const harness = leading({ windowBytes: 1000, appendBytes: 40, idleBytesPerSecond: 0 });
    const nextInterval = () => {
      harness.wake('n1', harness.now + 20);
      harness.settle(['n1', 'n2']);
    };
    const commit = (count: number) => {
      harness.propose('n1', ...Array.from({ length: count }, () => '12345678')); // 40 bytes each
      harness.settle(['n1', 'n2']);
      nextInterval();
    };
    commit(20);
    commit(4);
    acknowledge(harness, 'n3', 0, rejection(progressOf(harness, 'n3').nextIndex - 1, 2, 2));
    expect(ranges(acknowledge(harness, 'n3', 3))).toHaveLength(5);
    harness.read('n1');
    expect(ranges(acknowledge(harness, 'n3', 8))).toEqual([]);
    nextInterval();
    expect(progressOf(harness, 'n3').nextIndex).toBe(27);
  });
});

describe('reads', () => {
  const readIndex = (number: number, boot = 1, incarnation = 1): RaftMessage => ({
    type: 'readIndex',
    term: 2,
    incarnation,
    boot,
    number,
  });
  const result = (number: number, index: number | null): RaftMessage => ({
    type: 'readIndexResult',
    term: 2,
    incarnation: 1,
    asker: 1,
    boot: 1,
    number,
    index,
  });
  const LEASES = { leaseReads: { maxDriftPpm: 0 } };

  test('a repeated request gets one response, and a request of another node, boot, disk or number its own', () => {
    const harness = leading();
    harness.read('n1');
    for (const message of [readIndex(1), readIndex(1), readIndex(2), readIndex(1, 2), readIndex(1, 1, 2)])
      inject(harness, 'n2', 'n1', message);
    inject(harness, 'n3', 'n1', readIndex(1));
    for (let round = 0; round < 2; round++) acknowledge(harness, 'n2', 2);
    const responses = harness.mail.flatMap(({ to, message }) =>
      message.type === 'readIndexResult' ? [`${to} ${message.number} ${message.boot} ${message.asker}`] : [],
    );
    expect(responses).toEqual(['n2 1 1 1', 'n2 2 1 1', 'n2 1 2 1', 'n2 1 1 2', 'n3 1 1 1']);
  });

  test('reads that arrive during a round share the next one', () => {
    const harness = leading();
    const refs = [harness.read('n1'), harness.read('n1'), harness.read('n1')];
    expect(sentTo(harness, 'n2')).toHaveLength(1);
    acknowledge(harness, 'n2', 2);
    expect(refs.map((ref) => harness.outcome('n1', ref))).toEqual(['readable', undefined, undefined]);
    acknowledge(harness, 'n2', 2);
    expect([harness.outcome('n1', refs[2]!), sentTo(harness, 'n2').length]).toEqual(['readable', 1]);
  });

  test('a new leader serves no read before it commits an entry, even with a lease, and starts no needless rounds', () => {
    const harness = elected(LEASES);
    acknowledge(harness, 'n2', 1);
    const ref = harness.read('n1');
    harness.drop();
    acknowledge(harness, 'n2', 1);
    expect([harness.outcome('n1', ref), harness.mail]).toEqual([undefined, []]);
    acknowledge(harness, 'n2', 2);
    expect(harness.answerTo(ref)).toEqual({ outcome: 'readable', index: 2 });
  });

  test('a lease runs from the start of the acknowledged round, for 2 ms less than the election timeout', () => {
    const harness = leading(LEASES);
    harness.wake('n1');
    const { now } = harness;
    const { round } = harness.state('n1');
    harness.wake('n1');
    acknowledge(harness, 'n2', 2, { round });
    expect([97, 98].map((ms) => hasLease(harness.state('n1'), now + ms))).toEqual([true, false]);
    for (const id of ['n1', 'n2']) harness.step(id, { type: 'endLease' });
    expect(hasLease(harness.state('n1'), 0)).toBe(false);
  });

  test('a lease ends when a leadership transfer begins, even if the target is still catching up', () => {
    const harness = leading(LEASES);
    harness.propose('n1', 'a');
    expect(hasLease(harness.state('n1'), harness.now)).toBe(true);
    harness.transfer('n1', 'n2');
    expect(hasLease(harness.state('n1'), harness.now)).toBe(false);
  });

  test('a deposed leader fails its own reads, and refuses followers’ requests', () => {
    const harness = leading();
    harness.read('n1');
    inject(harness, 'n2', 'n1', readIndex(1));
    const outputs = harness.step('n1', { type: 'receive', from: 'n3', message: vote(3, false) });
    expect(outcomesIn(outputs)).toEqual(['not-leader']);
    expect(inject(harness, 'n2', 'n1', { ...readIndex(1), term: 3 })).toMatchObject([{ index: null }]);
  });

  test('a follower keeps its reads while it has no leader, and then asks the next one', () => {
    const harness = following([2], 2);
    harness.read('n2');
    expect(inject(harness, 'n3', 'n2', vote(3, false))).toEqual([]);
    expect(harness.outcome('n2', harness.read('n2'))).toBe('not-leader');
    expect(inject(harness, 'n3', 'n2', append(3, 2, 2, []))).toMatchObject([{ type: 'readIndex', term: 3 }]);
  });

  test('an unconfirmed read is unknown after the maximum election timeout', () => {
    const harness = leading({ checkQuorum: false });
    harness.now += 7;
    const { now } = harness;
    const ref = harness.read('n1');
    inject(harness, 'n2', 'n1', readIndex(1));
    harness.wake('n1', now + 99);
    expect([harness.outcome('n1', ref), harness.deadline('n1')]).toEqual([undefined, now + 100]);
    expect(outcomesIn(timeoutAt(harness, 'n1', now + 100))).toEqual(['unknown']);
  });

  test('a follower has one request in flight, and a response covers only the reads up to its number', () => {
    const harness = following([2], 2);
    const refs = [harness.read('n2'), harness.read('n2'), harness.read('n2')];
    const outcomes = () => refs.map((ref) => harness.outcome('n2', ref));
    expect(harness.take().map(({ message }) => message)).toMatchObject([{ number: 1 }]);
    expect([...inject(harness, 'n3', 'n2', result(1, 2)), ...inject(harness, 'n1', 'n2', result(1, null))]).toEqual([]);
    expect(inject(harness, 'n1', 'n2', result(1, 2))).toMatchObject([{ number: 3 }]);
    expect(inject(harness, 'n1', 'n2', result(1, 2))).toEqual([]);
    expect(outcomes()).toEqual(['readable', undefined, undefined]);
    inject(harness, 'n1', 'n2', result(3, 2));
    expect(outcomes()).toEqual(['readable', 'readable', 'readable']);
  });

  test('a follower repeats its request after a heartbeat interval, and gives up after an election timeout', () => {
    const harness = following([2], 2);
    harness.read('n2');
    expect([harness.deadline('n2'), timeoutAt(harness, 'n2', 1019)]).toEqual([1020, []]);
    expect(sentBy(timeoutAt(harness, 'n2', 1020))).toMatchObject([{ type: 'readIndex' }]);
    expect(outcomesIn(timeoutAt(harness, 'n2', 1100))).toEqual(['unknown']);
  });

  test('a follower serves a read when it has applied the read index, and not after an election timeout', () => {
    const harness = following([2], 2);
    const ref = harness.read('n2');
    inject(harness, 'n1', 'n2', result(1, 4));
    harness.now = 1050;
    exchange(harness, 'n1', 'n2', append(2, 2, 2, [2], { commitIndex: 3 }));
    expect([harness.outcome('n2', ref), harness.deadline('n2')]).toEqual([undefined, 1100]);
    expect(outcomesIn(timeoutAt(harness, 'n2', 1100))).toEqual(['unknown']);
    harness.now = 1090;
    harness.read('n2');
    expect(harness.deadline('n2')).toBe(1100);
    exchange(harness, 'n1', 'n2', append(2, 3, 2, [2], { commitIndex: 4 }));
    expect(harness.outcome('n2', ref)).toBe('readable');
  });
});

describe('membership changes', () => {
  /** n4 is a learner that the leader is about to promote, once it has the entries up to index 3. */
  function promoting() {
    const harness = leading({ checkQuorum: false }, 4, ['n1', 'n2', 'n3']);
    const ref = harness.change('n1', 'n1 n2 n3 n4');
    harness.settle(['n1', 'n2', 'n3']);
    const stages = () => harness.events('n1').flatMap((each) => (each.type === 'catchUp' ? [each.stage] : []));
    return { harness, ref, stages };
  }

  test.each([
    [99, 'done'],
    [100, 'learning'],
  ])('a learner that needs %i ms for a catch-up round is %s', (ms, stage) => {
    const { harness, stages } = promoting();
    harness.now += ms;
    acknowledge(harness, 'n4', 3);
    expect(stages()).toEqual([stage]);
  });

  test('a learner that is too slow in ten catch-up rounds fails', () => {
    const { harness, ref, stages } = promoting();
    for (let round = 0; round < 10; round++) {
      harness.now += 100;
      acknowledge(harness, 'n4', 3);
    }
    expect([stages().length, harness.outcome('n1', ref), harness.state('n1').change]).toEqual([
      10,
      'not-caught-up',
      null,
    ]);
  });

  test('a change does not proceed on a full disk or during a leadership transfer', () => {
    for (const isFull of [true, false]) {
      const { harness } = promoting();
      harness.propose('n1', 'a');
      if (isFull) harness.refuse('n1');
      else harness.transfer('n1', 'n2');
      acknowledge(harness, 'n4', 3);
      expect(harness.state('n1').configuration.voters).toHaveLength(3);
    }
  });

  test('a change keeps the progress of the remaining members', () => {
    const harness = leading();
    harness.appendChange('n1', 'n1 n2');
    expect(['n2', 'n3'].map((id) => progressOf(harness, id).matchIndex)).toEqual([3, 3]);
    expect(harness.node('n1').peers.map(({ id }) => id)).toEqual(['n2', 'n3']);
  });

  test('a learner fails after 20 election timeouts without progress', () => {
    const { harness, ref } = promoting();
    harness.now += 1000;
    acknowledge(harness, 'n4', 1);
    harness.now += 1000;
    acknowledge(harness, 'n4', 1);
    const outcomesAt = (ms: number) => outcomesIn(timeoutAt(harness, 'n1', harness.now + ms));
    expect([harness.outcome('n1', ref), outcomesAt(999), outcomesAt(1000)]).toEqual([undefined, [], ['not-caught-up']]);
  });

  test('a removed member is dropped once it has its removal and has acknowledged a later round, or after a timeout', () => {
    const harness = leading({ checkQuorum: false });
    harness.change('n1', 'n1 n2');
    harness.settle(['n1', 'n2']);
    const keepsAt = (ms: number) => !timeoutAt(harness, 'n1', harness.now + ms).some(({ type }) => type === 'peers');
    expect([keepsAt(999), keepsAt(1000)]).toEqual([true, false]);
    const known = harness.core('n1').clone();
    known.step({ type: 'receive', from: 'n3', message: matched(2, 4, known.state.round) }, harness.now);
    harness.wake('n1');
    acknowledge(harness, 'n3', 3);
    expect([known.state.progress.has('n3'), harness.state('n1').progress.has('n3')]).toEqual([true, true]);
    acknowledge(harness, 'n3', 4);
    expect(harness.node('n1').peers.map(({ id }) => id)).toEqual(['n2']);
  });

  test('a removed leader transfers leadership to the voter with the longest log', () => {
    const harness = leading({}, 4);
    harness.change('n1', 'n2 n3 n4');
    harness.settle(['n1', 'n3', 'n4']);
    expect(harness.events('n1').find(({ type }) => type === 'transfer')).toMatchObject({ to: 'n3' });
  });

  test('TimeoutNow is sent once per round, and the transfer fails after an election timeout', () => {
    const harness = leading({ checkQuorum: false });
    const { now } = harness;
    harness.transfer('n1', 'n2');
    acknowledge(harness, 'n3', 2);
    expect(harness.waiting({ type: 'timeoutNow' })).toHaveLength(1);
    harness.wake('n1');
    expect(harness.waiting({ type: 'timeoutNow' })).toHaveLength(2);
    expect(eventsOf(harness, 'n1', 'transfer')).toEqual(['begun', 'asked']);
    const outcomesAt = (ms: number) => outcomesIn(timeoutAt(harness, 'n1', now + ms));
    expect([outcomesAt(99), outcomesAt(100)]).toEqual([[], ['not-transferred']]);
    exchange(harness, 'n2', 'n1', vote(3, false));
    expect([outcomesAt(99), outcomesAt(100)]).toEqual([[], ['not-transferred']]);
  });

  test('a leader with a full disk transfers leadership only to a responsive peer that has the whole log', () => {
    const harness = leading();
    harness.propose('n1', 'a');
    harness.refuse('n1');
    harness.wake('n1');
    expect(harness.state('n1').transfer).toBeNull();
    acknowledge(harness, 'n2', 3, { round: 1 });
    acknowledge(harness, 'n3', 3);
    harness.wake('n1');
    expect(harness.state('n1').transfer).toMatchObject({ to: 'n3' });
  });
});

describe('format versions', () => {
  test('a peer’s latest round sets its version, and within a round the lowest version wins', () => {
    const harness = leading();
    harness.wake('n1');
    const { round } = harness.state('n1');
    const speaksAfter = ([at, speaks]: number[]) => {
      acknowledge(harness, 'n2', 2, { round: at!, speaks: speaks! });
      return progressOf(harness, 'n2').speaks;
    };
    expect(
      [
        [round, 3],
        [round, 4],
        [round - 1, 1],
        [round, 2],
      ].map(speaksAfter),
    ).toEqual([3, 3, 3, 2]);
  });

  test.each([
    ['all peers are responsive', () => {}, 2],
    ['a peer has been silent for an election timeout', (harness: Harness) => (harness.now += 100), 1],
    ['leadership is being transferred', (harness: Harness) => harness.transfer('n1', 'n2'), 1],
    ['the disk is full', (harness: Harness) => [harness.propose('n1', 'a'), harness.refuse('n1')], 1],
  ])('if %s, an upgrade begins or waits', (_what, prepare, readable) => {
    const harness = elected({ checkQuorum: false }, NEXT);
    for (const from of ['n2', 'n3']) acknowledge(harness, from, 2, { speaks: 2 });
    prepare(harness);
    harness.wake('n1');
    expect(harness.state('n1').version.readable).toBe(readable);
  });

  test('the write version rises only when every peer has an entry of the current term', () => {
    const harness = new Harness(3, { preVote: false, checkQuorum: false }, undefined, NEXT);
    harness.elect('n1');
    while (harness.state('n1').version.readable === 1) harness.heartbeat('n1');
    const { index } = harness.state('n1').version;
    harness.restart('n1');
    harness.wake('n1');
    harness.flush('n1');
    exchange(harness, 'n2', 'n1', vote(3, true));
    const writeVersionAfter = (matchIndex: number) => {
      acknowledge(harness, 'n2', index + 1, { speaks: 2 });
      acknowledge(harness, 'n3', matchIndex, { speaks: 2 });
      harness.wake('n1');
      return harness.state('n1').version.spoken;
    };
    expect([writeVersionAfter(index), writeVersionAfter(index + 1)]).toEqual([1, 2]);
  });
});

describe('assigning a UID to an existing cluster', () => {
  /** n1 leads term 3 of a cluster without a UID, and has committed an entry. */
  function unnumbered() {
    const harness = leading({ preVote: false, checkQuorum: false });
    harness.restart('n1', { initialClusterUid: 7 });
    harness.elect('n1');
    const reports = (from: string, uid: number) =>
      acknowledge(harness, from, 0, { ...rejection(2 ** 52 + 1000, 0, uid), round: 0 });
    const uidAfterHeartbeat = () => {
      harness.wake('n1');
      return harness.state('n1').version.clusterNumber;
    };
    return { harness, reports, uidAfterHeartbeat };
  }

  test('waits until all members have reported that they know none, and happens once', () => {
    const { harness, reports, uidAfterHeartbeat } = unnumbered();
    reports('n2', 0);
    expect(uidAfterHeartbeat()).toBe(0);
    reports('n3', 0);
    const uid = uidAfterHeartbeat();
    const { lastIndex } = harness.state('n1').log;
    expect([uid > 0, uidAfterHeartbeat(), harness.state('n1').log.lastIndex]).toEqual([true, uid, lastIndex]);
  });

  test('adopts the UID that a member knows', () => {
    const { reports, uidAfterHeartbeat } = unnumbered();
    reports('n3', 42);
    expect(uidAfterHeartbeat()).toBe(42);
  });

  test('waits while the disk is full', () => {
    const { harness, reports, uidAfterHeartbeat } = unnumbered();
    reports('n3', 42);
    harness.propose('n1', 'a');
    harness.refuse('n1');
    expect(uidAfterHeartbeat()).toBe(0);
  });

  test('waits during a leadership transfer', () => {
    const { harness, reports, uidAfterHeartbeat } = unnumbered();
    reports('n3', 42);
    harness.transfer('n1', 'n2');
    expect(uidAfterHeartbeat()).toBe(0);
  });
});
