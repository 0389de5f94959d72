/** What a follower stores, acknowledges and commits, and how it treats snapshots and cluster UIDs. */
import { describe, expect, test } from 'vitest';
import { type RaftMessage, readDisk } from '../../src/index.ts';
import { isOutOfRounds, MAX_CLUSTER_UID, roundBefore, uidInName } from '../../src/membership/cluster-uid.ts';
import { RaftLog } from '../../src/replication/log.ts';
import { Harness, sentBy, THIS } from '../harness.ts';
import { append, entry, inject, termsOf, vote } from '../message-builders.ts';
import {
  configurationEntry,
  eventsOf,
  exchange,
  flushed,
  following,
  snapshotAt,
  timeoutAt,
  uidEntry,
  writing,
} from './fixtures.ts';

const matchesIn = (messages: RaftMessage[]) =>
  messages.map((each) => ('result' in each && each.result.matched ? each.result.matchIndex : each.type));

function compacted(options = {}): Harness {
  const harness = following([2, 2, 2], 4, { keepBytes: 0, ...options });
  harness.step('n2', { type: 'takeSnapshot' });
  harness.flush('n2');
  return harness;
}

describe('acknowledgements', () => {
  test('a new round is acknowledged at once, new entries when they are durable, and nothing twice', () => {
    const harness = following();
    expect(inject(harness, 'n1', 'n2', append(2, 2, 2, [2]))).toEqual([]);
    expect(matchesIn(inject(harness, 'n1', 'n2', append(2, 3, 2, [], { round: 2 })))).toEqual([2]);
    expect(matchesIn(flushed(harness, 'n2'))).toEqual([3]);
    inject(harness, 'n1', 'n2', append(2, 3, 2, [], { round: 2, commitIndex: 3 }));
    harness.step('n2', { type: 'takeSnapshot' });
    expect(flushed(harness, 'n2')).toEqual([]);
  });

  test('a round of a new term is acknowledged when the term is durable, even if no entry matches', () => {
    expect(matchesIn(exchange(following(), 'n3', 'n2', append(3, 0, 0, [])))).toEqual([0]);
  });

  test('a delayed message lowers neither the match index nor the round', () => {
    const harness = following([2, 2, 2]);
    inject(harness, 'n1', 'n2', append(2, 4, 2, [], { round: 5 }));
    expect(inject(harness, 'n1', 'n2', append(2, 1, 1, [2]))).toMatchObject([{ round: 5, result: { matchIndex: 4 } }]);
  });

  test('entries that became durable after the leader was forgotten are not acknowledged', () => {
    const harness = following();
    inject(harness, 'n1', 'n2', append(2, 2, 2, [2]));
    harness.wake('n2');
    expect(flushed(harness, 'n2')).toEqual([]);
  });

  test('entries that a snapshot covers are skipped', () => {
    const harness = compacted();
    expect(matchesIn(exchange(harness, 'n1', 'n2', append(2, 1, 1, [2, 2, 2, 2])))).toEqual([5]);
  });

  test('truncation does not raise what a follower acknowledges', () => {
    const harness = following();
    inject(harness, 'n1', 'n2', append(2, 2, 2, [2, 2]));
    harness.refuse('n2');
    inject(harness, 'n3', 'n2', append(3, 3, 2, [3]));
    expect(matchesIn(flushed(harness, 'n2'))).toEqual([2]);
  });
});

describe('the log', () => {
  const logOf = (...terms: number[]) => {
    const log = new RaftLog();
    for (const [i, term] of terms.entries()) log.append(entry(i + 1, term)); // 35 bytes each
    return log;
  };

  test('the search for a term returns its last entry, or the last entry of an earlier term', () => {
    const log = logOf(1, 1, 3, 3, 3, 5);
    expect([0, 1, 2, 3, 4, 5].map((term) => log.findTermAtMost(9, term))).toEqual([0, 2, 2, 5, 5, 6]);
  });

  test('a batch may fill its byte limit exactly, and has at least one entry', () => {
    const log = logOf(1, 1, 1, 1);
    expect([1, 69, 70, 105, 140].map((bytes) => log.batchEnd(1, bytes, 9))).toEqual([1, 1, 2, 3, 4]);
    expect([log.batchEnd(2, 999, 2), log.batchEnd(5, 999, 2)]).toEqual([3, 5]);
    expect([0, 34, 35, 70, 999].map((bytes) => log.keepFrom(4, bytes))).toEqual([4, 4, 3, 2, 0]);
  });

  test('sizes and matches stay correct after compaction and truncation', () => {
    const log = logOf(1, 1, 2, 2);
    for (const index of [2, 2, 1]) log.trimTo(index);
    log.truncateFrom(9);
    expect([log.bytesBetween(0, 9), log.bytesBetween(2, 3), log.bytesBetween(3, 4)]).toEqual([70, 35, 35]);
    expect([log.matches(1, 1), log.matches(2, 1), log.matches(4, 2), log.matches(5, 2)]).toEqual([
      false,
      true,
      true,
      false,
    ]);
    log.truncateFrom(3);
    expect([log.bytesBetween(2, 9), log.lastTerm]).toEqual([0, 1]);
  });
});

describe('snapshots', () => {
  const taken = (harness: Harness) => eventsOf(harness, 'n2', 'snapshot');
  const commit = (harness: Harness, index: number) =>
    exchange(harness, 'n1', 'n2', append(2, index - 1, 2, [2], { commitIndex: index }));

  test('one is taken when more than snapshotAfterBytes were applied since the last one', () => {
    const harness = compacted({ snapshotAfterBytes: 70 });
    harness.events('n2').length = 0;
    for (const index of [5, 6]) commit(harness, index); // 35 bytes each
    expect(taken(harness)).toEqual([]);
    commit(harness, 7);
    expect(taken(harness)).toEqual(['taken']);
  });

  test('none is taken automatically if snapshotAfterBytes is null, not even on a full disk', () => {
    const harness = following([2], 2, { snapshotAfterBytes: null });
    inject(harness, 'n1', 'n2', append(2, 2, 2, [2]));
    harness.refuse('n2');
    harness.wake('n2');
    expect(taken(harness)).toEqual([]);
  });

  test('a failed one is retried after an election timeout', () => {
    const harness = compacted({ snapshotAfterBytes: 1 });
    harness.events('n2').length = 0;
    harness.node('n2').snapshotSpace = 0;
    commit(harness, 5);
    harness.now += 99;
    commit(harness, 6);
    expect(taken(harness)).toEqual(['failed']);
    harness.now += 1;
    commit(harness, 7);
    expect(taken(harness)).toEqual(['failed', 'failed']);
  });

  test('a full disk triggers one, but not within an election timeout of a failed one', () => {
    const harness = following([2], 2);
    harness.node('n2').snapshotSpace = 0;
    harness.step('n2', { type: 'takeSnapshot' });
    inject(harness, 'n1', 'n2', append(2, 2, 2, [2]));
    harness.refuse('n2');
    const kindsAt = (now: number) => timeoutAt(harness, 'n2', now).map(({ type }) => type);
    expect([kindsAt(1019), kindsAt(1020), kindsAt(1100).includes('snapshot')]).toEqual([[], ['persist'], true]);
  });

  test('none is taken while one is being written, or if the last one covers all applied entries', () => {
    const harness = compacted();
    expect(harness.step('n2', { type: 'takeSnapshot' })).toEqual([]);
    commit(harness, 5);
    harness.slow.add('n2');
    expect([0, 1].map(() => harness.step('n2', { type: 'takeSnapshot' }).length)).toEqual([1, 0]);
  });

  test('one has the time of its last entry', () => {
    const harness = following();
    exchange(harness, 'n1', 'n2', append(2, 2, 2, [], { entries: [{ ...entry(3, 2), timeMs: 7 }], commitIndex: 3 }));
    harness.step('n2', { type: 'takeSnapshot' });
    expect(harness.state('n2').snapshot).toMatchObject({ index: 3, timeMs: 7 });
  });

  test('one that a received snapshot has overtaken is discarded without an event', () => {
    const harness = following([2], 2);
    harness.slow.add('n2');
    harness.step('n2', { type: 'takeSnapshot' });
    harness.slow.clear();
    inject(harness, 'n1', 'n2', snapshotAt(2, 5, 2));
    harness.node('n2').finishSnapshots();
    harness.flush('n2');
    expect([taken(harness), harness.node('n2').snapshots.size]).toEqual([['installed'], 1]);
  });

  test('the previous one is removed only when the record of its successor is durable', () => {
    const harness = compacted();
    commit(harness, 5);
    harness.step('n2', { type: 'takeSnapshot' });
    expect([harness.node('n2').snapshots.size, writing(harness, 'n2')]).toEqual([
      2,
      ['identity', 'hardState', 'snapshot'],
    ]);
    harness.flush('n2');
    expect(harness.node('n2').snapshots.size).toBe(1);
    expect(harness.node('n2').records).toHaveLength(3);
  });

  test('entries after a snapshot stay on disk', () => {
    const harness = following([2, 2, 2], 3);
    harness.step('n2', { type: 'takeSnapshot' });
    expect(writing(harness, 'n2')).toEqual(['identity', 'hardState', 'snapshot']);
  });

  test.each([
    [4, false],
    [3, true],
  ])(
    'a received snapshot at index %i that conflicts with four stored entries truncates the rest: %s',
    (index, truncates) => {
      const harness = following([2, 2, 2]);
      inject(harness, 'n3', 'n2', snapshotAt(3, index, 3));
      expect(writing(harness, 'n2').includes('truncate')).toBe(truncates);
      harness.flush('n2');
      expect(readDisk(harness.node('n2').records)).toMatchObject({ lastIndex: index, lastTerm: 3 });
    },
  );

  test.each([
    [2, 'n1 n2', 5],
    [3, 'n1 n2 n3', 3],
  ])('after a received one of term %i, the configuration is %s and the log ends at %i', (term, voters, lastIndex) => {
    const harness = following();
    const entries = [configurationEntry(3, 2, 'n2 n3'), entry(4, 2), configurationEntry(5, 2, 'n1 n2')];
    exchange(harness, 'n1', 'n2', append(2, 2, 2, [], { entries }));
    const sent = exchange(harness, 'n1', 'n2', snapshotAt(term, 3, term));
    const { configuration, configurations, log } = harness.state('n2');
    expect([configuration.voters.map(({ id }) => id).join(' '), log.lastIndex]).toEqual([voters, lastIndex]);
    expect(configurations.map(({ index }) => index)).not.toContain(3);
    expect([harness.state('n2').matchedIndex, sent.length > 0, writing(harness, 'n2')]).toEqual([lastIndex, true, []]);
  });

  test('a state machine that is at the snapshot does not install it again at a restart', () => {
    const { records, snapshots } = compacted().node('n2');
    const installs = (appliedIndex: number) => {
      const recovery = {
        id: 'n2',
        boot: 2,
        appliedIndex,
        nextPosition: 99,
        snapshots: [...snapshots.keys()],
        damage: null,
      };
      return THIS.recover({ bootstrap: null }, recovery, records, 0).outputs.some(({ type }) => type === 'install');
    };
    expect([3, 4].map(installs)).toEqual([true, false]);
  });

  test('compaction after a truncation frees no record that holds a later entry', () => {
    const harness = following([2, 2, 2]);
    exchange(harness, 'n3', 'n2', append(3, 3, 2, [3], { commitIndex: 2 }));
    harness.step('n2', { type: 'takeSnapshot' });
    harness.flush('n2');
    harness.restart('n2');
    expect(termsOf(harness, 'n2')).toEqual([2, 3]);
  });

  test('a partial one is removed once its entries are committed', () => {
    const harness = following();
    inject(harness, 'n1', 'n2', snapshotAt(2, 4, 2, { isLast: false, bytes: Uint8Array.of(1) }));
    commit(harness, 3);
    expect(harness.node('n2').snapshots.size).toBe(1);
    commit(harness, 4);
    expect(harness.node('n2').snapshots.size).toBe(0);
  });

  test('one whose entries were committed while it was written is removed', () => {
    const harness = following();
    harness.slow.add('n2');
    inject(harness, 'n1', 'n2', append(2, 2, 2, [2]));
    inject(harness, 'n1', 'n2', snapshotAt(2, 3, 2));
    inject(harness, 'n1', 'n2', {
      type: 'readIndexResult',
      term: 2,
      incarnation: 1,
      asker: 1,
      boot: 1,
      number: 1,
      index: 3,
    });
    harness.node('n2').finishSnapshots();
    expect([harness.state('n2').snapshot, harness.node('n2').snapshots.size]).toEqual([null, 0]);
  });

  test('a chunk that is written after its leader was deposed is not acknowledged', () => {
    const harness = following();
    harness.slow.add('n2');
    inject(harness, 'n1', 'n2', snapshotAt(2, 4, 2, { isLast: false, bytes: Uint8Array.of(1) }));
    inject(harness, 'n3', 'n2', vote(3, false));
    harness.node('n2').finishSnapshots();
    expect(harness.mail).toEqual([]);
  });

  test('one is not reported as unnecessary before its entries are durable', () => {
    const harness = following();
    inject(harness, 'n1', 'n2', append(2, 2, 2, [2], { commitIndex: 3 }));
    expect(inject(harness, 'n1', 'n2', snapshotAt(2, 3, 2))).toEqual([]);
  });

  test('until a received one is durable, nothing is applied, counted as backlog or snapshotted', () => {
    const harness = following([2], 2);
    exchange(harness, 'n1', 'n2', append(2, 2, 2, [2, 2]));
    expect(harness.core('n2').applyBacklog()).toBeNull();
    inject(harness, 'n1', 'n2', snapshotAt(2, 3, 2));
    inject(harness, 'n1', 'n2', append(2, 4, 2, [], { commitIndex: 4 }));
    expect(harness.step('n2', { type: 'takeSnapshot' })).toEqual([]);
    expect([harness.applied('n2'), harness.core('n2').applyBacklog()]).toEqual([['2.2'], null]);
    harness.flush('n2');
    expect(harness.applied('n2')).toEqual(['state', '4.2']);
  });

  test('of two received ones, only the later is installed', () => {
    const harness = following();
    for (const index of [4, 6]) inject(harness, 'n1', 'n2', snapshotAt(2, index, 2));
    harness.flush('n2', 1);
    expect(taken(harness)).toEqual([]);
    expect(flushed(harness, 'n2')).toMatchObject([{ index: 6, offset: null, round: 1 }, { result: { matchIndex: 6 } }]);
  });
});

describe('a full disk', () => {
  test('after an essential write is rejected, nothing is written until the retry', () => {
    const harness = following();
    inject(harness, 'n3', 'n2', append(3, 2, 2, []));
    harness.refuse('n2');
    expect(writing(harness, 'n2')).toEqual([]);
    harness.wake('n2');
    expect([harness.now, writing(harness, 'n2'), harness.state('n2').isDiskFull]).toEqual([1020, ['hardState'], false]);
  });

  test('counts as full until entries are written, whatever essential writes succeed', () => {
    const harness = following();
    inject(harness, 'n1', 'n2', append(2, 2, 2, [2]));
    harness.refuse('n2');
    exchange(harness, 'n3', 'n2', append(3, 3, 2, []));
    harness.wake('n2');
    expect(harness.state('n2').isDiskFull).toBe(true);
    harness.flush('n2');
    expect(harness.state('n2').isDiskFull).toBe(false);
  });
});

describe('cluster UIDs', () => {
  const roundOf = (uid: number) => ({ round: roundBefore(uid) + 1 });
  const first = (harness: Harness) => harness.state('n2').log.at(1);
  const refusals = (harness: Harness) => eventsOf(harness, 'n2', 'otherCluster').length;

  /** n2 has the entry that assigns UID 7 at index 2, and one more entry, both of term 2. */
  function numbered(commitIndex: number, options = {}): Harness {
    const harness = new Harness(3, options);
    const entries = [first(harness), uidEntry(2, 2, 7), { ...entry(3, 2), timeMs: 7 }];
    exchange(harness, 'n1', 'n2', append(2, 0, 0, [], { entries, commitIndex, ...roundOf(7) }));
    harness.flush('n2');
    return harness;
  }

  test('are read from snapshot names and round numbers only within their range', () => {
    expect([MAX_CLUSTER_UID, MAX_CLUSTER_UID + 1].map((uid) => uidInName(`s-c${uid}`))).toEqual([MAX_CLUSTER_UID, 0]);
    expect([roundBefore(1), roundBefore(2) - 1, 2 ** 32 - 1].map(isOutOfRounds)).toEqual([false, true, false]);
  });

  test('an unsettled UID protects the leader of the current term, but yields to a later term', () => {
    const harness = numbered(0);
    inject(harness, 'n3', 'n2', append(2, 0, 0, [], roundOf(8)));
    expect([refusals(harness), harness.state('n2').leader]).toEqual([1, 'n1']);
    inject(harness, 'n3', 'n2', append(3, 0, 0, [], roundOf(8)));
    expect([harness.state('n2').leader, termsOf(harness, 'n2')]).toEqual(['n3', [1]]);
  });

  test('a leader with a UID rejects a leader of the same term with another one', () => {
    const harness = new Harness(3, { initialClusterUid: 7 });
    harness.wake('n1');
    while (harness.state('n1').role !== 'leader') {
      harness.deliver();
      for (const id of ['n2', 'n1']) if (harness.state('n1').role !== 'leader') harness.flush(id);
    }
    inject(harness, 'n2', 'n1', append(2, 0, 0, [], roundOf(8)));
    expect([harness.state('n1').role, eventsOf(harness, 'n1', 'otherCluster').length]).toEqual(['leader', 1]);
  });

  test('each foreign leader and UID is reported once in a row, for every kind of leader message', () => {
    const harness = numbered(2);
    for (let repeat = 0; repeat < 2; repeat++) inject(harness, 'n3', 'n2', append(5, 0, 0, [], roundOf(8)));
    inject(harness, 'n3', 'n2', snapshotAt(5, 9, 5, roundOf(9)));
    inject(harness, 'n4', 'n2', { type: 'timeoutNow', term: 5, incarnation: 1, ...roundOf(9) });
    const reported = harness
      .events('n2')
      .flatMap((each) => (each.type === 'otherCluster' ? [`${each.id} ${each.clusterNumber}`] : []));
    expect([reported, harness.state('n2').term]).toEqual([['n3 8', 'n3 9', 'n4 9'], 2]);
  });

  test.each([
    ['denies a committed entry in the current term', append(2, 2, 1, []), 1],
    ['denies a committed entry among its entries', append(3, 1, 1, [3]), 1],
    ['has an earlier term, and may only have been deposed', append(1, 2, 1, []), 0],
    ['denies only uncommitted entries', append(3, 3, 3, []), 0],
    ['agrees with the committed entries', append(3, 1, 1, [2]), 0],
    ['sends a snapshot', snapshotAt(3, 9, 3), 0],
  ])('a leader without a UID that %s', (_what, message, count) => {
    const harness = numbered(2);
    inject(harness, 'n3', 'n2', message);
    expect(refusals(harness)).toBe(count);
  });

  test('a leader without a UID is compared with the last compacted entry, but not with earlier ones', () => {
    const harness = numbered(3, { keepBytes: 0 });
    harness.step('n2', { type: 'takeSnapshot' });
    inject(harness, 'n3', 'n2', append(3, 1, 1, [2]));
    expect(refusals(harness)).toBe(0);
    inject(harness, 'n3', 'n2', append(3, 3, 3, []));
    expect(refusals(harness)).toBe(1);
  });

  test('a leader without a UID does not make a follower drop the entry that assigns one', () => {
    const harness = numbered(0);
    inject(harness, 'n3', 'n2', append(3, 3, 2, []));
    expect(termsOf(harness, 'n2')).toEqual([1, 2, 2]);
  });

  test('a node that has lost the UID adopts the leader’s only once an entry of that term is committed', () => {
    const harness = following([2], 2);
    inject(harness, 'n3', 'n2', append(3, 2, 2, [3], { commitIndex: 2, ...roundOf(7) }));
    expect(harness.state('n2').settledUid).toBe(0);
    inject(harness, 'n3', 'n2', append(3, 3, 3, [], { commitIndex: 3, ...roundOf(7) }));
    expect(harness.state('n2').settledUid).toBe(7);
  });

  test('a settled UID is written once, and survives restarts and snapshots', () => {
    const harness = numbered(0, { keepBytes: 0 });
    inject(harness, 'n1', 'n2', append(2, 3, 2, [], { commitIndex: 2, ...roundOf(7) }));
    expect(writing(harness, 'n2')).toEqual(['identity', 'identity']);
    harness.flush('n2');
    harness.restart('n2');
    expect([harness.state('n2').settledUid, writing(harness, 'n2')]).toEqual([7, []]);
    const entries = [{ ...entry(4, 2), timeMs: 7 }];
    inject(harness, 'n1', 'n2', append(2, 3, 2, [], { entries, commitIndex: 3, ...roundOf(7) }));
    harness.step('n2', { type: 'takeSnapshot' });
    expect(writing(harness, 'n2')).toEqual(['entries', 'identity', 'hardState', 'snapshot']);
  });

  test('a received snapshot carries the UID, so no marker is written for it', () => {
    const harness = following();
    inject(harness, 'n1', 'n2', snapshotAt(2, 5, 2, roundOf(7), 'theirs-c7'));
    expect([harness.state('n2').settledUid, writing(harness, 'n2')]).toEqual([
      7,
      ['identity', 'hardState', 'snapshot'],
    ]);
  });

  test('the first entry is compared by content, and committed only together with the second', () => {
    const harness = new Harness();
    const send = (message: RaftMessage) => matchesIn(exchange(harness, 'n1', 'n2', message));
    expect(send(append(2, 1, 1, [], roundOf(7)))).toEqual(['appendEntriesResult']);
    for (const [term, voters] of [
      [2, 'n1 n2 n3'],
      [3, 'n1 n2 n4'],
      [4, 'n1 n2'],
    ] as const) {
      const entries = [configurationEntry(1, 1, voters)];
      send(append(term, 0, 0, [], { entries, commitIndex: 1, ...roundOf(7) }));
      expect([first(harness), harness.state('n2').commitIndex]).toEqual([entries[0], 0]);
    }
    expect(send(append(4, 1, 1, [], roundOf(7)))).toEqual([1]);
  });

  test('the time of the entry that assigns the UID is the drawn number in a new cluster', () => {
    const harness = new Harness(3, { initialClusterUid: 70_000 });
    harness.elect('n1');
    expect(harness.state('n2').settledUid).toBe(70_000);
  });

  test('a snapshot taken before the entry that assigns the UID does not carry it', () => {
    const harness = following([2], 2);
    exchange(harness, 'n1', 'n2', append(2, 2, 2, [], { entries: [uidEntry(3, 2, 7)] }));
    harness.step('n2', { type: 'takeSnapshot' });
    expect(uidInName(harness.state('n2').snapshot!.name)).toBe(0);
  });

  test('a follower reports its settled UID with its size limit', () => {
    const harness = numbered(2, { entryBytes: 1000 });
    expect(harness.mail[0]?.message).toMatchObject({ result: { matched: true } });
    const [report] = inject(harness, 'n1', 'n2', append(2, 3, 2, [], roundOf(7)));
    expect(report).toMatchObject({ result: { conflictTerm: 7, conflictIndex: 1 } });
  });

  test('an identical first entry is kept with the entries after it', () => {
    const harness = numbered(0);
    inject(harness, 'n3', 'n2', append(3, 0, 0, [], { entries: [first(harness)], ...roundOf(7) }));
    expect(termsOf(harness, 'n2')).toEqual([1, 2, 2]);
  });

  test('a committed first entry needs no comparison, and without UIDs it is committed alone', () => {
    expect(matchesIn(exchange(numbered(2), 'n3', 'n2', append(3, 1, 1, [], roundOf(7))))).toEqual([2]);
    expect(following([], 1).state('n2').commitIndex).toBe(1);
  });
});

describe('repair after corruption', () => {
  const point = (term: number, index: number): RaftMessage => ({
    type: 'doubtResult',
    term,
    incarnation: 1,
    asker: 1,
    boot: 2,
    index,
  });
  const isRepaired = (harness: Harness) => harness.state('n2').recovery === null;

  /** n2 has kept the entries up to index 2, and follows n1. */
  function damaged(options = {}): Harness {
    const harness = following([2], 0, options);
    exchange(harness, 'n1', 'n2', append(2, 2, 2, [2]));
    harness.damage('n2', 3);
    exchange(harness, 'n1', 'n2', append(2, 2, 2, []));
    return harness;
  }

  test('ends when the repair point is committed and durable, and the node then acknowledges and has voted', () => {
    const harness = damaged();
    inject(harness, 'n1', 'n2', point(2, 3));
    inject(harness, 'n1', 'n2', append(2, 2, 2, [2], { commitIndex: 3 }));
    expect(isRepaired(harness)).toBe(false);
    expect(flushed(harness, 'n2').map(({ type }) => type)).toEqual(['inDoubt', 'appendEntriesResult']);
    expect(harness.state('n2')).toMatchObject({ recovery: null, votedFor: 'n1' });
  });

  test('keeps a vote that survived', () => {
    const harness = new Harness();
    harness.startWith('n2', { type: 'hardState', term: 2, votedFor: 'n3' });
    exchange(harness, 'n1', 'n2', append(2, 1, 1, [2]));
    harness.damage('n2', 2);
    exchange(harness, 'n1', 'n2', append(2, 1, 1, [2], { commitIndex: 2 }));
    inject(harness, 'n1', 'n2', { ...point(2, 2), boot: 3 } as RaftMessage);
    expect(harness.state('n2')).toMatchObject({ recovery: null, votedFor: 'n3' });
  });

  test('takes each new repair point from the current leader, even one at the same index', () => {
    const harness = damaged();
    inject(harness, 'n3', 'n2', point(2, 9));
    for (const index of [3, 3, 4]) inject(harness, 'n1', 'n2', point(2, index));
    exchange(harness, 'n3', 'n2', append(3, 2, 2, [3, 3], { commitIndex: 4 }));
    inject(harness, 'n3', 'n2', point(3, 4));
    expect(eventsOf(harness, 'n2', 'damage')).toEqual(['damaged', 'repairing', 'repairing', 'repairing', 'repaired']);
  });

  test('does not end if the entry at the repair point has another term', () => {
    const harness = damaged();
    exchange(harness, 'n3', 'n2', append(3, 2, 2, [], { commitIndex: 2 }));
    inject(harness, 'n3', 'n2', point(3, 2));
    expect(isRepaired(harness)).toBe(false);
  });

  test.each([
    [3, true],
    [2, false],
  ])('in term 3, a durable snapshot of term %i beyond the repair point ends it: %s', (lastTerm, repaired) => {
    const harness = damaged();
    exchange(harness, 'n3', 'n2', append(3, 2, 2, []));
    inject(harness, 'n3', 'n2', point(3, 4));
    expect(exchange(harness, 'n3', 'n2', snapshotAt(3, 6, lastTerm))[0]).toMatchObject({ offset: null, round: 0 });
    expect(isRepaired(harness)).toBe(repaired);
  });

  test('continues after a restart even if compaction has freed its first record, and a restart does not resume it once it has ended', () => {
    const harness = damaged();
    exchange(harness, 'n1', 'n2', append(2, 2, 2, [2], { commitIndex: 3 }));
    harness.step('n2', { type: 'takeSnapshot' });
    harness.flush('n2');
    expect(readDisk(harness.node('n2').records).doubtIndex).toBe(2);
    inject(harness, 'n1', 'n2', point(2, 3));
    harness.flush('n2');
    expect(readDisk(harness.node('n2').records).doubtIndex).toBeNull();
  });

  test('rejects a mismatch without acknowledging the round', () => {
    expect(inject(damaged(), 'n1', 'n2', append(2, 9, 2, []))).toMatchObject([
      { type: 'inDoubt', result: { matched: false } },
    ]);
  });

  test('continues after a snapshot and a restart', () => {
    const harness = damaged();
    exchange(harness, 'n1', 'n2', snapshotAt(2, 6, 2));
    harness.restart('n2');
    expect([isRepaired(harness), harness.state('n2').commitIndex]).toEqual([false, 6]);
  });

  test('keeps a snapshot that precedes the corruption', () => {
    const harness = compacted();
    exchange(harness, 'n1', 'n2', append(2, 4, 2, [2]));
    harness.damage('n2', 5);
    expect(harness.state('n2').snapshot?.index).toBe(4);
  });

  test('rewrites a single surviving entry, and no empty record', () => {
    const harness = following();
    harness.damage('n2', 2);
    expect(writing(harness, 'n2')).toEqual(['identity', 'hardState', 'doubt', 'entries']);
    harness.damage('n3', 1);
    expect(writing(harness, 'n3')).toEqual(['identity', 'hardState', 'doubt']);
  });

  test('a recovering node serves no reads and reports no size limit', () => {
    const harness = damaged({ entryBytes: 1000 });
    expect(harness.outcome('n2', harness.read('n2'))).toBe('not-leader');
    expect(sentBy(harness.node('n2').outputs).at(-1)).toMatchObject({ type: 'inDoubt' });
    harness.now += 200;
    expect(inject(harness, 'n1', 'n2', append(2, 2, 2, [])).map(({ type }) => type)).toEqual(['inDoubt']);
  });
});

test('a follower reports its entry size limit every ten heartbeats', () => {
  const harness = following([2], 0, { entryBytes: 1000 });
  const countAt = (now: number) => {
    harness.now = now;
    return inject(harness, 'n1', 'n2', append(2, 2, 2, [])).length;
  };
  expect([1000, 1199, 1200].map(countAt)).toEqual([2, 1, 2]);
});

test('a configuration is reported as committed once, when the commit index reaches it', () => {
  const harness = following([2], 2);
  harness.events('n2').length = 0;
  const entries = [entry(3, 2), configurationEntry(4, 2, 'n1 n2'), entry(5, 2), configurationEntry(6, 2, 'n2')];
  const committedAt = (commitIndex: number) => {
    exchange(harness, 'n1', 'n2', append(2, 2, 2, [], { entries, commitIndex }));
    const count = eventsOf(harness, 'n2', 'configuration').filter((what) => what === 'committed').length;
    return `${count}: ${harness.node('n2').peers.map(({ id }) => id)}`;
  };
  expect([3, 4, 5, 6].map(committedAt)).toEqual(['0: n1,n3', '1: n1', '1: n1', '2: ']);
});

test('truncation rolls back the configurations and versions from its index on, and no earlier ones', () => {
  const harness = following();
  const entries = [
    configurationEntry(3, 2, 'n1 n2 n3 n4'),
    uidEntry(4, 2, 7),
    { ...configurationEntry(5, 2, 'n2 n3'), timeMs: 7 },
  ];
  exchange(harness, 'n1', 'n2', append(2, 2, 2, [], { entries }));
  const afterTruncating = (index: number, i: number) => {
    harness.events('n2').length = 0;
    inject(harness, 'n3', 'n2', append(3 + i, index - 1, 2, [], { entries: [{ ...entry(index, 3 + i), timeMs: 7 }] }));
    const { configuration, version } = harness.state('n2');
    return [
      configuration.voters.length,
      version.clusterNumber,
      ...eventsOf(harness, 'n2', 'configuration'),
      ...eventsOf(harness, 'n2', 'version'),
    ];
  };
  expect([5, 4, 3].map(afterTruncating)).toEqual([
    [4, 7, 'fallen'],
    [4, 0],
    [3, 0, 'fallen'],
  ]);
});

test('readDisk reports the latest configuration, and can be passed to map', () => {
  const harness = following();
  exchange(harness, 'n1', 'n2', append(2, 2, 2, [], { entries: [configurationEntry(3, 2, 'n2'), entry(4, 2)] }));
  const { records } = harness.node('n2');
  expect([records].map(readDisk as (each: typeof records) => unknown)).toMatchObject([{ configurationIndex: 3 }]);
});
