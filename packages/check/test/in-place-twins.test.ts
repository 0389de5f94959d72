/** A model that changes its state in place, however late and on however large a state, agrees with a twin that copies it. */
import { below, chance, pick, seededRandom } from '@dsys/core';
import { describe, expect, test } from 'vitest';
import { ILLEGAL, linearizable, sequentiallyConsistent } from '../src/index.ts';
import { randomHistory, sequentialHistory } from './random-history.ts';

/** Ways to store a count, and to increment it in place. */
const COUNTERS = {
  'a record': { create: () => ({ n: 0 }), increment: (record) => record.n++, count: ({ n }) => n },
  'a list': { create: () => [], increment: (list) => list.push({}), count: ({ length }) => length },
  'a Set': { create: () => new Set(), increment: (set) => set.add(set.size), count: ({ size }) => size },
  'a Map': { create: () => new Map(), increment: (map) => map.set(map.size, 0), count: ({ size }) => size },
  'an object that an earlier step has added in place': {
    create: () => ({}),
    increment: (record) => (record.inner === undefined ? Reflect.set(record, 'inner', { n: 1 }) : record.inner.n++),
    count: ({ inner }) => inner?.n ?? 0,
  },
};

/**
 * A `put` inserts a new key without changing anything in place. It increments an existing key's counter, in the object that
 * `writable` returns.
 */
const store = ({ create, increment, count }, table, writable) => ({
  name: 'store',
  init: { table, counters: new Map() },
  step(state, { f, input: key, output }) {
    const stored = state.counters.get(key);
    if (f === 'count') return output === undefined || output === count(stored ?? create()) ? state : ILLEGAL;

    const counter = stored === undefined ? create() : writable(stored);
    if (stored !== undefined) increment(counter);
    return { table, counters: new Map(state.counters).set(key, counter) };
  },
  stateText: ({ counters }) =>
    Array.from(counters, ([key, counter]) => `${key}:${count(counter)}`)
      .sort()
      .join(),
});

const draw = (random) => ({ f: pick(random, ['put', 'count']), input: below(random, 2), output: below(random, 2) });

const FIRST_SEED = Number(process.env.DSYS_SEED ?? 1);
const MIN_SEEDS = 8;

describe.each([linearizable, sequentiallyConsistent])('%o', (check) => {
  test.each(Object.entries(COUNTERS))('gives the same verdicts if a model changes %s late', (_name, counter) => {
    // The seeds continue until there are legal and illegal histories.
    const verdicts = new Set();
    for (let i = 0; i < MIN_SEEDS || (verdicts.size < 2 && i < 200); i++) {
      const random = seededRandom(FIRST_SEED + i);
      const table = new Map([['prices', Array(chance(random, 0.5) ? 10_000 : below(random, 20)).fill(0)]]);
      const inserts = sequentialHistory(
        Array.from({ length: 2 + below(random, 20) }, (_, input) => ({ f: 'put', input })),
      );
      const history = [...inserts, ...randomHistory(random, { processes: 2, operations: 5, draw })];

      const [inPlace, twin] = [(stored) => stored, structuredClone].map((writable) => {
        const { verdict, steps } = check(history, store(counter, table, writable), { explainSteps: 0 });
        return { verdict, steps };
      });
      expect(inPlace, `Replay: DSYS_SEED=${FIRST_SEED + i} npx vitest run in-place-twins`).toEqual(twin);
      verdicts.add(twin.verdict);
    }
    expect(verdicts).toEqual(new Set(['ok', 'illegal']));
  });
});
