/** Which revisions a group of watchers reads. Too many would only be slow, so the model of resumed watches misses that. */
import { expect, test } from 'vitest';
import { missedRevisions } from '../../src/driver/watches/missed-revisions.ts';
import { bytes, del, finish, Machine, put, txn } from '../store/harness.ts';

/** Each range is a prefix, and its first revision to read. */
function revisionsOf({ store }: Machine, ranges: [prefix: string, from: number][]) {
  const positions = ranges.map(([key, from]) => ({ request: { key: bytes(key), end: bytes(`${key}~`) }, from }));
  const nextMissed = finish(missedRevisions(store, positions));
  const revisions: number[] = [];
  for (let next = nextMissed(1); next <= store.revision; next = nextMissed(next + 1)) revisions.push(next);
  return revisions;
}

function putMany(machine: Machine, prefix: string, count: number) {
  machine.run(txn(...Array.from({ length: count }, (_, i) => put(`${prefix}${i}`))));
}

test('only the puts and deletes of a range from its own start are missed', () => {
  const machine = new Machine();
  for (const request of [put('a'), put('a'), put('b'), put('a'), put('b'), del('a')]) machine.run(request);
  putMany(machine, 'other', 50);
  expect(revisionsOf(machine, [['a', 4]])).toEqual([5, 7]);
  expect(
    revisionsOf(machine, [
      ['b', 2],
      ['a', 6],
    ]),
  ).toEqual([4, 6, 7]);
});

test('the keys of unchanged leaves do not count as the cost of a search', () => {
  const machine = new Machine({ leafSize: 32 });
  putMany(machine, 'a', 100);
  putMany(machine, 'other', 50);
  putMany(machine, 'other', 40);
  expect(revisionsOf(machine, [['a', 4]])).toEqual([]);
});

test('if a search costs more than the history, all revisions from its start are missed', () => {
  const machine = new Machine();
  machine.run(put('other'));
  putMany(machine, 'a', 50);
  machine.run(put('other'));
  expect(revisionsOf(machine, [['a', 3]])).toEqual([3, 4]);
});
