/** One process of `service.ts`. It runs a member of each cluster, and the callers that the parent asks for. */
import { join } from 'node:path';
import { noOpMachine } from '@dsys/bench-kit';
import { RaftNode } from '@dsys/raft/driver';
import { connect, defineService, type ReplicateOptions, replicate } from '@dsys/raft/service';
import { openTcp } from '@dsys/transport/tcp';
import { openLog } from '@dsys/wal/file';
import {
  AggregationTemporality,
  InMemoryMetricExporter,
  MeterProvider,
  PeriodicExportingMetricReader,
} from '@opentelemetry/sdk-metrics';

export type Api = 'replicate()' | 'metered' | 'RaftNode';

export type Argument = '256 bytes' | 'a small object';

/** The addresses of all clusters, by node ID. */
export type Addresses = Readonly<Record<Api, Readonly<Record<string, string>>>>;

/** A closed-loop load. The process replies when all calls have been applied. */
export interface Job {
  readonly api: Api | 'connect()';
  /** The argument of each call. The default is `256 bytes`. */
  readonly argument?: Argument;
  readonly callers: number;
  readonly calls: number;
}

const [id, folder, json] = process.argv.slice(2) as [string, string, string];
const addresses = JSON.parse(json) as Addresses;
const value = new Uint8Array(256).fill(7);
const order = { id: 48_213, customer: 'ada@example.com', sku: 'milk-1l', count: 2, price: 1.29, isPaid: true };
/** The `RaftNode` gets bytes that are already encoded, so all serialization counts against `replicate()`. */
const encodedOrder = new TextEncoder().encode(JSON.stringify(order));
const definition = defineService({
  state: { bytes: 0, items: 0 },
  commands: {
    count: (state, bytes: Uint8Array) => (state.bytes += bytes.length),
    place: (state, { count }: typeof order) => (state.items += count),
  },
});
// The long timeouts make n1 the leader of all clusters, and keep it stable on a busy machine.
const electionTimeoutMs = id === 'n1' ? { min: 1_500, max: 2_000 } : { min: 30_000, max: 30_000 };

async function startNode(): Promise<RaftNode> {
  const peers = new Map(Object.entries(addresses.RaftNode));
  const storage = await openLog(join(folder, 'node'));
  const identity = { self: id, clusterId: 'bench', incarnation: 1, boot: storage.boot, protocol: { min: 1, max: 1 } };
  const transport = await openTcp({ ...identity, listen: peers.get(id)!, peers });
  const members = [...peers].map(([member, address]) => ({ id: member, address }));
  const parts = { transport, storage, stateMachine: noOpMachine };
  const node = await RaftNode.bootstrap({ cluster: 'bench', id, members, electionTimeoutMs, ...parts });
  await new Promise<void>((resolve) => node.on('role', () => node.status().leader !== null && resolve()));
  return node;
}

const startService = (api: Api, options: Pick<ReplicateOptions, 'metrics'> = {}) =>
  replicate({
    ...options,
    name: 'bench',
    id,
    dir: join(folder, api),
    members: addresses[api],
    nodeOptions: { electionTimeoutMs },
    log: () => undefined,
    ...definition,
  });

const reader = new PeriodicExportingMetricReader({
  exporter: new InMemoryMetricExporter(AggregationTemporality.CUMULATIVE),
  exportIntervalMillis: 15_000,
});
const metrics = new MeterProvider({ readers: [reader] }).getMeter('bench');
const [node, service, metered] = await Promise.all([
  startNode(),
  startService('replicate()'),
  startService('metered', { metrics }),
]);

const client = await connect<typeof definition>({ name: 'bench', members: { n1: addresses['replicate()'].n1! } });

const callOn =
  ({ call }: Pick<typeof client, 'call'>) =>
  (argument: Argument) =>
    argument === '256 bytes' ? call.count(value) : call.place(order);

const CALLS: Readonly<Record<Job['api'], (argument: Argument) => Promise<unknown>>> = {
  'replicate()': callOn(service),
  metered: callOn(metered),
  'connect()': callOn(client),
  async RaftNode(argument) {
    const { outcome } = await node.propose(argument === '256 bytes' ? value : encodedOrder);
    if (outcome !== 'applied') throw new Error(`a command returned ${outcome}`);
  },
};

process.on('message', async ({ api, argument = '256 bytes', callers, calls }: Job) => {
  let left = calls;
  const caller = async (): Promise<void> => {
    while (left-- > 0) await CALLS[api](argument);
  };
  await Promise.all(Array.from({ length: callers }, caller));
  if (service.leader !== 'n1') throw new Error(`the leader is ${service.leader}, not n1`);
  process.send!('done');
});
process.on('disconnect', () => process.exit(0));
process.send!('ready');
