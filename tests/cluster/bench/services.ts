/** The services under load. They come from the `dist` folders of a checkout, so that two releases can be compared. */
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type * as Kv from '@dsys/kv';
import type * as Pbft from '@dsys/pbft/service';
import type * as Quorum from '@dsys/quorum/service';
import type { RaftNode } from '@dsys/raft/driver';
import type * as Raft from '@dsys/raft/service';
import type * as Shards from '@dsys/raft/shards';

export interface Setup {
  readonly checkout: string;
  readonly id: string;
  readonly dir: string;
  /** The addresses of two clusters. Only shards use the second. */
  readonly clusters: readonly [Record<string, string>, Record<string, string>];
}

interface Running {
  /** Returns the function that makes the call with a given number. */
  caller(): Promise<(i: number) => Promise<unknown>>;
  /** The nodes that can lead. */
  readonly nodes: readonly RaftNode[];
  /** Acquires a lock, and returns the signal of its loss. */
  lock?(): Promise<AbortSignal>;
}

const VALUE = new Uint8Array(256).fill(7);
const keyOf = (i: number): string => `key/${i % 10_000}`;
const load = <T>({ checkout }: Setup, name: string, entry: string): Promise<T> =>
  import(pathToFileURL(join(checkout, 'packages', name, 'dist', `${entry}.js`)).href);
const optionsOf = ({ id, dir, clusters }: Setup) => ({ name: 'bench', id, dir, members: clusters[0], log() {} });

const COUNTER = {
  state: { bytes: 0 },
  commands: { add: (state: { bytes: number }, value: Uint8Array) => (state.bytes += value.length) },
  queries: { total: (state: { bytes: number }) => state.bytes },
};

async function counter(setup: Setup, isRemote: boolean, kind: 'call' | 'query', protocol = 'raft'): Promise<Running> {
  const { connect, defineService, replicate } = await load<typeof Raft>(setup, protocol, 'service');
  const definition = defineService(COUNTER);
  const db = await replicate({ ...definition, ...optionsOf(setup) });
  return {
    nodes: [db.node],
    async caller() {
      const members = { [setup.id]: setup.clusters[0][setup.id]! };
      const { call, query } = isRemote ? await connect<typeof definition>({ name: 'bench', members }) : db;
      return kind === 'call' ? () => call.add(VALUE) : () => query.total();
    },
  };
}

async function store(setup: Setup, kind: 'put' | 'get'): Promise<Running> {
  const kv = await (await load<typeof Kv>(setup, 'kv', 'index')).openKv(optionsOf(setup));
  return {
    nodes: [kv.node],
    async caller() {
      if (kind === 'put') return (i) => kv.put(keyOf(i), VALUE);
      await kv.put('key', VALUE);
      return () => kv.get('key');
    },
    lock: async () => (await kv.lock('held')).signal,
  };
}

/** `members.ts` has created the directories and the cluster file. */
async function pbft(setup: Setup, kind: 'call' | 'query'): Promise<Running> {
  const { connect, defineService, replicate } = await load<typeof Pbft>(setup, 'pbft', 'service');
  const definition = defineService(COUNTER);
  const folder = dirname(setup.dir);
  const cluster = join(folder, 'cluster.json');
  await replicate({ ...definition, cluster, dir: setup.dir, accept: () => true, log() {} });
  return {
    nodes: [],
    async caller() {
      const { call, query } = await connect<typeof definition>({ cluster, dir: join(folder, 'client') });
      return kind === 'call' ? () => call.add(VALUE) : () => query.total();
    },
  };
}

async function quorum(setup: Setup, kind: 'put' | 'get'): Promise<Running> {
  const db = await (await load<typeof Quorum>(setup, 'quorum', 'service')).openQuorum(optionsOf(setup));
  return {
    nodes: [],
    async caller() {
      if (kind === 'put') return (i) => db.put(keyOf(i), VALUE);
      await db.put('key', VALUE);
      return () => db.get('key');
    },
  };
}

export const SERVICES: Readonly<Record<string, (setup: Setup) => Promise<Running>>> = {
  replicate: (setup) => counter(setup, false, 'call'),
  paxos: (setup) => counter(setup, false, 'call', 'paxos'),
  connect: (setup) => counter(setup, true, 'call'),
  query: (setup) => counter(setup, false, 'query'),
  'paxos-query': (setup) => counter(setup, false, 'query', 'paxos'),
  kv: (setup) => store(setup, 'put'),
  'kv-get': (setup) => store(setup, 'get'),
  async shards(setup) {
    const { connectSharded, defineSharded, replicateShard } = await load<typeof Shards>(setup, 'raft', 'shards');
    const bank = defineSharded({
      initial: () => ({ cents: 0 }),
      commands: {
        transfer([from, to], cents: number) {
          from.cents -= cents;
          to.cents += cents;
        },
      },
    });
    const { id, dir, clusters: shards } = setup;
    const members = await Promise.all(
      shards.map((_, shard) =>
        replicateShard(bank, { name: 'bench', shards, shard, id, dir: `${dir}-${shard}`, log() {} }),
      ),
    );
    return {
      nodes: members.map(({ node }) => node),
      async caller() {
        const db = await connectSharded(bank, { name: 'bench', shards });
        return (i) => db.at(keyOf(2 * i), keyOf(2 * i + 1)).transfer(1);
      },
    };
  },
  pbft: (setup) => pbft(setup, 'call'),
  'pbft-query': (setup) => pbft(setup, 'query'),
  quorum: (setup) => quorum(setup, 'put'),
  'quorum-get': (setup) => quorum(setup, 'get'),
};
