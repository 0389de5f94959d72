/** A mistake in a model or in the fields of a history throws, instead of making an illegal history pass. */
import { describe, expect, test } from 'vitest';
import {
  casRegister,
  checkTransactions,
  HistoryError,
  ILLEGAL,
  LinearizabilitySearch,
  linearizable,
  ModelError,
  operationsOf,
  parseHistory,
  register,
  sequentiallyConsistent,
  sessionGuarantees,
  textOf,
} from '../src/index.ts';
import { sequentialHistory } from './random-history.ts';

const incrementally = (history, model) => new LinearizabilitySearch(history, model).run(1_000);
const write = (input) => ({ f: 'write', input });
const read = (output, input) => ({ f: 'read', input, output });
const refusingWith = (refusal, init) => ({
  name: 'register',
  init,
  isRead: ({ f }) => f === 'read',
  step: (state, { f, input, output }) => (f === 'write' ? input : output === state ? state : refusal),
});

describe.each([linearizable, incrementally, sequentiallyConsistent])('%o', (check) => {
  const verdictOf = (model, ...operations) => check(sequentialHistory(operations), model).verdict;

  test.each([
    [false, 'returned false'],
    [undefined, 'returned nothing'],
    [Promise.resolve(ILLEGAL), 'returned a promise'],
  ])('throws if a step refuses with %o', (refusal, message) => {
    for (const init of [0, null, new Map()]) {
      const run = () => verdictOf(refusingWith(refusal, init), write(1), read(2, { isStale: false }));
      expect(run).toThrow(ModelError);
      expect(run).toThrow(message);
    }
  });

  test('throws if a step is a predicate, also after it has returned true', () => {
    const step = (state, { output }) => output === state;
    expect(() => verdictOf({ name: 'predicate', init: 0, step }, read(0), read(2))).toThrow('returned false');
  });

  test('throws if a model has no init', () => {
    expect(() => verdictOf({ name: 'typo', initial: 0, step: () => undefined }, read(2))).toThrow('with an `init`');
  });

  test.each([
    ['false is written and read', refusingWith(ILLEGAL, null), [write(false), read(false)]],
    ['a compare-and-set writes false', casRegister, [{ f: 'cas', input: [null, false] }, read(false)]],
    ['a compare-and-set writes nothing', casRegister, [write(1), { f: 'cas', input: [1, undefined] }, read(null)]],
    ['init is a boolean', { name: 'toggle', init: true, step: (state) => !state }, [{ f: 'toggle' }]],
    ['init is undefined', refusingWith(ILLEGAL, undefined), [write(1), write(undefined)]],
    ['null replaces another init', { ...register, init: 1 }, [write(null), read(null)]],
  ])('accepts a legal history if %s', (_when, model, operations) => {
    expect(verdictOf(model, ...operations)).toBe('ok');
  });
});

describe.each([
  ['linearizable', (history) => linearizable(history, register)],
  ['LinearizabilitySearch', (history) => incrementally(history, register)],
  ['sequentiallyConsistent', (history) => sequentiallyConsistent(history, register)],
  ['sessionGuarantees', sessionGuarantees],
  ['checkTransactions', checkTransactions],
  ['operationsOf', operationsOf],
  ['parseHistory', (history) => parseHistory(history.map((event) => JSON.stringify(event)).join('\n'))],
])('%s', (_name, check) => {
  test.each([
    ...['input', 'arg', 'args', 'argument', 'val'].map((field) => ['invoke', field]),
    ...['output', 'result', 'val'].map((field) => ['ok', field]),
  ])('refuses an %s event with "%s" instead of "value"', (wrongType, field) => {
    const history = ['invoke', 'ok'].map((type) => ({
      process: 1,
      type,
      f: 'txn',
      [type === wrongType ? field : 'value']: [],
    }));
    expect(() => check(history)).toThrow(HistoryError);
    expect(() => check(history)).toThrow(`"${field}" would be ignored`);
  });
});

test.each([
  { type: 'ok', value: null, result: 'raw' },
  { type: 'ok', output: null, input: 'x', node: 'n1' },
  { type: 'info', result: 'timeout' },
])('the additional fields of %o are ignored', (completion) => {
  const history = [{ type: 'invoke' }, completion].map((event) => ({ process: 1, f: 'read', ...event }));
  expect(linearizable(history, register).verdict).toBe('ok');
});

test('textOf refuses a DataView, whose contents it cannot list', () => {
  expect(() => textOf(new DataView(new ArrayBuffer(1)))).toThrow('plain data');
});
