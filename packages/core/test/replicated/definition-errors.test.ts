import { expect, test } from 'vitest';
import { handlersOf, migrated } from '../../src/replicated/definition.ts';

const run = () => null;
const VALID = { state: {}, commands: { run } };
const many = (length: number) => Object.fromEntries(Array.from({ length }, (_, i) => [`c${i}`, run]));
const withOlder = (olderSignatures: unknown) => ({ commands: { add: { run, signature: 2, olderSignatures } } });

test.each<[string, object[]]>([
  ['state', [{ state: 1 }, { state: null }]],
  ['stateVersion', [{ stateVersion: 0 }, { stateVersion: 1.5 }]],
  ['previous', [{ migrate: run }, { migrate: run, previous: null }]],
  ['migrate', [{ previous: VALID, stateVersion: 2 }]],
  ['commands', [1, null, many(1_001)].map((commands) => ({ commands }))],
  ['commands.add', [[], 1, null, {}, async () => 1].map((add) => ({ commands: { add } }))],
  ['queries.count', [{ queries: { count: [run] } }]],
  ['commands.add.olderSignatures', [1, null].map(withOlder)],
  ['a key of commands.add.olderSignatures', [{ old: run }, { 2: run }].map(withOlder)],
])('a definition with a mistake in %s is refused by that name', (option, mistakes) => {
  for (const mistake of mistakes)
    expect(() => handlersOf({ ...VALID, ...mistake })).toThrow(expect.objectContaining({ code: 'bad-option', option }));
});

test('a definition may have 1,000 commands', () => {
  expect(handlersOf({ ...VALID, commands: many(1_000) }).commands.size).toBe(1_000);
});

test('a migration that returns null is refused', () => {
  const handlers = handlersOf({ ...VALID, stateVersion: 2, previous: VALID, migrate: run });
  expect(() => migrated(handlers, {}, 1, 2)).toThrow('the result of migrate must be the new state');
});
