/**
 * The store's service on narrow links, with default options and values up to the limit. While faults last, the members
 * upload bursts of values, and clients use linearizable keys. Afterwards the store must resume: it delivers its hints,
 * repairs every replica, and accepts a value of the maximum size on every member.
 */
import { keyValue, linearizable } from '@dsys/check';
import { below, chance, pick } from '@dsys/core';
import { NotApplied, OutcomeUnknown } from '@dsys/core/service';
import { isDiskError, reporter } from '@dsys/scenario-kit/life-cycle';
import {
  hasBacklog,
  type LinkShape,
  type NarrowTransport,
  narrowed,
  randomLinks,
} from '@dsys/scenario-kit/narrow-links';
import { type Endpoint, problemAfterRecovery } from '@dsys/scenario-kit/recovery';
import type { Judge, ServiceEnv, ServiceRun, ServiceSystem, SystemModule } from '@dsys/sim';
import type { QuorumStore } from '../src/service/types.ts';
import { peekDurable } from '../src/storage/store.ts';
import { startStore } from './start-store.ts';

type Store = QuorumStore<[name: string, padding: Uint8Array]>;
type Op = { f: 'read'; key: string } | { f: 'write'; key: string; value: string; bytes: number };

const NODES = ['n1', 'n2', 'n3', 'n4'];
const REPLICAS = 3;
/** The limit also covers the value's name. */
const MAX_BYTES = (256 << 10) - 32;
const FAULTS_US = 10_000_000;
const CASES = {
  1: 'the store resumes on one lane',
  2: 'the store resumes on two lanes',
  hints: 'a node has hints when the faults end',
  failure: 'an upload fails',
};

interface Shared {
  readonly run: ServiceRun<Store>;
  readonly links: LinkShape;
  readonly transports: Map<string, NarrowTransport>;
  readonly stores: Map<string, Store>;
  /** The running members, for the final probes. */
  readonly processes: Map<string, { env: ServiceEnv; endpoint: Endpoint }>;
  /** The keys of the acknowledged uploads. */
  readonly uploaded: string[];
  readonly resumed: Set<string>;
  problem: string | null;
}

/** A run is identified by its map of nodes. */
const runs = new WeakMap<object, Shared>();

/** Any other error is rethrown, and fails the run. */
function failureOf(error: unknown): 'fail' | 'info' {
  if (error instanceof OutcomeUnknown) return 'info';
  if (!(error instanceof NotApplied) || error.code === 'too-large') void Promise.reject(error);
  return 'fail';
}

async function upload(
  { id, boot, clock, random, note }: ServiceEnv,
  store: Store,
  { run, uploaded }: Shared,
): Promise<void> {
  await clock.sleep(below(random, FAULTS_US / 1_000));
  if (run.nowUs() >= FAULTS_US) return;
  const [count, bytes] = pick(random, [
    [1, MAX_BYTES],
    [10, MAX_BYTES],
    [50, 20_000],
  ] as const);
  const sloppyQuorum = chance(random, 0.5);
  const put = (key: string) =>
    store.put(key, [key, new Uint8Array(bytes)], { sloppyQuorum }).then(
      () => uploaded.push(key),
      (error) => {
        failureOf(error);
        note('covered', CASES.failure);
      },
    );
  await Promise.all(Array.from({ length: count }, (_, i) => put(`${id}/${boot}/${i}`)));
}

function problemOf({ note }: ServiceEnv, { stores, uploaded }: Shared): string | null {
  const unready = NODES.find((id) => !stores.get(id)?.health().ready);
  if (unready !== undefined) return `${unready} is not ready`;
  const all = [...stores.values()];
  if (all.some(({ node }) => node.status().hints > 0)) {
    note('covered', CASES.hints);
    return 'hints are undelivered';
  }
  const copiesOf = (key: string) =>
    all.filter(({ id, node }) => peekDurable(node['core'].state, id, key) !== null).length;
  const lacking = uploaded.find((key) => copiesOf(key) < REPLICAS);
  return lacking === undefined ? null : `the upload ${lacking} has ${copiesOf(lacking)} copies`;
}

/** Each member waits for the repairs, and then writes. The last one probes the cluster, and ends the run. */
async function checkRecovery(env: ServiceEnv, store: Store, state: Shared): Promise<void> {
  const { run, resumed } = state;
  while (!resumed.has(env.id)) {
    await env.clock.sleep(1_000);
    if (run.nowUs() < FAULTS_US) continue;
    const write = () => store.put(`atomic/${env.id}`, ['', new Uint8Array(MAX_BYTES)]).then(() => null, String);
    const problem = problemOf(env, state) ?? (await write());
    if (problem === null) resumed.add(env.id);
    else state.problem = problem;
  }
  if (resumed.size < NODES.length) return;

  // The store has no leader, so the loss of a member must cost no time.
  state.problem = 'the final probes have not ended';
  const subject = { run, clock: env.clock, members: NODES, clients: [], process: (id) => state.processes.get(id) };
  state.problem = await problemAfterRecovery(subject, {
    afterLoss: { memberMs: 300 },
    slowsFailover: () => hasBacklog(state.transports.values()),
  });
  env.note('covered', CASES[state.links.lanes]);
  run.finish();
}

async function start(env: ServiceEnv): Promise<Store> {
  const { id, clock } = env;
  const state = env.shared as Shared;
  const transport = narrowed(env.transport, clock, state.links);
  state.transports.set(id, transport);
  const settings = { prefixes: { 'atomic/': 'linearizable' }, log: () => undefined } as const;
  const exit = (error: unknown): Promise<never> => {
    if (!isDiskError(error)) return Promise.reject(error);
    return new Promise(() => clock.setTimer(100, () => env.exit(String(error))));
  };
  const store: Store = await startStore({ ...env, transport }, NODES, settings).catch(exit);
  store.on('closed', ({ error }) => void exit(error));
  const key = `atomic/probe of ${id}`;
  const write = (bytes: number) => store.put(key, ['', new Uint8Array(bytes)]);
  state.processes.set(id, { env, endpoint: { health: () => store.health(), read: () => store.get(key), write } });
  state.stores.set(id, store);
  env.signal.addEventListener('abort', () => state.stores.delete(id));
  void upload(env, store, state).then(() => checkRecovery(env, store, state));
  return store;
}

export const system: ServiceSystem<Store, Op> = {
  name: 'quorum-large-values',
  nodes: NODES,
  limits: { maxFrameBytes: 8 << 20, maxQueueBytes: 32 << 20, maxQueueFrames: 4_096 },
  prepare(run) {
    const links = { ...randomLinks(run.random), reportsActivity: false };
    runs.set(run.nodes, {
      run,
      links,
      transports: new Map(),
      stores: new Map(),
      processes: new Map(),
      uploaded: [],
      resumed: new Set(),
      problem: 'a call has not ended',
    });
    return runs.get(run.nodes);
  },
  start,
  invariants: [reporter({ cases: Object.values(CASES) })],
  workload: {
    next(random, client, count, isPeaceful) {
      const key = `atomic/${below(random, 2)}`;
      if (chance(random, 0.5)) return { f: 'read', key };
      return {
        f: 'write',
        key,
        value: `${client}.${count}`,
        bytes: isPeaceful ? 0 : pick(random, [0, 20_000, MAX_BYTES]),
      };
    },
    describe: (op) => (op.f === 'read' ? op : { f: op.f, key: op.key, value: op.value }),
    async ask(store, op) {
      try {
        if (op.f === 'read') return { type: 'ok', value: (await store.get(op.key))?.[0] ?? null };
        await store.put(op.key, [op.value, new Uint8Array(op.bytes)]);
        return { type: 'ok', value: op.value };
      } catch (error) {
        return { type: failureOf(error) };
      }
    },
  },
  checkAfterRecovery: (world) => runs.get(world.nodes)!.problem,
};

const FAST = { latencyUs: [500, 20_000], flushUs: [200, 5_000], bandwidth: null } as const;
const OUTAGES = { everyUs: [1_000_000, 3_000_000], forUs: [2_000_000, 6_000_000] } as const;

export const options: NonNullable<SystemModule['options']> = {
  scaleUs: 500_000,
  maxUs: FAULTS_US,
  recoveryUs: 90_000_000,
  clients: 3,
  thinkUs: 1_000_000,
  tolerated: { spacing: [200, 400, 800], mixes: [FAST, { ...FAST, partition: OUTAGES }, { ...FAST, crash: OUTAGES }] },
};

export const judge: Judge = (history) => linearizable(history, keyValue);

export const minimumActivity = { acknowledged: 5, faultKinds: 0 };
