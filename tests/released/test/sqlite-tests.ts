/** The SQLite example starts on the directories that `sqlite-writer.ts` has written. */
import { newFolder } from '@dsys/machine-kit';
import { describe, expect, test } from 'vitest';
import { THREE } from './clusters-0.0.0-beta.ts';
import type { ReleasedData } from './released-data.ts';
import { copyExample, spawnMember } from './sqlite-example.ts';

interface Sample {
  readonly name: string;
  readonly description: string;
  /** The code that the writer appended to the application. */
  readonly addition?: string;
  /** The folder of another version of the example, which n1 runs. The other members run the current one. */
  readonly exampleOfN1?: string;
}

export function testSqlite(data: ReleasedData, samples: readonly Sample[]): void {
  const { closedLater, dirOf, recorded, unpackCluster } = data;

  describe('the SQLite example', () => {
    for (const { name, description, addition, exampleOfN1 } of samples) {
      test(`a killed cluster with ${description} has all its rows, and takes a new order`, async () => {
        await unpackCluster(name);
        const members = THREE.map((id) => {
          const example = newFolder('released-sqlite-');
          copyExample(example, addition, id === 'n1' ? exampleOfN1 : undefined);
          return closedLater(spawnMember({ node: process.execPath, example, id, dir: dirOf(id) }));
        });

        // A migration may add columns. The number of rows must match exactly.
        const expected = await recorded<{ tea: { sold: number }; orders: object[] }>(name);
        for (const member of members) expect(await member.contents()).toMatchObject(expected);

        // Each member proposes the same order, and the repetitions change nothing.
        for (const member of members) await member.send('/orders/z', { product: 'tea', quantity: 1 });
        const next = { tea: { sold: expected.tea.sold + 1 }, orders: [...expected.orders, { id: 'z' }] };
        for (const member of members) expect(await member.contents()).toMatchObject(next);
      });
    }
  });
}
