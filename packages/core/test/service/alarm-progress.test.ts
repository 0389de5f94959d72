import { expect, test } from 'vitest';
import { Transaction } from '../../src/replicated/transactions/transaction.js';
import { hasProgressed, readsOf } from '../../src/service/alarm/progress.js';

const jobs = () => [1, 2, 3].map((id) => ({ id, until: 5, isDone: false }));
const byId = () => new Map(jobs().map((job) => [job.id, job]));
const first = ([item]) => item;
const rotate = (map) => {
  const [key, value] = first(map);
  map.delete(key);
  map.set(key, value);
};
function lastOf(items) {
  let last = 0;
  // biome-ignore lint/complexity/noForEach: it is the method under test.
  items.forEach((item) => void (last = item.until));
  return last;
}

/** Each row has a part of the state, the `at` that reads it, and a batch that leaves the time unchanged. */
const BACKLOGS = [
  ['an array of times', () => [5, 5, 5], (times) => times[0], (times) => times.shift()],
  ['a queue of jobs that repeat', jobs, (all) => all[0].until, (all) => all.push(all.shift())],
  ['flags', jobs, (all) => all.find((job) => !job.isDone).until, (all) => (all[0].isDone = true)],
  ['a sorted array', jobs, (all) => all.sort((a, b) => b.id - a.id)[0].until, (all) => (all[2] = { ...all[2] })],
  ['a counter', () => ({ left: 3 }), ({ left }) => (left > 0 ? 5 : undefined), (part) => part.left--],
  ['a Date', () => ({ at: new Date(9) }), ({ at }) => Math.min(5, at), ({ at }) => at.setTime(8)],
  ['the keys of an object', () => ({ a: 5, b: 5 }), (all) => Object.keys(all).length && 5, (all) => delete all.b],
  ['the presence of a key', () => ({ a: 5 }), (all) => ('a' in all ? 5 : 5), (all) => delete all.a],
  ['a dictionary', () => Object.assign(Object.create(null), { a: 1 }), ({ a }) => a && 5, (all) => all.a++],
  ['the values of a Map', byId, (map) => map.values().next().value.until, rotate],
  ['the keys of a Map', byId, (map) => first(map.keys()) && 5, rotate],
  ['the entries of a Map', byId, (map) => first(map)[1].until, rotate],
  ['forEach of a Map', byId, lastOf, rotate],
  ['one value of a Map', byId, (map) => map.get(1).isDone || 5, (map) => (map.get(1).isDone = 0)],
  ['the size of a Map', byId, (map) => map.size && 5, (map) => map.set(4, {})],
  ['a Map that shrinks', byId, (map) => map.has(1) && 5, (map) => map.delete(3)],
  ['a Set', () => new Set(jobs()), (set) => first(set).until, (set) => set.add(first(set)) && set.delete(first(set))],
] as const;

function readsIn(state: object, at: (part) => unknown) {
  const transaction = new Transaction(state);
  const reads = readsOf(transaction.load(state), ({ part }) => at(part));
  transaction.rollBack();
  return reads;
}

test.each(BACKLOGS)('with %s, a batch is progress, and a change elsewhere is not', (_, create, at, batch) => {
  const state = { part: create(), runs: 0 };
  const before = readsIn(state, at);
  state.runs++;
  expect(hasProgressed(before, readsIn(state, at))).toBe(false);
  batch(state.part);
  expect(hasProgressed(before, readsIn(state, at))).toBe(true);
});

test('items that other commands append are no progress', () => {
  const state = { part: jobs() };
  const before = readsIn(state, (all) => all[0].until);
  state.part.push(...jobs());
  expect(
    hasProgressed(
      before,
      readsIn(state, (all) => all[0].until),
    ),
  ).toBe(false);
});

test.each([
  ['an instance of a class', () => new (class Heap {})(), () => 5],
  ['a value that cannot be read through a proxy', jobs, (all) => structuredClone(all)],
])('%s counts as progress', (_, create, at) => {
  const state = { part: create() };
  expect(hasProgressed(readsIn(state, at), readsIn(state, at))).toBe(true);
});
