/**
 * Measures a cluster with default options under several loads. Replicas and clients run in one process, with in-memory
 * network and storage, so the CPU time is their total.
 *
 * If `PBFT_BASELINE` names the `src` directory of another version of this package, both versions run in alternating
 * rounds.
 */
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { type Bench, median, noOpMachine } from '@dsys/bench-kit';
import * as clientsApi from '@dsys/pbft/clients';
import * as driverApi from '@dsys/pbft/driver';
import { memoryNetwork, type Transport } from '@dsys/transport';
import { openMemory } from '@dsys/wal';
import { keyOf, seedOf } from './keys.ts';

type Api = typeof clientsApi & typeof driverApi;

interface Load {
  readonly title: string;
  readonly replicas: number;
  readonly clients: number;
  /** Number of requests in flight per client. */
  readonly depth: number;
  /** One-way delay between replicas. */
  readonly linkMs?: number;
}

const LOADS: readonly Load[] = [
  { title: '8 clients with 50 requests each', replicas: 4, clients: 8, depth: 50 },
  { title: '64 clients with one request each', replicas: 4, clients: 64, depth: 1 },
  { title: '640 clients with one request each', replicas: 4, clients: 640, depth: 1 },
  { title: 'one request at a time', replicas: 4, clients: 1, depth: 1 },
  { title: '50 ms links, 16 clients with one request each', replicas: 4, clients: 16, depth: 1, linkMs: 50 },
  { title: '50 ms links, 8 clients with 50 requests each', replicas: 4, clients: 8, depth: 50, linkMs: 50 },
  { title: '13 replicas, 8 clients with 50 requests each', replicas: 13, clients: 8, depth: 50 },
  { title: '13 replicas, 64 clients with one request each', replicas: 13, clients: 64, depth: 1 },
];

const OPERATION = new Uint8Array(256);
const ROUND_MS = 2_000;

const publicKeyOf = (name: string) => `${keyOf(name).publicKey}`;

/** Prints one table per load. */
export async function measureLoads(bench: Bench): Promise<void> {
  const versions = new Map<string, Api>([['current', { ...clientsApi, ...driverApi }]]);
  const baseline = process.env['PBFT_BASELINE'];
  if (baseline !== undefined) {
    const entry = (name: string) => import(pathToFileURL(resolve(baseline, name, 'index.ts')).href);
    versions.set('baseline', { ...(await entry('clients')), ...(await entry('driver')) });
  }
  for (const load of LOADS) {
    const title = `default options: ${load.title}`;
    if (bench.skips(title)) continue;
    const rounds = new Map(Array.from(versions.keys(), (name) => [name, [] as Record<string, number>[]]));
    for (let round = 0; round < (bench.isQuick ? 1 : 3); round++)
      for (const [name, api] of versions) rounds.get(name)!.push(await run(api, load));
    const rows = Array.from(rounds, ([version, all]) => {
      const medians = Object.keys(all[0]!).map((key) => [key, +median(all.map((each) => each[key]!)).toPrecision(3)]);
      return { version, ...Object.fromEntries(medians) };
    });
    bench.table(title, rows);
  }
}

async function run(api: Api, { replicas: n, clients: count, depth, linkMs = 0 }: Load) {
  const network = memoryNetwork({ delivery: setImmediate });
  const clientNetwork = memoryNetwork({ delivery: setImmediate });
  const replicas = Array.from({ length: n }, (_, i) => ({ id: `n${i + 1}`, publicKey: publicKeyOf(`n${i + 1}`) }));
  const cluster = { name: 'bench', replicas };
  const names = Array.from({ length: count }, (_, i) => publicKeyOf(`c${i}`));
  let messages = 0;
  const linkOf = (id: string): Transport => {
    const transport = network.join(id);
    const send = transport.send.bind(transport);
    return Object.assign(transport, {
      send(...args: Parameters<Transport['send']>) {
        messages++;
        if (linkMs === 0) return send(...args);
        setTimeout(send, linkMs, ...args);
        return 'queued' as const;
      },
    });
  };
  const nodes: driverApi.PbftNode[] = [];
  for (const [i, { id }] of replicas.entries()) {
    const own = { id, key: seedOf(id), transport: linkOf(id), storage: openMemory(), stateMachine: noOpMachine };
    nodes.push(await api.PbftNode.bootstrap({ cluster, clients: names, ...own }));
    api.serveClients(nodes[i]!, clientNetwork.join(id));
  }
  const clients = names.map((name, i) =>
    api.PbftClient.open({ cluster, key: seedOf(`c${i}`), transport: clientNetwork.join(name), timeoutMs: 10_000 }),
  );
  let timeouts = 0;
  async function drive(): Promise<number[]> {
    const latencies: number[] = [];
    const end = performance.now() + ROUND_MS;
    const loop = async (client: clientsApi.PbftClient) => {
      for (let began = performance.now(); began < end; began = performance.now()) {
        const { outcome } = await client.propose(OPERATION);
        if (outcome === 'applied') latencies.push(performance.now() - began);
        else timeouts++;
      }
    };
    await Promise.all(clients.flatMap((client) => Array.from({ length: depth }, () => loop(client))));
    return latencies;
  }
  const executed = () => Math.max(...nodes.map((node) => node.status().executed));
  // The warm-up starts the cold cluster under the full load.
  for (let round = 0; round < 2; round++) await drive();
  const before = { slots: executed(), messages, cpu: process.cpuUsage(), at: performance.now() };
  const latencies = await drive();
  const { user, system } = process.cpuUsage(before.cpu);
  const slots = executed() - before.slots;
  const result = {
    'requests/s': (1_000 * latencies.length) / (performance.now() - before.at),
    'p50 ms': latencies.length === 0 ? Infinity : median(latencies),
    'CPU µs/request': (user + system) / latencies.length,
    'requests/slot': latencies.length / slots,
    // All messages between replicas, including forwarded requests, over the 2n(n − 1) that each slot needs.
    'messages/minimum': (messages - before.messages) / (slots * 2 * n * (n - 1)),
    'timeouts, with warm-up': timeouts,
  };
  for (const each of [...clients, ...nodes]) await each.close();
  return result;
}
