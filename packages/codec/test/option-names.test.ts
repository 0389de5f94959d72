import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { resolveOptions } from '../src/index.js';

const NAMES = { n: true, requestTimeoutMs: true, waitMs: 'requestTimeoutMs', maxHints: true };

let warn = vi.fn();
beforeEach(() => {
  warn = vi.spyOn(console, 'warn').mockImplementation(() => {});
});
afterEach(() => warn.mockRestore());

test('options with only current names are returned as they are', () => {
  const options = { n: 3 };
  expect(resolveOptions('open', options, NAMES)).toBe(options);
  expect(warn).not.toHaveBeenCalled();
});

test('a deprecated name sets the current option and leaves the frozen input unchanged', () => {
  const options = Object.freeze({ n: 3, waitMs: 50 });
  const resolved = resolveOptions('open', options, NAMES);
  expect({ ...resolved }).toEqual({ n: 3, requestTimeoutMs: 50 });
  expect(resolveOptions('open', resolved, NAMES)).toBe(resolved);
  expect(options).toEqual({ n: 3, waitMs: 50 });
});

test('inherited options keep their effect', () => {
  const resolved = resolveOptions('open', Object.create({ n: 3, waitMs: 50 }), NAMES);
  expect([resolved.n, resolved.requestTimeoutMs]).toEqual([3, 50]);
});

test('both names of an option are accepted only with the same value', () => {
  expect(resolveOptions('open', { waitMs: 5, requestTimeoutMs: 5 }, NAMES).requestTimeoutMs).toBe(5);
  expect(() => resolveOptions('open', { waitMs: 5, requestTimeoutMs: 6 }, NAMES)).toThrow(
    'waitMs must be omitted or equal to requestTimeoutMs, which replaces it, got 5',
  );
});

test.each([
  ['timeoutMs', ' Did you mean "requestTimeoutMs"?'],
  ['maxHnts', ' Did you mean "maxHints"?'],
  ['waitMS', ' Did you mean "requestTimeoutMs"?'],
  ['replicationFactor', ' Did you mean "n"?'],
  ['constructor', ''],
])('the unknown option %s is reported once', (name, remedy) => {
  const policy = { suggestions: { replicationFactor: 'n' } };
  for (let i = 0; i < 2; i++) resolveOptions('warnsOnce', { [name]: 1 }, NAMES, policy);
  expect(warn.mock.calls).toEqual([[`warnsOnce: unknown option "${name}" is ignored.${remedy}`]]);
});

test('in strict mode an unknown option throws every time', () => {
  for (let i = 0; i < 2; i++) {
    expect(() => resolveOptions('open', { timeoutMs: 1 }, NAMES, { strict: true })).toThrow(
      expect.objectContaining({
        message: 'open: unknown option "timeoutMs". Did you mean "requestTimeoutMs"?',
        code: 'bad-option',
        option: 'timeoutMs',
      }),
    );
  }
});

test.each([7, null, []])('%j is rejected because it is not an options object', (options) => {
  expect(() => resolveOptions('open', options, NAMES)).toThrow(TypeError);
});
