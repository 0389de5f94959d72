/** Tests of the SQLite example's state machine. `sqlite.extended.ts` runs them on each Node.js that has `node:sqlite`. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { closeSync, mkdtempSync, openSync, readdirSync, statSync, truncateSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { DatabaseFile } from '../advanced/sqlite/database-file.ts';
import { decode } from '../advanced/sqlite/log-format.ts';
import { operations, schema } from '../advanced/sqlite/orders.ts';
import { SqliteMachine } from '../advanced/sqlite/state-machine.ts';

function create() {
  const dir = mkdtempSync(join(process.argv[2]!, 'machine-'));
  const machine = new SqliteMachine(dir, schema, operations);
  const apply = (...commands: unknown[]) =>
    machine.apply(commands.map((command) => ({ bytes: machine.commandFor(...command) })));
  void apply(['setSupply', { id: 'tea', supply: 1_000 }]);

  let next = 0;
  const note = 'x'.repeat(50_000);
  const order = (quantity = 1) => ['placeOrder', { id: `${next++}`, product: 'tea', quantity, note, placedAt: '' }];
  /** A hundred orders exceed the size at which SQLite would run a checkpoint. */
  const addHundred = () => apply(...Array.from({ length: 100 }, () => order()));
  return { machine, apply, order, addHundred, folder: join(dir, 'working-copy') };
}

/** Starts a snapshot as a member does, and leaves the rest of it for later. */
function capture(machine: SqliteMachine) {
  const chunks = machine.snapshot()[Symbol.asyncIterator]();
  const first = chunks.next();
  return (async function* () {
    for (let next = await first; !next.done; next = await chunks.next()) yield next.value;
  })();
}

async function ordersIn(snapshot: AsyncIterable<Uint8Array>) {
  const { machine } = create();
  await machine.restore(snapshot);
  assert.equal(machine.sql('SELECT * FROM pragma_integrity_check')[0].integrity_check, 'ok');
  const [{ count, sold }] = machine.sql('SELECT (SELECT count(*) FROM orders) AS count, sold FROM products');
  assert.equal(sold, count);
  await machine.close();
  return count;
}

test('a violation rolls back only its own operation', async () => {
  const { machine, apply, order } = create();
  const results = apply(order(), order(5_000), order()).map(decode);
  assert.deepEqual(results.flatMap(Object.keys), ['value', 'violation', 'value']);
  assert.equal(await ordersIn(capture(machine)), 2);
});

test('a full disk and an unknown operation throw', () => {
  const { machine, apply, addHundred } = create();
  assert.throws(() => apply(['toString', {}]), /unknown operation "toString"/);
  machine.file.db.exec('PRAGMA max_page_count = 100');
  assert.throws(addHundred, /disk is full/);
});

test('overlapping snapshots each omit the writes after their start', async () => {
  const { machine, addHundred } = create();
  await addHundred();
  const first = capture(machine);
  assert.ok(Array.isArray(addHundred()), 'one snapshot does not delay writes');
  const [second, third] = [capture(machine), capture(machine)];
  const waiting = addHundred();

  assert.equal(await ordersIn(first), 100);
  assert.equal(await ordersIn(second), 200);
  await waiting;
  assert.equal(await ordersIn(third), 200);
  assert.equal(await ordersIn(capture(machine)), 300);
});

test('a restore leaves an open snapshot intact, and then deletes the old file', async () => {
  const { machine, addHundred, folder } = create();
  await addHundred();
  const open = capture(machine);
  await addHundred();
  const restored = machine.restore(capture(create().machine));
  while (machine.sql('SELECT sold FROM products')[0].sold > 0) await new Promise(setImmediate);

  assert.equal(await ordersIn(open), 100);
  await restored;
  assert.deepEqual(readdirSync(folder), ['2.db', '2.db-wal']);
});

test('after an abandoned snapshot, checkpoints resume and other programs stay locked out', async () => {
  const { machine, addHundred, folder } = create();
  for await (const _ of machine.snapshot()) break;
  for (let i = 0; i < 3; i++) await addHundred();
  assert.ok(statSync(join(folder, '1.db-wal')).size < 5e6);

  const program = `new (require('node:sqlite').DatabaseSync)('1.db').exec('DELETE FROM orders')`;
  assert.match(String(spawnSync(process.execPath, ['-e', program], { cwd: folder }).stderr), /database is locked/);
});

test('a truncated file fails the snapshot', async () => {
  const { machine, addHundred, folder } = create();
  await addHundred();
  const open = capture(machine);
  truncateSync(join(folder, '1.db'), 2e6);
  await assert.rejects(ordersIn(open), /was truncated/);
});

test('a stream of over 1 GiB skips the lock bytes, which Windows refuses to read', async () => {
  const path = join(mkdtempSync(join(process.argv[2]!, 'large-')), 'large.db');
  await new DatabaseFile(path).close();

  // The file is sparse, and has ones in and around the lock bytes. Offset 28 of the header is its number of pages.
  const size = 2 ** 30 + 2 * 4096;
  const pages = Buffer.alloc(4);
  pages.writeUInt32BE(size / 4096);
  truncateSync(path, size);
  const descriptor = openSync(path, 'r+');
  writeSync(descriptor, pages, 0, 4, 28);
  writeSync(descriptor, Buffer.alloc(514, 1), 0, 514, 2 ** 30 - 1);
  closeSync(descriptor);

  const file = new DatabaseFile(path);
  const lastChunks = [];
  let length = 0;
  for await (const chunk of file.stream()) {
    length += chunk.length;
    if (length >= 2 ** 30) lastChunks.push(chunk);
  }
  await file.close();

  assert.equal(length, size);
  assert.deepEqual([...Buffer.concat(lastChunks).subarray(2 ** 30 - 1 - size)].slice(0, 514), [
    1,
    ...Array(512).fill(0),
    1,
  ]);
});
