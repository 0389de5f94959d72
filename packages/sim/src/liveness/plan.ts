/**
 * Generates the plan of a run in the liveness mode. It has its own random streams, so the mode changes no other choice
 * of the seed.
 */
import { outOfRange } from '@dsys/codec';
import { below, between, chance, pick, type Random, seededRandom, shuffle, split } from '@dsys/core';
import type { NodeId } from '@dsys/transport';
import type { Range, Tolerated } from '../faults/profile.ts';
import { checkCore, checkPlan, type LivenessSettings } from './options.ts';
import type { CoreChoice, LastingFault, LivenessHooks, LivenessPlan } from './types.ts';

type PlannedSystem = LivenessHooks & { readonly nodes: readonly NodeId[] };

/** The inputs from which a plan is generated. */
export interface PlanInputs {
  readonly seed: number;
  readonly scaleUs: number;
  readonly tolerated: Tolerated | undefined;
  readonly settings: LivenessSettings;
}

const MAX_DRAWS = 1_000;
const IDLE_SHARE = 0.25;

/** Returns the system's own choice of a core. It depends only on the seed, so a replay gets the same one. */
export function coreChosenBy(system: PlannedSystem, seed: number): CoreChoice | undefined {
  if (system.chooseCore === undefined) return undefined;
  const choice = system.chooseCore(split(seededRandom(seed), 'core'));
  checkCore('chooseCore()', choice, system.nodes);
  return choice;
}

/** Returns the plan in the options, or generates one that the system does not exclude. */
export function planOf(system: PlannedSystem, inputs: PlanInputs): LivenessPlan {
  const { seed, settings } = inputs;
  if (settings.plan !== undefined) {
    checkPlan(settings.plan, system.nodes);
    return settings.plan;
  }

  requireMinority(system, settings);

  const random = split(seededRandom(seed), 'liveness');
  const choice = coreChosenBy(system, seed) ?? randomCore(random, system.nodes, settings.maxOutside);
  for (let count = 0; count < MAX_DRAWS; count++) {
    const plan = drawPlan(random, choice, inputs);
    if (system.excludesPlan?.(plan) !== true) return plan;
  }
  throw new RangeError(
    `excludesPlan rejected ${MAX_DRAWS} plans in a row for seed ${seed}: narrow liveness.faults or liveness.flushUs instead`,
  );
}

/** Without a node outside the core, a run would pass although it tested no lasting fault. */
function requireMinority(system: PlannedSystem, { maxOutside }: LivenessSettings): void {
  const hasDefaultCore = system.chooseCore === undefined && maxOutside === undefined;
  if (!hasDefaultCore || system.nodes.length > 2) return;

  throw new RangeError(
    `liveness: no node can be outside the core, because a majority needs all nodes (${system.nodes.join(', ')}). No ` +
      'lasting fault would be tested. Add nodes, or set liveness.maxOutside to the number that may fail, or to 0 to test only slow disks',
  );
}

/** Most cores are as small as possible, because a quorum then needs each of their nodes. */
function randomCore(random: Random, nodes: readonly NodeId[], maxOutside = (nodes.length - 1) >> 1): CoreChoice {
  if (maxOutside >= nodes.length) {
    throw outOfRange('liveness.maxOutside', `less than the number of nodes, ${nodes.length}`, maxOutside);
  }
  const count = chance(random, 0.6) ? maxOutside : between(random, Math.min(1, maxOutside), maxOutside);
  const outside = shuffle(random, [...nodes]).slice(0, count);
  return { core: nodes.filter((id) => !outside.includes(id)), outside: nodes.filter((id) => outside.includes(id)) };
}

function drawPlan(random: Random, { core, outside }: CoreChoice, inputs: PlanInputs): LivenessPlan {
  const { faults: kinds, flushUs, maxGapUs, durationUs } = inputs.settings;
  const members = [...core, ...outside];

  // A fault that starts at once meets the state that the random faults have left. A later one meets a settled cluster.
  const latestUs = Math.floor(Math.min(durationUs / 3, maxGapUs / 6));
  const faults = outside.flatMap((node) => {
    const kind = pick(random, [null, ...kinds]);
    const afterUs = chance(random, 0.25) ? 0 : between(random, 0, latestUs);
    const others = members.filter((id) => id !== node);
    return kind === null ? [] : [drawFault(random, { kind, node, afterUs }, others, inputs)];
  });

  const slowShare = pick(random, [0, 0.3, 0.5, 0.5, 0.7, 1]);
  const idleFromUs = between(random, 0, latestUs);
  const idleUs: Range = [idleFromUs, idleFromUs + between(random, 0, Math.floor(maxGapUs / 2))];
  return {
    core,
    outside,
    faults,
    flushUs: Object.fromEntries(members.map((id) => [id, drawFlushUs(random, flushUs, chance(random, slowShare))])),
    idleUs: chance(random, IDLE_SHARE) ? idleUs : null,
  };
}

/** Stalls tend to need disks whose speeds differ by orders of magnitude, which a uniform choice would rarely give. */
function drawFlushUs(random: Random, [min, max]: Range, isSlow: boolean): number {
  return between(random, min, min + Math.floor((max - min) / (isSlow ? 1 : pick(random, [10, 100, 1_000]))));
}

function drawFault(
  random: Random,
  { kind, ...start }: Pick<LastingFault, 'kind' | 'node' | 'afterUs'>,
  others: readonly NodeId[],
  { scaleUs, tolerated, settings }: PlanInputs,
): LastingFault {
  const upToScales = (max: number): number => between(random, Math.ceil(scaleUs / 2), max * scaleUs);
  const cycle = () => ({ downUs: upToScales(pick(random, [2, 10])), upUs: upToScales(pick(random, [5, 20])) });
  const somePeers = (max: number) => shuffle(random, [...others]).slice(0, 1 + below(random, Math.max(1, max)));

  switch (kind) {
    case 'crash-loop':
    case 'pauses':
      return { kind, ...start, ...cycle() };
    case 'far-behind':
      return { kind, ...start, downUs: upToScales(30), lagUs: upToScales(20) };
    case 'slow-disk':
      return { kind, ...start, flushUs: between(random, 2, 10) * Math.max(scaleUs, settings.flushUs[1]) };
    case 'partial-links':
      return { kind, ...start, peers: somePeers(others.length - 1) };
    case 'flapping':
      return { kind, ...start, peers: somePeers(others.length), ...cycle() };
    case 'clock-drift': {
      const ppm = tolerated?.clocks === false ? (tolerated.driftPpm ?? 0) : pick(random, [10_000, 200_000, 500_000]);
      return { kind, ...start, afterUs: 0, ppm: chance(random, 0.5) ? ppm : 0 - ppm };
    }
    default:
      return { kind, ...start };
  }
}
