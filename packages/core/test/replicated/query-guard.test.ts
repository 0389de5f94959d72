import { describe, expect, test } from 'vitest';
import { draftOf } from '../../src/replicated/transactions/draft.js';
import { QueryGuard } from '../../src/replicated/transactions/query-guard.js';
import { bytesOf, runnerOf } from './runner.js';

const records = (length: number) => Array.from({ length }, (_, n) => ({ n }));

/** A state whose bytes count as this many opened objects, which saves the time of a real scan. */
const bytesFor = (objects: number) => new Uint8Array(256 * objects);

/** Returns a function that runs a step as one query, which is trusted by then. */
function trustedOn(state, scannedObjects = 100_000) {
  const guard = new QueryGuard();
  const scanned = { bytes: bytesFor(scannedObjects) };
  for (let sum = 0; sum < 100_000; sum += scannedObjects) guard.run('query', scanned, (view) => view.bytes.length);
  return <T>(step: (view) => T) => guard.run('query', state, step);
}

describe('a query', () => {
  const isGuarded = (view) => view.bytes.length >= 0 && draftOf(view.record) !== undefined;

  test.each([
    ['is trusted once its scans have opened 100,000 objects', 'query', 49_997, [true, true, false, false]],
    ['stays in a transaction if each call opens few objects', 'query', 9_996, Array(12).fill(true)],
    ['stays in a transaction if its text has a write', '(s) => s.list.sort()', 50_000, [true, true, true]],
    ['stays in a transaction if it calls a function', '(s) => tidy(s.list)', 50_000, [true, true, true]],
    ['stays in a transaction if it cannot be identified', null, 50_000, [true, true, true]],
  ])('%s', (_, query, objects, expected) => {
    const [guard, state] = [new QueryGuard(), { bytes: bytesFor(objects), record: {} }];
    expect(expected.map(() => guard.run(query, state, isGuarded))).toEqual(expected);
  });

  test.each([
    ['a record', (view) => (view.record.a = 1)],
    ['a date', (view) => view.date.setTime(1)],
    ['bytes', (view) => view.small[0]++],
  ])('is never trusted after it has changed %s', (_, change) => {
    const guard = new QueryGuard();
    const state = { bytes: bytesFor(100_000), record: {}, date: new Date(0), small: new Uint8Array(1) };
    guard.run('query', state, change);
    expect([1, 2, 3].map(() => guard.run('query', state, isGuarded))).toEqual([true, true, true]);
    expect([state.record, state.date, state.small]).toEqual([{}, new Date(0), new Uint8Array(1)]);
  });

  test('that is a callback is recognized by its text, unless it is bound', () => {
    const runner = runnerOf({ bytes: bytesFor(100_000), record: {} });
    const stored = runner.state.record;
    const callback = () => (view) => view.bytes.length >= 0 && view.record !== stored;
    expect([1, 2].map(() => runner.read(callback()))).toEqual([true, false]);
    expect([1, 2].map(() => runner.read(callback().bind(null)))).toEqual([true, true]);
  });

  test('changes nothing through a function that first writes after many large scans', () => {
    const runner = runnerOf({ bytes: bytesFor(100_000), books: [{ queue: [2, 1] }] });
    const next = (book, isSorted) => (isSorted ? book.queue.sort() : book.queue)[0];
    const read = (isSorted) => runner.read(({ bytes, books }) => bytes.length && next(books[0], isSorted));
    expect([false, false, false, true, false].map(read)).toEqual([2, 2, 2, 1, 2]);
  });
});

describe('a trusted query', () => {
  const initial = () => {
    const list = records(3);
    return {
      list,
      long: Array(170_000).fill(list[0]),
      map: new Map(list.entries()),
      set: new Set(list),
      best: list[1],
    };
  };

  test('reads the records themselves, so they are equal on every path', () => {
    const state = initial();
    const seen = trustedOn(
      state,
      10_000,
    )(({ list, long, map, set, best }) => [
      [list[1], map.get(1), [...map.values()][1], [...set][1], best].every((each) => each === state.best),
      [[...long][5], long[5], long.find(({ n }) => n === 0)].every((each) => each === state.long[5]),
      [set.has(best), map.size, list.indexOf(best)],
    ]);
    expect(seen).toEqual([true, true, [true, 3, 1]]);
  });

  test.each([
    ['sorts an array', (state) => state.list.sort((a, b) => b.n - a.n)[0].n + state.list[0].n],
    ['shortens an array that is too long to copy', (state) => state.long.pop().n + state.long.length],
    ['deletes from a Map', (state) => [state.map.delete(1), state.map.size]],
    ['adds to a Set', (state) => state.set.add(1).size],
    ['assigns a field', (state) => [(state.cache = 1), state.cache]],
    [
      'catches the error of its write',
      (state) => {
        try {
          return state.map.delete(0);
        } catch {
          return 'caught';
        }
      },
    ],
  ])('works and changes nothing if it %s', (_, step) => {
    const runner = runnerOf(initial());
    const before = bytesOf(runner);
    expect(trustedOn(runner.state, 10_000)(step)).toEqual(step(initial()));
    expect(bytesOf(runner) === before).toBe(true);
  });

  test('changes nothing in a state that is itself a collection, and loses the trust', () => {
    const state = new Map(records(2).entries());
    const run = trustedOn(state);
    expect(run((view) => [draftOf(view.get(0)) !== undefined, view.size])).toEqual([false, 2]);
    expect(run((view) => view.delete(0))).toBe(true);
    expect(run((view) => [draftOf(view.get(0)) !== undefined, view.size])).toEqual([true, 2]);
  });

  test('runs once if it throws', () => {
    let runs = 0;
    expect(() => trustedOn({})((view) => [runs++, view.missing.length])).toThrow(TypeError);
    expect(runs).toBe(1);
  });
});
