/** Entries of format level 7 must replay as they first ran, so these results and texts must never change. */
import { describe, expect, test } from 'vitest';
import { call, level7RunnerOf } from './runner.js';

describe('at format level 7', () => {
  test('a write to an heir of a view changes the state', () => {
    const runner = level7RunnerOf({ discount: 0 });
    call(runner, (state) => (Object.create(state).discount = 50));
    expect(runner.state).toEqual({ discount: 50 });
  });

  test('the length of an array cannot be defined', () => {
    const shorten = (list) => Object.defineProperty(list, 'length', { value: 0 });
    expect(() => call(level7RunnerOf([1]), shorten)).toThrow('its property "length" is a getter');
  });

  test('the view of a collection has the native prototype, and read-only methods of its own', () => {
    const runner = level7RunnerOf({ map: new Map(), set: new Set([1]) });
    const describeViews = ({ map, set }) => [
      Object.getPrototypeOf(map) === Map.prototype && Object.getPrototypeOf(set) === Set.prototype,
      Object.hasOwn(map, 'get') && Object.hasOwn(set, 'union'),
      set.union(new Set([2])),
    ];
    expect(call(runner, describeViews)).toEqual([true, true, new Set([1, 2])]);
    for (const name of ['add', 'union']) {
      expect(() => call(runner, ({ set }) => (set[name] = 1))).toThrow(
        `Cannot assign to read only property '${name}' of object '#<Set>'`,
      );
    }
  });
});
