import { expect, test } from 'vitest';
import { resolveOptions, resolveStructureOptions } from '../src/index.ts';

const NAMES = { n: true, requestTimeoutMs: true, maxHints: true };

test.each([{ n: 3 }, { n: 3, other: undefined }, Object.create({ n: 3 })])('%j is returned as it is', (options) => {
  expect(resolveOptions('open', options, NAMES)).toBe(options);
  expect(resolveStructureOptions('open', options, NAMES)).toBe(options);
});

test.each([
  ['timeoutMs', 'Did you mean "requestTimeoutMs"?'],
  ['maxHnts', 'Did you mean "maxHints"?'],
  ['replicationFactor', 'Did you mean "n"?'],
  ['constructor', 'The options are: n, requestTimeoutMs, maxHints.'],
])('the unknown option %s throws with a remedy', (option, remedy) => {
  const policy = { suggestions: { replicationFactor: 'n' } };
  expect(() => resolveOptions('open', { n: 1, [option]: 1 }, NAMES, policy)).toThrow(
    expect.objectContaining({
      name: 'RangeError',
      message: `open: unknown option "${option}". ${remedy}`,
      code: 'bad-option',
      option,
    }),
  );
});

test('the error shortens a long name', () => {
  expect(() => resolveOptions('open', { ['x'.repeat(1000)]: 1 }, NAMES)).toThrow(`"${'x'.repeat(64)}".`);
});

// A replicated command can throw this error, so its text must not change.
test('the error of a ring or sketch warns against correcting the name', () => {
  expect(() => resolveStructureOptions('create', { maxHnts: 1 }, NAMES)).toThrow(
    'create: unknown option "maxHnts". Did you mean "maxHints"? ' +
      'Correcting the name can move keys or change sizes. If data depends on them, delete the option instead.',
  );
});

test.each([7, null, []])('%j is rejected because it is not an options object', (options) => {
  expect(() => resolveOptions('open', options, NAMES)).toThrow(TypeError);
  expect(() => resolveStructureOptions('open', options, NAMES)).toThrow(TypeError);
});

test('an option whose entry in the table is an alias throws, instead of keeping its old name', () => {
  const names = { timeoutMs: true, waitMs: 'timeoutMs' };
  expect(() => resolveOptions('connect', { waitMs: 50 }, names)).toThrow('names.waitMs must be true, got "timeoutMs"');
});
