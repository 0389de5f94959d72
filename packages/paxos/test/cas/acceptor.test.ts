/** The rules of the CASPaxos acceptor and its disk. n1 receives hand-written parts. */
import { expect, test } from 'vitest';
import { type CasOptions, readRegisterDisk } from '../../src/index.ts';
import { Harness } from './harness.ts';
import { accept, ballotOf, flushed, pendingWrites, prepare, receive, voteOf } from './scripted.ts';

const [B3, B4, B5, B7] = [ballotOf(3), ballotOf(4), ballotOf(5), ballotOf(7)];

/** Has n1 accept a tombstone for this key, and collect it. */
function collect(harness: Harness, round: number, key: string): void {
  receive(harness, 'n2', accept(ballotOf(round), null, key));
  harness.flush('n1');
  receive(harness, 'n2', { type: 'forget', key, ballot: ballotOf(round) });
}

/** Returns a cluster in which n1 has a durable vote in round 3. */
function voted(options: CasOptions = {}): Harness {
  const harness = new Harness(options);
  receive(harness, 'n2', accept(B3));
  harness.flush('n1');
  return harness;
}

test('a vote is one record and one response, although it also promises the next ballot', () => {
  const harness = new Harness();
  expect(receive(harness, 'n2', accept(B3))).toEqual([]);
  expect(pendingWrites(harness)).toEqual([['vote']]);
  expect(flushed(harness)).toEqual([{ type: 'accepted', key: 'a', ballot: B3 }]);
  expect(receive(harness, 'n3', prepare(ballotOf(3, 'n3')))).toMatchObject([{ type: 'refused', promised: B4 }]);
});

test('a later promise reports the vote, without writing or acknowledging it again', () => {
  const harness = voted();
  receive(harness, 'n2', prepare(B5));
  expect(pendingWrites(harness)).toEqual([['promise']]);
  expect(flushed(harness)).toEqual([{ type: 'promise', key: 'a', ballot: B5, vote: voteOf(B3), floor: null }]);
});

test.each([
  ['prepare', prepare(B5), 'promise'],
  ['accept', accept(B5), 'accepted'],
])('a repeated %s needs no write, and is answered only once the first is durable', (_, part, type) => {
  const harness = voted();
  receive(harness, 'n2', part);
  expect(receive(harness, 'n2', part)).toEqual([]);
  expect(pendingWrites(harness)).toHaveLength(1);
  harness.flush('n1');
  expect(receive(harness, 'n2', part).at(-1)).toMatchObject({ type, ballot: B5 });
  expect(pendingWrites(harness)).toEqual([]);
});

test('a ballot that differs from the next one only in its boot is promised separately', () => {
  const harness = voted();
  receive(harness, 'n2', prepare({ ...B4, boot: 2 }));
  expect(flushed(harness)).toMatchObject([{ type: 'promise' }]);
});

test('two changes to a key in one step are written once', () => {
  const harness = new Harness({ batchBytes: 1 });
  receive(harness, 'n2', prepare(B3), prepare(B5));
  expect(pendingWrites(harness)).toEqual([['promise']]);
});

test('a flush releases only the responses of its own writes', () => {
  const harness = new Harness();
  for (const key of ['a', 'b', 'c']) receive(harness, 'n2', prepare(B3, key));
  for (const key of ['a', 'b', 'c']) expect(flushed(harness, 1)).toMatchObject([{ key }]);
});

test.each([
  [1, [1, 1, 1]],
  [86, [2, 1]],
  [128, [2, 1]],
  [129, [3]],
])('with batchBytes %i, three promises or removals of 43 bytes are written in batches of %j', (batchBytes, sizes) => {
  const harness = new Harness({ batchBytes });
  const keys = ['a', 'b', 'c'];
  receive(harness, 'n2', ...keys.map((key) => prepare(B3, key)));
  expect(pendingWrites(harness).map(({ length }) => length)).toEqual(sizes);
  harness.flush('n1');
  expect(harness.take().map(({ message }) => message.parts.length)).toEqual(sizes);
  receive(harness, 'n2', ...keys.map((key) => accept(B3, null, key)));
  harness.flush('n1');
  receive(harness, 'n2', ...keys.map((key) => ({ type: 'forget', key, ballot: B3 }) as const));
  expect(pendingWrites(harness).map(({ length }) => length)).toEqual(sizes);
});

test('the size of a value counts toward batchBytes', () => {
  const harness = new Harness({ batchBytes: 300 });
  receive(harness, 'n2', accept(B3, 'x'.repeat(100), 'a'), accept(B3, 'x'.repeat(100), 'b'));
  expect(pendingWrites(harness)).toEqual([['vote'], ['vote']]);
});

test('a full disk rolls a key back to its last accepted write, and keeps the writes before it', () => {
  const harness = voted();
  receive(harness, 'n2', prepare(B7, 'b'), prepare(B5));
  receive(harness, 'n2', accept(B7), accept(B7, 'x', 'c'));
  const [, rejected] = harness.node('n1').writing;
  const core = harness.core('n1').clone();
  core.step({ type: 'refused', id: rejected!.id }, 0);
  expect([...core.state.slots.values()].map(({ key, saved }) => [key, saved])).toEqual([
    ['a', { promised: B5, vote: voteOf(B3) }],
    ['b', { promised: B7, vote: null }],
  ]);
  expect(core.state.inFlight).toHaveLength(1);
  expect(core.state.writeRetryAtMs).toBeNull();
});

test('after a full disk, an acceptor votes again as soon as it has space', () => {
  const harness = voted();
  receive(harness, 'n2', accept(B5));
  harness.refuse('n1');
  receive(harness, 'n2', accept(B5));
  expect(pendingWrites(harness)).toEqual([['vote']]);
  expect(flushed(harness)).toMatchObject([{ type: 'accepted', ballot: B5 }]);
});

test('a node whose identity was rejected by a full disk does not vote, and writes it again after 100 ms', () => {
  const harness = new Harness();
  harness.boot('n1');
  harness.refuse('n1');
  receive(harness, 'n2', prepare(B3), accept(B3));
  expect(pendingWrites(harness)).toEqual([]);
  harness.wake('n1');
  expect([harness.now, pendingWrites(harness)]).toEqual([100, [['identity']]]);
});

test('the floor is the highest collected ballot, whatever the order of collection', () => {
  const harness = new Harness();
  for (const round of [3, 7, 5]) collect(harness, round, `key ${round}`);
  expect(receive(harness, 'n2', prepare(B7))).toMatchObject([{ type: 'refused', promised: ballotOf(8) }]);
  receive(harness, 'n2', prepare(ballotOf(8)));
  expect(flushed(harness)).toMatchObject([{ type: 'promise', vote: null, floor: ballotOf(8) }]);
});

test('a promise with a vote omits the floor', () => {
  const harness = voted();
  collect(harness, 3, 'b');
  receive(harness, 'n2', prepare(B7));
  expect(flushed(harness)).toMatchObject([{ type: 'promise', floor: null }]);
});

test('forget removes no key that is unknown, only promised, or not yet durable', () => {
  const harness = new Harness();
  receive(harness, 'n2', prepare(B3, 'promised'));
  harness.flush('n1');
  receive(harness, 'n2', accept(B3, null, 'pending'));
  for (const key of ['unknown', 'promised', 'pending']) receive(harness, 'n2', { type: 'forget', key, ballot: B3 });
  expect([...harness.state('n1').slots.keys()]).toEqual(['promised', 'pending']);
});

test('the disk summary counts values and tombstones, but not promises', () => {
  const harness = voted();
  receive(harness, 'n2', prepare(B3, 'b'), accept(B3, null, 'c'), accept(B3, 'yz', 'd'));
  harness.flush('n1');
  expect(readRegisterDisk(harness.node('n1').records)).toMatchObject({ keys: 2, valueBytes: 3, emptyKeys: 1 });
  for (const records of [null, 'text', {}]) expect(() => readRegisterDisk(records as never)).toThrow(/records.*array/);
});

const hotVote = (round: number) => accept(ballotOf(round), 'x', 'hot');
/** Promises are essential writes, so no key is rewritten along with them. */
const hotPromise = (round: number) => prepare(ballotOf(round), 'hot');

/** Has n1 change the key `hot` until it starts a compaction. Returns the number of changes. */
function changeUntilCompaction(harness: Harness, partOf = hotVote, from = 10): number {
  for (let round = from; round < from + 100; round++) {
    receive(harness, 'n2', partOf(round));
    if (harness.node('n1').writing.some(({ compactTo }) => compactTo !== undefined)) return round - from + 1;
    harness.flush('n1');
  }
  throw new Error('no compaction starts');
}

test('compaction starts above three records per key plus maxObsoleteRecords, and rewrites only idle keys', () => {
  const harness = voted({ maxObsoleteRecords: 4 });
  receive(harness, 'n2', prepare(B5));
  harness.flush('n1');
  expect(changeUntilCompaction(harness, hotPromise)).toBe(9);
  expect(pendingWrites(harness)).toEqual([['promise'], ['identity', 'vote', 'promise']]);
  expect(flushed(harness)).toMatchObject([{ key: 'hot' }]);
  expect(pendingWrites(harness)).toEqual([]);
  expect(changeUntilCompaction(harness, hotPromise, 50)).toBe(2);
  harness.flush('n1');
  harness.restart('n1');
  expect(receive(harness, 'n2', prepare(B5)).at(-1)).toMatchObject({ type: 'promise', vote: voteOf(B3) });
});

test('a large compaction continues one batch at a time without further requests', () => {
  const harness = voted({ maxObsoleteRecords: 4, batchBytes: 1 });
  for (const key of ['b', 'c']) receive(harness, 'n2', accept(B3, 'x', key));
  changeUntilCompaction(harness, hotPromise);
  harness.flush('n1', 1);
  const batches: string[][][] = [];
  for (; harness.node('n1').writing.length > 0; harness.flush('n1')) batches.push(pendingWrites(harness));
  expect(batches).toEqual(['a', 'b', 'c'].map(() => [['identity', 'vote']]));
  harness.restart('n1');
  expect([...harness.state('n1').slots.keys()]).toEqual(['a', 'b', 'c', 'hot']);
});

/** Returns a cluster in which n1 has votes for four idle keys, each in its own write. */
function withIdleKeys(): Harness {
  const harness = voted({ maxObsoleteRecords: 16 });
  for (const key of ['b', 'c', 'd']) receive(harness, 'n2', accept(B3, 'x', key));
  harness.flush('n1');
  return harness;
}

/** Has n1 vote for `hot` in these rounds, and lists the other records that it writes in each. */
function extraWrites(harness: Harness, from: number, to: number): string[] {
  const extras: string[] = [];
  for (let round = from; round <= to; round++) {
    receive(harness, 'n2', hotVote(round));
    for (const { writes, essential } of harness.node('n1').writing.slice(1)) {
      const names = writes.map((record) => ('key' in record ? record.key : record.type));
      extras.push(`${round}: ${names.join()}${essential ? ' (essential)' : ''}`);
    }
    expect(flushed(harness)).toMatchObject([{ key: 'hot' }]);
  }
  return extras;
}

const keysAfterRestart = (harness: Harness) => {
  harness.restart('n1');
  return [...harness.state('n1').slots.keys()].sort();
};

test('old keys are rewritten along with votes, so that compactions have none to rewrite', () => {
  const harness = withIdleKeys();
  const compaction = 'identity (essential)';
  expect(extraWrites(harness, 1, 24)).toEqual(['13: a', '14: b,c', '15: d', `24: ${compaction}`]);
  expect(extraWrites(harness, 25, 32)).toEqual(['25: a', '26: b,c', '27: d', `32: ${compaction}`]);
  expect(keysAfterRestart(harness)).toEqual(['a', 'b', 'c', 'd', 'hot']);
});

test('a backlog of old keys is rewritten two per vote', () => {
  const harness = withIdleKeys();
  for (let round = 1; round <= 18; round++) receive(harness, 'n2', hotPromise(round));
  harness.flush('n1');
  expect(extraWrites(harness, 19, 21)).toEqual(['19: a,b', '20: c,d']);
});

test('a compaction rewrites a key whose earlier rewrite a full disk rejected', () => {
  const harness = withIdleKeys();
  extraWrites(harness, 1, 12);
  receive(harness, 'n2', hotVote(13));
  expect(pendingWrites(harness)).toEqual([['vote'], ['vote']]);
  harness.refuse('n1');
  expect(extraWrites(harness, 14, 26)).toEqual(['15: b', '16: c,d', '26: identity,a']);
  expect(keysAfterRestart(harness)).toEqual(['a', 'b', 'c', 'd', 'hot']);
});

test('a compaction that a full disk rejected pauses for 100 ms', () => {
  const harness = voted({ maxObsoleteRecords: 1 });
  changeUntilCompaction(harness);
  harness.refuse('n1');
  receive(harness, 'n2', accept(ballotOf(90)));
  expect([pendingWrites(harness), harness.deadline('n1')]).toEqual([[['vote']], 100]);
});

test('a node reports that it abstains after corruption or on a replacement disk, and only then', () => {
  const harness = voted();
  harness.corrupt('n1', 2);
  harness.replace('n2', { incarnation: 2 });
  harness.restart('n3');
  harness.replace('n4', { incarnation: 2 });
  expect(['n1', 'n2', 'n3', 'n4'].map(harness.events)).toEqual([
    [{ type: 'abstains', reason: 'damaged' }],
    [{ type: 'abstains', reason: 'replaced' }],
    [],
    [],
  ]);
  expect(harness.state('n1').slots.size).toBe(0);
});

test('compaction rewrites an old vote even if its key has a recent promise', () => {
  const harness = voted({ maxObsoleteRecords: 4 });
  for (let round = 10; round < 18; round++) receive(harness, 'n2', hotPromise(round));
  receive(harness, 'n2', prepare(B5));
  harness.flush('n1');
  changeUntilCompaction(harness, hotPromise, 20);
  expect(pendingWrites(harness).at(-1)).toEqual(['identity', 'vote', 'promise']);
});

test('a compaction without votes is essential, even behind a vote', () => {
  const harness = new Harness({ maxObsoleteRecords: 4 });
  changeUntilCompaction(harness);
  expect(harness.node('n1').writing.map(({ essential }) => essential)).toEqual([false, true]);
});

const largeVote = (round: number, key = 'hot') => accept(ballotOf(round), 'x'.repeat(10_000), key);

test('compaction starts above three times the live data plus maxObsoleteBytes, also after a restart', () => {
  const harness = voted({ maxObsoleteBytes: 85_000 });
  expect(changeUntilCompaction(harness, largeVote)).toBe(13);
  expect(pendingWrites(harness)).toEqual([['vote'], ['identity']]);
  harness.flush('n1');
  expect(changeUntilCompaction(harness, largeVote, 50)).toBe(6);
  harness.flush('n1');
  expect(keysAfterRestart(harness)).toEqual(['a', 'hot']);
  expect(changeUntilCompaction(harness, largeVote, 100)).toBe(6);
});

test('large values cause no compaction while they are live, and one after they are deleted', () => {
  const harness = voted({ maxObsoleteBytes: 1_000 });
  receive(harness, 'n2', largeVote(3, 'large'));
  harness.flush('n1');
  expect(extraWrites(harness, 1, 20)).toEqual([]);
  collect(harness, 5, 'large');
  harness.flush('n1');
  expect(changeUntilCompaction(harness, hotVote, 30)).toBe(1);
  harness.flush('n1');
  const { liveBytes } = harness.state('n1');
  expect(keysAfterRestart(harness)).toEqual(['a', 'hot']);
  expect(harness.state('n1').liveBytes).toBe(liveBytes);
});
