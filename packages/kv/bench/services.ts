/** The two ways to call the store, as contenders for `compareServed`. Each has three processes that flush every write. */
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { type Cluster, etcdCluster, type Running } from '@dsys/bench-kit/served';
import { freePort } from '@dsys/machine-kit/ports';
import { IDS, Members } from './members.ts';

const MEMBER = fileURLToPath(new URL('etcd-server-member.ts', import.meta.url));

/** Starts members whose callers run in the leader's process. */
export async function startEmbedded(folder: string): Promise<Running> {
  const members = await Members.start(folder);
  const cpuUs = async (): Promise<number> => (await members.statuses()).reduce((sum, each) => sum + each.cpuUs, 0);
  return {
    pids: members.pids,
    async serve(what, callers, seconds, rate = 0) {
      const [leader, before] = [await members.leader(), await cpuUs()];
      const { requests, ...pace } = await members.run(leader, 'load', what, callers, seconds, rate);
      return { ...pace, costUs: ((await cpuUs()) - before) / requests };
    },
    leadership: async () => `term ${Math.max(...(await members.statuses()).map(({ term }) => term))}`,
    close: () => members.close(),
  };
}

/** Starts members that serve etcd's API. etcd's Go client calls their leader. */
export async function startEtcdServers(folder: string): Promise<Cluster> {
  const addresses = (): Promise<string[]> => Promise.all(IDS.map(async () => `127.0.0.1:${await freePort()}`));
  const [peers, clients] = [await addresses(), await addresses()];
  const members = JSON.stringify(Object.fromEntries(IDS.map((id, i) => [id, peers[i]])));
  return etcdCluster(
    folder,
    IDS.map((id, i) => [process.execPath, ...process.execArgv, MEMBER, id, join(folder, id), members, clients[i]!]),
    clients,
  );
}
