import {
  type Cluster,
  cluster,
  experiment,
  idempotencyWorkload,
  listAppendWorkload,
  lockWorkload,
  queueWorkload,
  randomFaults,
  record,
  registerWorkload,
  setWorkload,
} from '@dsys/chaos';
import type { Rows } from './rows.ts';

const command = () => [process.execPath, '--version'];
const idle = { command, autoStart: false };
const call = () => undefined;

/** Uses a cluster whose nodes never start. */
async function withCluster(use: (nodes: Cluster) => unknown): Promise<void> {
  const nodes = await cluster({ nodes: { a: idle, b: idle } });
  try {
    await use(nodes);
  } finally {
    await nodes.close();
  }
}

export const rows: Rows = {
  cluster: (unknown) => cluster({ nodes: { a: idle }, ...unknown }),
  'cluster: a node': (unknown) => cluster({ nodes: { a: { ...idle, ...unknown } } }),
  'cluster: user': (unknown) => cluster({ nodes: { a: { ...idle, user: { uid: 1, gid: 1, ...unknown } } } }),
  'cluster: an external node': (unknown) => cluster({ nodes: { a: { external: { port: 1 }, ...unknown } } }),
  'cluster: external': (unknown) => cluster({ nodes: { a: { external: { port: 1, ...unknown } } } }),
  'Cluster.stop': (unknown) => withCluster((nodes) => nodes.stop('a', unknown)),
  'Cluster.partition': (unknown) => withCluster((nodes) => nodes.partition('a', 'b', unknown)),
  'Cluster.link': (unknown) => withCluster((nodes) => nodes.link('a', 'b', unknown)),
  experiment: (unknown) => withCluster((nodes) => experiment(nodes, unknown)),
  record: (unknown) => withCluster((nodes) => record(nodes, unknown)),
  randomFaults: (unknown) => randomFaults(unknown),
  idempotencyWorkload: (unknown) => idempotencyWorkload({ send: call, read: call, ...unknown }),
  listAppendWorkload: (unknown) => listAppendWorkload(unknown),
  lockWorkload: (unknown) => lockWorkload({ acquire: call, release: call, ...unknown }),
  queueWorkload: (unknown) => queueWorkload(unknown),
  registerWorkload: (unknown) => registerWorkload({ read: call, write: call, ...unknown }),
  setWorkload: (unknown) => setWorkload({ add: call, read: call, ...unknown }),
  'Workload.kindOf': 'The user implements it.',
  'WorkloadClient.perform': 'It takes an operation of the history.',
};
