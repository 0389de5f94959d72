import { expect, onTestFinished, test } from 'vitest';
import { testCluster } from '../../src/entry-points/service-testing.ts';
import { virtualTime } from './virtual-time.ts';

async function start(nodeOptions = {}) {
  const { clock, run, pass } = virtualTime(300);
  const counter = { state: { count: 0 }, commands: { add: (state: { count: number }) => ++state.count } };
  const cluster = await run(testCluster({ ...counter, accept: () => true, clock, nodeOptions, log() {} }));
  onTestFinished(() => run(cluster.close()));
  const unready = () => ['n1', 'n2', 'n3', 'n4'].filter((id) => !cluster.member(id).health().ready);
  return { cluster, run, pass, unready };
}

test.each(['n1', 'n4'])('an isolated %s is live but not ready, until the partition heals', async (id) => {
  const { cluster, pass, unready } = await start();
  cluster.partition(id);
  await pass(11_000);
  expect(unready()).toEqual([id]);
  expect(cluster.member(id).health()).toMatchObject({ live: true, reasons: [{ code: 'no-quorum' }] });

  cluster.heal();
  await pass(3_600);
  expect(unready()).toEqual([]);
});

test.each([300, 2_000])('with resendMs %i, an idle cluster is ready from its start on', async (resendMs) => {
  const { pass, unready } = await start({ resendMs });
  for (let i = 0; i < 40; i++) {
    expect(unready()).toEqual([]);
    await pass(resendMs);
  }
});

test('a member starts without peers, and is ready only for the time that they have to connect', async () => {
  const { cluster, run, pass, unready } = await start();
  await run((await cluster.connect()).call.add());
  cluster.partition('n4');
  await pass(11_000);
  await run(cluster.restart('n4'));
  expect(unready()).toEqual([]);
  await pass(11_000);
  expect(unready()).toEqual(['n4']);
});

test('a member that is cut off from a quorum rejects a configuration change at once', async () => {
  const { cluster, run, pass } = await start();
  const approvals = ['n1', 'n2', 'n3'].map((id) => cluster.member(id).node.approve({ removeClients: ['alice'] }));
  cluster.partition('n4');
  await pass(11_000);

  const { node } = cluster.member('n4');
  const reason = expect.stringContaining('nothing has arrived from n1, n2, n3');
  expect(await run(node.reconfigure(approvals))).toEqual({ outcome: 'rejected', reason });
  expect(node.status().waiting).toBe(0);
});
