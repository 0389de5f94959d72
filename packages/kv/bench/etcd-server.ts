/**
 * Compares the etcd server with etcd. Each runs as three processes with `fdatasync`, and receives 256-byte puts and
 * gets at its leader from etcd's Go client with 64 callers. The rounds alternate, and the tables show their medians.
 * "nodes µs/request" is the processor time of all three members per request.
 */
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { Bench } from '@dsys/bench-kit';
import { type Cluster, compareServed, etcd, etcdCluster } from '@dsys/bench-kit/served';
import { freePort } from '@dsys/machine-kit/ports';

const bench = new Bench('kv-etcd-server', { peers: [], from: import.meta.url });
const MEMBER = fileURLToPath(new URL('etcd-server-member.ts', import.meta.url));
const IDS = ['n1', 'n2', 'n3'];

async function start(folder: string): Promise<Cluster> {
  const addresses = (): Promise<string[]> => Promise.all(IDS.map(async () => `127.0.0.1:${await freePort()}`));
  const [peers, clients] = [await addresses(), await addresses()];
  const members = JSON.stringify(Object.fromEntries(IDS.map((id, i) => [id, peers[i]])));
  return etcdCluster(
    folder,
    IDS.map((id, i) => [process.execPath, ...process.execArgv, MEMBER, id, join(folder, id), members, clients[i]!]),
    clients,
  );
}

const baseline = etcd();
if (baseline.length > 0)
  await compareServed(bench, {
    title: "etcd's v3 API, three processes",
    contenders: [...baseline, { name: 'dsys', start }],
    loads: [
      { what: 'put', clients: 64 },
      { what: 'get', clients: 64 },
    ],
    rounds: bench.isQuick ? 2 : 5,
    seconds: bench.isQuick ? 1 : 3,
    baseline: 'etcd',
  });
bench.end();
