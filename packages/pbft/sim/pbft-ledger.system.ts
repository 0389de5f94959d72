/**
 * Whole members and clients of a service. `npm run sim -- pbft-ledger`
 *
 * The honest members differ in their query results and error texts, and a fourth member lies in its replies and state
 * transfers. Half of the runs have narrow links and calls up to the size limit. Most start at an earlier format version, and
 * switch under concurrent calls. A command that throws must keep its change below version 5, and none from it. A new
 * cluster must run no call below version 6.
 */
import { below, chance, pick, shuffle } from '@dsys/core';
import { CommandFailed } from '@dsys/core/service';
import { isDiskError, reporter } from '@dsys/scenario-kit/life-cycle';
import {
  hasBacklog,
  type LinkShape,
  type NarrowTransport,
  narrowed,
  randomLinks,
} from '@dsys/scenario-kit/narrow-links';
import { type Endpoint, problemAfterRecovery } from '@dsys/scenario-kit/recovery';
import type { ServiceEnv, ServiceRun, ServiceSystem, SystemModule } from '@dsys/sim';
import type { Transport } from '@dsys/transport';
import { SERVICE_VERSION, UPGRADE_VERSION } from '../src/codec/limits.ts';
import { encodeOperation } from '../src/service/replicated/operation.ts';
import type { PbftMember, PbftServiceClient } from '../src/service/types.ts';
import { CLIENTS, Deployment, MEMBERS, split } from './service/deployment.ts';
import { Audit, type CallName, type Ledger, ledgerOf, OUTCOMES } from './service/ledger.ts';
import { withFalseReplies, withFalseSnapshots } from './service/liar.ts';
import { backoffEndsInTime, doublingsOf, maxBackoffMs } from './service/overload-backoff.ts';
import { useSymbolicKeys } from './service/symbolic-keys.ts';

const FAULTS_US = 6_000_000;
/** The time after the faults within which every member must have caught up. */
const RESUME_US = 240_000_000;
const ROUNDS = 5;
const CHECKPOINT_SLOTS = 2;
/** More than the window, so that they need new stable checkpoints. */
const FINAL_CALLS = 3 * CHECKPOINT_SLOTS;
/** A client resends after 0.5 s, and the backups then wait 2 s for the primary. */
const VIEW_CHANGE_MS = 3_500;
/** After a slow request, a client waits longer before it resends, for up to this time. */
const BROADCAST_DELAY_EXPIRY_MS = 15_000;

const CASES = {
  falseSnapshot: 'the liar serves a false snapshot',
  upgraded: 'a cluster upgrades from version 3',
  waited: 'the first call of a new cluster waits for the upgrade',
  kept: 'a command that throws keeps its change at version 4',
  undone: 'a command that throws changes nothing at version 5',
  largest: 'a call of the maximum size completes on a narrow link',
  1: 'service resumes on narrow links with one lane',
  2: 'service resumes on narrow links with two lanes',
};

type Client = PbftServiceClient<Ledger['commands'], Ledger['queries']>;

/** The `env.shared` of a run. */
interface Shared {
  readonly run: ServiceRun;
  readonly deployment: Deployment;
  readonly audit: Audit;
  /** Whether no call has been served before the run. */
  readonly isNew: boolean;
  readonly liar: string;
  /** An honest member that is made to fetch the state from the liar. It is null once the liar has served it. */
  victim: string | null;
  readonly links: LinkShape | null;
  /** The transport of each machine, if the links are narrow. */
  readonly narrowTransports: Map<string, NarrowTransport>;
  readonly members: Map<string, PbftMember>;
  /** Every member that has started, because a restarted one knows the format version only after its replay. */
  readonly started: PbftMember[];
  /** The running members and clients, for the final probes. */
  readonly processes: Map<string, { env: ServiceEnv; endpoint: Endpoint }>;
  /** The clients that have made all their calls. */
  readonly finished: Set<string>;
}

/** The victim hears no member until the liar has discarded the first slots, and then only the liar. */
function reachesVictim({ liar, members, run }: Shared, from: string): boolean {
  if (CLIENTS.includes(from) || run.nowUs() > 3 * FAULTS_US) return true;
  return from === liar && (members.get(liar)?.node.status().stable ?? 0) >= 3 * CHECKPOINT_SLOTS;
}

async function runMember(env: ServiceEnv, link: Transport): Promise<void> {
  const shared = env.shared as Shared;
  const { deployment, audit, liar, members } = shared;
  const { id, storage, clock } = env;
  const [transport, clientTransport] = split(link, (from) => id !== shared.victim || reachesVictim(shared, from));
  if (id === liar) {
    withFalseReplies(clientTransport);
    withFalseSnapshots(transport, deployment.cluster, () => {
      shared.victim = null;
      env.note('covered', CASES.falseSnapshot);
    });
  }
  // A restart can change the locale, as an upgrade of the runtime does.
  const ledger = id === liar ? ledgerOf(null, null) : ledgerOf(pick(env.random, ['de', 'en-US', 'ja-JP-u']), audit);
  const stop = (error: unknown): void => {
    if (!isDiskError(error)) audit.problems.push(`${id} stopped: ${error}`);
    env.exit(String(error));
  };
  env.signal.addEventListener('abort', () => deployment.consents.delete(id));
  await deployment.start({ transport, clientTransport, storage, clock }, ledger).then((member) => {
    members.set(id, member);
    shared.started.push(member);
    shared.processes.set(id, {
      env,
      endpoint: { health: () => member.health(), isLeader: () => member.leader === id },
    });
    member.node.on('failed', stop);
    if (!shared.isNew) void deployment.submitEarlierCall(member).catch(() => undefined);
  }, stop);
}

/** Calls the command that throws, and tells the audit what it must have left, unless the version rose meanwhile. */
async function refuse(env: ServiceEnv, db: Client, id: number): Promise<string> {
  const { audit, started } = env.shared as Shared;
  const hasRisen = (): boolean => started.some(({ formatVersion }) => formatVersion >= 5);
  const hadRisen = hasRisen();
  try {
    return await db.call.refuse(id);
  } catch (error) {
    if (error instanceof CommandFailed && hadRisen === hasRisen()) {
      audit.expectFailure(id, !hadRisen);
      env.note('covered', hadRisen ? CASES.undone : CASES.kept);
    }
    throw error;
  }
}

/** Resolves with whether the call has ended before its timeout. */
async function randomCall(env: ServiceEnv, db: Client, mayBeLarge: boolean): Promise<boolean> {
  const { audit, deployment, members, links, isNew, started } = env.shared as Shared;
  const mayDiffer = [...members.values()].some(({ formatVersion }) => formatVersion >= UPGRADE_VERSION);
  const name = pick<CallName>(env.random, mayDiffer ? ['pay', 'pay', 'count', 'refuse', 'report'] : ['pay', 'count']);
  const { requestBytes } = deployment.cluster;
  const isLarge =
    name === 'pay' && links !== null && mayBeLarge && chance(env.random, requestBytes > 1 << 16 ? 0.15 : 0.5);
  const missingBytes = pick(env.random, [0, below(env.random, requestBytes - 100)]);
  const outcome = await audit.check(name, (id) => {
    if (name === 'count' || name === 'report') return db.query[name](id);
    if (name === 'refuse') return refuse(env, db, id);
    if (!isLarge) return db.call[name](id);
    const sample = new Uint8Array(requestBytes / 2);
    const overhead = encodeOperation('commands', 'pay', [id, sample]).length - sample.length;
    return db.call.pay(id, new Uint8Array(requestBytes - overhead - missingBytes));
  });
  if (outcome === null) return false;
  if (isNew && started.every(({ formatVersion }) => formatVersion < 6)) {
    audit.problems.push('A new cluster has run a call below format version 6.');
  }
  env.note('covered', outcome);
  if (isLarge && missingBytes === 0) env.note('covered', CASES.largest);
  return true;
}

/** Keeps bundles of calls pending while the members switch, so that the upgrade request shares a batch with them. */
async function callDuringUpgrade(env: ServiceEnv, db: Client): Promise<void> {
  const { run, deployment, members, isNew } = env.shared as Shared;
  if (isNew) {
    env.clock.wakeAfter(below(env.random, 3_000), () => (deployment.isConsentGiven = true));
    if ((await randomCall(env, db, false)) && deployment.initialFormatVersion === 3) env.note('covered', CASES.waited);
  }

  do {
    await Promise.all([randomCall(env, db, false), randomCall(env, db, false)]);
    deployment.isConsentGiven = true;
  } while (
    run.nowUs() < FAULTS_US &&
    [...members.values()].every(({ formatVersion }) => formatVersion < SERVICE_VERSION)
  );
}

async function runClient(env: ServiceEnv, db: Client): Promise<void> {
  const { run, audit, deployment, finished, processes } = env.shared as Shared;
  const read = () => audit.check('count', (id) => db.query.count(id));
  const write = () => audit.check('pay', (id) => db.call.pay(id));
  processes.set(env.id, { env, endpoint: { health: () => db.health(), read, write } });

  if (deployment.initialFormatVersion < SERVICE_VERSION) await callDuringUpgrade(env, db);
  for (let round = 0; round < ROUNDS && run.nowUs() < FAULTS_US; round++) {
    await Promise.all(Array.from({ length: pick(env.random, [1, 1, 3]) }, () => randomCall(env, db, true)));
    await env.clock.sleep(below(env.random, 1_000));
  }
  while (run.nowUs() < FAULTS_US) await env.clock.sleep(500);
  finished.add(env.id);
  if (env.id !== CLIENTS[0]) return;
  while (finished.size < CLIENTS.length || !(await randomCall(env, db, false))) await env.clock.sleep(500);
  for (let i = 0; i < FINAL_CALLS; i++)
    if (!(await randomCall(env, db, false))) audit.problems.push('a call timed out after the service had resumed');
  await finish(env);
}

/** Waits for as long as a member's overload backoff may last, and requires it to end. */
async function outlastBackoff({ members, processes, audit }: Shared, id: string): Promise<void> {
  const hasEnded = await backoffEndsInTime(members.get(id)!, processes.get(id)!.env.clock);
  if (!hasEnded) audit.problems.push(`The view change timeout of ${id} stays doubled for longer than documented.`);
}

/**
 * Runs the final probes. After the loss of a member, a quorum needs every remaining link, and a narrow one may still
 * carry copies of large calls. Only the frames that are queued before the probes get extra time.
 */
function probe(env: ServiceEnv): Promise<string | null> {
  const shared = env.shared as Shared;
  const { run, members, processes, narrowTransports } = shared;
  const backlogMs = Math.max(0, ...Array.from(narrowTransports.values(), (transport) => transport.backlogMs()));
  const drained = env.clock.sleep(Math.ceil(backlogMs));
  const settledAtMs = env.clock.now() + BROADCAST_DELAY_EXPIRY_MS;

  const subject = { run, clock: env.clock, members: MEMBERS, clients: [env.id], process: (id) => processes.get(id) };
  return problemAfterRecovery(subject, {
    afterLoss: { clientMs: VIEW_CHANGE_MS },
    isSettling: () => env.clock.now() < settledAtMs,
    slowsFailover: () =>
      hasBacklog(narrowTransports.values()) || [...members.values()].some((member) => doublingsOf(member) > 0),
    settleLonger: () => Promise.all([drained, ...MEMBERS.map((id) => outlastBackoff(shared, id))]),
  });
}

/** Ends the run once every member has caught up at the newest format version, and the cluster has been probed. */
async function finish(env: ServiceEnv): Promise<void> {
  const { run, members, deployment, links, audit } = env.shared as Shared;
  const last = Math.max(...Array.from(members.values(), ({ node }) => node.status().executed));
  const lags = ({ node, formatVersion }: PbftMember) =>
    node.status().executed < last || formatVersion < SERVICE_VERSION;
  while ([...members.values()].some(lags)) await env.clock.sleep(500);
  if (run.nowUs() > FAULTS_US + RESUME_US) audit.problems.push('The service resumed too late.');
  if (deployment.initialFormatVersion === 3) env.note('covered', CASES.upgraded);
  if (links !== null) env.note('covered', CASES[links.lanes]);

  const problem = await probe(env);
  if (problem !== null) audit.problems.push(problem);
  resumed.add(run.nodes);
  run.finish();
}

/** A run is identified by its map of nodes. */
const audits = new WeakMap<object, Audit>();
const resumed = new WeakSet<object>();

export const system: ServiceSystem<unknown> = {
  name: 'pbft-ledger',
  nodes: [...MEMBERS, ...CLIENTS],
  globals: 'simulated',
  limits: { maxFrameBytes: 8 << 20, maxQueueBytes: 32 << 20 },
  prepare(run): Shared {
    useSymbolicKeys();
    const { random } = run;
    const links = chance(random, 0.5) ? { ...randomLinks(random, [1, 5, 10, 100]), reportsActivity: false } : null;
    const limits = { checkpointSlots: CHECKPOINT_SLOTS, requestBytes: chance(random, 0.2) ? 1 << 20 : 1 << 16 };
    const deployment = new Deployment(limits, pick(random, [3, 4, 5, SERVICE_VERSION]));
    deployment.isConsentGiven = false;
    const audit = new Audit();
    audits.set(run.nodes, audit);
    const [liar, other] = shuffle(random, [...MEMBERS]) as [string, string];
    const victim = chance(random, 0.4) ? other : null;
    return {
      run,
      deployment,
      audit,
      isNew: chance(random, 0.3),
      links,
      liar,
      victim,
      narrowTransports: new Map(),
      members: new Map(),
      started: [],
      processes: new Map(),
      finished: new Set(),
    };
  },
  start(env) {
    const { deployment, links, narrowTransports } = env.shared as Shared;
    if (links !== null) narrowTransports.set(env.id, narrowed(env.transport, env.clock, links));
    const link = narrowTransports.get(env.id) ?? env.transport;
    void (MEMBERS.includes(env.id) ? runMember(env, link) : runClient(env, deployment.connect(link, env.clock)));
    return {};
  },
  invariants: [...Object.values(OUTCOMES), ...Object.values(CASES)].map((each) => reporter({ cases: [each] })),
  checkAfterRecovery: ({ nodes }) =>
    audits.get(nodes)!.problems[0] ?? (resumed.has(nodes) ? null : 'The service did not resume on every member.'),
};

const FAST = { latencyUs: [500, 10_000], flushUs: [200, 5_000], bandwidth: null } as const;
/** Long enough that a member needs a state transfer. */
const OUTAGES = { everyUs: [500_000, 3_000_000], forUs: [1_500_000, 4_000_000] } as const;

export const options: NonNullable<SystemModule['options']> = {
  scaleUs: 500_000,
  maxUs: FAULTS_US,
  // The probes may have to wait until three doublings of the view change timeout are undone.
  recoveryUs: RESUME_US + 1_000 * maxBackoffMs(3),
  tolerated: { spacing: [200, 400, 800], mixes: [FAST, { ...FAST, crash: OUTAGES }, { ...FAST, partition: OUTAGES }] },
};

/** The clients run on their own nodes, so the simulator sees no operations. The final check requires them. */
export const minimumActivity = { acknowledged: 0, faultKinds: 0 };
