/** The columns of the twin table. The pool has no members, so its table is in `@dsys/hashring`. */
import { networkOver, startClient } from '@dsys/core/service/internal';
import { openKvIn } from '@dsys/kv/testing';
import { replicateIn as replicateOnPaxos } from '@dsys/paxos/service-testing';
import { replicateIn as replicateOnRaft } from '@dsys/raft/service-testing';
import type { ServiceEnv } from '@dsys/sim';
import { Deployment, MEMBERS as PBFT_MEMBERS, split } from '../../../../packages/pbft/sim/service/deployment.ts';
import { startStore } from '../../../../packages/quorum/sim/start-store.ts';
import { service as shardedStore } from '../../../../packages/raft/sim/shards-large-calls.system.ts';
import { Recipes } from './recipes.ts';
import type { Log, Machine, Service, StartOptions } from './testbed.ts';

const MEMBERS = ['n1', 'n2', 'n3'];
const CLIENTS = ['c1', 'c2', 'c3'];
/** A short log makes an emptied member need a snapshot. All timeouts have their defaults. */
const nodeOptions = { keepBytes: 4_096 };
/** PBFT limits a request to 64 KiB. */
const MAX_PBFT_BYTES = 60_000;

const meter = {
  state: { bytes: 0 },
  commands: { add: (state, payload: Uint8Array) => (state.bytes += payload.length) },
  queries: { total: (state) => state.bytes },
};

const callerOf = (db, maxBytes = Number.POSITIVE_INFINITY): Machine => ({
  health: () => db.health(),
  read: () => db.query.total(),
  write: (bytes) => db.call.add(new Uint8Array(Math.min(bytes, maxBytes))),
});

const memberOf = (member): Machine => ({
  health: () => member.health(),
  isLeader: () => member.leader === member.id,
  snapshot: () => member.node.takeSnapshot?.(),
  members: member.members,
  transferLeadership: (to) => member.node.transferLeadership(to),
});

/** Each client starts on another member, so that the loss of any member affects one. */
function connect({ id, transport, clock }: ServiceEnv, log: Log) {
  const position = CLIENTS.indexOf(id);
  const members = MEMBERS.map((member) => ({ id: member, address: member }));
  const network = networkOver(transport, position);
  return startClient({ name: 'test', members, network, clock, log, random: () => position, timeoutMs: 30_000 });
}

const replicated = (replicateIn): Service => ({
  members: MEMBERS,
  clients: CLIENTS,
  deploy: () => ({
    async start(env, options) {
      if (CLIENTS.includes(env.id)) return callerOf(await connect(env, options.log));
      const db = await replicateIn(env, { ...meter, nodeOptions, ...options });
      return { ...memberOf(db), ...callerOf(db) };
    },
  }),
});

async function startKv(env: ServiceEnv, options: StartOptions, recipes?: Recipes): Promise<Machine> {
  const kv = await openKvIn(env, { nodeOptions, ...options });
  await recipes?.start(kv, env);
  return { ...memberOf(kv), read: () => kv.get(env.id), write: (bytes) => kv.put(env.id, new Uint8Array(bytes)) };
}

async function startShard(env: ServiceEnv, options: StartOptions): Promise<Machine> {
  const store = await shardedStore.open(env, { nodeOptions, ...options });
  // An upload is a transaction across both shards.
  return { ...memberOf(store), read: () => store.get(env.id), write: (bytes) => store.upload(new Uint8Array(bytes)) };
}

async function startPbft(deployment: Deployment, env: ServiceEnv, options: StartOptions): Promise<Machine> {
  const { id, storage, clock } = env;
  if (!PBFT_MEMBERS.includes(id)) return callerOf(deployment.connect(env.transport, clock), MAX_PBFT_BYTES);
  const [transport, clientTransport] = split(env.transport);
  return memberOf(await deployment.start({ transport, clientTransport, storage, clock }, { ...meter, ...options }));
}

async function startQuorum(env: ServiceEnv, options: StartOptions): Promise<Machine> {
  const { id } = env;
  const prefixes = { 'atomic/': 'linearizable', 'latest/': 'last-write-wins' } as const;
  const store = await startStore(env, MEMBERS, { prefixes, ...options });
  let writes = 0;
  return {
    health: () => store.health(),
    read: () => Promise.all(Object.keys(prefixes).map((prefix) => store.get(`${prefix}${id}/0`))),
    write(bytes) {
      const key = `${id}/${writes++ % 100}`;
      return Promise.all(Object.keys(prefixes).map((prefix) => store.put(prefix + key, new Uint8Array(bytes))));
    },
  };
}

export const SERVICES = {
  raft: replicated(replicateOnRaft),
  paxos: replicated(replicateOnPaxos),
  kv: { members: MEMBERS, clients: [], deploy: () => ({ start: startKv }) },
  recipes: {
    members: MEMBERS,
    clients: [],
    deploy() {
      const recipes = new Recipes();
      return {
        start: (env, options) => startKv(env, options, recipes),
        status: () => recipes.status(),
        beforeLoss: (probes, clock) => recipes.beforeLoss(probes, clock),
        afterLoss: (lost, probes) => recipes.afterLoss(lost, probes),
      };
    },
  },
  // The client's machine also runs the only member of the other shard.
  shards: { members: MEMBERS, clients: ['c1'], burstScale: 0.1, deploy: () => ({ start: startShard }) },
  pbft: {
    members: PBFT_MEMBERS,
    clients: ['c1'],
    globals: 'simulated',
    needsDisk: true,
    burstScale: 0.25,
    deploy() {
      const deployment = new Deployment({ checkpointSlots: 16 });
      return { start: (env, options) => startPbft(deployment, env, options) };
    },
  },
  quorum: { members: MEMBERS, clients: [], burstScale: 0.1, deploy: () => ({ start: startQuorum }) },
} satisfies Record<string, Service>;
