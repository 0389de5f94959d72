import { below, pick, type Random, seededRandom, split } from '@dsys/core';
import { describe, expect, test } from 'vitest';
import { casRegister, ILLEGAL, keyValue, type Model, type Operation, operationsOf, register } from '../src/index.ts';
import { areOverwritesBlind, cutAtOverwrite } from '../src/overwrite-cut.ts';
import { hasOrder } from './brute-force.ts';
import { correctHistory, sequentialHistory } from './random-history.ts';

const FIRST_SEED = Number(process.env['DSYS_SEED'] ?? 0);

const draw = (random: Random): { f: string; value?: unknown } =>
  pick(random, [
    { f: 'write', value: `${below(random, 3)}` },
    { f: 'write', value: `${below(random, 3)}` },
    { f: 'read' },
    { f: 'read' },
    { f: 'cas', value: [`${below(random, 3)}`, `${below(random, 3)}`] },
    pick(random, [{ f: 'append', value: 'x' }, { f: 'delete' }]),
  ]);

function cutEverywhere(histories: number): void {
  let cuts = 0;
  for (let seed = FIRST_SEED; seed < FIRST_SEED + histories; seed++) {
    const random = split(seededRandom(seed), 'cut');
    const operations = operationsOf(correctHistory(random, { processes: 3, operations: 7, draw, lostShare: 0.1 }));
    expect(hasOrder(keyValue, operations), `DSYS_SEED=${seed}`).toBe(true);
    for (const overwrite of operations.filter((each) => keyValue.isOverwrite!(each) && Number.isFinite(each.end))) {
      cuts++;
      expect(hasOrder(keyValue, cutAtOverwrite(keyValue, operations, overwrite)), `DSYS_SEED=${seed}`).toBe(true);
    }
  }
  expect(cuts).toBeGreaterThan(histories);
}

describe('by the definition, a legal history stays legal when it is cut at any overwrite', () => {
  test('for 300 random histories', () => cutEverywhere(300));
  test('for 10,000 random histories', { tags: 'extended' }, () => cutEverywhere(10_000));
});

test('the cut drops earlier operations, and opens overlapping ones unless they are overwrites', () => {
  const at = (f: string, start: number, end: number) => ({ f, start, end }) as Operation;
  const overwrite = at('write', 4, 7);
  const operations = [at('write', 0, 1), at('write', 2, 5), at('cas', 3, 6), overwrite, at('read', 8, 9)];
  expect(cutAtOverwrite(casRegister, operations, overwrite)).toEqual([
    at('write', 2, 5),
    at('cas', 3, Number.POSITIVE_INFINITY),
    overwrite,
    at('read', 8, 9),
  ]);
});

describe('overwrites count as blind', () => {
  const operations = operationsOf(
    sequentialHistory([
      { f: 'cas', input: [null, 'open'] },
      { f: 'read' },
      { f: 'write', input: 'a' },
      { f: 'write', input: 'b' },
    ]),
  );
  const writing = (write: (state: unknown, input: unknown) => unknown): Model<unknown> => ({
    ...register,
    stateText: (state) => `${state}`, // It throws for ILLEGAL.
    step: (state, each) => (each.f === 'write' ? write(state, each.input) : casRegister.step(state, each)),
  });
  const refusingReads: Model<unknown> = {
    ...casRegister,
    step: (state, each) => (state === ILLEGAL || each.f === 'read' ? ILLEGAL : casRegister.step(state, each)),
  };

  test.each([
    ['in a register', true, casRegister],
    ['if the model refuses another operation', true, refusingReads],
    [
      'if states differ only outside stateText',
      true,
      { ...writing((state, input) => [input, state]), stateText: (state) => state[0] },
    ],
    ['if they keep a part of the state', false, writing((state, input) => [input, state])],
    ['if they are impossible at first', false, writing((state, input) => (state === null ? ILLEGAL : input))],
    ['if they are impossible later', false, writing((state, input) => (state === 'a' ? ILLEGAL : input))],
    ['if they are never possible', false, writing(() => ILLEGAL)],
  ])('%s: %s', (_, expected, model) => {
    expect(areOverwritesBlind(model, operations)).toBe(expected);
  });
});
