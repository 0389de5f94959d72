/** Schema changes, errors and entry formats in the SQLite example's state machine. `sqlite.extended.ts` runs these tests. */
import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { decode, encodeCommand } from '../advanced/sqlite/log-format.ts';
import { listMigrations } from '../advanced/sqlite/migrator.ts';
import { MIGRATE, SqliteMachine } from '../advanced/sqlite/state-machine.ts';

const SCHEMA = `
  CREATE TABLE parents (id INTEGER PRIMARY KEY, a TEXT);
  CREATE TABLE children (parent REFERENCES parents ON DELETE CASCADE);
  INSERT INTO parents VALUES (1, 'a');
  INSERT INTO children VALUES (1);`;
const PARENTS = 'SELECT * FROM parents';

function create(operations = {}) {
  const run = (sql, statements: string[]) => statements.map((text) => sql(text)).at(-1);
  const machine = new SqliteMachine(mkdtempSync(join(process.argv[2]!, 'change-')), SCHEMA, { run, ...operations });
  const applyBytes = (bytes: Uint8Array) => decode(machine.apply([{ bytes }])[0]);
  const apply = (name: string, argument?: unknown) => applyBytes(machine.commandFor(name, argument));
  return {
    machine,
    apply,
    applyBytes,
    applyFormat1: (...command: unknown[]) => applyBytes(Buffer.from(JSON.stringify(command))),
    migrate: (number: number, script: string) => apply(MIGRATE, { number, script }),
    rows: (text: string) => machine.sql(text).map((row) => ({ ...row })),
  };
}

test('a cached statement has the current columns after each schema change, and after a dry run of one', () => {
  const { machine, apply, migrate, rows } = create();
  assert.deepEqual(rows(PARENTS), [{ id: 1, a: 'a' }]);

  machine.dryRun(machine.commandFor('run', ['ALTER TABLE parents DROP a', PARENTS]));
  assert.deepEqual(apply('run', ['ALTER TABLE parents ADD b DEFAULT 2', PARENTS]).value, [{ id: 1, a: 'a', b: 2 }]);

  machine.dryRun(machine.commandFor('run', ['ALTER TABLE parents ADD c', PARENTS]));
  assert.deepEqual(rows(PARENTS), [{ id: 1, a: 'a', b: 2 }]);

  migrate(1, 'ALTER TABLE parents DROP a');
  assert.deepEqual(rows(PARENTS), [{ id: 1, b: 2 }]);
});

test('SQL that would be ignored, or would outlast its transaction, is refused without effect', () => {
  const { machine, apply, migrate, rows } = create();
  for (const text of [
    'PRAGMA foreign_keys = OFF',
    '/* first */ pragma ignore_check_constraints = ON',
    '-- first\nCOMMIT',
    'END',
    'ROLLBACK',
    'BEGIN',
    "ATTACH ':memory:' AS other",
    'CREATE TEMP TABLE t (a)',
    'CREATE TABLE temp.t (a)',
  ]) {
    const statements = ['DELETE FROM children', text];
    assert.match(machine.dryRun(machine.commandFor('run', statements)).error, /cannot be replicated/, text);
    assert.match(migrate(1, statements.join(';')).error, /cannot be replicated/, text);
  }

  assert.match(apply('run', ['DELETE FROM children; DELETE FROM parents']).error, /second one is: DELETE FROM parents/);
  assert.match(apply('run', ['-- nothing']).error, /empty/);
  assert.deepEqual(rows('SELECT * FROM children'), [{ parent: 1 }]);
  assert.deepEqual(rows('SELECT * FROM pragma_ignore_check_constraints'), [{ ignore_check_constraints: 0 }]);
});

test('comments, semicolons in texts and savepoints are accepted', () => {
  const statements = [
    'SAVEPOINT s',
    'DELETE FROM parents',
    'ROLLBACK TO s',
    "-- é\nSELECT a || ';🍵' AS a FROM parents; -- end",
  ];
  assert.deepEqual(create().apply('run', statements).value, [{ a: 'a;🍵' }]);
});

test('a migration runs all of its statements once, and an edit of it is refused', () => {
  const { apply, migrate, rows } = create();
  const script = `
    CREATE TABLE log (id); -- A trigger contains semicolons.
    CREATE TRIGGER logged AFTER INSERT ON parents BEGIN INSERT INTO log VALUES (new.id); END;
    INSERT INTO parents (a) VALUES ('b');`;
  assert.deepEqual(
    [migrate(1, script), migrate(1, script.replaceAll('\n', '\r\n'))],
    [{ value: true }, { value: false }],
  );
  assert.match(migrate(1, `${script} DROP TABLE log`).error, /was edited/);
  assert.deepEqual(rows('SELECT * FROM log'), [{ id: 2 }]);
  assert.match(apply('run', ['INSERT INTO children VALUES (9)']).violation, /FOREIGN KEY/);
});

test('a table rebuild keeps the rows that refer to it, and one that loses their parent changes nothing', () => {
  const { apply, migrate, rows } = create();
  const rebuild = (condition: string) => `
    CREATE TABLE new_parents (id INTEGER PRIMARY KEY);
    INSERT INTO new_parents SELECT id FROM parents WHERE ${condition};
    DROP TABLE parents;
    ALTER TABLE new_parents RENAME TO parents`;

  assert.match(migrate(1, rebuild('false')).error, /rows of "children" that refer to missing rows of "parents"/);
  assert.deepEqual(rows(PARENTS), [{ id: 1, a: 'a' }]);
  assert.match(apply('run', ['INSERT INTO children VALUES (9)']).violation, /FOREIGN KEY/);

  assert.deepEqual(migrate(1, rebuild('true')), { value: true });
  assert.deepEqual([rows(PARENTS), rows('SELECT * FROM children')], [[{ id: 1 }], [{ parent: 1 }]]);
});

test('a gap in the numbers of the migrations is refused', () => {
  assert.throws(() => listMigrations({ 1: '', 3: '' }), /Migration 2 is missing/);
});

test('an error is the result only with the SQLite version and the code of its proposer', () => {
  const { apply, applyBytes, machine } = create({ parse: () => JSON.parse('{') });
  const argument = ['ALTER TABLE parents ADD b'];
  assert.deepEqual(
    [apply('run', argument), apply('run', argument)],
    [{ value: [] }, { error: 'duplicate column name: b' }],
  );
  assert.match(apply('parse').error, /JSON/);

  const [, command] = decode(machine.commandFor('run', argument));
  assert.throws(() => applyBytes(encodeCommand({ ...command, sqliteVersion: '3.0.0' })), /succeed on SQLite 3\.0\.0/);

  const edited = create({ run: (sql) => sql('SELECT missing FROM parents') });
  assert.throws(() => edited.applyBytes(encodeCommand(command)), /edited after this call/);
});

test('an error that other members may not get stops the member', () => {
  const recurse = () => recurse() + 1;
  const operations = {
    recurse,
    typo: () => missing,
    allocate: () => new ArrayBuffer(2 ** 50),
    io: () => readFileSync(''),
  };
  const { apply } = create(operations);
  for (const name of Object.keys(operations)) assert.throws(() => apply(name), new RegExp(`"${name}" failed`));
});

test('an entry of format 1 runs only the first statement, keeps its texts, and stops the member at an error', () => {
  const { applyFormat1, rows } = create({
    rename: (sql, a) => sql('UPDATE parents SET a = ?; DELETE FROM parents', a),
  });
  applyFormat1('run', ['PRAGMA foreign_keys = OFF']);
  applyFormat1('rename', '$i5');
  assert.deepEqual(rows(PARENTS), [{ id: 1, a: '$i5' }]);
  assert.throws(() => applyFormat1('run', ['SELEC 1']), /"run" failed/);
});

test('bytes, bigints and texts that look like them reach SQLite and return unchanged', () => {
  const { apply } = create({ echo: (sql, [value]) => sql('SELECT ?1 AS value, typeof(?1) AS type', value)[0] });
  for (const [value, type] of [
    [Buffer.from('hi'), 'blob'],
    [2n ** 62n, 'integer'],
    ['$i5', 'text'],
    ['$', 'text'],
  ]) {
    assert.deepEqual(apply('echo', [value]).value, { value, type });
  }
  assert.deepEqual(apply('echo', [5n]).value, { value: 5, type: 'integer' });
});
