/** Every service and its client, behind one interface. A new service needs a row here. */
import { listenForClients } from '@dsys/core/clients';
import type { Log, Meter } from '@dsys/core/driver';
import type { MonitoredClient, Renewable } from '@dsys/core/service';
import { openKv } from '@dsys/kv';
import { connectKv } from '@dsys/kv/etcd-client';
import { serveEtcd } from '@dsys/kv/etcd-server';
import * as paxos from '@dsys/paxos/service';
import * as paxosShards from '@dsys/paxos/shards';
import { clientAdapter, openStore } from '@dsys/quorum/clients';
import { openQuorum } from '@dsys/quorum/service';
import * as raft from '@dsys/raft/service';
import * as raftShards from '@dsys/raft/shards';
import type { Credentials } from '@dsys/transport/tcp';

/** The addresses of one cluster, by node ID. Only some services have a separate port for clients. */
export interface Layout {
  readonly members: Readonly<Record<string, string>>;
  readonly endpoints: Readonly<Record<string, string>>;
}

export interface Options {
  readonly tls: Credentials;
  readonly log: Log;
  readonly metrics?: Meter;
  readonly name?: string;
  readonly timeoutMs?: number;
  readonly pinCluster?: boolean;
  readonly create?: 'never';
}

export interface Running {
  /** The member or client itself. */
  readonly subject: MonitoredClient & AsyncDisposable & { close(): unknown };
  /** The server on a member's port for clients. */
  readonly endpoint?: Renewable & { close(): Promise<void> };
  /** Makes a call that needs the cluster, and rejects if it fails. A client's call is a write. */
  call?(): Promise<unknown>;
}

export interface ServiceKind {
  member(layout: Layout, options: Options & { readonly id: string; readonly dir: string }): Promise<Running>;
  client(layout: Layout, options: Options): Promise<Running>;
}

export type Role = 'member' | 'client';
export type Telemetry = Omit<Options, 'tls'>;
export const QUIET: Telemetry = { log() {} };

/** One cluster. Its `first` credentials last for a day, and its `second` ones for two. */
export interface Deployment {
  start(role: Role, generation: 'first' | 'second', telemetry?: Telemetry): Promise<Running>;
  credentials(role: Role): Record<'first' | 'second' | 'invalid', Credentials>;
  /** Withdraws the access of the `first` client, in the way that an operator would. */
  revokeClient(member: Running): Promise<void>;
}

const TIMEOUT = { timeoutMs: 120_000 };
const CLIENT = { ...TIMEOUT, name: 'shop' };
const MEMBER = { ...CLIENT, create: 'if-all-empty' } as const;

function replicated({ replicate, connect, defineService }: typeof raft): ServiceKind {
  const counter = defineService({ state: { count: 0 }, commands: { add: (state) => ++state.count } });
  return {
    async member({ members }, options) {
      const subject = await replicate({ ...counter, ...MEMBER, ...options, members });
      return { subject, call: () => subject.call.add() };
    },
    async client({ members }, options) {
      const subject = await connect<typeof counter>({ ...CLIENT, ...options, members });
      return { subject, call: () => subject.call.add() };
    },
  };
}

function sharded({ replicateShard, connectSharded, defineSharded }: typeof raftShards): ServiceKind {
  const counters = defineSharded({ initial: () => ({ count: 0 }), commands: { add: ([counter]) => ++counter.count } });
  return {
    async member({ members }, options) {
      const subject = await replicateShard(counters, { ...MEMBER, ...options, shards: [members], shard: 0 });
      return { subject, call: () => subject.members.list() };
    },
    async client({ members }, options) {
      const subject = await connectSharded(counters, { ...CLIENT, ...options, shards: [members] });
      return { subject, call: () => subject.at('key').add() };
    },
  };
}

const kv: ServiceKind = {
  async member({ members, endpoints }, options) {
    const subject = await openKv({ ...MEMBER, ...options, members });
    const endpoint = await serveEtcd(subject, { listen: endpoints[options.id]!, tls: options.tls });
    return { subject, endpoint, call: () => subject.put('key', 'value') };
  },
  async client({ endpoints }, options) {
    const subject = await connectKv({ ...TIMEOUT, ...options, endpoints: Object.values(endpoints) });
    return { subject, call: () => subject.put('key', 'value') };
  },
};

const quorum: ServiceKind = {
  async member({ members, endpoints }, options) {
    const { id, tls, log } = options;
    const rules = { n: Object.keys(members).length, prefixes: { count: 'counter' } } as const;
    const nodeOptions = { requestTimeoutMs: 20_000 };
    const subject = await openQuorum({ ...MEMBER, ...options, ...rules, nodeOptions, members });
    const endpoint = await listenForClients({ node: clientAdapter(subject.node), listen: endpoints[id]!, tls, log });
    return { subject, endpoint, call: () => subject.put('key', 'value') };
  },
  async client({ endpoints }, options) {
    const nodes = Object.fromEntries(Object.entries(endpoints).map(([id, address]) => [id, `https://${address}`]));
    const subject = openStore({ ...TIMEOUT, ...options, attemptTimeoutMs: 60_000, nodes });
    async function call(): Promise<void> {
      const result = await subject.getCounter('count').add();
      if (result.outcome !== 'stored') throw new Error(JSON.stringify(result));
    }
    return { subject, call };
  },
};

/** The services that take certificates from a CA. */
export const SERVICES: Readonly<Record<string, ServiceKind>> = {
  raft: replicated(raft),
  paxos: replicated(paxos as never),
  'raft-shards': sharded(raftShards),
  'paxos-shards': sharded(paxosShards as never),
  kv,
  quorum,
};

export function renew({ subject, endpoint }: Running, tls: Credentials): void {
  subject.setCredentials(tls);
  endpoint?.setCredentials(tls);
}

export async function stop({ subject, endpoint }: Running): Promise<void> {
  await endpoint?.close();
  await subject.close();
}
