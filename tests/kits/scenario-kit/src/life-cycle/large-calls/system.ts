/** Simulates a service with calls of up to its size limit, on links that stay narrow after the random faults have ended. */
import { chance, pick, type Random } from '@dsys/core';
import type { Judge, ServiceEnv, ServiceRun, ServiceSystem, SystemModule } from '@dsys/sim';
import { hasBacklog, type LinkShape, type NarrowTransport, narrowed, randomLinks } from '../../narrow-links.ts';
import { AFTER_LOSS, type Allowances } from '../../recovery/index.ts';
import { lifeCycleSystem, NODE_OPTIONS } from '../system.ts';
import type { Application, Member } from '../types.ts';
import { episodesOf, type StoreEpisode } from './episodes.ts';
import type { Store, StoreService, Tuning } from './store.ts';

/** The links and options of one run. */
export interface Setup {
  readonly links: LinkShape;
  readonly tuning: Tuning;
}

/** The setup of a run, and the latest transport of each machine. */
interface Parts extends Setup {
  readonly transports: Map<string, NarrowTransport>;
}

interface Op {
  readonly f: 'get' | 'put';
  readonly key: string;
  readonly value?: string;
}

const DRIFT_PPM = 10_000;
/** The defaults of the real transports. */
const LIMITS = { maxFrameBytes: 8 << 20, maxQueueBytes: 32 << 20, maxQueueFrames: 65_536 };

function randomSetup(random: Random): Setup {
  const leaseReads = chance(random, 0.7) ? { maxDriftPpm: 3 * DRIFT_PPM } : null;
  const snapshotAfterBytes = pick(random, [20_000, 64 << 20]);
  const nodeOptions = { ...NODE_OPTIONS, leaseReads, snapshotAfterBytes };
  return { links: randomLinks(random), tuning: { nodeOptions } };
}

const operations: Application<Member & Store, Store, Op>['operations'] = {
  next: (random, client, count) =>
    chance(random, 0.6) ? { f: 'get', key: 'a' } : { f: 'put', key: 'a', value: `${client}.${count}` },
  describe: (op) => op,
  run: async (store, { f, key, value }) => (f === 'get' ? store.get(key) : void (await store.put(key, value!))),
};

/**
 * The links stay narrow. Without reports, a member rightly waits twice as long as the largest call takes on its lane,
 * or longer if a fault has delayed that call. Small calls cannot end this backoff.
 */
function allowancesOf({ maxUploadBytes, callsThroughClient }: StoreService, { links, transports }: Parts): Allowances {
  const { memberMs, clientMs } = AFTER_LOSS;
  const backoffMs = links.reportsActivity ? 0 : (2 * maxUploadBytes * links.lanes) / links.bytesPerMs;
  return {
    afterLoss: { memberMs: (callsThroughClient ? clientMs : memberMs) + backoffMs, clientMs: clientMs + backoffMs },
    slowsFailover: () => !links.reportsActivity || hasBacklog(transports.values()),
  };
}

/** Returns a scenario for `npm run sim`. With a `script`, every seed has the same setup and episode. */
export function largeCallsSystem(
  name: string,
  service: StoreService,
  judge: Judge,
  script?: Setup & { readonly episode: StoreEpisode },
): SystemModule {
  const setups = new WeakMap<ServiceRun, Parts>();

  const partsOf = (env: ServiceEnv, run: ServiceRun): [ServiceEnv, Tuning] => {
    if (!setups.has(run)) setups.set(run, { ...(script ?? randomSetup(run.random)), transports: new Map() });
    const { links, tuning, transports } = setups.get(run)!;
    const transport = narrowed(env.transport, env.clock, links);
    transports.set(env.id, transport);
    return [{ ...env, transport }, tuning];
  };

  const { open, connect } = service;
  const application: Application<Member & Store, Store, Op> = {
    open: (env, _, run) => open(...partsOf(env, run)),
    ...(connect && { connect: (env, _, run) => connect(...partsOf(env, run)) }),
    operations,
    // A script may count the elections, and the probes cause one.
    ...(script === undefined && {
      probeCalls: (store, id) => ({ read: () => store.get(id), write: () => store.put(id, 'probe') }),
    }),
    allowances: (run) => allowancesOf(service, setups.get(run)!),
    workloads: [],
    episodes: script === undefined ? episodesOf(service) : [script.episode],
  };

  const tolerated = { clocks: false, driftPpm: DRIFT_PPM, fullDisk: false, ioError: false };
  const module = lifeCycleSystem(name, application, { judge, tolerated });
  return {
    ...module,
    system: { ...(module.system as ServiceSystem<unknown>), limits: LIMITS },
    options: { ...module.options, maxUs: 4_000_000, recoveryUs: 240_000_000, recoveryThinkUs: 700_000 },
    minimumActivity: { acknowledged: 2, faultKinds: 0 },
  };
}
