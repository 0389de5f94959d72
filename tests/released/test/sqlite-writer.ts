/** Writes killed clusters of the SQLite example. */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { THREE } from './clusters-0.0.0-beta.ts';
import { copySample, folder, optionsOf, record, removeSample } from './data-writer.ts';
import { copyExample, type Member, spawnMember, TAGGED_VALUES } from './sqlite-example.ts';

interface Code {
  readonly addition?: string;
  readonly routes?: string;
}

/** The example has no route for a snapshot. Added routes change nothing in what it stores. */
const SNAPSHOT_ROUTE = `api.put('/snapshot', () => member.read(() => {}).then(() => member.snapshot()));`;

/** The second route skips the dry run, so its entry violates a constraint in the log, as after a race of two orders. */
const ROUTES = `
  api.put('/quote', () => store.write('quote', [Uint8Array.of(0, 255), 2n ** 60n, '$i5']));
  api.put('/oversell', async () => {
    const order = { id: 'oversold', product: 'tea', quantity: 99, note: '', placedAt: '' };
    return JSON.parse(Buffer.from(await member.propose(stateMachine.commandFor('placeOrder', order))).toString());
  });`;

export async function writeSqliteSamples(): Promise<void> {
  await writeSqlite('sqlite-snapshot', snapshotAll);
  await writeSqlite(
    'sqlite-log',
    async ([n1, n2]) => {
      await n1!.send('/quote', {});
      assert.ok('violation' in (await n2!.send<object>('/oversell', {})));
    },
    { addition: TAGGED_VALUES, routes: ROUTES },
  );
}

async function snapshotAll(members: Member[]): Promise<void> {
  for (const member of members) await member.send('/snapshot', {});
}

/**
 * Every member takes an order before `step` and another after it. Then all are killed.
 *
 * @param code - `addition` is appended to the application, and `routes` to the HTTP API.
 */
async function writeSqlite(sample: string, step: (members: Member[]) => Promise<void>, code: Code = {}) {
  const { addition = '', routes = '' } = code;
  const example = join(folder, 'example');
  copyExample(example, addition);
  const source = readFileSync(join(example, 'node.ts'), 'utf8');
  writeFileSync(
    join(example, 'node.ts'),
    source.replace(/const api = .+/, (line) => line + SNAPSHOT_ROUTE + routes),
  );

  for (const id of THREE) await optionsOf('sqlite', `${id}/raft`); // It creates a log with small segments.
  const members = THREE.map((id) =>
    spawnMember({ node: process.execPath, example, id, dir: join(folder, 'sqlite', id) }),
  );
  async function order(prefix: string): Promise<void> {
    for (const [i, member] of members.entries())
      await member.send(`/orders/${prefix}-${i}`, { product: 'tea', quantity: 1, note: `äß€😀 ${i}` });
  }

  await members[0]!.send('/products/tea', { supply: 10 });
  await order('before');
  await step(members);
  await order('after');

  const [contents, ...others] = await Promise.all(members.map((member) => member.contents()));
  for (const other of others) assert.deepEqual(other, contents);
  await record(sample, contents);
  await Promise.all(members.map((member) => member.close()));
  copySample('sqlite', sample);
  for (const name of ['sqlite', 'example']) removeSample(name);
}
