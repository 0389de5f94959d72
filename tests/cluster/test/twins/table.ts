/** The twin table: after a disturbance, no figure of a cluster may be clearly worse than that of an undisturbed twin. */
import { type Figures, regressions, SETTLE_MS } from '@dsys/scenario-kit/recovery';
import { DISTURBANCES } from './disturbances.ts';
import { measure } from './measure.ts';
import { SERVICES } from './services.ts';

export interface Cell {
  readonly service: keyof typeof SERVICES;
  readonly disturbance: keyof typeof DISTURBANCES;
  readonly reportsActivity: boolean;
  readonly isLoaded: boolean;
}

function isApplicable({ service, disturbance, reportsActivity }: Cell): boolean {
  // PBFT does not use link reports.
  if (service === 'pbft' && reportsActivity) return false;
  if ('needsPaxos' in DISTURBANCES[disturbance]) return service === 'paxos';
  if ('needsRaftOrPaxos' in DISTURBANCES[disturbance]) return service !== 'pbft' && service !== 'quorum';
  return disturbance !== 'the clients pause' || SERVICES[service].clients.length > 0;
}

export const CELLS = Object.keys(SERVICES)
  .flatMap((service) =>
    [false, true].flatMap((reportsActivity) =>
      [false, true].flatMap((isLoaded) =>
        Object.keys(DISTURBANCES).map((disturbance) => ({ service, disturbance, reportsActivity, isLoaded }) as Cell),
      ),
    ),
  )
  .filter(isApplicable);

export const titleOf = ({ service, disturbance, reportsActivity, isLoaded }: Cell): string =>
  `${service}, ${reportsActivity ? 'with' : 'without'} link reports, ${isLoaded ? 'loaded' : 'idle'}: ${disturbance}`;

/** A number may reach this multiple of the twin's, plus its margin. */
const FACTOR = 1.25;
/** It is chance whether a caller tries a lost member first, which costs it one timeout. */
const ATTEMPT_MS = 2_500;
/** The margins of the figures that depend on an election. They cover the range of its random timeouts. */
const ELECTION_MARGINS = {
  failoverMs: 900,
  clientFailoverMs: 900,
  lockTakeoverMs: 1_000,
  jobTakeoverMs: 2_000,
  itemTakeoverMs: 1_000,
  lostLocks: 0,
};
const MARGINS = {
  ...ELECTION_MARGINS,
  idleBytes: 1_000,
  readMs: 50,
  writeMs: 50,
  burstMs: 100,
  largeWriteMs: 100,
  followerLossMs: 250,
  clientFollowerLossMs: ATTEMPT_MS,
  restartMs: ATTEMPT_MS,
  rejoinMs: ATTEMPT_MS,
};
/** Every caller of a sharded service is the client of a random member. */
const SHARD_MARGINS = { ...MARGINS, failoverMs: ATTEMPT_MS, clientFailoverMs: ATTEMPT_MS, followerLossMs: ATTEMPT_MS };

/** Estimates of a link's speed last a minute from the last large call, which ends soon after the disturbance. */
const LONG_SETTLE_MS = 65_000;
/** A client repeats a call after this time. */
const CLIENT_TIMEOUT_MS = 2_000;

/** Lists the figures that need `LONG_SETTLE_MS` by design. */
function slowToRecover({ service, disturbance, reportsActivity }: Cell): string[] {
  // Anti-entropy compares with one peer every 5 s, so it may still be repairing keys.
  if (service === 'quorum') return ['idleBytes'];
  // The members keep their backoff, because small calls cannot show that a link is fast again.
  if (disturbance === 'all links are slow' && !reportsActivity) return Object.keys(ELECTION_MARGINS);
  // The calls that follow an outage show that the link was not at fault.
  if (disturbance === 'the quorum is lost') return [];
  // Without a second connection, a client cannot tell an unanswered large call from a slow upload.
  return DISTURBANCES[disturbance].forMs >= CLIENT_TIMEOUT_MS ? ['clientFailoverMs'] : [];
}

const twins = new Map<string, Figures>();

async function limitsOf(cell: Cell, seed: number): Promise<Figures> {
  const key = `${titleOf({ ...cell, disturbance: 'nothing happens' })} ${seed}`;
  const conditions = { ...cell, seed, settleMs: SETTLE_MS };
  const twin = twins.get(key) ?? (await measure(SERVICES[cell.service], DISTURBANCES['nothing happens'], conditions));
  twins.set(key, twin);

  const margins = cell.service === 'shards' ? SHARD_MARGINS : MARGINS;
  const limits: Figures = { ...twin, health: [], logged: [] };
  for (const [name, figure] of Object.entries(twin)) {
    if (figure === Number.POSITIVE_INFINITY) throw new Error(`The probe of ${name} fails without any disturbance.`);
    if (typeof figure === 'number') limits[name] = FACTOR * figure + margins[name];
  }
  return limits;
}

const exceeding = (names: readonly string[], figures: Figures, limits: Figures): string[] =>
  names.filter((name) => Number.isFinite(figures[name]) && figures[name]! > limits[name]!);

/**
 * A split vote delays the odd failover, and idle traffic varies with the seed. An outlier of either is replaced by the median
 * of three runs.
 */
async function figuresOf(cell: Cell, seed: number, settleMs: number, limits: Figures): Promise<Figures> {
  const row = Object.keys(DISTURBANCES).indexOf(cell.disturbance);
  const sample = (number: number): Promise<Figures> =>
    measure(SERVICES[cell.service], DISTURBANCES[cell.disturbance], {
      ...cell,
      settleMs,
      seed: seed + 100 * number + row,
    });

  const figures = await sample(1);
  const slow = exceeding([...Object.keys(ELECTION_MARGINS), 'idleBytes'], figures, limits);
  if (slow.length === 0) return figures;

  const samples = [figures, await sample(2), await sample(3)];
  for (const name of slow) figures[name] = samples.map((each) => each[name] as number).sort((a, b) => a - b)[1]!;
  return figures;
}

/** Describes each figure in which a cell is worse than its twin. */
export async function regressionsOf(cell: Cell, seed: number): Promise<string[]> {
  const limits = await limitsOf(cell, seed);
  const figures = await figuresOf(cell, seed, SETTLE_MS, limits);

  const late = exceeding(slowToRecover(cell), figures, limits);
  if (late.length > 0) {
    const later = await figuresOf(cell, seed, LONG_SETTLE_MS, limits);
    for (const name of late) figures[name] = later[name]!;
  }

  return regressions(figures, limits);
}
