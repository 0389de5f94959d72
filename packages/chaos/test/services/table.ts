/** Broken services and their correct twins, which `record` must tell apart. */
import { Bundles } from '@dsys/machine-kit';
import {
  cluster,
  idempotencyWorkload,
  lockWorkload,
  type NodeOptions,
  queueWorkload,
  type RandomFaultsOptions,
  type RecordResult,
  randomFaults,
  record,
  registerWorkload,
  setWorkload,
  type Workload,
} from '../../src/index.ts';
import { quiet } from '../nodes.ts';
import { type Call, clientOf } from './rpc.ts';

type WorkloadOn = (via: (client: number) => Call) => Workload;

const set: WorkloadOn = (via) =>
  setWorkload({ add: (item, { client }) => via(client)('add', item), read: ({ client }) => via(client)('list') });
const register: WorkloadOn = (via) =>
  registerWorkload({
    read: (key, { client }) => via(client)('get', key),
    write: (key, value, { client }) => via(client)('put', key, value),
  });
const lock: WorkloadOn = (via) =>
  lockWorkload({
    acquire: ({ client }) => via(client)('acquire', client),
    release: (_, { client }) => via(client)('release', client),
  });
const queue: WorkloadOn = (via) =>
  queueWorkload({
    enqueue: (job) => via(0)('enqueue', job),
    pending: () => via(0)('pending'),
    read: () => via(0)('list'),
  });
const idempotency: WorkloadOn = (via) =>
  idempotencyWorkload({ send: (key) => via(0)('pay', key), read: () => via(0)('list') });

export interface Service {
  readonly name: string;
  /** The role of each node. A node's peer is the first other node. */
  readonly roles: Readonly<Record<string, string>>;
  /** The nodes that clients call. The default is all. */
  readonly entries?: readonly string[];
  readonly workload: WorkloadOn;
  /** Options of `randomFaults`, if its default schedule finds the bugs in only some runs. */
  readonly faults?: RandomFaultsOptions;
  /** Each bug as "node bug", and the summary that it should cause. */
  readonly bugs: Readonly<Record<string, RegExp>>;
}

export const SERVICES: readonly Service[] = [
  {
    name: 'two instances with a database',
    roles: { db: 'database', a: 'app', b: 'app' },
    entries: ['a', 'b'],
    workload: set,
    bugs: { 'db saves-nothing': /lost-write/ },
  },
  {
    name: 'one instance with a database',
    roles: { db: 'database', a: 'app' },
    entries: ['a'],
    workload: set,
    bugs: { 'a retries-blindly': /duplicate-element/, 'a ignores-its-database': /proves nothing/ },
  },
  {
    name: 'a cache',
    roles: { db: 'database', a: 'app' },
    workload: register,
    bugs: { 'a falls-back-to-cache': /not-linearizable/, 'a never-reconnects': /Client [13] did not recover/ },
  },
  {
    name: 'a gateway that retries',
    roles: { db: 'database', a: 'gateway' },
    entries: ['a'],
    workload: set,
    bugs: { 'a retries-after-5-s': /duplicate-element/ },
  },
  {
    name: 'a gateway with a circuit breaker',
    roles: { db: 'database', a: 'gateway' },
    workload: register,
    // A call to the isolated gateway blocks its client for 2 s. The default fault of 8 s therefore leaves each client one
    // call after the circuit opens, and that call must be a read. This fault leaves each client 12.
    faults: { kinds: ['partition'], count: 1, durationMs: 30_000 },
    bugs: { 'a serves-its-cache-after-5-s': /not-linearizable/ },
  },
  {
    name: 'a primary with a backup',
    roles: { a: 'database', b: 'backup' },
    workload: set,
    bugs: { 'b promotes-itself-after-5-s': /lost-write/ },
  },
  {
    name: 'two replicas',
    roles: { a: 'replica', b: 'replica' },
    workload: set,
    bugs: { 'b saves-nothing': /final read through client [13], [13] lacks/ },
  },
  { name: 'a set', roles: { db: 'database' }, workload: set, bugs: { 'db saves-late': /lost-write/ } },
  {
    name: 'registers',
    roles: { db: 'database' },
    workload: register,
    bugs: {
      'db saves-nothing': /not-linearizable/,
      'db overwrites-in-place': /corrupt-value/,
      'db restarts-read-only': /no write succeeded/,
    },
  },
  { name: 'a lock', roles: { a: 'locks' }, workload: lock, bugs: { 'a saves-nothing': /two-holders/ } },
  {
    name: 'a queue',
    roles: { a: 'queue' },
    workload: queue,
    bugs: { 'a acknowledges-first': /lost-write/, 'a repeats-effects': /duplicate-job/ },
  },
  {
    name: 'payments',
    roles: { a: 'payments' },
    workload: idempotency,
    bugs: { 'a forgets-keys': /duplicate-request/, 'a checks-then-acts': /duplicate-request/ },
  },
];

const programs = new Bundles(import.meta.dirname, ['service-process.ts']);

/** Runs a service with one of its bugs, or its correct twin. */
export async function runService(service: Service, seed: number, bug = ''): Promise<RecordResult> {
  const ids = Object.keys(service.roles);
  const [brokenId, bugName] = bug.split(' ');
  const node: NodeOptions = {
    command: () => [process.execPath, ...programs.argv('service-process.ts')],
    env: ({ id, dir, listenPort }, nodes) => ({
      ROLE: service.roles[id]!,
      BUG: id === brokenId ? bugName! : '',
      DIR: dir,
      PORT: listenPort,
      PEER_PORT: nodes[ids.find((other) => other !== id) ?? id]!.port,
    }),
  };
  const system = await cluster({ nodes: Object.fromEntries(ids.map((id) => [id, node])), ...quiet });
  const calls = (service.entries ?? ids).map((id) => clientOf(system.nodes[id]!.port));
  const workload = service.workload((client) => calls[client % calls.length]!);
  return record(system, { workload, faults: randomFaults(service.faults), seed, ...quiet }).finally(() =>
    system.close(),
  );
}
