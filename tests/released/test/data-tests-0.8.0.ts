/** Tests of the samples that every release since 0.8.0 has written. */
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { replicateOnPaxos } from './api.ts';
import { unpackPrograms } from './archive.ts';
import { THREE } from './clusters-0.0.0-beta.ts';
import { LIST, upTo } from './clusters-0.8.0.ts';
import { useReleasedData } from './released-data.ts';
import type { Release } from './releases.ts';
import { TAGGED_VALUES } from './sqlite-example.ts';
import { testSqlite } from './sqlite-tests.ts';

export function testData(release: Release): void {
  const data = useReleasedData(release);
  const { closedLater, optionsOf, recorded, unpackCluster } = data;

  test.each(['log', 'snapshot'])('a %s keeps its large incarnations, and their disks form a quorum', async (form) => {
    await unpackCluster(`large-incarnations-${form}`);
    const start = (id: string) =>
      replicateOnPaxos({ ...LIST, ...optionsOf('paxos-restored', id, THREE) }).then(closedLater);

    const [n2, n3] = await Promise.all([start('n2'), start('n3')]);
    expect(await n2.read(({ items }) => items)).toEqual(upTo(3));
    await n3.call.push(3);

    for (const member of [await start('n1'), n2, n3]) {
      expect(await member.read(({ items }) => items)).toEqual(upTo(4));
      expect(member.node.status().members!.voters).toEqual(await recorded('large-incarnations'));
    }
  });

  testSqlite(data, [
    {
      name: 'sqlite-log',
      description: 'a migration, tagged values and a violation in its log',
      addition: TAGGED_VALUES,
    },
    {
      name: 'sqlite-snapshot',
      description: "a snapshot, and one member that keeps the latest release's example",
      exampleOfN1: join(unpackPrograms(), 'examples/advanced/sqlite'),
    },
  ]);
}
