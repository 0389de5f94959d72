/**
 * One of three benchmark processes. It runs a quorum node and optionally a Raft node over TCP, each with a log on disk or
 * in memory, and serves the store's remote clients. For callers inside a node, the process with the Raft leader
 * generates the load for both, so that their requests take comparable paths.
 */
import { join } from 'node:path';
import { listenForClients } from '@dsys/core/clients';
import { clientAdapter } from '@dsys/quorum/clients';
import { QuorumNode } from '@dsys/quorum/driver';
import { RaftNode } from '@dsys/raft/driver';
import { openTcp } from '@dsys/transport/tcp';
import { openMemory } from '@dsys/wal';
import { openLog } from '@dsys/wal/file';
import { closedLoop, VALUE } from './closed-loop.ts';

/** One measurement: the configuration, the operation, the number of clients and the duration. */
export interface Load {
  readonly setting: Setting;
  readonly what: 'write' | 'read';
  readonly clients: number;
  readonly ms: number;
}

export type Setting = 'R = W = 1' | 'R = W = 2' | 'linearizable' | 'Raft';

/** The addresses of the three nodes' listeners, by node ID. */
export type Addresses = Record<'store' | 'raft' | 'clients', Record<string, string>>;

const EMPTY = new Uint8Array(0);

const [id, folder, addresses] = process.argv.slice(2) as [id: string, folder: string, addresses: string];
const { store, raft, clients } = JSON.parse(addresses) as Addresses;

async function open(name: string, places: Record<string, string>) {
  const storage = folder === '' ? openMemory() : await openLog(join(folder, name));
  const peers = new Map(Object.entries(places));
  const same = { self: id, clusterId: name, incarnation: 1, boot: storage.boot, protocol: { min: 1, max: 1 } };
  return { storage, transport: await openTcp({ ...same, listen: peers.get(id)!, peers }) };
}

const ids = Object.keys(store);
const quorumNode = await QuorumNode.bootstrap({
  ...{
    cluster: 'bench',
    id,
    nodes: ids.map((each) => ({ id: each })),
    prefixes: { 'n/': 'newest', 'l/': 'linearizable' },
  },
  ...(await open('store', store)),
});

await listenForClients({ node: clientAdapter(quorumNode), listen: clients[id]! });

const values = new Map<number, Uint8Array>();
const startRaft = async () =>
  RaftNode.bootstrap({
    ...{ cluster: 'bench', id, members: Object.entries(raft).map(([each, address]) => ({ id: each, address })) },
    ...(await open('raft', raft)),
    // Keep the leader stable, however busy the machine is.
    electionTimeoutMs: { min: 1_500, max: 3_000 },
    stateMachine: {
      apply(entries) {
        for (const { bytes } of entries) values.set((bytes[0]! << 8) | bytes[1]!, bytes);
        return entries.map(() => EMPTY);
      },
      async *snapshot(): AsyncGenerator<Uint8Array> {},
      restore: () => Promise.resolve(),
    },
  });
const raftNode = id in raft ? await startRaft() : null;
if (raftNode === null) process.send!('ready');
else raftNode.on('role', ({ role }) => role === 'leader' && process.send!('leads'));

/** The outcome of one request. */
async function ask({ setting, what }: Load, key: number): Promise<string> {
  if (setting === 'Raft') {
    if (what === 'read') return (await raftNode!.read()).outcome;
    const command = new Uint8Array(2 + VALUE.length);
    command.set([key >> 8, key & 255]);
    command.set(VALUE, 2);
    return (await raftNode!.propose(command)).outcome;
  }
  const copies = setting === 'R = W = 1' ? 1 : 2;
  const [name, r, w] = setting === 'linearizable' ? [`l/${key}`, {}, {}] : [`n/${key}`, { r: copies }, { w: copies }];
  return (what === 'read' ? await quorumNode.get(name, r) : await quorumNode.put(name, VALUE, w)).outcome;
}

const GOOD = ['applied', 'readable', 'stored', 'found'];

process.on('message', async (load: Load) => {
  const pace = await closedLoop(load.clients, load.ms, async (key) => {
    const outcome = await ask(load, key);
    if (!GOOD.includes(outcome)) throw new Error(`${load.setting}: a ${load.what} ended with the outcome ${outcome}`);
  });
  process.send!(pace);
});
process.on('disconnect', () => process.exit(0));
