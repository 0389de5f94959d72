/**
 * Restarts and replaces members under load. Clients retry until each request completes, and each write must be applied
 * once.
 */
import { expect } from 'vitest';
import { judge } from '../src/index.ts';
import { Clients } from './clients.ts';
import { clusterTest, withCluster } from './kv-run.ts';

for (const protocol of ['raft', 'multi-paxos', 'caspaxos'] as const) {
  clusterTest(`${protocol}: a rolling restart of three nodes affects only latency`, async () => {
    await withCluster({ protocol, voters: 3 }, async (kv) => {
      const clients = new Clients(kv, { clients: 8, keys: 4, seed: 3, thinkMs: 5 });
      const { ids } = kv.cluster;
      // In the second pass, a leader transfers leadership before it is killed.
      for (const [i, id] of [...ids, ...ids].entries()) {
        if (protocol !== 'caspaxos' && i >= ids.length && (await kv.leader()) === id)
          await kv.transfer(ids[(i + 1) % ids.length]!);
        await kv.kill(id);
        await kv.start(id);
        await kv.caughtUp(id);
      }
      await clients.back();
      await clients.stop();
      expect(judge(clients.history).verdict).toBe('ok');
    });
  });

  clusterTest(`${protocol}: replacing all three nodes one by one loses and duplicates no request`, async () => {
    await withCluster({ protocol, voters: 3, spare: 3 }, async (kv) => {
      const clients = new Clients(kv, { clients: 8, keys: 4, seed: 4, thinkMs: 5 });
      const members = ['n1', 'n2', 'n3'];
      for (const arriving of ['n4', 'n5', 'n6']) {
        await kv.start(arriving);
        const leaving = members.shift()!;
        members.push(arriving);
        await kv.changeMembers(...members);
        await kv.kill(leaving);
      }
      await clients.back();
      await clients.stop();
      expect(judge(clients.history).verdict).toBe('ok');
      expect((await kv.status('n6'))!.members.voters.map(({ id }) => id)).toEqual(members);
    });
  });

  clusterTest(
    `${protocol}: a node that lost its disk cannot restart, and rejoins through a membership change (R43, P14)`,
    async () => {
      await withCluster({ protocol, voters: 3 }, async (kv) => {
        const clients = new Clients(kv, { clients: 4, keys: 4, seed: 5, thinkMs: 5 });
        await clients.back();
        const victim = await kv.leader();
        await kv.cluster.processes.wipe(victim);
        await expect(kv.cluster.start(victim)).rejects.toThrow('is not initialized');
        await clients.back();
        await kv.replaceDisk(victim);
        await kv.start(victim);
        await kv.changeMembers(...kv.cluster.ids);
        await kv.caughtUp(victim);
        await clients.stop();
        expect(judge(clients.history).verdict).toBe('ok');
      });
    },
  );
}
