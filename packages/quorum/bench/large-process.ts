/** One node for `large.ts`: a quorum store or Raft over TCP, with its log on disk. It responds to each `Order` once. */
import { setTimeout as sleep } from 'node:timers/promises';
import { QuorumNode } from '@dsys/quorum/driver';
import { RaftNode } from '@dsys/raft/driver';
import { openTcp } from '@dsys/transport/tcp';
import { openLog } from '@dsys/wal/file';
import { keyOf, VALUE } from './large-data.ts';

export type System = 'Raft' | 'last-write-wins' | 'siblings';

export type Order =
  /** Requests for `count` keys from `first` on. `read` gets the causal contexts for the next `write`. */
  | { readonly type: 'write' | 'read'; readonly first: number; readonly count: number }
  | { readonly type: 'usage'; readonly collectsGarbage: boolean };

/** The response to every order. */
export interface Usage {
  readonly cpuUs: number;
  readonly heapBytes: number;
  readonly bufferBytes: number;
  readonly residentBytes: number;
  /** Number of keys on this node. */
  readonly keys: number;
}

interface Node {
  read(index: number): Promise<void>;
  write(index: number): Promise<void>;
  keyCount(): number;
}

const CLIENTS = 64;
const EMPTY = new Uint8Array(0);

const [system, id, folder, places] = process.argv.slice(2) as [System, string, string, string];
const peers = new Map(Object.entries<string>(JSON.parse(places)));
const storage = await openLog(folder);
const transport = await openTcp({
  ...{ self: id, clusterId: 'bench', incarnation: 1, boot: storage.boot, protocol: { min: 1, max: 1 } },
  ...{ listen: peers.get(id)!, peers },
});
const common = { cluster: 'bench', id, storage, transport };

function expectOutcome({ outcome }: { readonly outcome: string }, expected: string): void {
  if (outcome !== expected) throw new Error(`${system}: a request ended with the outcome ${outcome}`);
}

/** The state machine keeps the values by key number and writes empty snapshots, so Raft does less than a real store. */
async function startRaft(): Promise<Node> {
  const values = new Map<number, Uint8Array>();
  const node = await RaftNode.bootstrap({
    ...common,
    members: Array.from(peers, ([id, address]) => ({ id, address })),
    // Keep the leader stable, however busy the machine is.
    electionTimeoutMs: { min: 3_000, max: 6_000 },
    stateMachine: {
      apply(entries) {
        for (const { bytes } of entries) values.set((bytes[0]! << 16) | (bytes[1]! << 8) | bytes[2]!, bytes);
        return entries.map(() => EMPTY);
      },
      async *snapshot(): AsyncGenerator<Uint8Array> {},
      restore: () => Promise.resolve(),
    },
  });
  node.on('role', ({ role }) => role === 'leader' && process.send!('ready'));
  return {
    read: () => Promise.resolve(),
    async write(index) {
      const command = new Uint8Array(3 + VALUE.length);
      command.set([index >> 16, index >> 8, index]);
      command.set(VALUE, 3);
      expectOutcome(await node.propose(command), 'applied');
    },
    keyCount: () => values.size,
  };
}

async function startStore(rule: Exclude<System, 'Raft'>): Promise<Node> {
  const nodes = Array.from(peers.keys(), (id) => ({ id }));
  const node = await QuorumNode.bootstrap({ ...common, nodes, prefixes: { '': rule }, requestTimeoutMs: 10_000 });
  while (node.status().ring.epoch === 0) await sleep(20);
  if (id === nodes[0]!.id) process.send!('ready');
  const contexts = new Map<number, Uint8Array>();
  return {
    async read(index) {
      const result = await node.get(keyOf(index));
      expectOutcome(result, 'found');
      if (result.outcome === 'found') contexts.set(index, result.context);
    },
    async write(index) {
      const context = contexts.get(index);
      contexts.delete(index);
      expectOutcome(await node.put(keyOf(index), VALUE, context === undefined ? {} : { context }), 'stored');
    },
    keyCount: () => node.status().keys,
  };
}

const node = await (system === 'Raft' ? startRaft() : startStore(system));

async function obey(order: Order): Promise<Usage> {
  if (order.type !== 'usage') {
    let next = 0;
    const client = async (): Promise<void> => {
      while (next < order.count) await node[order.type](order.first + next++);
    };
    await Promise.all(Array.from({ length: CLIENTS }, client));
  } else if (order.collectsGarbage)
    // Array buffers are freed in the background, so they are gone only after a second collection.
    for (let i = 0; i < 3; i++) await sleep(50, globalThis.gc!());
  const { user, system: kernel } = process.cpuUsage();
  const { heapUsed, arrayBuffers, rss } = process.memoryUsage();
  return {
    cpuUs: user + kernel,
    heapBytes: heapUsed,
    bufferBytes: arrayBuffers,
    residentBytes: rss,
    keys: node.keyCount(),
  };
}

process.on('message', (order: Order) => void obey(order).then((usage) => process.send!(usage)));
process.on('disconnect', () => process.exit(0));
