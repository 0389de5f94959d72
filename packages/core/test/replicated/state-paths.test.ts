import { expect, test } from 'vitest';
import { handlersOf } from '../../src/replicated/definition.ts';
import { listPaths, statementsFor } from '../../src/replicated/releases/path-text.ts';
import { missingIn, pathsOf } from '../../src/replicated/releases/state-paths.ts';

const pathsIn = (state: object) => pathsOf(handlersOf({ state, commands: {} }));
const fields = (count: number, value: unknown = 0) =>
  Object.fromEntries(Array.from({ length: count }, (_, i) => [`k${i}`, value]));

test.each([
  [{ a: 1, b: { c: 2 } }, { b: { c: 0 }, a: 0, more: 1 }, ''],
  [{ a: { b: 1 }, c: [], d: null }, { a: null, c: undefined, d: {} }, ''],
  [{ a: undefined, list: [{ b: 1 }] }, { list: [{}] }, ''],
  [{ a: { b: 1, c: 1 } }, { a: { b: 1 } }, 'state.a.c'],
  [{ a: { b: 1 } }, {}, 'state.a'],
  [{ constructor: 1, 'a b': 1 }, {}, 'state.constructor, state["a b"]'],
  [{ a: new Map(), b: { c: 1 } }, { a: [], b: 5 }, 'the Map state.a, the Object state.b'],
  [{ a: 0, b: Number.NaN }, { a: Number.NaN, b: Number.NaN }, 'state.a (now NaN)'],
  [[], {}, 'the Array state'],
])('compared with %j, the state %j lacks "%s"', (initial, live, listed) => {
  expect(listPaths(missingIn(live, pathsIn(initial)))).toBe(listed);
});

test.each([
  [5n, '5n'],
  [{ a: '', 'b-c': [], d: {}, e: null }, `{ a: '', "b-c": [], d: {}, e: null }`],
  [{ a: new Map(), b: new Set(), size: 0, length: 0 }, '{ a: new Map(), b: new Set(), size: 0, length: 0 }'],
  [{ a: { b: {} } }, '{ a: { b: INITIAL_VALUE } }'],
  ...['a secret', [1], new Set([1]), new Date(0), fields(11)].map((value) => [value, 'INITIAL_VALUE']),
])('the value %o is printed as %s', (a, literal) => {
  expect(statementsFor(missingIn({}, pathsIn({ a })))).toBe(`state.a ??= ${literal};`);
});

test('a value of another class is converted, not replaced', () => {
  expect(statementsFor(missingIn({ a: [] }, pathsIn({ a: {} })))).toBe('state.a = CONVERT(state.a);');
});

test.each([
  ['twelve fields', fields(12), {}],
  ['a long key', { ['k'.repeat(300)]: 1 }, {}],
  ['inherited names', { a: { constructor: 1 }, valueOf: 2 }, { a: {} }],
  ['a key with a backtick', { 'a`b': 1 }, {}],
  ['a number that has become NaN', { a: 5 }, { a: Number.NaN }],
])('the printed statements add %s', (_, initial, live) => {
  const [code] = statementsFor(missingIn(live, pathsIn(initial)))!.split('`');
  new Function('state', code!)(live);
  expect(live).toEqual(initial);
});

test('statements that would be too long, or would set a prototype, are not printed', () => {
  for (const state of [fields(100), JSON.parse('{"__proto__": 1}')]) {
    expect(statementsFor(missingIn({}, pathsIn(state)))).toBeNull();
  }
});

test('the paths are bounded in width, number and depth', () => {
  const cycle: Record<string, unknown> = {};
  cycle.next = cycle;
  const states = [fields(200), fields(201), fields(100, fields(100)), cycle];
  expect(states.map((state) => pathsIn(state).length)).toEqual([201, 1, 1_000, 9]);
});

test('the IDs of paths are stable, because the log stores them', () => {
  expect(pathsIn({ a: 1, b: [] }).map(({ id }) => id)).toEqual([4113149531, 4265007134, 2103017791]);
});
