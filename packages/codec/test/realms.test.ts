import { runInNewContext } from 'node:vm';
import { expect, test } from 'vitest';
import { builtInClassOf, isDate, isError, isMap, isSet, isUint8Array } from '../src/realms.ts';
import { deepEqual } from '../src/testing/equal.ts';

const here = (code: string): object => new Function(`return ${code}`)();
const elsewhere = (code: string): object => runInNewContext(`(${code})`);
const TESTS = { isDate, isError, isMap, isSet, isUint8Array };

test.each([
  ['{ a: 1 }', 'Object', []],
  ['{ constructor: Map }', 'Object', []],
  ['[1]', 'Array', []],
  ['new Map()', 'Map', ['isMap']],
  ['new Set()', 'Set', ['isSet']],
  ['new Date(0)', 'Date', ['isDate']],
  ['new Uint8Array(1)', 'Uint8Array', ['isUint8Array']],
  ['new TypeError()', null, ['isError']],
  ['new Int8Array(1)', null, []],
  ['new WeakMap()', null, []],
  ['new (class Map extends globalThis.Map {})()', null, ['isMap']],
  ['new (class extends Uint8Array {})(1)', null, ['isUint8Array']],
  ['new (class Object {})()', null, []],
  ['Object.create({})', null, []],
  ['Object.create(null)', null, []],
  ['Object.create(Object.create(null))', null, []],
  ['{ [Symbol.toStringTag]: "Uint8Array" }', 'Object', []],
])('%s has the same type in this realm and in another', (code, type, passed) => {
  for (const value of [here(code), elsewhere(code)]) {
    expect(builtInClassOf(value)).toBe(type);
    expect(Object.entries(TESTS).flatMap(([name, is]) => (is(value) ? [name] : []))).toEqual(passed);
  }
});

test('null, undefined and primitives pass no test', () => {
  for (const is of Object.values(TESTS)) expect([null, undefined, 1, 'Map'].filter(is)).toEqual([]);
});

test('deepEqual compares the contents of values from different realms', () => {
  const code = (n: number) => `{ empty: {}, map: new Map([[1, new Set([new Date(${n})])]]) }`;
  expect(deepEqual(here(code(1)), elsewhere(code(1)))).toBe(true);
  expect(deepEqual(here(code(1)), elsewhere(code(2)))).toBe(false);
});
