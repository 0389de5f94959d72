/**
 * Assembles a scenario for the liveness mode. Each seed chooses the size of the cluster and its core. After a short
 * history of random faults, clients keep reading and writing, and in some seeds an operator changes the cluster.
 */
import { chance, pick, shuffle } from '@dsys/core';
import type { Profile, ServiceOutcome, ServiceSystem, SystemModule } from '@dsys/sim';
import { isDiskError } from '../life-cycle/process.ts';
import { reporter } from '../life-cycle/system.ts';
import { CLIENT, Cluster, chooseCore, FOUNDERS, type Process, SPARES } from './cluster.ts';
import { Failover } from './failover.ts';
import { hasKnownStall } from './known-stalls.ts';
import { CALLS_END, CHANGES_END, casesOf, OPTIONS_CHANGE, Operator } from './operator.ts';
import type { Handle, Subject } from './types.ts';

interface Op {
  readonly f: 'get' | 'put';
  readonly key: string;
  readonly value?: string;
  /** Whether the random faults have ended. */
  readonly isLasting: boolean;
}

/** A machine's process, with the state of its run. */
interface Endpoint extends Process {
  readonly id: string;
  readonly cluster: Cluster;
  readonly operator: Operator;
  /** Null if the subject has no leader that a member of the core could fail to reach. */
  readonly failover: Failover | null;
}

/** The lasting faults start within 10 s. A stall extends a run by itself, so most runs can end soon afterwards. */
const SHORT_RUN_MS = 14_000;
/** Some runs give timeouts and backoffs the time to grow and to expire. */
const LONG_RUN_MS = 90_000;
const LONG_RUN_SHARE = 0.05;

const OPTIONS_CHANGE_SHARE = 0.3;

const FAST: Partial<Profile> = { latencyUs: [500, 10_000], flushUs: [200, 5_000], bandwidth: null };
const OUTAGES = { everyUs: [500_000, 2_000_000], forUs: [500_000, 3_000_000] } as const;

async function operate(operator: Operator, cluster: Cluster, { steps, drawsOptions }: Subject): Promise<void> {
  const { random, chosenCore } = cluster.run;
  await operator.until(() => cluster.lastingSinceMs !== null);
  const endMs = cluster.nowMs() + (chance(random, LONG_RUN_SHARE) ? LONG_RUN_MS : SHORT_RUN_MS);

  if (drawsOptions && chance(random, OPTIONS_CHANGE_SHARE)) await operator.changeOptions();
  if (chosenCore!.core.includes(SPARES[0]!)) {
    await operator.sleep(0, 10_000);
    for (const step of shuffle(random, [...steps]).slice(0, SPARES.length)) await operator.take(step);
  }
  await operator.until(() => cluster.nowMs() >= endMs);
  if (drawsOptions) await operator.expectCallsToEnd();
}

async function perform({ id, handle, cluster, operator, failover }: Endpoint, op: Op): Promise<ServiceOutcome> {
  if (op.isLasting) cluster.lastingSinceMs ??= cluster.nowMs();
  if (operator.holdsClients) return { type: 'fail' };

  const target = op.isLasting && failover ? failover.choose(op.f, [id, ...cluster.readyCore()], cluster.nowMs()) : id;
  const request = (on: Handle) => (op.f === 'get' ? on.get(op.key) : on.put(op.key, op.value!));
  try {
    const first = await (target === id ? request(handle!) : cluster.call(target, request));
    const { type, value } = (first && (await cluster.redirected(first, request))) ?? { type: 'info' };
    if (type === 'ok') failover?.succeeded(op.f, target);
    if (type === 'ok' && op.f === 'put') cluster.acknowledgedWrites++;
    return { type, value };
  } catch (error) {
    // The simulator would record a rejection as an unknown outcome, whereas an unhandled one fails the run.
    if (!isDiskError(error)) void Promise.reject(error);
    return { type: 'info' };
  }
}

/** Returns a scenario for `npm run sim`. */
export function lastingFaultsSystem(name: string, subject: Subject): SystemModule {
  const { scaleUs, steps, keys = ['x'], flushUs, globals, maxUs = 20_000_000 } = subject;
  const system: ServiceSystem<Endpoint, Op> = {
    name,
    nodes: [...FOUNDERS, ...SPARES, CLIENT],
    ...(globals !== undefined && { globals }),
    chooseCore: (random) => chooseCore(random, subject),
    excludesPlan: (plan) => hasKnownStall(plan, subject),
    prepare(run) {
      const cluster = new Cluster(run, subject);
      const operator = new Operator(cluster);
      operate(operator, cluster, subject).then(
        () => run.finish(),
        (error: Error) => operator.note(CHANGES_END, error.message),
      );
      return { cluster, operator, failover: subject.hasElections ? new Failover() : null };
    },
    async start(env) {
      const shared = env.shared as Omit<Endpoint, 'id' | 'handle'>;
      if (env.id === CLIENT) shared.operator.useProcess(env);
      return { ...shared, id: env.id, ...(await shared.cluster.boot(env)) };
    },
    invariants: [
      reporter({ invariant: CHANGES_END, cases: steps.flatMap(casesOf) }),
      ...(subject.drawsOptions ? [reporter({ invariant: CALLS_END, cases: [OPTIONS_CHANGE] })] : []),
    ],
    workload: {
      next(random, client, count, isLasting) {
        const key = pick(random, keys);
        if (count % 2 === 0) return { f: 'get', key, isLasting };
        return { f: 'put', key, value: `${client}.${count}`, isLasting };
      },
      acceptsClients: (id) => id === CLIENT || subject.needsClient !== true,
      // Each further key has its own kinds of operation, so that its gaps are measured separately.
      describe: ({ f, key, value }) => ({ f: key === keys[0] ? f : `${f} ${key}`, key, value }),
      ask: perform,
    },
  };

  return {
    system,
    judge: (history) => subject.judge(history.filter(({ key }) => key === keys[0])),
    minimumActivity: { acknowledged: 2, faultKinds: 0 },
    options: {
      scaleUs,
      operations: 12,
      maxUs,
      clients: 3,
      thinkUs: 600_000,
      recoveryThinkUs: 1_500_000,
      clientTimeoutUs: 20_000_000,
      tolerated: {
        spacing: [200, 400, 800],
        mixes: [FAST, { ...FAST, crash: OUTAGES }, { ...FAST, partition: OUTAGES }],
        ...subject.tolerated,
      },
      // The operator ends the run.
      liveness: { durationUs: 3_600_000_000, ...(flushUs !== undefined && { flushUs }) },
    },
  };
}
