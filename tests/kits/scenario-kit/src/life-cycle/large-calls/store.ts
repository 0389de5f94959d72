/** The interface through which the simulation of large calls uses each service. */
import { nextUint32 } from '@dsys/core';
import { type ServiceClient, type ServiceNode, type ServiceProtocol, startSimulated } from '@dsys/core/service';
import { networkOver, startClient } from '@dsys/core/service/internal';
import type { ServiceEnv } from '@dsys/sim';
import { INITIAL_MEMBERS } from '../cluster.ts';
import type { Member } from '../types.ts';

export interface Store {
  get(key: string): Promise<string | null>;
  put(key: string, value: string): Promise<unknown>;
  /** Replaces one large value, so that snapshots become large too. */
  upload(bytes: Uint8Array): Promise<unknown>;
}

/** The options that differ from a service's defaults. */
export interface Tuning {
  readonly timeoutMs?: number;
  readonly nodeOptions?: object;
  readonly log?: (level: string, message: string) => void;
}

export interface StoreService {
  /** The size of an upload that reaches the service's default limit. */
  readonly maxUploadBytes: number;
  /** Whether a member's own calls go through a client too. */
  readonly callsThroughClient?: true;
  open(env: ServiceEnv, tuning: Tuning): Promise<Member & Store>;
  connect?(env: ServiceEnv, tuning: Tuning): Promise<Store>;
}

export const withStore = (member: Member, store: Store): Member & Store => ({
  ...store,
  id: member.id,
  members: member.members,
  node: member.node,
  get leader() {
    return member.leader;
  },
  health: () => member.health(),
  on: (name, listener) => member.on(name, listener),
  close: () => member.close(),
});

type State = Record<string, string | Uint8Array>;

const commands = {
  put(state: State, key: string, value: string | Uint8Array): void {
    state[key] = value;
  },
};
const queries = { get: (state: State, key: string) => (state[key] as string | undefined) ?? null };

const storeOf = ({ call, query }: Pick<ServiceClient<typeof commands, typeof queries>, 'call' | 'query'>): Store => ({
  get: (key) => query.get(key),
  put: (key, value) => call.put(key, value),
  upload: (bytes) => call.put('large', bytes),
});

/** `replicate()` and `connect()` on either protocol. */
export const replicatedStore = (protocol: ServiceProtocol<ServiceNode>): StoreService => ({
  maxUploadBytes: 2 ** 20 - 32,
  async open(env, tuning) {
    const db = await startSimulated(protocol, env, { state: {} as State, commands, queries, ...tuning });
    return withStore(db, storeOf(db));
  },
  async connect({ transport, clock, random: generator }, { timeoutMs = 30_000 }) {
    const random = (): number => nextUint32(generator);
    const members = INITIAL_MEMBERS.map((id) => ({ id, address: id }));
    const network = networkOver(transport, random());
    return storeOf(await startClient({ name: 'test', members, network, clock, random, timeoutMs }));
  },
});
