import { bytesOf } from '@dsys/scenario-kit';
import { openMemory } from '@dsys/wal';
import { expect, test } from 'vitest';
import { restoreStore } from '../../src/driver/index.ts';
import { virtualCluster } from '../service/cluster.ts';
import { Nodes } from '../topology/nodes.ts';

const refused = (option: string) => ({ code: 'bad-option', option, message: expect.stringContaining('whitespace') });

// biome-ignore format: one case per line
test.each([
  ['nodes[1].id', [{ id: 'n1' }, { id: ' n2' }]],
  ['nodes[1].zone', [{ id: 'n1', zone: 'east' }, { id: 'n2', zone: 'east\r' }]],
])('a new store and a membership change refuse whitespace around %s', async (option, nodes) => {
  await expect(new Nodes(['n1'], { nodes }).start('bootstrap', 'n1')).rejects.toMatchObject(refused(option));

  const running = await Nodes.of(['n1'], { nodes: [nodes[0]] });
  await expect(running.get('n1').changeMembers(nodes)).rejects.toMatchObject(refused(option));
});

test('a restore refuses whitespace around the ID', async () => {
  const restoring = restoreStore(openMemory(), { cluster: 'new', member: { id: 'n1 ' } }, { records: new Map() });
  await expect(restoring).rejects.toMatchObject(refused('nodes[0].id'));
});

test('a stored topology with such names restarts, and accepts a change that keeps them', async () => {
  const member = { id: ' n1', zone: 'east ' };
  const nodes = await Nodes.of([' n1'], { nodes: [{ ...member, allowWhitespace: true }] });
  await nodes.during(nodes.get(' n1').put('key', bytesOf('kept')));
  await nodes.during(nodes.get(' n1').close());

  nodes.options.nodes = [member];
  const node = await nodes.start('restart', ' n1');
  expect(await nodes.during(node.changeMembers([{ ...member, weight: 2 }]))).toEqual({ outcome: 'changed' });
  expect((await nodes.during(node.get('key'))).values).toEqual([bytesOf('kept')]);
});

test('a service refuses whitespace around the ID of an initial or added member', async () => {
  await expect(virtualCluster({ members: ['n1', ' n2'], n: 2 })).rejects.toMatchObject(refused('members'));

  const { member, run } = await virtualCluster({ members: ['n1'], n: 1 });
  await expect(run(member('n1').members.add('n2 ', 'n2'))).rejects.toMatchObject(refused('id'));
});
