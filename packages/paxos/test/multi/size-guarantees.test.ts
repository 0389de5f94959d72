/** A node fits its messages and records to the limits of its transport and storage. */
import { memoryNetwork } from '@dsys/transport';
import { MemoryDisk } from '@dsys/wal';
import { expect, onTestFinished, test } from 'vitest';
import { bytesOf, Cluster } from './running.ts';

test.each(['a log', 'a snapshot'])('a node that was down catches up from %s larger than a frame', async (source) => {
  const cluster = new Cluster(undefined, memoryNetwork({ maxFrameBytes: 5_000 }));
  onTestFinished(() => cluster.close());
  await cluster.all();
  const down = await cluster.follower();
  await cluster.stop(down);
  const leader = await cluster.leader();
  const lines = Array.from({ length: 8 }, (_, i) => `${i}`.padEnd(1_000, '.'));
  for (const line of lines) await cluster.during(leader.propose(bytesOf(line)));
  if (source === 'a snapshot') {
    // The leader would keep the entries for the node that is down, so its successor takes the snapshot.
    const successor = await cluster.follower();
    await cluster.during(successor.backup());
    await cluster.during(leader.transferLeadership(successor.id));
  }
  const restarted = await cluster.start('restart', down.id);
  await cluster.until(() => cluster.diaries.get(down.id)!.lines.length === lines.length, 'all lines');
  expect(cluster.diaries.get(down.id)!.lines).toEqual(lines);
  expect(restarted.status().snapshotIndex > 0).toBe(source === 'a snapshot');
});

test("a follower keeps running if the leader sends a command above the follower's record limit", async () => {
  const cluster = new Cluster();
  onTestFinished(() => cluster.close());
  cluster.disks.set('n3', new MemoryDisk({ maxRecordBytes: 270_000 }));
  for (const id of ['n1', 'n2']) await cluster.start('bootstrap', id);
  const leader = await cluster.leader();
  const small = await cluster.start('bootstrap', 'n3');
  await cluster.leader();
  expect(await cluster.during(leader.propose(bytesOf('a'.repeat(280_000))))).toMatchObject({ outcome: 'applied' });
  await cluster.during(leader.read());
  expect(small.health().live).toBe(true);
});
