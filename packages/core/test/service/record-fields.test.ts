import { expect, test } from 'vitest';
import { missingRecordFields } from '../../src/service/testing/record-fields.ts';

const cycle: Record<string, unknown> = {};
cycle.next = cycle;

test.each([
  ['an array', [{ a: 1 }], [{}, { a: 1 }], ['state[*].a']],
  ['a Map', new Map([[1, { a: 1 }]]), new Map([[2, {}]]), ['state[*].a']],
  ['a dictionary', { ada: { a: 1 } }, { bob: {} }, ['state[*].a']],
  ['a nested object', [{ a: { b: 1 } }], [{ a: {} }], ['state[*].a.b']],
  ['a nested Set', [{ a: new Set([{ b: 1 }]) }], [{ a: new Set([{}]) }], ['state[*].a[*].b']],
  ['a field that has become NaN', [{ a: 1 }], [{ a: Number.NaN }], ['state[*].a']],
  ['an optional field', [{ a: 1 }, {}], [{}], []],
  ['generated keys', [{ order17: 1, 5: 1 }], [{ order18: 1 }], []],
  ['an empty collection', [{ a: 1 }], [], []],
  ['a cycle', [cycle], [cycle], []],
])('the missing fields of records, for %s', (_, expected, actual, paths) => {
  expect(missingRecordFields(expected, actual, {})).toEqual(paths);
});
