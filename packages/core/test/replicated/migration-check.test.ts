import { beforeEach, describe, expect, test } from 'vitest';
import { handlersOf } from '../../src/replicated/definition.ts';
import { adviceOnResult } from '../../src/service/releases/status.ts';
import { dryRunOf as run } from './dry-run.ts';
import { Queue, TYPES } from './instance-types.ts';

// biome-ignore lint/suspicious/noExplicitAny: the compiler would catch the mistakes of these migrations.
type Migrate = (state: any) => unknown;

interface Release {
  /** The cluster's state. It is also the previous initial state, unless that is given. */
  readonly stored?: object;
  readonly before?: object;
  readonly state?: object;
  readonly commands?: object;
  readonly discards?: readonly string[];
}

const ACCOUNTS = new Map([
  ['ada', { balance: 7, note: 'vip', tags: ['a'], since: new Date(1) }],
  ['bob', { balance: 3, tags: [], since: new Date(2) }],
]);
const BANK = { accounts: ACCOUNTS, audit: ['opened'], price: 5, limits: { daily: 9, size: 1 } };
const JOBS = { pending: [1, 2].map((id) => ({ id, name: `job ${id}` })), done: [{ id: 0, name: 'first' }] };
const ADA = { name: 'Ada' };
const BY_ID = new Map(['ada', 'bob'].map((id) => [id, { id }]));
const COUNTER = { stored: { next: 4 }, before: { next: 1 } };
const NESTED_COUNTER = { stored: { ids: { orders: { next: 4 } } }, before: { ids: { orders: { next: 1 } } } };
const DUE = globalThis.Temporal?.PlainDate.from('2030-01-31');
const INVOICES = { stored: [{ due: DUE }, { due: null }], before: [] };
const EMAILS = { stored: [{ email: 'ada@example.com' }, { email: null }], before: [] };

beforeEach(({ skip }) => skip(!globalThis.Temporal, 'this build of Node.js has no Temporal'));

const dictionary = (fields: object) => Object.assign(Object.create(null), fields);
const table = (size: number) => Object.fromEntries(Array.from({ length: size }, (_, i) => [`u${i}`, { n: i }]));
const without = (state: object, name: string) => Object.fromEntries(Object.entries(state).filter(([k]) => k !== name));
const eachAccount =
  (change: Migrate): Migrate =>
  (state) => ({ ...state, accounts: new Map([...state.accounts].map(([id, each]) => [id, change(each)])) });

const eachDue =
  (change: Migrate): Migrate =>
  (invoices) =>
    invoices.map(({ due }) => ({ due: change(due) }));

/** Returns a Map of entries, each of which refers to the next. */
function linkedEntries(size: number): Map<number, object> {
  const entries = Array.from({ length: size }, (_, hits) => ({ hits, newer: null as object | null }));
  for (const [i, entry] of entries.entries()) entry.newer = entries[i + 1] ?? null;
  return new Map(entries.entries());
}

function dryRun(migrate: Migrate, release: Release = {}): Promise<unknown> {
  const { stored = BANK, before = stored, state = before, commands = {}, discards = [] } = release;
  const previous = { state: before, commands: {} };
  return run({ stateVersion: 2, previous, migrate, state, commands, discards: { 2: discards } }, stored);
}

const LOSSES: [mistake: string, listed: string, migrate: Migrate, release?: Release][] = [
  ['omits a field', 'state.audit (missing)', (s) => without(s, 'audit')],
  ['omits a nested field', 'state.limits.daily (missing)', (s) => ({ ...s, limits: { size: 2 } })],
  ['omits an object', 'state.limits (missing)', (s) => without(s, 'limits')],
  [
    'omits an optional field that has data',
    'state.price (missing)',
    (s) => without(s, 'price'),
    { state: { price: undefined } },
  ],
  [
    'omits a field with an inherited name',
    'state.toString (missing)',
    () => ({ a: 1 }),
    { stored: { a: 1, toString: 3 } },
  ],
  [
    'omits a field of an object without a prototype',
    'state.b (missing)',
    () => ({ a: 1 }),
    { stored: dictionary({ a: 1, b: 2 }) },
  ],
  ['omits one of 201 fields', 'state.u7 (missing)', (s) => without(s, 'u7'), { stored: table(201) }],
  [
    'omits a field with an odd name',
    'state["a `b"] (missing)'.replace('`', '\\u0060'),
    () => ({ c: 1 }),
    { stored: { 'a `b': 1, c: 1 } },
  ],
  ['misspells a field', 'state.audit (undefined)', (s) => ({ ...s, audit: s.audits })],
  [
    'misspells a field of the records',
    'state.accounts[*].balance (undefined)',
    eachAccount((a) => ({ ...a, balance: a.ballance })),
  ],
  [
    'misspells a field that few records have',
    'state.accounts[*].note (undefined)',
    eachAccount((a) => ({ ...a, note: a.notes })),
  ],
  [
    'loses a field of some records',
    'state.accounts[*].balance (undefined)',
    eachAccount((a) => ({ ...a, balance: a.note && a.balance })),
  ],
  [
    'misspells a field that it renames',
    'state.accounts[*].cents (undefined), state.accounts[*].balance (missing)',
    eachAccount(({ balance, ...a }) => ({ ...a, cents: a.ballance })),
  ],
  [
    'misspells a field of the records that it keeps',
    'state.pending[*].name (undefined)',
    (s) => ({ ...s, pending: [{ id: 1, name: undefined }] }),
    { stored: JOBS },
  ],
  ['returns nothing for each record', 'state.accounts[*] (undefined)', eachAccount(() => undefined)],
  [
    'misspells a field in a large dictionary',
    'state.users[*].n (undefined)',
    (s) => Object.assign(s, (s.users.u250.n = undefined)),
    { stored: { users: table(300) }, before: { users: {} } },
  ],
  ['computes NaN', 'state.price (NaN or invalid)', (s) => ({ ...s, price: 100 * s.prise })],
  [
    'computes NaN in a new field of the records',
    'state.accounts[*].cents (NaN or invalid)',
    eachAccount((a) => ({ ...a, cents: 100 * a.ballance })),
  ],
  [
    'computes NaN in a new optional field',
    'state.fee (NaN or invalid)',
    (s) => ({ ...s, fee: +s.prise }),
    { state: { fee: undefined } },
  ],
  [
    'replaces data by the NaN that state has',
    'state.price (NaN or invalid)',
    (s) => ({ ...s, price: Number.NaN }),
    { state: { price: Number.NaN } },
  ],
  [
    'repairs one NaN and computes another',
    'state.b (NaN or invalid)',
    ({ a }) => ({ a: 0, b: a }),
    { stored: { a: Number.NaN, b: 1 } },
  ],
  [
    'computes invalid dates',
    'state.accounts[*].since (NaN or invalid)',
    eachAccount((a) => ({ ...a, since: new Date(a.sinse) })),
  ],
  [
    'gives all records the key undefined',
    'state.pending.keys() (NaN or invalid)',
    (s) => ({ ...s, pending: new Map(s.pending.map((job) => [job.idd, job])) }),
    { stored: JOBS, state: {} },
  ],
  [
    'spreads the initial state last',
    'state.accounts (emptied), state.audit (emptied)',
    (s) => ({ ...s, accounts: new Map(), audit: [] }),
  ],
  ['empties a collection in place', 'state.accounts (emptied)', (s) => Object.assign(s, s.accounts.clear())],
  ['spreads a Map into an object', 'state.accounts (emptied)', (s) => ({ ...s, accounts: { ...s.accounts } })],
  [
    'misspells a collection that it renames',
    'state.loans (missing)',
    (s) => ({ lendings: new Map(s.laons) }),
    { stored: { loans: new Map([[1, { due: 5 }]]) }, before: { loans: new Map() }, after: { lendings: new Map() } },
  ],
  ['empties a Set', 'state (emptied)', () => new Set(), { stored: new Set([1]) }],
  [
    'empties a dictionary',
    'state.users (emptied)',
    () => ({ users: {} }),
    { stored: { users: table(2) }, before: { users: {} } },
  ],
  ['empties a list in every record', 'state.accounts[*].tags (emptied)', eachAccount((a) => ({ ...a, tags: [] }))],
  ['replaces a collection by null', 'state.audit (emptied)', (s) => ({ ...s, audit: null })],
  [
    'moves only some records',
    'state.pending (emptied)',
    (s) => ({ pending: [], done: [...s.done, s.pending[0]] }),
    { stored: JOBS },
  ],
  [
    'keeps only an index of the records',
    'state.pending (emptied)',
    (s) => ({ ...s, pending: [], ids: s.pending.map(({ id }) => ({ id })) }),
    { stored: JOBS },
  ],
  [
    'replaces the items by others elsewhere',
    'state.a (emptied)',
    () => ({ a: [], b: ['y'] }),
    { stored: { a: ['x'] } },
  ],
  ['drops a field of the records', 'state.accounts[*].note (missing)', eachAccount((a) => without(a, 'note'))],
  [
    'drops a field that state no longer lists',
    'state.audit (missing)',
    (s) => without(s, 'audit'),
    { state: { price: 0 } },
  ],
  ['drops a field that has only null', 'state[*].b (missing)', () => [{ a: 1 }], { stored: [{ a: 1, b: null }] }],
  [
    'keeps a field only where it is undefined',
    'state[*].b (missing)',
    () => [{}, { b: undefined }],
    { stored: [{ b: 1 }, { b: undefined }] },
  ],
  [
    'drops a field whose values another one has too',
    'state[*].isAdmin (missing)',
    () => [{ isBanned: false }],
    { stored: [{ isAdmin: false, isBanned: false }] },
  ],
  [
    'renames a field, and converts its values',
    'state.accounts[*].balance (missing)',
    eachAccount(({ balance, ...a }) => ({ ...a, cents: 100 * balance })),
  ],
  [
    'renames a collection, and drops a field of its records',
    'state.a[*].x (missing)',
    () => ({ b: [{ y: 1 }] }),
    { stored: { a: [{ x: 1, y: 1 }] }, state: { b: [] } },
  ],
  [
    'replaces bytes by others elsewhere',
    'state.a (missing)',
    () => ({ b: Uint8Array.of(2) }),
    { stored: { a: Uint8Array.of(1) }, state: {} },
  ],
  ['drops the keys of a Map', 'state.keys() (missing)', (s) => [...s.values()], { stored: ACCOUNTS, state: [] }],
  [
    'drops both the keys and the field that repeats them',
    'state[*].id (missing)',
    () => [{ n: 1 }, { n: 1 }],
    { stored: new Map([...BY_ID].map(([id]) => [id, { id, n: 1 }])), state: [] },
  ],
  [
    'replaces the keys, and drops the field that repeats them',
    'state[*].id (missing)',
    () => new Map([1, 2].map((key) => [key, { n: 1 }])),
    { stored: new Map([...BY_ID].map(([id]) => [id, { id, n: 1 }])) },
  ],
  [
    'makes another field the key, and drops the one that repeats the old key',
    'state[*].id (missing)',
    () => new Map([['x', { n: 1 }]]),
    { stored: new Map([['ada', { id: 'ada', email: 'x', n: 1 }]]) },
  ],
  [
    'drops a field whose values are among the new keys',
    'state[*].size (missing)',
    () => new Map([1, 2, 3].map((key) => [key, { n: 0 }])),
    { stored: [0, 1, 2].map(() => ({ n: 0, size: 2 })), state: new Map() },
  ],
  [
    'sets an object to null',
    'state.limits.daily (missing), state.limits.size (missing)',
    (s) => ({ ...s, limits: null }),
    { state: { limits: null } },
  ],
  [
    'drops a field of grouped records',
    'state[*][*].n (missing)',
    () => new Map([['red', [{ id: 1 }]]]),
    { stored: new Map([['red', [{ id: 1, n: 5 }]]]) },
  ],
  [
    'drops a field that has the same values as the one that becomes the key',
    'state[*].boss (missing)',
    () => new Map([1, 2].map((id) => [id, { n: 0 }])),
    { stored: [1, 2].map((id) => ({ id, boss: id, n: 0 })), state: new Map() },
  ],
  ['resets a counter', 'state.next (reset)', () => ({ next: 1 }), COUNTER],
  [
    'resets a counter to its new default',
    'state.next (reset)',
    () => ({ next: 7 }),
    { ...COUNTER, state: { next: 7 } },
  ],
  [
    'resets a counter to its old default',
    'state.next (reset)',
    () => ({ next: 1 }),
    { ...COUNTER, state: { next: 7 } },
  ],
  ['resets a text', 'state.motto (reset)', () => ({ motto: '' }), { stored: { motto: 'x' }, before: { motto: '' } }],
  ['resets a time to null', 'state.at (reset)', () => ({ at: null }), { stored: { at: 5 }, before: { at: null } }],
  ['resets a bigint', 'state.next (reset)', () => ({ next: 0n }), { stored: { next: 5n }, before: { next: 0n } }],
  ['resets a nested counter', 'state.ids.orders.next (reset)', () => NESTED_COUNTER.before, NESTED_COUNTER],
  [
    'resets a nested time to null',
    'state.job.at (reset)',
    () => ({ job: { at: null } }),
    { stored: { job: { at: 5 } }, before: { job: { at: null } } },
  ],
  ['spreads each Date', 'state.accounts[*].since (emptied)', eachAccount((a) => ({ ...a, since: { ...a.since } }))],
  ['spreads each Temporal value', 'state[*].due (emptied)', eachDue((due) => due && { ...due }), INVOICES],
  ['turns a date into an object without a prototype', 'state[*].due (emptied)', eachDue(dictionary), INVOICES],
  [
    'spreads the only date in a dictionary',
    'state[*] (emptied)',
    (s) => ({ ...s, at: { ...s.at } }),
    { stored: { at: DUE, name: 'x', tags: {} }, before: {} },
  ],
  ['removes a record, and spreads the date of the other', 'state[*].due (emptied)', () => [{ due: {} }], INVOICES],
  [
    'removes an empty list, and unsets an item of another',
    'state[*][*] (undefined)',
    () => [[1, undefined]],
    { stored: [[1, 2], []] },
  ],
  [
    'replaces a Temporal value by another one elsewhere',
    'state.a (missing)',
    () => ({ b: DUE.add({ days: 1 }) }),
    { stored: { a: DUE }, state: {} },
  ],
  [
    'computes NaN at a link and below it',
    'state[*].next (NaN or invalid)',
    () => [{ next: Number.NaN }, { next: { next: { next: Number.NaN } } }],
    { stored: [{ next: 1 }, { next: { next: { next: 2 } } }] },
  ],
  [
    'renames a nullable field, and drops one of its values',
    'state[*].email (missing)',
    () => [{ emails: [] }, { emails: [] }],
    EMAILS,
  ],
  [
    'keeps a repeated value only once',
    'state[*].city (missing)',
    () => [{ cities: ['Oslo'] }, { cities: [] }],
    { stored: [{ city: 'Oslo' }, { city: 'Oslo' }] },
  ],
  [
    'drops a field of linked records',
    'state[*].hits (missing), state[*].newer (missing in linked records)',
    (s) => {
      for (const entry of s.values()) delete entry.hits;
      return s;
    },
    { stored: linkedEntries(100), before: new Map() },
  ],
  [
    'misspells a field in the last of many linked records',
    'state[*].newer (undefined in linked records)',
    (s) => Object.assign(s, (s.get(99).hits = undefined)),
    { stored: linkedEntries(100), before: new Map() },
  ],
  [
    'drops a field of the leaves of a tree',
    'state.parts (missing in linked records)',
    () => ({ parts: [{ parts: [{ parts: [{ id: 1 }] }] }] }),
    { stored: { parts: [{ parts: [{ parts: [{ id: 1, price: 2 }] }] }] } },
  ],
  [
    'drops a field below two collections of one name',
    'state.items[*].items[*].price (missing)',
    () => ({ items: [{ items: [{ id: 1 }] }] }),
    { stored: { items: [{ items: [{ id: 1, price: 2 }] }] } },
  ],
  [
    'drops a field below three levels of arrays',
    'state[*][*][*].price (missing)',
    () => [[[{ id: 1 }]]],
    { stored: [[[{ id: 1, price: 2 }]]] },
  ],
];

test.each(LOSSES)(
  'a migration that %s fails with %s, unless discards lists it',
  async (_, listed, migrate, release) => {
    await expect(dryRun(migrate, release)).rejects.toMatchObject({
      message: `in state version 2, migrate loses data that discards does not list: ${listed}`,
    });

    const discards = listed.split(', ').map((each) => each.replace(/ \([\w ]+\)$/, ''));
    await expect(dryRun(migrate, { ...release, discards })).resolves.toBeDefined();
  },
);

test.each<[string, string, Migrate, Release]>([
  ['forgets a new field', 'state.tags', (s) => s, { state: { tags: [] } }],
  ['sets a new field to undefined', 'state.host', (s) => ({ ...s, host: s.hots }), { state: { host: '' } }],
  [
    'forgets one of two renames',
    'state.cents',
    ({ audit, ...s }) => ({ ...s, log: audit }),
    { state: { log: [], cents: 0 } },
  ],
  ['forgets a nested rename', 'state.limits.perDay', (s) => s, { state: { limits: { perDay: 0 } } }],
  ['does not convert a collection', 'the Set state.audit', (s) => s, { state: { audit: new Set() } }],
  [
    'converts a collection that state keeps',
    'the Map state.accounts',
    (s) => ({ ...s, accounts: [...s.accounts] }),
    {},
  ],
  ['returns an array for a Map', 'the Map state', (s) => [...s], { stored: ACCOUNTS }],
  [
    'forgets a field that replaces a deleted one',
    'state.next',
    (s) => s,
    { before: { coupon: 1 }, state: { next: 1 }, commands: { take: (s) => s.next++ } },
  ],
])('a migration that %s fails, because its result lacks %s', async (_, listed, migrate, release) => {
  await expect(dryRun(migrate, release)).rejects.toMatchObject({
    message: `in state version 2, the result of migrate lacks ${listed}`,
  });
});

test('a migration that assigns its records to the properties of a Map fails', async () => {
  const migrate: Migrate = (users) => ({ byId: Object.assign(new Map(), users) });
  await expect(dryRun(migrate, { stored: table(2), state: {} })).rejects.toThrow(
    /state.byId cannot be stored.*map.set/,
  );
});

function withCycle(): object {
  const state = { open: 1, child: {} };
  state.child = { state };
  return state;
}

function linkedRing(size: number): object {
  const first = { value: 0, next: {} };
  let last = first;
  for (let value = 1; value < size; value++) last = last.next = { value, next: first };
  return { first };
}

test.each<[string, Migrate, Release?]>([
  ['keeps everything', (s) => s],
  ['renames a field', ({ audit, ...s }) => ({ ...s, log: audit }), { state: { ...without(BANK, 'audit'), log: [] } }],
  ['renames a field of the records', eachAccount(({ balance, ...a }) => ({ ...a, cents: balance }))],
  [
    'renames a field and adds an optional one',
    eachAccount(({ balance, ...a }) => ({ ...a, cents: balance, email: undefined })),
  ],
  [
    'splits a field',
    ({ name }) => ({ first: name[0], last: name[1] }),
    { stored: { name: ['Ada'] }, state: { first: '', last: undefined } },
  ],
  [
    'copies a field that records may lack',
    eachAccount(({ balance, note, tags, since }) => ({ balance, note, tags, since })),
  ],
  ['drops a field that has only undefined', () => [{ a: 1 }], { stored: [{ a: 1, b: undefined }] }],
  ['drops an empty collection', ({ a }) => ({ a }), { stored: { a: 1, b: [] }, state: { a: 0 } }],
  ['drops a second reference to a record', ({ a }) => ({ a }), { stored: { a: ADA, b: ADA }, state: { a: {} } }],
  ['drops the field that repeats the key', (s) => new Map([...s.keys()].map((id) => [id, {}])), { stored: BY_ID }],
  ['drops the keys that a field repeats', (s) => [...s.values()], { stored: BY_ID, state: [] }],
  [
    'replaces a number by a record',
    (s) => ({ ...s, price: { cents: 100 * s.price } }),
    { state: { price: { cents: 0 } } },
  ],
  [
    'drops the field that repeats the name of its record',
    () => ({ ada: { n: 1 } }),
    { stored: { ada: { id: 'ada', n: 1 } }, before: { open: 1 }, state: { open: undefined } },
  ],
  [
    'drops the field that repeats the key of its group',
    () => new Map([['red', [{ n: 1 }, { n: 2 }]]]),
    { stored: new Map([['red', [1, 2].map((n) => ({ team: 'red', n }))]]) },
  ],
  ['keeps a record that refers to the state', (s) => s, { stored: withCycle(), before: { open: 1 } }],
  ['moves bytes', ({ a }) => ({ b: a }), { stored: { a: Uint8Array.of(1) }, state: {} }],
  ['moves a counter, and resets it', ({ next }) => ({ next: 1, last: next }), COUNTER],
  ['replaces a counter by a record', ({ next }) => ({ next: { invoice: next + 1 } }), COUNTER],
  ['changes a counter', ({ next }) => ({ next: next + 1 }), COUNTER],
  ['gives an unchanged number another default', () => ({ next: 7 }), { stored: { next: 1 }, state: { next: 7 } }],
  ['replaces null by the default', () => ({ next: 1 }), { ...COUNTER, stored: { next: null } }],
  ['keeps a null', (s) => s, { stored: { at: null } }],
  ['resets a flag', () => ({ isOpen: false }), { stored: { isOpen: true }, before: { isOpen: false } }],
  [
    'moves a nested counter, and resets it',
    (s) => ({ ...NESTED_COUNTER.before, last: s.ids.orders.next }),
    NESTED_COUNTER,
  ],
  [
    'gives an unchanged nested number another default',
    () => ({ limits: { daily: 7 } }),
    { stored: { limits: { daily: 1 } }, state: { limits: { daily: 7 } } },
  ],
  ['sets a number in all records to 0', eachAccount((a) => ({ ...a, balance: 0 }))],
  ['turns each date into text', eachDue((due) => due?.toString() ?? null), INVOICES],
  ['turns each date into a record, and null into {}', eachDue((due) => (due ? { year: due.year } : {})), INVOICES],
  ['turns each date into a list, and null into []', eachDue((due) => (due ? [due] : [])), INVOICES],
  ['moves each date, and leaves {}', (s) => s.map(({ due }) => ({ due: {}, deadline: due })), INVOICES],
  ['replaces each date by null, and keeps a {}', () => [null, {}], { stored: [DUE, {}] }],
  ['replaces a text by {}, and keeps a date', () => [DUE, {}], { stored: [DUE, 'none'] }],
  [
    'removes a record with a date, and turns null into {}',
    (s) => s.slice(1).map(({ due }) => ({ due: due ?? {} })),
    { stored: [{ due: DUE }, ...INVOICES.stored] },
  ],
  ['turns a nullable field into a list', (s) => s.map(({ email }) => ({ emails: email ? [email] : [] })), EMAILS],
  [
    'renames a nullable field, and omits its nulls',
    (s) => s.map(({ email }) => (email ? { mail: email } : {})),
    EMAILS,
  ],
  [
    'turns a nullable record into a list',
    (s) => s.map(({ home }) => ({ homes: home ? [home] : [] })),
    { stored: [{ home: { zip: 1 } }, { home: null }] },
  ],
  [
    'discards a field, and adds an optional one to other records',
    (s) => without(eachAccount((a) => ({ ...a, email: undefined }))(s) as object, 'audit'),
    { discards: ['state.audit'] },
  ],
  [
    'discards a field, and adds one that state has as undefined',
    ({ a }) => ({ a, c: undefined }),
    { stored: { a: 1, b: 2 }, state: { a: 0, c: undefined }, discards: ['state.b'] },
  ],
  [
    'converts a field into one that some records leave undefined',
    eachAccount(({ note, ...a }) => ({ ...a, label: note?.toUpperCase() })),
    { discards: ['state.accounts[*].note'] },
  ],
  [
    'discards one entry of a dictionary',
    () => ({ settings: { token: undefined, theme: 'dark' } }),
    {
      stored: { settings: { token: 'x', theme: 'dark' } },
      before: { settings: {} },
      discards: ['state.settings.token'],
    },
  ],
  [
    'moves a field of the records, and leaves undefined',
    eachAccount((a) => ({ ...a, balance: undefined, money: { balance: a.balance } })),
  ],
  [
    'moves the records to another collection',
    (s) => ({ pending: [], done: [...s.done, ...s.pending] }),
    { stored: JOBS },
  ],
  [
    'moves the records to a Map, with a new field',
    (s) => ({ ...s, pending: [], old: new Map(s.pending.map((job) => [job.id, { ...job, at: 5 }])) }),
    { stored: JOBS },
  ],
  [
    'moves the records to two collections',
    ({ pending: [a, b], done }) => ({ pending: [], done, odd: [a], even: [b] }),
    { stored: JOBS },
  ],
  ['turns an array into a Set', (s) => ({ ...s, audit: new Set(s.audit) }), { state: { audit: new Set() } }],
  [
    'turns a Map into a dictionary',
    (s) => ({ ...s, accounts: Object.fromEntries(s.accounts) }),
    { state: { accounts: {} } },
  ],
  [
    'turns a Map into an array, with an optional field',
    (s) => [...s].map(([id, a]) => ({ ...a, id, email: undefined })),
    { stored: ACCOUNTS, state: [] },
  ],
  ['turns a dictionary into a Map', (s) => new Map(Object.entries(s)), { stored: table(300), state: new Map() }],
  [
    'wraps the state',
    (accounts) => ({ accounts, log: [] }),
    { stored: ACCOUNTS, state: { accounts: new Map(), log: [] } },
  ],
  ['adds an optional field to the records', eachAccount((a) => ({ ...a, email: undefined }))],
  [
    'removes a record and adds an optional field',
    (s) => ({ ...s, pending: [{ ...s.pending[0], at: undefined }] }),
    { stored: JOBS },
  ],
  [
    'removes a record and copies an optional field',
    (s) => s.slice(1).map(({ note }) => ({ note })),
    { stored: [{ note: 1 }, { note: 2 }, {}] },
  ],
  ['sorts records of which some have undefined', (s) => s.reverse(), { stored: [{ note: 1 }, { note: undefined }] }],
  ['empties the list of one record', (s) => [[], s[1]], { stored: [[1], [2]] }],
  ['replaces null by undefined in the records', () => [{ note: undefined }], { stored: [{ note: null }] }],
  ['sets a number to null', (s) => ({ ...s, price: null }), { state: { price: 0 } }],
  ['adds undefined where state has null', (s) => ({ ...s, owner: undefined }), { state: { owner: null } }],
  ['moves a stored NaN', ({ mean }) => ({ average: mean }), { stored: { mean: Number.NaN }, state: { average: 0 } }],
  ['adds the NaN that state has', (s) => ({ ...s, mean: Number.NaN }), { state: { mean: Number.NaN } }],
  ['does not restore a deleted field', (s) => s, { before: { ...BANK, coupon: 5 } }],
  ['copies a deleted field', ({ a, b }) => ({ a, b }), { stored: { a: 1 }, before: { a: 1, b: 2 } }],
  ['does not add a generated ID', (s) => s, { state: { ...BANK, '9b1deb4d-3b7d': {} } }],
  [
    'does not add a generated key that looks like a name',
    (s) => s,
    { stored: { users: { kqzw: 1 } }, before: { users: { xbtr: 1 } }, state: { users: { mfjd: 1 } } },
  ],
  ['reorders two references to one list', ({ a }) => ({ b: a, a }), { stored: { a: JOBS.done, b: JOBS.done } }],
  ['keeps a long ring of linked records', (s) => s, { stored: linkedRing(1_000), before: {} }],
])('a migration that %s passes', async (_, migrate, release) => {
  await expect(dryRun(migrate, release)).resolves.toBeDefined();
});

test.each([
  ['state.accounts', true],
  ['state[*][*].balance', true],
  ['state.accounts[*].note', false],
  ['state.accounts[*].balance.cents', false],
  ['state.account', false],
])('whether %s in discards covers a lost state.accounts[*].balance is %s', async (path, isCovered) => {
  const migrate = eachAccount((account) => ({ ...account, balance: undefined }));
  const outcome = await dryRun(migrate, { discards: [path] }).then(Boolean, () => false);
  expect(outcome).toBe(isCovered);
});

test.each<[string, string, Migrate, object?]>([
  [
    'undefined',
    'state.accounts[*].cents (undefined)',
    eachAccount(({ balance, ...a }) => ({ ...a, cents: a.ballance })),
  ],
  [
    'NaN',
    'state.accounts[*].cents (NaN or invalid)',
    eachAccount(({ balance, ...a }) => ({ ...a, cents: +a.ballance })),
  ],
  [
    'undefined in a renamed collection',
    'state.wallets[*].cents (undefined)',
    ({ accounts, ...s }) => ({
      ...s,
      wallets: [...accounts].map(([id, { balance, ...a }]) => ({ ...a, id, cents: a.ballance })),
    }),
    { wallets: [] },
  ],
])('a rename that gives %s fails, although discards lists the old path', async (_, listed, migrate, state) => {
  await expect(
    dryRun(migrate, { discards: ['state.accounts[*].balance'], ...(state && { state }) }),
  ).rejects.toMatchObject({
    message: `in state version 2, migrate loses data that discards does not list: ${listed}`,
  });
});

describe.each([2, 150, 250, 1_200])('with %i records in an object', (size) => {
  const stored = { users: table(size), open: 1 };
  const [declared, undeclared] = [{ users: {}, open: 1 }, { open: 1 }];
  const removeLast: Migrate = (s) => ({ ...s, users: without(s.users, `u${size - 1}`) });
  const eachUser =
    (change: Migrate): Migrate =>
    (s) => ({ ...s, users: Object.fromEntries(Object.entries(s.users).map(([id, user]) => [id, change(user)])) });

  test('a migration may turn it into a Map, and add an empty list', async () => {
    const migrate: Migrate = (s) => ({ ...s, users: new Map(Object.entries(s.users)), audit: [] });
    for (const before of [declared, undeclared]) {
      await expect(dryRun(migrate, { stored, before, state: { users: new Map(), audit: [] } })).resolves.toBeDefined();
    }
  });

  test('a migration may remove a record only if state has the object as {}', async () => {
    await expect(dryRun(removeLast, { stored, before: declared })).resolves.toBeDefined();
    await expect(dryRun(removeLast, { stored, before: undeclared })).rejects.toThrow(/: state.users\S+ \(missing\)$/);
  });

  test('a migration may drop a field of the records only if discards lists it', async () => {
    const migrate = eachUser(() => ({ isNew: true }));
    await expect(dryRun(migrate, { stored, before: declared })).rejects.toThrow(/: state.users\[\*\].n \(missing\)$/);
    for (const before of [declared, undeclared]) {
      await expect(dryRun(migrate, { stored, before })).rejects.toThrow('(missing)');
      await expect(dryRun(migrate, { stored, before, discards: ['state.users[*].n'] })).resolves.toBeDefined();
    }
  });
});

test('an error names ten paths, and counts the rest', async () => {
  await expect(dryRun(() => ({ a: -1 }), { stored: table(12) })).rejects.toThrow(/u9 \(missing\) and 2 more$/);
});

const FIRST = { state: { cache: ['x'] }, commands: {} };
const CLEARING = { ...FIRST, stateVersion: 2, previous: FIRST, migrate: () => ({ cache: [] }) };
const DECLARED = { ...CLEARING, discards: { 2: ['state.cache'] } };

test('a definition that spreads its predecessor does not inherit its discards', async () => {
  const refilled = { ...DECLARED, migrate: () => ({ cache: ['y'] }) };
  const third = { ...DECLARED, stateVersion: 3, previous: refilled };
  await expect(run(third, FIRST.state)).rejects.toThrow('state.cache (emptied)');
});

test('each migration of a chain is checked with its own discards', async () => {
  const third = { ...FIRST, stateVersion: 3, migrate: (state: object) => state, discards: { 3: ['state.cache'] } };
  await expect(run({ ...third, previous: CLEARING }, FIRST.state)).rejects.toThrow('state.cache (emptied)');
  expect(await run({ ...third, previous: DECLARED }, FIRST.state)).toEqual({ cache: [] });
});

test('the error of a chain names the state version whose definition needs discards', async () => {
  const third = { ...FIRST, stateVersion: 3, previous: CLEARING, migrate: (state: object) => state };
  const error = await run(third, FIRST.state).then(() => '', String);
  expect(error).toContain('in state version 2, migrate loses');
  expect(adviceOnResult(error)).toContain("the definition that has stateVersion 2: discards: { 2: ['PATH'] }");
});

test('a logged error without a state version still gets the advice on discards', () => {
  const error = 'migrate loses data that discards does not list: state.cache (emptied)';
  expect(adviceOnResult(error)).toContain("the definition that has stateVersion N: discards: { N: ['PATH'] }");
});

test('a date counts as emptied even if the program has registered its class', async () => {
  const types = {
    day: { is: (value) => value instanceof Temporal.PlainDate, toBytes: () => Uint8Array.of(1), fromBytes: () => DUE },
  };
  const previous = { state: [], commands: {}, types };
  const next = { ...previous, stateVersion: 2, previous, migrate: () => [{}] };
  await expect(run(next, [DUE])).rejects.toThrow('state[*] (emptied)');
});

test('a migration may turn an instance of another registered class into {}', async () => {
  const previous = { state: [], commands: {}, types: TYPES };
  const next = { ...previous, stateVersion: 2, previous, migrate: () => [{}] };
  expect(await run(next, [new Queue()])).toEqual([{}]);
});

test('a migration cannot change a constant that its predecessor has returned', async () => {
  const constant: string[] = [];
  const second = { ...CLEARING, migrate: (state: object) => ({ ...state, constant }) };
  const migrate: Migrate = (state) => ({ ...state, size: state.constant.push('x') });
  await run({ ...FIRST, stateVersion: 3, previous: second, migrate }, FIRST.state);
  expect(constant).toEqual([]);
});

test.each([
  [['state.cache'], 'discards must be an object'],
  [new Map(), 'discards must be an object'],
  [{ 2: 'state.cache' }, 'discards[2] must be an array'],
  [{ 1: [] }, 'a key of discards'],
  [{ 3: [] }, 'a key of discards'],
  [{ cache: [] }, 'a key of discards'],
  ...['cache', 'other.cache', 'state.', 'state.a b', 'state[0]', 'state["\\q"]', 5].map((path) => [
    { 2: [path] },
    'a path in discards',
  ]),
])('the discards %o are refused', (discards, message) => {
  expect(() => handlersOf({ ...CLEARING, discards })).toThrow(message as string);
});
