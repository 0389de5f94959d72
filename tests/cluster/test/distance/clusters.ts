/** Starts each service on the machines of a `WideArea`, with its default options. */
import { networkOver, startClient } from '@dsys/core/service/internal';
import { openKvIn } from '@dsys/kv/testing';
import { replicateIn as replicateOnPaxos } from '@dsys/paxos/service-testing';
import { replicateIn as replicateOnRaft } from '@dsys/raft/service-testing';
import type { WideArea, WideAreaMachine } from '@dsys/scenario-kit/wide-area';
import { Deployment, MEMBERS as PBFT_MEMBERS, split } from '../../../../packages/pbft/sim/service/deployment.ts';
import { startStore } from '../../../../packages/quorum/sim/start-store.ts';

export const MEMBERS = ['n1', 'n2', 'n3'];

export const BLOBS = {
  state: new Map<string, Uint8Array>(),
  commands: { put: (state, key: string, value: Uint8Array) => void state.set(key, value) },
  queries: { get: (state, key: string) => state.get(key) },
};

const log = () => undefined;

const replicated = (replicateIn) => async (machine: WideAreaMachine, nodeOptions: object) => {
  const db = await replicateIn(machine, { ...BLOBS, nodeOptions, log });
  return { db, put: db.call.put, get: db.query.get };
};

/** The services that have a leader, behind one interface. */
const SERVICES = {
  Raft: replicated(replicateOnRaft),
  'Multi-Paxos': replicated(replicateOnPaxos),
  async kv(machine: WideAreaMachine, nodeOptions: object) {
    const db = await openKvIn(machine, { nodeOptions, log });
    return { db, put: (key: string, value: Uint8Array) => db.put(key, value), get: (key: string) => db.get(key) };
  },
};

export type ServiceName = keyof typeof SERVICES;
export const SERVICE_NAMES = Object.keys(SERVICES) as ServiceName[];

/** Starts three members, and waits until their start-up traffic has ended. */
export async function startCluster(area: WideArea, name: ServiceName, nodeOptions: object = {}) {
  async function start(id: string, maxFrameBytes?: number) {
    const member = await SERVICES[name](area.machine(id, maxFrameBytes), nodeOptions);
    member.db.on('closed', () => undefined); // A test may crash it.
    return { id, ...member };
  }

  const members = await Promise.all(MEMBERS.map((id) => start(id)));
  await area.sleep(2_000);
  const leader = members.find(({ id, db }) => db.leader === id)!;
  const [follower, other] = members.filter((member) => member !== leader);
  return { leader, follower: follower!, other: other!, start };
}

/** Connects a client of `replicate()` that lists these members. `choice` replaces its random number. */
export function connect(area: Pick<WideArea, 'machine'>, id: string, listed: readonly string[], choice = 0) {
  const { transport, clock } = area.machine(id);
  const members = listed.map((member) => ({ id: member, address: member }));
  const network = networkOver(transport, 1);
  return startClient({ name: 'test', members, network, clock, log, random: () => choice, timeoutMs: 30_000 });
}

/** Starts four members of PBFT's service, and a client. */
export async function startPbft(area: WideArea, limits: object = {}) {
  const deployment = new Deployment(limits);
  function start(id: string) {
    const { storage, clock, ...machine } = area.machine(id);
    const [transport, clientTransport] = split(machine.transport);
    return deployment.start({ transport, clientTransport, storage, clock }, BLOBS);
  }

  await Promise.all(PBFT_MEMBERS.map(start));
  return { client: deployment.connect(area.machine('c1').transport, area.clock), start };
}

/** Starts three nodes of the quorum store. */
export async function startQuorum(area: WideArea) {
  const prefixes = { 'latest/': 'last-write-wins', 'atomic/': 'linearizable' } as const;
  const start = (id: string) => startStore(area.machine(id), MEMBERS, { prefixes, log });
  return { stores: await Promise.all(MEMBERS.map(start)), start };
}
