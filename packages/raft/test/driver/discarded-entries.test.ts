/** A node logs the entries that it discards. */
import { expect, onTestFinished, test } from 'vitest';
import { Cluster, IDS } from '../running.ts';

const COMMAND = new TextEncoder().encode('a');

/** Leaves a stopped leader with three entries that no other node has, and lets the others elect a leader. */
async function withDeposedLeader(options: object = {}) {
  const cluster = new Cluster();
  onTestFinished(() => cluster.close());
  const lines: object[] = [];
  const log = (level: string, message: string, fields: object) => {
    if (message.startsWith('discarded log entries')) lines.push({ level, ...fields });
  };
  for (const id of IDS) await cluster.bootstrap(id, { log });

  const old = await cluster.leader();
  await cluster.during(old.propose(COMMAND));
  const { commitIndex } = old.status();
  const others = IDS.filter((id) => id !== old.id);
  for (const id of others) await cluster.stop(cluster.nodes.get(id)!);
  for (let i = 0; i < 3; i++) void old.propose(COMMAND);
  await cluster.until(() => old.status().durableIndex === commitIndex + 3, 'three more entries');
  await cluster.stop(old);

  for (const id of others) await cluster.restart(id, { log, ...options });
  const leader = await cluster.leader();
  async function rejoin() {
    const node = await cluster.restart(old.id, { log });
    await cluster.during(leader.propose(COMMAND));
    await cluster.until(() => node.status().commitIndex === leader.status().commitIndex, 'the old leader to catch up');
  }
  return { cluster, leader, lines, rejoin, node: old.id, commitIndex };
}

test('a deposed leader logs the range of its conflicting entries once, and no other node logs any', async () => {
  const { leader, lines, rejoin, node, commitIndex } = await withDeposedLeader();

  await rejoin();

  expect(lines).toMatchObject([
    { level: 'warn', node, first: commitIndex + 1, last: commitIndex + 3, leader: leader.id },
  ]);
});

test("a deposed leader logs the entries that the leader's snapshot replaces", async () => {
  const { cluster, leader, lines, rejoin, node, commitIndex } = await withDeposedLeader({ snapshotAfterBytes: 64 });
  for (let i = 0; i < 30; i++) await cluster.during(leader.propose(COMMAND));

  await rejoin();

  expect(lines).toMatchObject([{ level: 'info', node, last: commitIndex + 3 }]);
});
