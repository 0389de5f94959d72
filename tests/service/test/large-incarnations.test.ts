/** Members of a Multi-Paxos service whose log index, and with it the incarnation of a new disk, is 2^26 or more. */
import { expect, onTestFinished, test } from 'vitest';
import { startClustersAt } from './old-cluster.ts';
import { type Scenario, scenario } from './scenario.ts';
import { shardedBank } from './sharded-cluster.ts';
import { IDS } from './virtual-cluster.ts';

const FIVE = [...IDS, 'n4', 'n5'];

/** Starts a cluster that n1 leads. */
async function clusterAt(index: number, { ids = IDS } = {}) {
  onTestFinished(startClustersAt(index));
  const s = await scenario('Multi-Paxos', { ids });
  if (s.leader() !== 'n1') await s.run(s.member(s.leader()).node.transferLeadership('n1'));
  await s.until(() => s.member('n1').leader === 'n1');
  return s;
}

function incarnations(s: Scenario) {
  const { voters, learners } = s.member('n1').node.status().members!;
  return [...voters, ...learners].map(({ incarnation }) => incarnation);
}

test.each([2 ** 26, 2 ** 40])('after index %i, a new disk joins, repairs its log and votes', async (index) => {
  const s = await clusterAt(index);
  await s.wipe('n3');
  await s.run(s.start('n3'));
  await s.run(s.member('n3').call.add(1));

  await s.corruptLog('n3');
  await s.run(s.start('n3'));
  await s.until(() => s.health('n3').ready);
  await s.run(s.crash('n2'));
  expect(await s.run(s.member('n3').call.add(1))).toBe(2);
  expect(s.member('n3').node.status().members!.voters[2]).toMatchObject({ id: 'n3', since: 2 });
});

test('a backup from after index 2^40 is restored, and the new cluster adds a member', async () => {
  const s = await clusterAt(2 ** 40, { ids: ['n1'] });
  await s.run(s.member('n1').call.add(1));
  const options = await s.restore(await s.backUp('n1'), 'restored');
  const db = await s.run(s.start('n1', options));

  await s.run(db.members.add('n2', 'n2'));
  const joined = await s.run(s.start('n2', { name: options.name }));
  expect(await s.run(joined.call.add(1))).toBe(2);
  expect(incarnations(s)[1]).toBeGreaterThan(2 ** 40);
});

test('a shard replaces a disk after index 2^40', async () => {
  onTestFinished(startClustersAt(2 ** 40));
  const { cluster, db, run, balances } = await shardedBank({ members: IDS }, 'Multi-Paxos');
  await run(cluster.shard(0).wipe('n3'));
  await run(cluster.shard(0).restart('n3'));
  await run(cluster.shard(0).crash('n2'));
  await run(db.at('ada', 'bob').transfer(30));
  expect(await balances()).toEqual([70, 30]);
});

test('a node joins in place of a dead leader', async () => {
  const s = await clusterAt(2 ** 26);
  await s.run(s.crash('n1'));
  await s.run(s.member('n2').members.add('n4', 'n4'));
  await s.run(s.start('n4'));
  expect(await s.run(s.member('n4').call.add(1))).toBe(1);
});

test.each([1, 2 ** 26])('after index %i, two disks are replaced at once', async (index) => {
  const s = await clusterAt(index, { ids: FIVE });
  await s.wipe('n4');
  await s.wipe('n5');
  await s.advance(2_000);
  await s.run(Promise.all([s.start('n4'), s.start('n5')]));
  expect(incarnations(s).map((incarnation) => incarnation > index)).toEqual([false, false, false, true, true]);
});
