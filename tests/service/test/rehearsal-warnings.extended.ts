/** A rehearsal warns about what old data lacks, and stays quiet for correct releases. */
import { expect, test } from 'vitest';
import { type Untyped, Workbench } from './mistakes/workbench.ts';

function rehearse(from: object, to: object, oldCalls = (db: Untyped, round: number) => db.call.open(`user-${round}`)) {
  const bench = new Workbench('Raft');
  return bench.run(bench.rehearse({ from, to, oldCalls }));
}

const about = (...paths: string[]) => paths.map((path) => expect.stringContaining(` ${path} `));
const opening = (record: object) => (bank: Untyped, name: string) => void bank.accounts.set(name, { ...record });
const BANK = { state: { accounts: new Map(), limit: 5 }, commands: { open: opening({ cents: 0 }) } };
const WITH_FEE = { ...BANK, commands: { open: [BANK.commands.open, opening({ cents: 0, fee: 1 })] } };
const WITH_LIMIT = { ...BANK, state: { ...BANK.state, limit: 9 } };
const migrating = (changes: object) => ({
  stateVersion: 2,
  previous: BANK,
  migrate: (bank: object) => ({ ...bank, ...changes }),
});

test.each([
  ['a new field of records', WITH_FEE, ['state.accounts[*].fee']],
  ['a migration that forgets the records', { ...WITH_FEE, ...migrating({}) }, ['state.accounts[*].fee']],
  ['a changed initial value', WITH_LIMIT, ['state.limit']],
  ['a migration that forgets a changed value', { ...WITH_LIMIT, ...migrating({}) }, ['state.limit']],
  ['a migration that sets a changed value', { ...WITH_LIMIT, ...migrating({ limit: 9 }) }, []],
  ['a removed field of records', { ...BANK, commands: { open: [BANK.commands.open, opening({})] } }, []],
])('the warnings for %s', async (_, to, paths) => {
  expect(await rehearse(BANK, to)).toEqual(about(...paths));
});

test('calls with options are repeated too, and the callback does not run again', async () => {
  let runs = 0;
  const oldCalls = (db: Untyped) => db.with({ timeoutMs: 9_000 }).as(BANK).call.open(`user-${runs++}`);
  expect([await rehearse(BANK, WITH_FEE, oldCalls), runs]).toEqual([about('state.accounts[*].fee'), 8]);
});

test('calls that name a generated ID cause no warning, although their repetition fails', async () => {
  function open(this: Untyped, jobs: Untyped) {
    const id = this.random();
    jobs.set(id, { isPending: true });
    return id;
  }
  const jobs = {
    state: new Map(),
    commands: { open, end: (all: Untyped, id: number) => delete all.get(id).isPending },
  };
  expect(await rehearse(jobs, jobs, (db) => db.call.open().then(db.call.end))).toEqual([]);
});

test("a sharded service's rehearsal names a new field of the records in its values", async () => {
  const order = ([user]: Untyped) => user.orders.push({ cents: 1 });
  const from = { initial: () => ({ orders: [] }), commands: { order } };
  const to = { ...from, commands: { order: [order, ([user]: Untyped) => user.orders.push({ cents: 1, tax: 0 })] } };
  expect(await rehearse(from, to, (db) => db.at('ada').order())).toEqual(about('state[*].orders[*].tax'));
});
