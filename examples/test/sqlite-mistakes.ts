/** Mistakes in an application that was copied from the SQLite example. `sqlite.extended.ts` runs these tests. */
import assert from 'node:assert/strict';
import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { replicate } from '@dsys/raft/service';
import { createApi } from '../advanced/sqlite/http.js';
import { decode } from '../advanced/sqlite/log-format.js';
import { operations, schema } from '../advanced/sqlite/orders.js';
import { SqliteMachine, Violation } from '../advanced/sqlite/state-machine.js';
import { Store } from '../advanced/sqlite/store.js';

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
