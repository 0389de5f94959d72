/** Which steps are inspected for changes in place. The tests count visits to the state, and do not measure time. */
import { afterEach, describe, expect, test, vi } from 'vitest';
import { ILLEGAL, linearizable, sequentiallyConsistent } from '../src/index.js';
import { sequentialHistory } from './random-history.js';

afterEach(() => vi.restoreAllMocks());
const spyOnWarnings = () => vi.spyOn(console, 'warn').mockImplementation(() => undefined);

/** A Map of numbers that counts how often it is listed. The model below never lists it, so only an inspection does. */
class Table extends Map {
  #listings = 0;
  get listings() {
    return this.#listings;
  }
  values() {
    this.#listings++;
    return super.values();
  }
}

/** A counter in a state with `size` values in all. `add` copies the state, and `bump` and a negative `add` change it. */
function counter(size) {
  const table = new Table(Array.from({ length: size - 3 }, (_, key) => [key, 0]));
  const step = (state, { f, input, output }) => {
    if (f === 'read') return output === undefined || output === state.get('count') ? state : ILLEGAL;
    const writable = f === 'bump' || input < 0 ? state : new Map(state);
    return writable.set('count', state.get('count') + input);
  };
  const init = new Map(Object.entries({ table, count: 0, name: 'counter' }));
  return { table, model: { name: 'counter', init, step, stateText: (state) => `${state.get('count')}` } };
}

const adds = (count, input = 1) => sequentialHistory(Array.from({ length: count }, () => ({ f: 'add', input })));

/** A read overlaps a change, and returns the earlier count. A search tries the change first, and must undo it. */
const race = (f, input, seen) => [
  { process: 1, type: 'invoke', f, value: input },
  { process: 2, type: 'invoke', f: 'read' },
  { process: 2, type: 'ok', f: 'read', value: seen },
  { process: 1, type: 'ok', f },
];

describe.each([linearizable, sequentiallyConsistent])('%o', (check) => {
  test('inspects a large state in the first steps, and then in a sample of them', () => {
    const warn = spyOnWarnings();
    const { table, model } = counter(2_000);
    expect(check(adds(50), model).verdict).toBe('ok');
    const firstListings = table.listings;
    expect(firstListings).toBeGreaterThanOrEqual(50);

    // Later checks get no new budget. Each inspection lists the table before and after the step.
    for (let i = 0; i < 20; i++) expect(check(adds(50), model).verdict).toBe('ok');
    const inspections = (table.listings - firstListings) / 2;
    expect(inspections).toBeGreaterThanOrEqual(5);
    expect(inspections).toBeLessThanOrEqual(10);
    expect(warn).not.toHaveBeenCalled();
  });

  test('rejects an illegal step that it does not inspect', () => {
    const reads = (seen) => sequentialHistory(Array.from({ length: 100 }, () => ({ f: 'read', output: seen })));
    const { model } = counter(2_000);
    expect([0, 1].map((seen) => check(reads(seen), model).verdict)).toEqual(['ok', 'illegal']);
  });
});

test('a state with 12 values is inspected at every step, also after many steps', () => {
  const warn = spyOnWarnings();
  const { table, model } = counter(12);
  expect(linearizable([...adds(10_000), ...race('add', -1, 10_000)], model).verdict).toBe('ok');
  expect(table.listings).toBeGreaterThan(2 * 10_000);
  expect(warn).not.toHaveBeenCalled();
});

test('a model that changes a large state from the start has all steps inspected, and gets no warning', () => {
  const warn = spyOnWarnings();
  const { model } = counter(2_000);
  expect(linearizable([...adds(100, -1), ...race('add', -1, -100)], model).verdict).toBe('ok');
  expect([model.init.get('count'), warn.mock.calls]).toEqual([0, []]);
});

test('a rare kind of operation is inspected, and its change causes one warning if steps were skipped', () => {
  const warn = spyOnWarnings();
  const { model } = counter(2_000);
  const history = [...adds(100), ...race('bump', 1, 100), ...race('add', -1, 101)];
  expect(linearizable(history, model).verdict).toBe('ok');
  expect(warn.mock.calls).toEqual([[expect.stringMatching(/"counter".*"bump".*may be wrong.*changed copy/)]]);
});

test('the sample finds a change that begins late', () => {
  const warn = spyOnWarnings();
  linearizable([...adds(100), ...adds(200, -1)], counter(2_000).model);
  expect(warn).toHaveBeenCalledOnce();
});
