import { below, pick, type Random, seededRandom, split } from '@dsys/core';
import { describe, expect, test } from 'vitest';
import {
  casRegister,
  type HistoryEvent,
  LinearizabilitySearch,
  linearizable,
  lock,
  type Model,
  operationsOf,
  queue,
  register,
  set,
} from '../src/index.ts';
import { hasOrder } from './brute-force.ts';
import { randomHistory } from './random-history.ts';

const call = (process: number, f: string, value?: unknown, key?: string): HistoryEvent => ({
  process,
  type: 'invoke',
  f,
  ...(value !== undefined && { value }),
  ...(key !== undefined && { key }),
});
const ok = (process: number, f: string, value?: unknown, key?: string): HistoryEvent => ({
  ...call(process, f, value, key),
  type: 'ok',
});

describe('a register', () => {
  test('a read that overlaps a write may see it or not', () => {
    for (const seen of [null, 1])
      expect(
        linearizable([call(1, 'write', 1), call(2, 'read'), ok(2, 'read', seen), ok(1, 'write')], register).verdict,
      ).toBe('ok');
  });

  test('a read that starts after a write completes must see it', () => {
    const verdict = linearizable([call(1, 'write', 1), ok(1, 'write'), call(2, 'read'), ok(2, 'read', null)], register);
    expect(verdict).toMatchObject({
      verdict: 'illegal',
      witness: { key: '', operations: [{ f: 'write' }, { f: 'read' }], isMinimal: true },
    });
  });

  test('two reads do not see one write and then miss it (no new-old inversion)', () => {
    const history = [
      call(1, 'write', 1),
      call(2, 'read'),
      ok(2, 'read', 1),
      call(3, 'read'),
      ok(3, 'read', null),
      ok(1, 'write'),
    ];
    expect(linearizable(history, register).verdict).toBe('illegal');
  });

  test('a write without a response may take effect much later, or never', () => {
    const late = [call(1, 'write', 1), call(2, 'read'), ok(2, 'read', null), call(2, 'read'), ok(2, 'read', 1)];
    expect(linearizable(late, register).verdict).toBe('ok');
    expect(linearizable(late.slice(0, 3), register).verdict).toBe('ok');
  });

  test('a write that failed is never seen', () => {
    const history: HistoryEvent[] = [
      call(1, 'write', 1),
      { process: 1, type: 'fail', f: 'write' },
      call(2, 'read'),
      ok(2, 'read', 1),
    ];
    expect(linearizable(history, register).verdict).toBe('illegal');
  });

  test('the witness omits irrelevant operations', () => {
    const noise = Array.from({ length: 50 }, (_, i) => [call(9, 'write', i), ok(9, 'write')]).flat();
    const history = [
      ...noise,
      call(1, 'write', 'a'),
      ok(1, 'write'),
      call(1, 'write', 'b'),
      ok(1, 'write'),
      call(2, 'read'),
      ok(2, 'read', 'a'),
      ...noise,
    ];
    const verdict = linearizable(history, register);
    if (verdict.verdict !== 'illegal') throw new Error(verdict.verdict);
    expect(verdict.witness.operations.map(({ f, input, output }) => [f, input ?? output])).toEqual([
      ['write', 'a'],
      ['write', 'b'],
      ['read', 'a'],
    ]);
    expect(verdict.witness.refused.map(({ f }) => f)).toEqual(['read']);
  });
});

describe('long histories', () => {
  /** Writes and then reads each number. `lost` adds invocations before the read that never complete. */
  const counted = (count: number, lost: (i: number) => HistoryEvent[] = () => []): HistoryEvent[] =>
    Array.from({ length: count }, (_, i) => [
      call(1, 'write', i),
      ok(1, 'write'),
      ...lost(i),
      call(2, 'read'),
      ok(2, 'read', i),
    ]).flat();
  const sometimesLost = (i: number) => (i % 20 === 0 ? [call(100 + i, 'write', `lost ${i}`)] : []);

  test('one open operation does not slow down the thousands after it', { tags: 'extended' }, () => {
    expect(linearizable([call(3, 'write', 'lost'), ...counted(20_000)], register).verdict).toBe('ok');
  });

  test('a hundred open operations still yield a verdict', () => {
    expect(linearizable(counted(2_000, sometimesLost), register, { steps: 1_000_000 }).verdict).toBe('ok');
  });

  test('the witness isolates a single wrong response', { tags: 'extended' }, () => {
    const history = [...counted(2_000, sometimesLost), call(2, 'read'), ok(2, 'read', 'never'), ...counted(10)];
    expect(linearizable(history, register)).toMatchObject({
      verdict: 'illegal',
      witness: { operations: [{ f: 'read', output: 'never' }], isMinimal: true },
    });
  });
});

describe('keys', () => {
  test('keys are independent, and the first violation ends the search', () => {
    const good = Array.from({ length: 100 }, (_, i) => [
      call(1, 'write', i, `k${i}`),
      ok(1, 'write', i, `k${i}`),
    ]).flat();
    const bad = [call(2, 'read', undefined, 'k7'), ok(2, 'read', 'never', 'k7')];
    const verdict = linearizable([...good, ...bad], register);
    expect(verdict).toMatchObject({ verdict: 'illegal', witness: { key: 'k7' } });
  });

  test('a hard key does not starve the others, even with short slices', () => {
    const crowd = (key: string, size: number) => {
      const all = Array.from({ length: size }, (_, i) => i);
      return [
        ...all.map((i) => ({ ...call(0, 'enqueue', i, key), process: `${key}${i}` })),
        ...all.map((i) => ({ ...ok(0, 'enqueue', i, key), process: `${key}${i}` })),
        { ...call(0, 'dequeue', undefined, key), process: key },
        { ...ok(0, 'dequeue', 'never', key), process: key },
      ];
    };
    const search = new LinearizabilitySearch([...crowd('hard', 12), ...crowd('easy', 5)], queue);
    let verdict = null;
    while (verdict === null && search.steps < 20_000) verdict = search.run(500);
    expect(verdict).toMatchObject({ verdict: 'illegal', witness: { key: 'easy' } });

    // Text, as from an environment variable, is not concatenated with the steps so far.
    const hard = new LinearizabilitySearch(crowd('hard', 12), queue);
    for (const steps of ['10', '10']) hard.run(steps);
    expect(hard.steps).toBe(20);
  });

  test('reaching the limit returns unknown with the undecided keys', () => {
    const history = [
      call(1, 'write', 1, 'x'),
      ok(1, 'write', 1, 'x'),
      call(1, 'read', undefined, 'x'),
      ok(1, 'read', 1, 'x'),
    ];
    const searched = { ...register, seen: undefined };
    expect(linearizable(history, searched, { steps: 1 })).toEqual({ verdict: 'unknown', steps: 1, undecided: ['x'] });
  });
});

const value = (random: Random) => below(random, 3);
const KINDS: readonly {
  model: Model<unknown>;
  draw: (random: Random) => { f: string; input?: unknown; output: unknown };
}[] = [
  {
    model: register,
    draw: (r) =>
      below(r, 2) === 0
        ? { f: 'write', input: value(r), output: null }
        : { f: 'read', output: pick(r, [null, 0, 1, 2]) },
  },
  {
    model: casRegister,
    draw: (r) =>
      pick(r, [
        { f: 'write', input: value(r), output: null },
        { f: 'read', output: pick(r, [null, 0, 1, 2]) },
        { f: 'cas', input: [value(r), value(r)], output: pick(r, [true, false]) },
      ]),
  },
  {
    model: queue as Model<unknown>,
    draw: (r) =>
      below(r, 2) === 0
        ? { f: 'enqueue', input: value(r), output: null }
        : { f: 'dequeue', output: pick(r, [null, 0, 1, 2]) },
  },
  {
    model: set as Model<unknown>,
    draw: (r) =>
      pick(r, [
        { f: 'add', input: value(r), output: null },
        { f: 'remove', input: value(r), output: null },
        { f: 'contains', input: value(r), output: pick(r, [true, false]) },
      ]),
  },
  {
    model: lock as Model<unknown>,
    draw: (r) =>
      pick(r, [
        { f: 'acquire', output: true },
        { f: 'release', output: true },
        { f: 'acquire', output: false },
      ]),
  },
];

describe('witness minimization', () => {
  /**
   * Six values are added and removed concurrently, and then one is removed again. This forces the search to try nearly
   * all orders.
   */
  const twice = (): HistoryEvent[] => {
    const numbers = Array.from({ length: 6 }, (_, i) => i);
    const event = (process: number, type: HistoryEvent['type'], f: string, value: unknown) => ({
      process,
      type,
      f,
      value,
    });
    return [
      ...numbers.map((i) => event(i, 'invoke', 'enqueue', i)),
      ...numbers.map((i) => event(i, 'ok', 'enqueue', i)),
      ...numbers.map((i) => event(10 + i, 'invoke', 'dequeue', null)),
      ...numbers.map((i) => event(10 + i, 'ok', 'dequeue', (i + 3) % 6)),
      event(20, 'invoke', 'dequeue', null),
      event(20, 'ok', 'dequeue', 1),
    ];
  };

  /** How often the model was stepped after the verdict was known. */
  const spentOn = (explainSteps: number): number => {
    let steps = 0;
    const counted: Model<unknown> = {
      ...(queue as Model<unknown>),
      step: (state, operation) => {
        steps++;
        return queue.step(state as never, operation);
      },
    };
    const search = new LinearizabilitySearch(twice(), counted, { explainSteps: 0 });
    while (search.run(100_000) === null);
    steps = 0;
    search.explain(explainSteps);
    return steps;
  };

  test('stays within its step limit', { tags: 'extended' }, () => {
    expect(spentOn(0)).toBe(0);
    for (const most of [100, 1000]) expect(spentOn(most)).toBeLessThanOrEqual(2 * most);
    expect(spentOn(100_000)).toBeGreaterThan(2000);
  });

  test('with zero steps returns all operations of the key and is marked as not minimal', () => {
    const verdict = linearizable(twice(), queue, { explainSteps: 0 });
    expect(verdict).toMatchObject({ verdict: 'illegal', witness: { isMinimal: false, prefix: [], refused: [] } });
    expect(verdict.verdict === 'illegal' && verdict.witness.operations).toHaveLength(13);
    expect(() => linearizable(twice(), queue, { explainSteps: -1 })).toThrow('explainSteps must be 0 or more');
  });
});

describe('against the definition, on random small histories', () => {
  test.each(KINDS)('$model.name: 400 histories have the same verdict', ({ model, draw }) => {
    let legal = 0;
    for (let seed = 0; seed < 400; seed++) {
      const random = split(seededRandom(seed), model.name);
      const history = randomHistory(random, { processes: 3, operations: 6, draw });
      const expected = hasOrder(model, operationsOf(history));
      if (expected) legal++;
      expect({ seed, verdict: linearizable(history, model).verdict }).toEqual({
        seed,
        verdict: expected ? 'ok' : 'illegal',
      });
    }
    // Both verdicts must occur.
    expect(legal).toBeGreaterThan(20);
    expect(legal).toBeLessThan(380);
  });
});

test('after an info, a lock can be released only under the process ID that acquired it', () => {
  const history = (releaser: number): HistoryEvent[] => [
    { process: 1, type: 'invoke', f: 'acquire' },
    { process: 1, type: 'info', f: 'acquire' },
    { process: releaser, type: 'invoke', f: 'release' },
    { process: releaser, type: 'ok', f: 'release' },
  ];
  expect([1, 2].map((releaser) => linearizable(history(releaser), lock).verdict)).toEqual(['ok', 'illegal']);
});
