/**
 * Writes the data of release 0.7.0: two killed clusters of the SQLite example, and the same samples as for 0.6.0.
 * `make.ts` runs this program in a checkout of that release. It needs a Node.js that has `node:sqlite`.
 */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { THREE } from './clusters-0.0.0-beta.js';
import { copySample, folder, optionsOf, record, removeSample } from './data-writer.js';
import { copyExample, type Member, spawnMember, TWO_STATEMENTS } from './sqlite-example.js';

/** The example has no routes for these steps. They add nothing to what it stores. */
const ROUTES = `
  api.put('/snapshot', () => member.read(() => {}).then(() => member.snapshot()));
  api.put('/restock', () => store.write('restock', {}));`;

await writeSqlite('sqlite-snapshot', '', async (members) => {
  for (const member of members) await member.send('/snapshot', {});
});
await writeSqlite('sqlite-two-statements', TWO_STATEMENTS, async ([n1, n2]) => {
  await n1!.send('/restock', {});
  await n2!.send('/orders/restocked', { product: 'tea', quantity: 50 });
});
await import('./write-data-0.6.0.js');

/** Every member takes an order before `step` and another after it. Then all are killed. */
async function writeSqlite(sample: string, addition: string, step: (members: Member[]) => Promise<void>) {
  const example = join(folder, 'example');
  copyExample(example, addition);
  const source = readFileSync(join(example, 'node.ts'), 'utf8');
  writeFileSync(join(example, 'node.ts'), source.replace('resources.push(api);', `$&${ROUTES}`));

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
