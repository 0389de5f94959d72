import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { freePort } from '@dsys/machine-kit/ports';
import { Cluster, type Command } from './cluster.ts';

const urlOf = (name: string): URL => new URL(`../../../../../examples/advanced/lin-kv/${name}.ts`, import.meta.url);
const node = (name: string, args: readonly string[]): Command => [
  process.execPath,
  ...process.execArgv,
  fileURLToPath(urlOf(name)),
  ...args,
];

/** Three nodes of `examples/advanced/lin-kv` with this protocol, on disks in this folder. */
export async function startLinKv(folder: string, protocol: 'raft' | 'multi-paxos' | 'caspaxos'): Promise<Cluster> {
  const ids = ['n1', 'n2', 'n3'];
  const address = async (id: string) => `${id}=127.0.0.1:${await freePort()}`;
  const members = await Promise.all(ids.map(address));
  const clients = await Promise.all(ids.map(address));
  return new Cluster(
    ids.map((id, i) =>
      node('main', [
        ...['--protocol', protocol, '--id', id, '--members', members.join()],
        ...['--clients', clients[i]!.split('=')[1]!, '--data', join(folder, id)],
      ]),
    ),
    (what, callers, seconds) => node('load', [what, `${callers}`, `${seconds}`, clients.join()]),
    protocol === 'caspaxos' ? undefined : () => leadershipAt(clients[0]!.split('=')[1]!),
  );
}

/** Returns the leader that one node knows, with Raft's term or the ballot of Multi-Paxos. */
async function leadershipAt(address: string): Promise<string> {
  const { Client } = await import(urlOf('client').href);
  const client = new Client({ nodes: { node: address } });
  try {
    const { leader, term, ballot } = await client.order('node', { order: 'status' });
    return JSON.stringify({ leader, term, ballot });
  } finally {
    client.close();
  }
}
