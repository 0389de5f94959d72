/** How the rolling upgrade test runs each protocol. Every node stores a set of items, and a write adds one. */

import type { StateMachine } from '@dsys/core';
import type { Transport } from '@dsys/transport';
import type { Storage } from '@dsys/wal';
import { type Api, apis } from './apis.ts';
import { bytes, FOUR, PBFT_CLIENTS, PBFT_CLUSTER, THREE, text } from './clusters-0.0.0-beta.ts';

export interface Start {
  readonly api: Api;
  readonly how: 'bootstrap' | 'restart';
  readonly id: string;
  readonly members: readonly { readonly id: string; readonly address: string }[];
  /** Number of stages in the test. */
  readonly stages: number;
  readonly transport: Transport;
  /** Opens one of the node's data directories. */
  readonly openStorage: (name?: string) => Promise<Storage>;
}

export interface Node {
  /** Tries to add an item in this stage of the upgrade, and returns whether the write was acknowledged. */
  write(item: string, stage: number): Promise<boolean>;
  /** Returns the stored items, which must include the acknowledged ones, or `null` if the read failed. */
  read(acknowledged: readonly string[], stage: number): Promise<readonly string[] | null>;
  close(): Promise<unknown>;
}

export interface Protocol {
  readonly name: string;
  readonly ids: readonly string[];
  /** Number of writes that must be acknowledged in each stage. */
  readonly writesPerStage: number;
  readonly start: (start: Start) => Promise<Node>;
}

export function listMachine(items: string[]): StateMachine {
  return {
    apply: (entries) => entries.map((entry) => bytes(`${items.push(text(entry.bytes))}`)),
    async *snapshot() {
      yield bytes(JSON.stringify(items));
    },
    async restore(chunks) {
      let json = '';
      for await (const chunk of chunks) json += text(chunk);
      items.splice(0, items.length, ...(JSON.parse(json) as string[]));
    },
  };
}

/** Frequent snapshots make a restarted node fetch one from a leader of either release. */
const log = (name: 'RaftNode' | 'MultiPaxosNode'): Protocol['start'] =>
  async function start({ api, how, id, members, transport, openStorage }) {
    const items: string[] = [];
    const own = { id, transport, storage: await openStorage(), stateMachine: listMachine(items) };
    const options = { cluster: 'upgrade', members, snapshotAfterBytes: 200, keepBytes: 0, ...own };
    const node = await (name === 'RaftNode' ? api.RaftNode[how](options) : api.MultiPaxosNode[how](options));
    return {
      write: async (item) => (await node.propose(bytes(item))).outcome === 'applied',
      read: async () => ((await node.read()).outcome === 'readable' ? items : null),
      close: () => node.close(),
    };
  };

/** Each stage decides one instance, for which all running nodes compete. */
async function singleDecree({ api, how, id, stages, transport, openStorage }: Start): Promise<Node> {
  const channels = api.multiplex(transport);
  const nodes = await Promise.all(
    Array.from({ length: stages }, async (_, stage) => {
      const name = `stage-${stage}`;
      const own = { id, transport: channels.channel(name), storage: await openStorage(name) };
      return api.PaxosNode[how]({ name, acceptors: THREE, ...own });
    }),
  );
  return {
    write: async (item, stage) => text(await nodes[stage]!.propose(bytes(item))) === item,
    read: (_, stage) => Promise.all(nodes.slice(0, stage + 1).map(async (node) => text(await node.decided()))),
    close: () => Promise.all(nodes.map((node) => node.close())).then(() => transport.close()),
  };
}

/** All nodes append to one key, so proposers of both releases compete and read each other's ballot histories. */
async function casPaxos({ api, how, id, members, transport, openStorage }: Start): Promise<Node> {
  const append = (value: Uint8Array | null, item: Uint8Array) => new Uint8Array([...(value ?? []), ...item]);
  const own = { id, transport, storage: await openStorage() };
  const node = await api.CasRegister[how]({ cluster: 'upgrade', members, changes: { append }, ...own });
  return {
    async write(item) {
      await node.get(`absent/${item}`);
      return (await node.change('items', 'append', bytes(`${item},`))).outcome === 'applied';
    },
    async read() {
      const result = await node.get('items');
      return result.outcome === 'applied' ? text(result.value!).split(',').slice(0, -1) : null;
    },
    close: () => node.close(),
  };
}

/** Both versions share this network. The release's client needs a transport of its own release. */
const pbftClients = apis.released.memoryNetwork();

/** The first two replicas each run a client, which is upgraded with them. */
async function pbft({ api, how, id, transport, openStorage }: Start): Promise<Node> {
  const index = FOUR.indexOf(id);
  const keyOf = (fill: number) => api.SigningKey.from(new Uint8Array(32).fill(fill));
  const items: string[] = [];
  const own = { id, key: keyOf(index + 1), transport, storage: await openStorage(), stateMachine: listMachine(items) };
  const node = await api.PbftNode[how]({ cluster: PBFT_CLUSTER, clients: PBFT_CLIENTS, threads: 0, ...own });
  const toClients = pbftClients.join(id);
  api.serveClients(node, toClients);
  const key = index < PBFT_CLIENTS.length ? keyOf(index + 5) : null;
  const client =
    key && api.PbftClient.open({ cluster: PBFT_CLUSTER, key, transport: pbftClients.join(`${key.publicKey}`) });
  return {
    write: async (item) => (await client?.propose(bytes(item)))?.outcome === 'applied',
    // A replica has no linearizable read, so wait until it has caught up.
    read: async (acknowledged) => (acknowledged.every((item) => items.includes(item)) ? items : null),
    close: () => Promise.all([client?.close(), node.close()]).then(() => toClients.close()),
  };
}

async function quorum({ api, how, id, members, transport, openStorage }: Start): Promise<Node> {
  const own = { id, transport, storage: await openStorage() };
  const node = await api.QuorumNode[how]({ cluster: 'upgrade', nodes: members, ...own });
  return {
    write: async (item) => (await node.put(item, bytes(item))).outcome === 'stored',
    async read(acknowledged) {
      const results = await Promise.all(acknowledged.map((item) => node.get(item)));
      if (results.some(({ outcome }) => outcome !== 'found')) return null;
      return results.flatMap((result) => (result.outcome === 'found' ? result.values.map(text) : []));
    },
    close: () => node.close(),
  };
}

export const PROTOCOLS: readonly Protocol[] = [
  { name: 'Raft', ids: THREE, writesPerStage: 10, start: log('RaftNode') },
  { name: 'single-decree Paxos', ids: THREE, writesPerStage: 1, start: singleDecree },
  { name: 'Multi-Paxos', ids: THREE, writesPerStage: 10, start: log('MultiPaxosNode') },
  { name: 'CASPaxos', ids: THREE, writesPerStage: 10, start: casPaxos },
  { name: 'PBFT', ids: FOUR, writesPerStage: 5, start: pbft },
  { name: 'the quorum store', ids: THREE, writesPerStage: 10, start: quorum },
];
