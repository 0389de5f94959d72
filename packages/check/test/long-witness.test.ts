import { below, pick, type Random, seededRandom } from '@dsys/core';
import { describe, expect, test } from 'vitest';
import {
  casRegister,
  type HistoryEvent,
  ILLEGAL,
  LinearizabilitySearch,
  type Model,
  register,
  set,
  type Witness,
} from '../src/index.ts';
import { hasOrder } from './brute-force.ts';
import { correctHistory, sequentialHistory } from './random-history.ts';

const FIRST_SEED = Number(process.env['DSYS_SEED'] ?? 0);

/** Jepsen's register workload. */
const draw = (random: Random): { f: string; value?: unknown } =>
  pick(random, [
    { f: 'read' },
    { f: 'write', value: below(random, 5) },
    { f: 'cas', value: [below(random, 5), below(random, 5)] },
  ]);
const workload = (seed: number, operations: number): HistoryEvent[] =>
  correctHistory(seededRandom(seed), { processes: 5, operations, draw });
const STALE_READ = sequentialHistory([
  { f: 'write', input: 1 },
  { f: 'write', input: 2 },
  { f: 'read', output: 1 },
]);
const times = <T>(count: number, each: (i: number) => T): T[] => Array.from({ length: count }, (_, i) => each(i));
const summaryOf = ({ operations }: Witness): string[] =>
  operations.map(({ f, input, output }) => `${f} ${input ?? output}`);

/** Explains an illegal history, and counts the model's steps for the witness. */
function explained<S>(history: HistoryEvent[], model: Model<S>, explainSteps = 2_000_000) {
  let steps = 0;
  const counted: Model<S> = {
    ...model,
    step(state, operation) {
      steps++;
      return model.step(state, operation);
    },
  };
  const search = new LinearizabilitySearch(history, counted, { explainSteps: 0 });
  const verdict = search.run(50_000_000)!;
  if (verdict.verdict !== 'illegal') return undefined;
  steps = 0;
  const witness = search.explain(explainSteps);
  return { witness, steps, verdictSteps: verdict.steps };
}

describe('the witness of a stale read', () => {
  test('after 300 correct operations is the last write and the read', () => {
    const { witness } = explained([...workload(1, 300), ...STALE_READ, ...workload(2, 20)], casRegister, 2_000)!;
    expect(summaryOf(witness)).toEqual(['write 2', 'read 1']);
    expect(witness).toMatchObject({ prefix: [{ f: 'write' }], refused: [{ f: 'read' }], isMinimal: true });
  });

  test('in a short history also has the write of the stale value', () => {
    const { witness } = explained([...STALE_READ.slice(2, 4), ...STALE_READ], casRegister)!;
    expect(summaryOf(witness)).toEqual(['write 1', 'write 2', 'read 1']);
  });

  test('is minimal however many writes follow it', () => {
    const adds = (count: number) => times(count, (input) => ({ f: 'add', input }));
    const history = sequentialHistory([...adds(6), { f: 'contains', input: 0, output: false }, ...adds(20_000)]);
    expect(explained(history, set, 50_000)!.witness).toMatchObject({ refused: [{ id: 6 }], isMinimal: true });
  });

  test('among 10,000 concurrent operations has at most ten, and takes few steps', { tags: 'extended' }, () => {
    let found = 0;
    for (let seed = FIRST_SEED; found < 5; seed++) {
      const history = workload(seed, 10_000);
      const at = history.findIndex(({ f, type }, i) => i > 18_000 && f === 'read' && type === 'ok');
      history[at] = { ...history[at]!, value: (Number(history[at]!.value) + 1) % 5 };
      const result = explained(history, casRegister);
      if (result === undefined) continue; // A concurrent write explains the changed value.

      found++;
      const { witness, steps, verdictSteps } = result;
      expect(witness.operations.length, `DSYS_SEED=${seed}`).toBeLessThanOrEqual(10);
      expect(hasOrder(casRegister, witness.operations), `DSYS_SEED=${seed}`).toBe(false);
      expect(steps, `DSYS_SEED=${seed}`).toBeLessThan(100_000 + 3 * verdictSteps);
    }
  });
});

test('a model whose overwrites keep a part of the state gets a witness with the wrong read (K13)', () => {
  const fields: Model<object> = {
    ...register,
    init: {},
    seen: undefined,
    step: (state, each) => (each.f === 'write' ? { ...state, ...each.input } : register.step(state, each)),
  };
  const history = sequentialHistory([
    { f: 'write', input: { a: 1 } },
    ...times(50, (b) => [
      { f: 'write', input: { b } },
      { f: 'read', output: { a: 1, b } },
    ]).flat(),
    { f: 'read', output: { a: 1, b: 0 } },
  ]);
  // After a cut, the correct read before it would seem illegal, because `a` would be missing.
  expect(explained(history, fields, 40)!.witness.operations.at(-1)).toMatchObject({ id: 101 });
});

describe('a witness that reaches the step limit', () => {
  test.each([1, 30, 1_000])('of %i blames the wrong read, and none of the adds before it', (limit) => {
    const adds = times(60, (input) => ({ f: 'add', input }));
    const history = sequentialHistory([...adds, { f: 'contains', input: 7, output: false }]);
    expect(explained(history, set, limit)!.witness).toMatchObject({ refused: [{ f: 'contains' }], isMinimal: false });
  });

  const addsAndReads = (count: number, wrongAt: number): HistoryEvent[] =>
    sequentialHistory(
      times(count, (i) => [
        { f: 'add', input: i },
        { f: 'read', output: times(i + 1, (member) => member).filter((member) => i !== wrongAt || member !== 7) },
      ]).flat(),
    );

  test.each([
    ['without', set],
    ['with', { ...set, isOverwrite: ({ f }) => f === 'clear' }],
  ])('ends at the wrong read and has no other read, %s isOverwrite', (_, model) => {
    const { witness } = explained(addsAndReads(100, 29), model, 400)!;
    expect(witness.operations.map(({ f }) => f)).toEqual([...times(30, () => 'add'), 'read']);
    expect(witness).toMatchObject({ prefix: { length: 30 }, refused: [{ id: 59 }], isMinimal: false });
  });

  test('is not replaced by a truncated history that is longer', () => {
    const writes = times(10, (input) => ({ f: 'write', input }));
    const history = sequentialHistory([...writes, { f: 'read', output: 'never written' }]);
    const witnesses = times(300, (i) => explained(history, { ...casRegister, seen: undefined }, i + 1)!.witness);
    expect(witnesses.some(({ isMinimal, operations }) => !isMinimal && operations.length <= 2)).toBe(true);
  });

  test('is truncated even if the limit allows no search', () => {
    const { witness } = explained(addsAndReads(100, 29), set, 1)!;
    expect(witness).toMatchObject({ operations: { length: 60 }, prefix: { length: 59 }, refused: [{ id: 59 }] });
  });

  test('keeps a write with an unknown outcome that explains a correct read', () => {
    const lostAdd: HistoryEvent = { process: 1, type: 'invoke', f: 'add', value: 1 };
    const reads = sequentialHistory([1, 2, 3].map((input) => ({ f: 'contains', input, output: true })));
    const { witness } = explained([lostAdd, ...reads], set, 1)!;
    expect(summaryOf(witness)).toEqual(['add 1', 'contains 1', 'contains 2']);
  });

  test('keeps a wrong response that comes after the one that blocks the search (K14)', () => {
    const read = sequentialHistory([{ f: 'contains', input: 1, output: true }]);
    const slow = (type: 'invoke' | 'ok'): HistoryEvent => ({ process: 1, type, f: 'insert', value: 1 });
    // An insertion that returns false has no effect.
    const model: typeof set = {
      ...set,
      step(state, each) {
        if (each.f !== 'insert') return set.step(state, each);
        return each.output === false ? state : set.step(state, { ...each, f: 'add' });
      },
    };
    const { witness } = explained([slow('invoke'), ...read, { ...slow('ok'), value: false }, ...read], model, 1)!;
    expect(witness.operations).toMatchObject([{ output: false }, { f: 'contains' }]);
  });

  const list: Model<string> = {
    name: 'list',
    init: '',
    isRead: ({ f }) => f === 'read',
    step(state, { f, input, output }) {
      if (f === 'append') return state + input;
      return output === undefined || output === state ? state : ILLEGAL;
    },
  };

  /** Twenty rounds of three concurrent appends, whose order only the reads determine. The tenth round reads wrongly. */
  function appendRounds(readsPerRound: number): HistoryEvent[] {
    const appends = (type: 'invoke' | 'ok'): HistoryEvent[] =>
      [...'abc'].map((value, i) => ({ process: i + 1, type, f: 'append', value }));
    return times(20, (i) => [
      ...appends('invoke'),
      ...appends('ok'),
      ...sequentialHistory(times(readsPerRound, () => ({ f: 'read', output: i === 9 ? '' : 'abc'.repeat(i + 1) }))),
    ]).flat();
  }

  test('is truncated even if a slow write spans the history, and a search without reads is exponential', () => {
    const slow = (type: 'invoke' | 'ok'): HistoryEvent => ({ process: 9, type, f: 'append', value: 'z' });
    const { witness } = explained([slow('invoke'), ...appendRounds(1), slow('ok')], list, 8_000)!;
    expect(witness.operations.at(-1)).toMatchObject({ id: 40, output: '' });
    expect(witness.refused).toMatchObject([{ id: 40 }]);
  });

  test('loses its repeated reads even if a search without any is exponential', { tags: 'extended' }, () => {
    const { witness } = explained(appendRounds(5), list, 400_000)!;
    expect(witness.operations.filter(({ f }) => f === 'read').length).toBeLessThanOrEqual(10);
  });

  test('keeps an earlier read that the violation needs, and no other', () => {
    const adds = times(30, (input) => [
      { f: 'add', input },
      { f: 'contains', input, output: true },
    ]).flat();
    const reads = [true, false].map((output) => ({ f: 'read', output: times(output ? 31 : 30, (i) => i) }));
    const lostAdd: HistoryEvent = { process: 1, type: 'invoke', f: 'add', value: 30 };
    const { witness } = explained([lostAdd, ...sequentialHistory([...adds, ...reads, ...adds])], set, 8_000)!;
    expect(witness.operations.map(({ f }) => f)).toEqual([...times(31, () => 'add'), 'read', 'read']);
  });

  test('of a random history is illegal, replays, and refuses the wrong read, without isOverwrite', () => {
    const model = { ...casRegister, isOverwrite: undefined };
    for (let seed = FIRST_SEED; seed < FIRST_SEED + 40; seed++) {
      const random = seededRandom(seed);
      const history = correctHistory(random, { processes: 3, operations: 14, draw, lostShare: 0.1 });
      const at = history.findIndex(({ f, type }, i) => i > 12 && f === 'read' && type === 'ok');
      if (at === -1) continue;
      history[at] = { ...history[at]!, value: 'never written' };

      const { operations, prefix, refused } = explained(history, model, 2 ** below(random, 8))!.witness;
      const state = prefix.reduce((before, each) => (before === ILLEGAL ? before : model.step(before, each)), null);
      expect(hasOrder(model, operations), `DSYS_SEED=${seed}`).toBe(false);
      expect(operations, `DSYS_SEED=${seed}`).toEqual(expect.arrayContaining(prefix));
      expect(state, `DSYS_SEED=${seed}`).not.toBe(ILLEGAL);
      expect(
        refused.map(({ end }) => end),
        `DSYS_SEED=${seed}`,
      ).toContain(at);
      expect(
        refused.filter((each) => model.step(state, each) !== ILLEGAL),
        `DSYS_SEED=${seed}`,
      ).toEqual([]);
    }
  });

  test('blames the stale read of a register with distinct writes', () => {
    expect(explained(STALE_READ, register, 1)!.witness.refused).toMatchObject([{ f: 'read' }]);
  });

  test('does not blame an early operation that slow ones could overtake', () => {
    const slow = (type: 'invoke' | 'ok'): HistoryEvent[] => [
      { process: 1, type, f: 'cas', value: [null, 2] },
      { process: 2, type, f: 'cas', value: [2, 3] },
    ];
    const quick = sequentialHistory([
      { f: 'cas', input: [null, 1] },
      { f: 'read', output: 9 },
      { f: 'write', input: null },
    ]);
    const { refused } = explained([...slow('invoke'), ...quick, ...slow('ok')], casRegister, 1)!.witness;
    expect(refused.filter(({ process }) => process === 0)).toMatchObject([{ f: 'read' }]);
  });

  test('refuses the wrong read of a random history, and only operations that the model rejects', () => {
    for (let seed = FIRST_SEED; seed < FIRST_SEED + 40; seed++) {
      const random = seededRandom(seed);
      const history = correctHistory(random, { processes: 4, operations: 60, draw, lostShare: 0.05 });
      const at = history.findLastIndex(({ f, type }) => f === 'read' && type === 'ok');
      history[at] = { ...history[at]!, value: 'never written' };

      const { prefix, refused } = explained(history, casRegister, 2 ** below(random, 10))!.witness;
      const state = prefix.reduce((before, each) => casRegister.step(before, each), casRegister.init);
      expect(
        refused.map(({ end }) => end),
        `DSYS_SEED=${seed}`,
      ).toContain(at);
      expect(
        refused.filter((each) => casRegister.step(state, each) !== ILLEGAL),
        `DSYS_SEED=${seed}`,
      ).toEqual([]);
    }
  });
});

describe('the step limit also bounds', () => {
  const withoutOverwrites = { ...casRegister, isOverwrite: undefined };

  test('the comparisons of sets of open operations', { tags: 'extended' }, () => {
    const { some } = Array.prototype;
    let comparisons = 0;
    Array.prototype.some = function (this: unknown[], accepts) {
      comparisons += this.length;
      return some.call(this, accepts);
    };
    try {
      explained([...workload(1, 1_000), ...STALE_READ], withoutOverwrites, 200_000);
    } finally {
      Array.prototype.some = some;
    }
    expect(comparisons).toBeLessThan(20 * 200_000);
  });

  /** Counts the steps for a witness, with a table of this size in the state that `stateText` omits. */
  function stepsWithTable(size: number, explainSteps: number): number {
    const model: Model<{ table: Map<number, number>; sum: number }> = {
      name: 'sum',
      init: { table: new Map(times(size, (i) => [i, i])), sum: 0 },
      stateText: ({ sum }) => `${sum}`,
      step(state, { f, input, output }) {
        if (f === 'add') return { ...state, sum: state.sum + Number(input) };
        return output === undefined || output === state.sum ? state : ILLEGAL;
      },
    };
    const adds = times(20, (i) => ({ f: 'add', input: 2 ** i }));
    return explained(sequentialHistory([...adds, { f: 'read', output: -1 }]), model, explainSteps)!.steps;
  }

  test('the number of inspected values', { tags: 'extended' }, () => {
    expect(stepsWithTable(3_000, 20_000) * 3_000).toBeLessThan(100 * 100_000);
  });

  test('a small Map no earlier than an empty one', { tags: 'extended' }, () => {
    expect(stepsWithTable(60, 100_000)).toBe(stepsWithTable(0, 100_000));
  });

  test('the total size of the states', { tags: 'extended' }, () => {
    let elements = 0;
    const measured: typeof set = {
      ...set,
      step(state, operation) {
        elements += state.length;
        return set.step(state, operation);
      },
    };
    const adds = times(300, (input) => ({ f: 'add', input }));
    explained(sequentialHistory([...adds, { f: 'read', output: [1] }]), measured, 100_000);
    expect(elements).toBeLessThan(20 * 100_000);
  });
});
