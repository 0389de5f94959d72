/** The check of a migration treats the values of a shard as the records of one collection. */
import { expect, test } from 'vitest';
import { shardDryRunOf } from './dry-run.ts';

// biome-ignore lint/suspicious/noExplicitAny: the compiler would catch the mistakes of these migrations.
type Migrate = (value: any, key: string) => unknown;

const INITIAL = { credit: 10, items: [], home: { zip: 0 } };
const STORED = {
  ada: { credit: 3, items: ['a'], home: { zip: 1 }, id: 'ada' },
  bob: { credit: 4, items: ['b'], home: { zip: 2 }, id: 'bob', email: 'bob@example.com' },
};

function dryRun(migrate: Migrate, initial: object = INITIAL, stored: object = STORED, before: object = INITIAL) {
  const previous = { initial: () => before, commands: {} };
  return shardDryRunOf({ stateVersion: 2, previous, migrate, initial: () => initial, commands: {} }, stored);
}

const onlyBob =
  (change: Migrate): Migrate =>
  (value, key) =>
    key === 'bob' ? change(value, key) : value;

test.each<[string, RegExp, Migrate, object?]>([
  ['drops an optional field', /^key "bob".*: state.email \(missing\)$/, ({ email, ...value }) => value],
  ['resets a number of all keys', /: state.credit \(reset\)$/, (value) => ({ ...value, credit: 10 })],
  [
    'resets a nested number of all keys',
    /version 2, .*: state.home.zip \(reset\)$/,
    (v) => ({ ...v, home: { zip: 0 } }),
  ],
  ['empties a list of all keys', /: state.items \(emptied\)$/, (value) => ({ ...value, items: [] })],
  [
    'omits a listed field of one key',
    /^key "bob".*: state.home.zip \(missing\)$/,
    onlyBob((v) => ({ ...v, home: {} })),
  ],
  ['unsets a listed field of one key', /^key "bob".*: state.credit /, onlyBob((v) => ({ ...v, credit: undefined }))],
  [
    'unsets another field of one key',
    /^key "bob".*: state.id \(undefined\)$/,
    onlyBob((v) => ({ ...v, id: undefined })),
  ],
  ['computes NaN for one key', /^key "bob".*: state.credit \(NaN/, onlyBob((v) => ({ ...v, credit: +v.credits }))],
  [
    'changes a class for one key',
    /^key "bob".*lacks the Array state.items$/,
    onlyBob((v) => ({ ...v, items: new Set(v.items) })),
  ],
  ['forgets a new field', /lacks state.points$/, (value) => value, { ...INITIAL, points: 0 }],
])('a migration that %s fails', async (_, message, migrate, initial) => {
  await expect(dryRun(migrate, initial)).rejects.toThrow(message);
});

test.each<[string, Migrate]>([
  ['resets a number of one key', onlyBob((value) => ({ ...value, credit: 10 }))],
  ['resets a nested number of one key', onlyBob((value) => ({ ...value, home: { zip: 0 } }))],
  ['empties the list of one key', onlyBob((value) => ({ ...value, items: [] }))],
  ['renames an optional field', ({ email, ...value }) => ({ ...value, mail: email })],
  ['drops the field that repeats the key', ({ id, ...value }) => value],
])('a migration that %s passes', async (_, migrate) => {
  await expect(dryRun(migrate)).resolves.toBeDefined();
});

test('a migration need not restore a field that a command has deleted from one key', async () => {
  const stored = { ...STORED, cy: { credit: 1, items: [] } };
  await expect(dryRun((value) => value, INITIAL, stored)).resolves.toBeDefined();
});

test('a migration that turns the date of one key into {} fails', async () => {
  const stored = { ada: { at: new Date(1) }, bob: { at: new Date(2) } };
  const migrate = onlyBob(({ at }) => ({ at: { ...at } }));
  await expect(dryRun(migrate, {}, stored, {})).rejects.toThrow('state.at (emptied)');
});

test('the properties of a value are fields, even if initial() returns none', async () => {
  await expect(dryRun(({ email, ...value }) => value, {}, STORED, {})).rejects.toThrow('state.email (missing)');
});
