/** The in-memory log of votes. Each vote here counts as 33 bytes. */
import { expect, test } from 'vitest';
import { SlotLog } from '../../src/multi/replication/slot-log.ts';
import { ballotOf, voteOf } from './scripted.ts';

const BALLOT = ballotOf(1, 'n1');

function logOf(...slots: number[]): SlotLog {
  const log = new SlotLog();
  for (const index of slots) log.put(voteOf(index, BALLOT, 'x', index));
  return log;
}

const indexesOf = (votes: readonly { readonly index: number }[]): number[] => votes.map(({ index }) => index);

test('a gap has no vote, no size and is never durable', () => {
  const log = logOf(1, 3);
  expect([indexesOf(log.slice(1, 3)), log.bytesBetween(0, 3)]).toEqual([[1, 3], 66]);
  expect([1, 2, 3].map((id) => indexesOf(log.takeUnasked(id, 1_000)))).toEqual([[1], [3], []]);
  expect([1, 2, 3, 4].map((index) => log.isDurable(index, 2))).toEqual([true, false, true, false]);
  expect(log.isDurable(3, 1)).toBe(false);
});

test('a record has consecutive votes of one ballot, up to the size limit but at least one', () => {
  const log = logOf(4, 3, 2, 1);
  log.put(voteOf(5, ballotOf(2, 'n2'), 'x'));
  expect([1, 66, 1_000, 1_000].map((bytes) => indexesOf(log.takeUnasked(1, bytes)))).toEqual([[1], [2, 3], [4], [5]]);
  expect(log.unaskedFrom).toBe(Number.POSITIVE_INFINITY);
});

test('the votes of a rejected write and of later writes are written again', () => {
  const log = logOf(1, 2, 3);
  for (const id of [1, 2, 3]) log.takeUnasked(id, 1);
  log.refuse(2);
  expect(indexesOf(log.takeUnasked(4, 1_000))).toEqual([2, 3]);
});

test('a recovered vote is durable, and needs no write', () => {
  const log = new SlotLog();
  log.put(voteOf(1, BALLOT, 'x'), 0);
  expect([log.isDurable(1, 0), log.unaskedFrom]).toEqual([true, Number.POSITIVE_INFINITY]);
});

test('sizes follow a replaced vote, and survive compaction', () => {
  const log = logOf(1, 2, 3);
  expect(log.bytesBetween(0, 3)).toBe(99);
  log.put(voteOf(2, BALLOT, 'xyz', 9));
  expect(log.bytesBetween(0, 3)).toBe(101);
  log.trimTo(2);
  log.trimTo(1);
  expect([log.base, log.bytesBetween(2, 3), log.lastIndex]).toEqual([{ index: 2, timeMs: 9 }, 33, 3]);
});

test('a batch ends at the byte limit, the slot limit or the end of the log', () => {
  const log = logOf(1, 2, 3, 4);
  expect([1, 65, 66, 131, 132].map((bytes) => log.batchEnd(1, bytes, 10))).toEqual([1, 1, 2, 3, 4]);
  expect(log.batchEnd(2, 1_000, 2)).toBe(3);
});

test('keepFrom retains as many of the latest slots as fit', () => {
  const log = logOf(1, 2, 3, 4);
  expect([0, 32, 33, 66, 1_000].map((bytes) => log.keepFrom(4, bytes))).toEqual([4, 4, 3, 2, 0]);
});

test('the log shows a write ID only for votes that are not durable', () => {
  const log = logOf(1, 2);
  for (const id of [1, 2]) log.takeUnasked(id, 1);
  expect([...log.shown(1)].map(([, write]) => write)).toEqual([0, 2]);
});
