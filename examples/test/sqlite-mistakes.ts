/** Mistakes in an application that was copied from the SQLite example. `sqlite.extended.ts` runs these tests. */
import assert from 'node:assert/strict';
import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { replicate } from '@dsys/raft/service';
import { createApi } from '../advanced/sqlite/http.ts';
import { decode } from '../advanced/sqlite/log-format.ts';
import { operations, schema } from '../advanced/sqlite/orders.ts';
import { SqliteMachine, Violation } from '../advanced/sqlite/state-machine.ts';
import { Store } from '../advanced/sqlite/store.ts';

const newDir = () => mkdtempSync(join(process.argv[2]!, 'mistake-'));
const run = (sql, statements: string[]) => statements.map((text) => sql(text));
const create = (text = schema) => new SqliteMachine(newDir(), text, { ...operations, run });
const apply = (machine, ...command) => decode(machine.apply([{ bytes: machine.commandFor(...command) }])[0]);
const deployment = (id: string, ...operationNames: string[]) => ({ id, sqliteVersion: '3', schema, operationNames });
const ADD_TEA = "INSERT INTO products VALUES ('tea', 1, 0)";

test('SQL that can differ between members fails, also after a restore', async () => {
  const machine = create();
  await machine.restore(create('CREATE TABLE t (at DEFAULT CURRENT_TIMESTAMP)').snapshot());
  for (const text of [
    'INSERT INTO t DEFAULT VALUES',
    'SELECT random()',
    'SELECT randomblob(4)',
    'SELECT last_insert_rowid()',
    'SELECT date()',
    "SELECT datetime('NOW')",
    "SELECT strftime('%s')",
    "SELECT unixepoch('subsec')",
    "SELECT timediff('2020-01-01', 'now')",
    "SELECT time('12:00', 'localtime')",
  ]) {
    assert.throws(() => machine.sql(text), /can differ between members/, text);
  }
});

test('computations on a given time keep their results and types', () => {
  const [row] = create().sql("SELECT date(?, '+14 days'), unixepoch('1970-01-02') / 7, date(NULL)", '2020-01-01');
  assert.deepEqual(Object.values(row), ['2020-01-15', 12_342, null]);
});

test('an edited schema is refused with and without a snapshot, and a reindented one is accepted', async () => {
  const original = create(schema.replaceAll('\n', '\r\n  '));
  apply(original, 'recordDeployment', deployment('n1'));

  const editedSchema = schema.replace('<= supply', '< supply');
  const edited = create(editedSchema);
  assert.throws(() => apply(edited, 'recordDeployment', deployment('n1')), /schema was edited/);

  await edited.restore(original.snapshot());
  const start = edited.commandFor('recordDeployment', { ...deployment('n2'), schema: editedSchema });
  assert.throws(() => edited.dryRun(start), /schema was edited/);
});

test('orders can be placed after an operation has added a column', () => {
  const machine = create();
  apply(machine, 'run', [ADD_TEA, 'ALTER TABLE orders ADD customer TEXT']);
  const order = { id: 'a', product: 'tea', quantity: 1, note: '', placedAt: '' };
  assert.equal(apply(machine, 'placeOrder', order).value.id, 'a');
});

test('a conflict in INSERT OR ROLLBACK is a violation', () => {
  assert.match(apply(create(), 'run', [ADD_TEA, ADD_TEA.replace('INTO', 'OR ROLLBACK INTO')]).violation, /UNIQUE/);
});

const ROLLBACKS = {
  'RAISE(ROLLBACK)': [
    "CREATE TABLE t (n); CREATE TRIGGER guard BEFORE INSERT ON t WHEN new.n < 0 BEGIN SELECT RAISE(ROLLBACK, 'no'); END",
    'INSERT INTO t VALUES (-1)',
  ],
  'ON CONFLICT ROLLBACK': ['CREATE TABLE t (n NOT NULL ON CONFLICT ROLLBACK)', 'INSERT INTO t VALUES (NULL)'],
  'INSERT OR ROLLBACK': ['CREATE TABLE t (n NOT NULL)', 'INSERT OR ROLLBACK INTO t VALUES (NULL)'],
};

for (const [cause, [table, failing]] of Object.entries(ROLLBACKS)) {
  /** An operation that inserts 1, catches a failed statement, and then takes the given steps. */
  function catching(edit = (text: string) => text) {
    const attempt = (sql, steps: string[]) => {
      sql('INSERT INTO t VALUES (1)');
      assert.throws(() => sql(edit(failing)));
      if (steps.includes('write')) sql('INSERT INTO t VALUES (2)');
      if (steps.includes('try to write')) assert.throws(() => sql('INSERT INTO t VALUES (2)'));
      if (steps.includes('refuse')) throw new Violation('refused');
      return 'done';
    };
    const machine = new SqliteMachine(newDir(), edit(table), { attempt });
    const dryRun = (...steps: string[]) => machine.dryRun(machine.commandFor('attempt', steps));
    return { machine, dryRun, rows: () => machine.sql('SELECT n FROM t').map(({ n }) => n) };
  }

  test(`a dry run that continues after ${cause} is refused, and commits nothing`, () => {
    const { dryRun, rows } = catching();
    for (const steps of [['write'], ['try to write'], ['try to write', 'refuse'], []]) {
      assert.match(dryRun(...steps).error, /Use RAISE\(ABORT\)/, String(steps));
    }
    assert.deepEqual(dryRun('refuse'), { violation: 'refused' });
    assert.deepEqual(rows(), []);
  });

  test(`with ABORT in place of ${cause}, the operation can continue`, () => {
    const { machine, dryRun, rows } = catching((text) => text.replace('ROLLBACK', 'ABORT'));
    assert.deepEqual([dryRun('write'), rows()], [{ value: 'done' }, []]);
    assert.deepEqual([apply(machine, 'attempt', ['write']), rows()], [{ value: 'done' }, [1, 2]]);
  });

  test(`a logged entry that continues after ${cause} replays as in version 0.8.0`, () => {
    const { machine, rows } = catching();
    assert.deepEqual(apply(machine, 'attempt', ['write']), { error: 'cannot commit - no transaction is active' });
    assert.deepEqual(rows(), [2]);
  });
}

test('a dry run cannot write after its operation has returned', () => {
  let writeLater = () => {};
  const machine = new SqliteMachine(newDir(), schema, { defer: (sql) => void (writeLater = () => sql(ADD_TEA)) });
  machine.dryRun(machine.commandFor('defer', null));
  assert.throws(writeLater, /after it had returned/);
  assert.deepEqual(machine.sql('SELECT * FROM products'), []);
});

test('a thrown Violation rolls back and becomes the result', () => {
  const lend = (sql) => {
    sql(ADD_TEA);
    throw new Violation('already lent');
  };
  const machine = new SqliteMachine(newDir(), schema, { lend });
  assert.deepEqual(apply(machine, 'lend'), { violation: 'already lent' });
  assert.deepEqual(machine.sql('SELECT * FROM products'), []);
});

test('an async operation is refused', () => {
  assert.throws(() => new SqliteMachine(newDir(), schema, { lend: async () => 1 }), /"lend".*async/);
});

test('a member keeps serving after an undeployed operation, and after typos in an operation and a query', async (t) => {
  const stateMachine = create();
  const members = { n1: `127.0.0.1:${process.argv[3]}` };
  const member = await replicate({
    name: 'shop',
    id: 'n1',
    members,
    dir: newDir(),
    create: 'if-all-empty',
    stateMachine,
  });
  t.after(() => member.close());
  const store = new Store(member, stateMachine);

  await store.recordDeployment(deployment('n1'), {});
  await store.recordDeployment(deployment('former-member'), {});
  await assert.rejects(store.write('run', [ADD_TEA]), /"run" is missing on n1\./);
  await store.recordDeployment(deployment('n1', 'run'), {});

  await assert.rejects(store.write('run', [ADD_TEA, 'DELETE FROM odrers']), /"run" failed: no such table/);
  assert.deepEqual(await store.write('run', [ADD_TEA]), { value: [[]] });

  const failures: Error[] = [];
  const api = createApi(store, 1, (error) => failures.push(error));
  api.get('/typo', () => stateMachine.sql('SELEC 1'));
  api.get('/wide', () => stateMachine.sql("SELECT x'6869' AS blob, 1 << 62 AS big"));
  assert.deepEqual((await api.inject('/wide')).json(), [{ blob: 'aGk=', big: '4611686018427387904' }]);
  assert.equal((await api.inject('/typo')).statusCode, 500);
  assert.deepEqual(failures, []);
  assert.equal((await api.inject('/products/tea')).json().supply, 1);
});
