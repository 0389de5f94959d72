/** The current code reads exactly what release 0.7.0 read from its directories and backups, and continues to write. */
import { HERE, NEWER, newFolder } from '@dsys/machine-kit';
import { describe, expect, test } from 'vitest';
import { THREE } from './clusters-0.0.0-beta.js';
import { testSamples } from './data-tests-0.6.0.js';
import { useReleasedData } from './released-data.js';
import { copyExample, spawnMember, TWO_STATEMENTS } from './sqlite-example.js';

const data = useReleasedData('0.7.0');
const { closedLater, dirOf, recorded, unpackCluster } = data;

const NODE = process.getBuiltinModule('node:sqlite') === undefined ? NEWER[0] : HERE;

testSamples(data);

describe.skipIf(NODE === undefined)('the SQLite example (needs Node.js 22.13 or later, also in .tools/node22)', () => {
  test.each([
    ['a snapshot and later entries', 'sqlite-snapshot', ''],
    ['an operation with two statements and later writes', 'sqlite-two-statements', TWO_STATEMENTS],
  ])('a killed cluster with %s has all its rows, and takes a new order', async (_, sample, addition) => {
    await unpackCluster(sample);
    const example = newFolder('released-sqlite-');
    copyExample(example, addition);
    const members = THREE.map((id) => closedLater(spawnMember({ node: NODE!.path, example, id, dir: dirOf(id) })));

    // A migration may add columns. The number of rows must match exactly.
    const expected = await recorded<{ tea: { sold: number }; orders: object[] }>(sample);
    for (const member of members) expect(await member.contents()).toMatchObject(expected);

    await members[0]!.send('/orders/z', { product: 'tea', quantity: 1 });
    const next = { tea: { sold: expected.tea.sold + 1 }, orders: [...expected.orders, { id: 'z' }] };
    for (const member of members) expect(await member.contents()).toMatchObject(next);
  });
});
