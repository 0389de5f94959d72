/** With an election timeout of ten minutes, only a leader-down hint can start an election, however slow the machine is. */
import { test } from 'vitest';
import { FailoverCluster, IDS } from '../src/failover-cluster.ts';
import { until } from '../src/waiting.ts';

const NO_TIMEOUT = { electionTimeoutMs: { min: 600_000, max: 600_000 }, heartbeatMs: 20 };

test.concurrent.for(['raft', 'paxos'] as const)(
  '%s: resetting all connections of the leader 100 times causes no election, but killing it does',
  { timeout: 300_000 },
  async (service, { expect, onTestFinished }) => {
    const cluster = await FailoverCluster.create(service);
    onTestFinished(() => cluster.close());
    // The first election needs a timeout, so n1 has the default one until it has handed over.
    await Promise.all(IDS.map((id) => cluster.start(id, id === 'n1' ? {} : NO_TIMEOUT)));
    await until('n2 leads', async () => {
      await cluster.run('n1', 'transferLeadership', 'n2');
      return (await cluster.leader()) === 'n2';
    });
    await cluster.start('n1', NO_TIMEOUT);
    for (const id of IDS) await cluster.run(id, 'write');
    const before = await cluster.statuses();

    for (let i = 0; i < 100; i++) expect(await cluster.run('n2', 'resetConnections')).toBeGreaterThanOrEqual(2);
    for (const id of IDS) await cluster.run(id, 'write');
    expect(await cluster.statuses()).toEqual(before);

    await cluster.kill('n2');
    for (const id of ['n1', 'n3'])
      await until(`${id} joins an election`, async () => (await cluster.run(id, 'status')).epoch !== before[0]!.epoch);
  },
);
