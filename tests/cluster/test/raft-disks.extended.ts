/** Injects disk faults on one node, and checks that it behaves as designed while the cluster stays available. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { judge, until } from '../src/index.ts';
import { Clients, type Load } from './clients.ts';
import { clusterTest, withCluster } from './kv-run.ts';

const LOAD: Load = { clients: 8, keys: 4, seed: 2, thinkMs: 5 };

clusterTest('a disk error stops the leader without a retry, and it recovers on a healthy disk', async () => {
  await withCluster({ voters: 3 }, async (raft) => {
    const clients = new Clients(raft, LOAD);
    const leader = await raft.leader();
    raft.cluster.disk(leader).set('eio');
    await until('the end of its process', () => !raft.cluster.processes.isRunning(leader));
    expect(raft.cluster.disk(leader).struck).toBe(1);
    await clients.back();
    raft.cluster.disk(leader).set('ok');
    await raft.start(leader);
    await raft.caughtUp(leader);
    await clients.stop();
    expect(judge(clients.history).verdict).toBe('ok');
  });
});

clusterTest(
  'a leader with a hung disk is deposed, and catches up as a follower once the disk recovers (R28)',
  async () => {
    await withCluster({ voters: 3 }, async (raft) => {
      const clients = new Clients(raft, LOAD);
      const leader = await raft.leader();
      raft.cluster.disk(leader).set('hang');
      await until('another leader', async () => (await raft.leader()) !== leader);
      await clients.back();
      raft.cluster.disk(leader).set('ok');
      await raft.caughtUp(leader);
      raft.cluster.disk(leader).set('slow 100');
      await raft.transfer(leader);
      await clients.back();
      await clients.stop();
      expect(judge(clients.history).verdict).toBe('ok');
    });
  },
);

clusterTest('a leader with a full disk is replaced, and catches up once space is freed', async () => {
  await withCluster({ voters: 3 }, async (raft) => {
    const clients = new Clients(raft, { ...LOAD, clients: 4, valueBytes: 200_000 });
    const leader = await raft.leader();
    raft.cluster.disk(leader).set('full');
    await until('a full disk', () => raft.cluster.processes.log(leader).includes('{"state":"full"'));
    await until('another leader', async () => (await raft.leader()) !== leader);
    await clients.back();
    raft.cluster.disk(leader).set('ok');
    await raft.caughtUp(leader);
    await clients.stop();
    expect(judge(clients.history).verdict).toBe('ok');
  });
});

clusterTest('a corrupt entry in the middle of a log is reported and repaired from a peer', async () => {
  await withCluster({ voters: 3 }, async (raft) => {
    const clients = new Clients(raft, LOAD);
    await until('a log', () => clients.acknowledged.length > 200);
    const victim = await raft.leader();
    await raft.kill(victim);
    spoil(raft.cluster.processes.dirOf(victim));
    await raft.start(victim);
    for (const what of ['damaged', 'repairing', 'repaired'])
      await until(what, () => raft.cluster.processes.log(victim).includes(`{"type":"damage","what":"${what}"`));
    expect((await raft.status(victim))!.isInDoubt).toBe(false);
    await clients.stop();
    expect(judge(clients.history).verdict).toBe('ok');
  });
});

/** Flips a byte in the middle of the first segment's data. */
function spoil(folder: string): void {
  const file = join(
    folder,
    readdirSync(folder)
      .sort()
      .find((name) => /^\d+\.wal$/.test(name))!,
  );
  const bytes = readFileSync(file);
  let end = bytes.length;
  while (bytes[end - 1] === 0) end--;
  const middle = (4096 + end) >> 1;
  bytes[middle] = bytes[middle]! ^ 0xff;
  writeFileSync(file, bytes);
}
