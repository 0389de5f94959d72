/**
 * A migration that loses stored data. It is held if it keeps none of the fields.
 * `ordinary-mistakes.extended.ts` follows the printed remedy.
 */
import { expect, test } from 'vitest';
import { erasedFields } from '../../../packages/core/src/replicated/releases/state-paths.js';
import { deployment } from './deployment.js';
import { PROTOCOL_NAMES } from './scenario.js';
import { IDS } from './virtual-cluster.js';

type Fields = Record<string, unknown>;

const ONE = ['n1'];
const STORED = { users: ['ada'], count: 1 };
const dictionary = (fields: object): Fields => Object.assign(Object.create(null), fields);

/** Starts a cluster with the state `stored`. */
async function cluster(stored: object, options: object = {}, protocol: (typeof PROTOCOL_NAMES)[number] = 'Raft') {
  const previous = { state: stored, commands: {}, queries: { all: (state: object) => state } };
  const s = await deployment(protocol, { ...previous, ids: ONE, ...options });
  return {
    ...s,
    async migrate(migrate: (state: Fields) => unknown, state = stored, ids = ONE): Promise<void> {
      await s.deploy({ ...previous, stateVersion: 2, previous, state, migrate }, ids);
      await s.advance(500);
    },
    state: () => s.run(s.member('n1').as(previous).query.all()),
    stateVersion: async () => (await s.release()).active.stateVersion,
    warnings: () => s.health('n1').warnings.map(({ code, detail }) => `${code}: ${detail}`),
  };
}

test.each(PROTOCOL_NAMES)('on %s, a migration without the spread is held until it is corrected', async (protocol) => {
  const s = await cluster(STORED, { ids: IDS }, protocol);
  const next = { users: [], count: 0, tags: [] };
  await s.migrate(() => ({ tags: [] }), next, IDS);
  expect(await s.state()).toEqual(STORED);
  expect(s.warnings()).toEqual([
    expect.stringMatching(/^field-missing: .*lacks state.users, state.count, so.*held back.*\.\.\.state.*activate/),
  ]);
  expect((await s.release()).waitingFor).toEqual(IDS.map((id) => ({ id, reason: expect.stringContaining('result') })));

  await s.migrate((state) => ({ ...state, tags: [] }), next, IDS);
  expect([await s.state(), s.warnings()]).toEqual([{ ...STORED, tags: [] }, []]);
});

test('the warning does not suggest initial values, which would end the hold and erase the data', async () => {
  const s = await cluster(STORED);
  await s.migrate(() => ({}), { ...STORED, tags: [] });
  expect(s.warnings()).toEqual([expect.not.stringContaining('??=')]);
});

test.each<[string, object, (state: Fields) => unknown]>([
  ['an empty object', STORED, () => ({})],
  ['one of the fields', STORED, ({ users }) => users],
  ['the state, nested by mistake', STORED, (state) => ({ state })],
  ['a Map with the fields as keys', STORED, (state) => new Map(Object.entries(state))],
  ['a Map with the fields as properties', STORED, (state) => Object.assign(new Map(), state)],
  ['an array, although a field is named length', { length: 3 }, () => []],
  ['an object that inherits the name of the field', { toString: 3 }, () => ({})],
  ['an empty object for a state without a prototype', dictionary(STORED), () => ({})],
  ['an empty object for a state with 201 fields', { ...Array(201).fill(1) }, () => ({})],
])('a migration that adds no field is held if it returns %s', async (_, stored, migrate) => {
  const s = await cluster(stored);
  await s.migrate(migrate);
  expect([await s.stateVersion(), s.warnings()]).toEqual([1, [expect.stringContaining('...state')]]);
});

test.each([undefined, null, 5, 'text'])('a migration that returns %s fails, even after activate()', async (result) => {
  const s = await cluster(STORED);
  await s.migrate(() => result);
  await expect(s.run(s.member('n1').activate())).rejects.toThrow('must be the new state');
  expect(await s.state()).toEqual(STORED);
});

test('activate() overrides the hold and ends its warning', async () => {
  const s = await cluster(STORED);
  await s.migrate(() => ({}));
  expect(await s.state()).toEqual(STORED);

  await s.run(s.member('n1').activate());
  await s.advance(500);
  expect([await s.state(), s.warnings(), (await s.release()).activation]).toEqual([{}, [], 'automatic']);
});

test('a migration that drops only some fields is activated, and the warning names it and a backup', async () => {
  const s = await cluster(STORED);
  await s.migrate(({ users }) => ({ users }));
  expect(await s.state()).toEqual({ users: ['ada'] });
  expect(s.warnings()).toEqual([expect.stringMatching(/lacks state.count, because the migration has erased.*backup/)]);
  expect(s.warnings()[0]).not.toMatch(/applies only to a new cluster|`/);

  await s.run(s.member('n1').activate());
  await s.advance(500);
  expect(s.warnings()).toEqual([]);
});

test('if a migration renames a field that state still has, the warning offers a remedy without a restore', async () => {
  const s = await cluster(STORED);
  const rename = ({ users, count }: Fields) => ({ people: users, count });
  await s.migrate(rename);
  expect(s.warnings()).toEqual([expect.stringMatching(/another name or class, update the state option.*backup/)]);

  await s.migrate(rename, { people: [], count: 0 });
  expect([await s.state(), s.warnings()]).toEqual([{ people: ['ada'], count: 1 }, []]);
});

const SHOP = { price: 5, settings: { language: 'de', size: 1 }, stock: new Map([['tea', 1]]) };

test.each<[string, object, (state: typeof SHOP) => unknown]>([
  ['state.settings', SHOP, ({ price, stock }) => ({ price, stock })],
  ['state.settings.language', SHOP, (state) => ({ ...state, settings: { size: 16 } })],
  ['state.stock', dictionary(SHOP), ({ price, settings }) => ({ price, settings })],
])('if a pending migration loses %s, the warning names the spread and prints no statement', async (path, stored, f) => {
  const s = await cluster(stored, { ids: IDS });
  await s.migrate(f, SHOP);
  const [warning] = s.warnings().filter((text) => text.startsWith('field-missing'));
  expect(warning).toContain(`lacks ${path}, so the migration would erase the stored data there.`);
  expect(warning.match(/`.*`/)[0]).toBe('`migrate: (state) => ({ ...state, NEW_FIELDS })`');

  await s.migrate((state) => ({ ...state }), SHOP, IDS);
  expect([await s.stateVersion(), await s.state(), s.warnings()]).toEqual([2, SHOP, []]);
});

test.each<[string, object, (state: typeof SHOP) => unknown]>([
  ['state.price (now NaN)', SHOP, (state) => ({ ...state, price: 100 * state.prise })],
  ['the Map state.stock', SHOP, (state) => ({ ...state, stock: { ...state.stock } })],
  ['the Map state', SHOP.stock, (state) => [...state]],
])('if a pending migration converts %s wrongly, the warning prints no code', async (path, stored, migrate) => {
  const s = await cluster(stored, { ids: IDS });
  await s.migrate(migrate);
  expect(s.warnings().join()).toContain(`lacks ${path}, so the migration would erase the stored data there.`);
  expect(s.warnings().join()).not.toContain('`');
});

test('if a migration spreads a stored Map into an object, the warning prints no empty Map for it', async () => {
  const s = await cluster(SHOP.stock);
  const next = { stock: new Map(), next: 1 };
  await s.migrate((state) => ({ ...state, next: 1 }), next);
  expect(s.warnings()).toEqual([expect.stringMatching(/lacks state.stock.*held back.*take it from the stored state/)]);
  expect(s.warnings()[0]).not.toContain('`');

  await s.migrate((stock) => ({ stock, next: 1 }), next);
  expect([await s.state(), s.warnings()]).toEqual([{ stock: SHOP.stock, next: 1 }, []]);
});

test('if a migration that loses a field is not held, the warning says to stop the deployment', async () => {
  const s = await cluster(STORED, { ids: IDS });
  await s.migrate(({ users }) => ({ users }));
  expect(s.warnings().join()).toContain('not held back, so stop the deployment');
});

test('if a migration loses one field and forgets a new one, the warning names both and prints no statement', async () => {
  const s = await cluster(STORED);
  await s.migrate(({ count }) => ({ count }), { ...STORED, tags: [] });
  expect(s.warnings()).toEqual([
    expect.stringMatching(/lacks state.users, so.*is held back.*also lacks state.tags, which migrate must set/),
  ]);
  expect(s.warnings()[0]).not.toContain('??=');
});

test('if a migration computes NaN for a new field, the warning prints no statement', async () => {
  const s = await cluster({ users: [], euros: 20 });
  await s.migrate(({ euros, ...rest }) => ({ ...rest, cents: 100 * rest.euros }), { users: [], cents: 0, tags: [] });
  expect(s.warnings()).toEqual([expect.stringMatching(/lacks state.cents \(now NaN\).*take it from the stored state/)]);
  expect(s.warnings()[0]).not.toContain('`');
});

test.each<[string, string, object, (state: Fields) => unknown]>([
  ['forgets a new field', 'state.tags', { ...STORED, tags: [] }, (state) => state],
  ['forgets one of two renames', 'state.total', { people: [], total: 0 }, ({ users }) => ({ people: users })],
  [
    'replaces a number by an object',
    'state.count.n',
    { ...STORED, count: { n: 0 } },
    (state) => ({ ...state, count: {} }),
  ],
  ['keeps a value without converting it', 'the Set state.users', { ...STORED, users: new Set() }, (state) => state],
])('if a migration %s, the warning names %s and prints no statement', async (_, path, next, migrate) => {
  const s = await cluster(STORED);
  await s.migrate(migrate, next);
  expect([await s.state(), s.warnings()]).toEqual([STORED, [expect.stringContaining(`lacks ${path}, which`)]]);
  expect(s.warnings()[0]).toContain('renamed, moved or converted, take it from the stored state');
  expect(s.warnings()[0]).not.toContain('`');
});

test.each<[string, (state: typeof SHOP) => unknown]>([
  ['state.price', (state) => ({ ...state, price: state.prise })],
  ['state.stock', (state) => ({ ...state, stock: state.stock.clear() })],
  ['state.settings.size', (state) => ({ ...state, settings: { ...state.settings, size: state.size } })],
  ['state.price, state.settings', ({ stock }) => ({ stock, price: undefined, settings: undefined })],
])('if a pending migration sets %s to undefined, a member warns until it is corrected', async (path, migrate) => {
  const logged: string[] = [];
  const s = await cluster(SHOP, { ids: IDS, log: (_level, text, { code }) => logged.push(`${code}: ${text}`) });
  await s.migrate(migrate);
  const warnings = s.warnings().filter((text) => text.startsWith('field-'));
  expect(warnings).toEqual([expect.stringContaining(`field-undefined: The migration would set ${path} to undefined`)]);
  expect(logged.filter((text) => text.startsWith('field-'))).toEqual(warnings);

  await s.migrate((state) => ({ ...state }), SHOP, IDS);
  expect([await s.stateVersion(), await s.state(), s.warnings()]).toEqual([2, SHOP, []]);
});

test.each(PROTOCOL_NAMES)(
  'on %s, a migration that stores undefined runs, and activate() ends its warning',
  async (protocol) => {
    const s = await cluster(STORED, {}, protocol);
    await s.migrate((state) => ({ ...state, count: undefined }));
    expect(await s.state()).toStrictEqual({ users: ['ada'], count: undefined });
    expect(s.warnings()).toEqual([
      expect.stringMatching(/^field-undefined: .*has set state.count to undefined.*backup/),
    ]);

    await s.run(s.member('n1').activate());
    await s.advance(500);
    expect(s.warnings()).toEqual([]);
  },
);

test('a migration that copies a field that a command has deleted gets no warning', async () => {
  const commands = { drop: (state: Fields) => delete state.count };
  const previous = { state: STORED, commands };
  const s = await deployment('Raft', { ...previous, ids: ONE });
  await s.run(s.member('n1').call.drop());
  await s.deploy({ ...previous, stateVersion: 2, previous, migrate: ({ users, count }) => ({ users, count }) }, ONE);
  await s.advance(500);
  expect([(await s.release()).active.stateVersion, s.health('n1').warnings]).toEqual([2, []]);
});

test('a migration that keeps a stored undefined gets no warning', async () => {
  const s = await cluster({ ...STORED, count: undefined });
  await s.migrate((state) => ({ ...state }), STORED);
  expect([await s.stateVersion(), s.warnings()]).toEqual([2, []]);
});

test.each([undefined, null])('%s has none of the fields', (result) => {
  expect(erasedFields(STORED, STORED, result)).toMatchObject([{ keys: ['users'] }, { keys: ['count'] }]);
});

test('the length of an array is not a field that a migration must keep', async () => {
  const s = await cluster(['a']);
  await s.migrate((items) => ({ items }), { items: [], length: undefined });
  expect([await s.state(), s.warnings()]).toEqual([{ items: ['a'] }, []]);
});

test.each<[string, object, object, (state: Fields) => unknown]>([
  ['renames all fields', STORED, { people: [] }, ({ users }) => ({ people: users })],
  ['resets all fields', STORED, STORED, () => ({ users: [], count: 0 })],
  ['turns the state into a Map', STORED, new Map(), (state) => new Map(Object.entries(state))],
  ['turns an array into a Set', [1], new Set([1]), () => new Set([1])],
  ['turns numeric keys into an array', { 0: 'a' }, ['a'], Object.values],
  ['omits an optional valueOf', { a: 1 }, { b: 0, valueOf: undefined }, () => ({ b: 1 })],
  ['clears an optional field', STORED, { ...STORED, count: undefined }, (state) => ({ ...state, count: undefined })],
  ['sets a field to null', STORED, STORED, (state) => ({ ...state, count: null })],
  ['empties an array', [1], [1], () => []],
  ['keeps a state without a prototype', dictionary(STORED), dictionary(STORED), dictionary],
  ['omits an optional field that has no value', { a: 1, note: undefined }, { b: 0, note: undefined }, () => ({ b: 1 })],
])('a migration that %s is activated without a warning', async (_, stored, state, migrate) => {
  const s = await cluster(stored);
  await s.migrate(migrate, state);
  expect([await s.stateVersion(), s.warnings()]).toEqual([2, []]);
});
