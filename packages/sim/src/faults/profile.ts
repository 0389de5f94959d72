/**
 * Fault profiles. Each seed generates its own mix of faults (*swarm testing*: Groce et al., ISSTA 2012), because faults
 * that always occur together mask each other. Bugs appear most often when timeouts, disk latency and fault intervals
 * have the same order of magnitude.
 */
import { type OptionNames, resolveOptions, wrongType } from '@dsys/codec';
import { below, between, chance, pick, type Random, split } from '@dsys/core';
import { checkHas, checkObject } from '../checked.ts';
import type { Bandwidth } from '../scheduler/links.ts';
import { checkProfileNames } from './profile-names.ts';

/** An inclusive range. */
export type Range = readonly [min: number, max: number];

/** A recurring fault. */
export interface Recurring {
  /** Interval between occurrences, in microseconds. */
  readonly everyUs: Range;
  /** Duration of each occurrence, in microseconds. */
  readonly forUs: Range;
}

/** The fault rates and latencies of a run. A fault that is null is disabled. Times are in microseconds. */
export interface Profile {
  /** Name of the profile in reports. */
  readonly name: string;
  /** Network latency. */
  readonly latencyUs: Range;
  /** One in this many frames takes up to ten times as long. 0 disables the fault. */
  readonly slowOneIn: number;
  /** One in this many frames is lost. 0 disables the fault. */
  readonly lossOneIn: number;
  /** One in this many frames is duplicated. 0 disables the fault. */
  readonly repeatOneIn: number;
  /** Latency of a disk flush. */
  readonly flushUs: Range;
  /** Latency of the state machine. */
  readonly applyUs: Range;
  /** Crash and restart of a node. */
  readonly crash: Recurring | null;
  /** Crash immediately after a node has flushed and sent the dependent messages, followed by a fast restart. */
  readonly crashAfterFlush: Recurring | null;
  /** Network partition. */
  readonly partition: Recurring | null;
  /** Process pause. The node's clock keeps running. */
  readonly pause: Recurring | null;
  /**
   * System suspend, during which the node's clock stops. A generated profile contains it only through `mixes`.
   *
   * @defaultValue `null`
   */
  readonly suspension?: Recurring | null;
  /** Full disk, which rejects writes. */
  readonly fullDisk: Recurring | null;
  /** Hung disk, which delays flushes. */
  readonly hungDisk: Recurring | null;
  /** Failed flush. The node stops and restarts as after a crash. The failed write's records may still be present. */
  readonly ioError: Recurring | null;
  /** Maximum clock drift in either direction, in parts per million. */
  readonly driftPpm: number;
  /** Forward clock jump by `ms` milliseconds. */
  readonly jump: (Recurring & { readonly ms: Range }) | null;
  /** Bandwidth of each link, or null for unlimited. */
  readonly bandwidth: Bandwidth | null;
  /**
   * Stall of one direction of a link, which buffers frames and delivers them late. With `ofNode`, all links of one node
   * stall together. A generated profile sets `ofNode` only through `mixes`.
   */
  readonly stalledLink: (Recurring & { readonly ofNode?: boolean }) | null;
  /** Extra latency of `byUs` on one direction of a link. */
  readonly slowLink: (Recurring & { readonly byUs: Range }) | null;
  /** One in this many frames is corrupted. 0 disables the fault. */
  readonly garbleOneIn: number;
  /** Restart with an empty disk. Affects a fixed set of `nodes` nodes. */
  readonly wipe: (Recurring & { readonly nodes: number }) | null;
  /** Corruption of a durable record. Affects a fixed set of `nodes` nodes. */
  readonly rot: (Recurring & { readonly nodes: number }) | null;
  /** Number of nodes that stay down in the recovery phase. A generated profile sets it only through `mixes`. */
  readonly away: number;
}

/** The faults that a protocol must survive, in addition to message loss, duplication and delay. */
export interface Tolerated {
  /**
   * Whether nodes may crash.
   *
   * @defaultValue `true`
   */
  readonly crash?: boolean;
  /**
   * Whether disks may fill up.
   *
   * @defaultValue `true`
   */
  readonly fullDisk?: boolean;
  /**
   * Whether flushes may fail.
   *
   * @defaultValue `true`
   */
  readonly ioError?: boolean;
  /**
   * Whether clocks may drift and jump.
   *
   * @defaultValue `true`
   */
  readonly clocks?: boolean;
  /**
   * Maximum drift, in parts per million, that still applies when `clocks` is false.
   *
   * @defaultValue 0
   */
  readonly driftPpm?: number;
  /**
   * Whether frames may be corrupted.
   *
   * @defaultValue `true`, but `false` for services, whose transport guarantees integrity
   */
  readonly garbled?: boolean;
  /**
   * Maximum number of nodes whose disks may be wiped. Few protocols tolerate a member that has lost its state.
   *
   * @defaultValue 0
   */
  readonly wipe?: number;
  /**
   * Maximum number of nodes whose records may be corrupted.
   *
   * @defaultValue 0
   */
  readonly rot?: number;
  /**
   * Intervals between faults of one kind in harsh profiles, as percentages of `scaleUs`. Each seed picks one. Raise
   * them if the protocol needs several timeouts to recover, because it would otherwise make no progress.
   *
   * @defaultValue `[20, 50, 100, 300]`
   */
  readonly spacing?: readonly number[];
  /**
   * Profile overrides for targeting specific faults. Each seed applies one of them to its generated profile.
   *
   * @defaultValue none
   */
  readonly mixes?: readonly Partial<Profile>[];
}

/** A profile with low latencies and no faults. */
export const NO_FAULTS: Profile = {
  name: 'gentle',
  latencyUs: [500, 2_000],
  slowOneIn: 0,
  lossOneIn: 0,
  repeatOneIn: 0,
  flushUs: [200, 1_000],
  applyUs: [10, 100],
  crash: null,
  crashAfterFlush: null,
  partition: null,
  pause: null,
  fullDisk: null,
  hungDisk: null,
  ioError: null,
  driftPpm: 0,
  jump: null,
  bandwidth: null,
  stalledLink: null,
  slowLink: null,
  garbleOneIn: 0,
  wipe: null,
  rot: null,
  away: 0,
};

const TOLERATED_NAMES: OptionNames<Tolerated> = {
  crash: true,
  fullDisk: true,
  ioError: true,
  clocks: true,
  driftPpm: true,
  garbled: true,
  wipe: true,
  rot: true,
  spacing: true,
  mixes: true,
};

/** Throws for an unknown name, also in one of the `mixes`. */
export function checkTolerated(tolerated: Tolerated): void {
  checkObject('tolerated', tolerated);
  const { mixes = [] } = resolveOptions('tolerated', tolerated, TOLERATED_NAMES);
  for (const [i, mix] of mixes.entries()) checkProfileNames(`tolerated.mixes[${i}]`, mix);
}

/**
 * Generates a random fault profile. Two thirds of the profiles are harsh, with faults every few timeouts.
 *
 * @param scaleUs - Order of magnitude of the protocol's timeouts, such as its election timeout, in microseconds.
 * @example
 * ```ts
 * import { seededRandom } from '@dsys/core';
 * import { drawProfile } from '@dsys/sim';
 *
 * const profile = drawProfile(seededRandom(1), 150_000, { fullDisk: false });
 * console.log(profile.fullDisk); // → null
 * ```
 */
export function drawProfile(random: Random, scaleUs: number, tolerated: Tolerated = {}): Profile {
  checkHas('random', random, 'counter');
  if (typeof scaleUs !== 'number') throw wrongType('scaleUs', 'a number', scaleUs);

  checkTolerated(tolerated);
  const { crash = true, fullDisk = true, ioError = true, clocks = true, garbled = true, wipe = 0, rot = 0 } = tolerated;
  const { driftPpm: maxDriftPpm = 0, spacing: spacings = [20, 50, 100, 300], mixes = [] } = tolerated;
  const isHarsh = below(random, 3) > 0;
  const share = (percent: number) => Math.max(1, Math.floor((scaleUs * percent) / 100));
  const spacing = isHarsh ? pick(random, spacings) : pick(random, [1_000, 3_000]);

  const recurring = (odds: number, longest: number): Recurring | null => {
    const everyUs: Range = [share(spacing / 2), share(spacing * 2)];
    // Short outages matter: lost state does the most harm if the node returns before its peers notice.
    const forUs: Range = [share(1), share(Math.max(1, pick(random, [longest, longest / 5, longest / 20])))];
    return chance(random, odds) ? { everyUs, forUs } : null;
  };

  const latency = isHarsh ? pick(random, [5, 20, 60, 120]) : pick(random, [1, 5]);
  const flush = isHarsh ? pick(random, [5, 30, 100]) : 2;
  const oneIn = (odds: number, min: number, max: number) => (chance(random, odds) ? between(random, min, max) : 0);

  // These faults use separate random streams, so that they do not affect the other values generated for a seed.
  const own = <T>(kind: string, draw: (random: Random) => T): T => draw(split(random, kind));

  const drawn = (draws: Random, odds: number, longest: number): Recurring | null => {
    const everyUs: Range = [share(spacing / 2), share(spacing * 2)];
    const forUs: Range = [share(1), share(Math.max(1, pick(draws, [longest, longest / 5])))];
    return chance(draws, odds) ? { everyUs, forUs } : null;
  };

  const damage = (kind: string, nodes: number, odds: number) =>
    own(kind, (draws) => {
      const found = drawn(draws, odds, 100);
      return nodes === 0 || found === null ? null : { ...found, nodes };
    });

  const newer = {
    bandwidth: own('bandwidth', (draws) => {
      const frameUs = share(isHarsh ? pick(draws, [1, 5, 20]) : pick(draws, [0.1, 1]));
      const queueBytes = pick(draws, [500, 2_000]);
      return chance(draws, 0.25) ? { bytesPerSecond: Math.ceil(100_000_000 / frameUs), queueBytes } : null;
    }),
    // Losing a promise or vote matters most right after it was sent, while peers still rely on it.
    crashAfterFlush: own('crash after a flush', (draws) => {
      const found = drawn(draws, 0.4, 100);
      return only(crash, found && { ...found, forUs: [share(0.1), share(pick(draws, [1, 10]))] });
    }),
    stalledLink: own('stalled link', (draws) => drawn(draws, 0.3, 300)),
    slowLink: own('slow link', (draws) => {
      const byUs: Range = [share(5), share(pick(draws, [20, 100]))];
      const found = drawn(draws, 0.3, 500);
      return found && { ...found, byUs };
    }),
    garbleOneIn: own('garbled', (draws) => {
      const often = between(draws, 10, 200);
      return chance(draws, 0.3) && garbled ? often : 0;
    }),
    wipe: damage('wipe', wipe, 0.5),
    rot: damage('rot', rot, 0.5),
    away: 0,
  };

  // Half of the seeds use the full tolerated drift, because wrong bounds fail at the limit.
  const drift = () => (maxDriftPpm > 0 && own('drift', (draws) => chance(draws, 0.5)) ? maxDriftPpm : 0);
  return {
    ...newer,
    name: isHarsh ? 'harsh' : 'mild',
    latencyUs: [share(latency / 10), share(latency)],
    slowOneIn: oneIn(0.5, 5, 100),
    lossOneIn: oneIn(0.6, isHarsh ? 4 : 50, 200),
    repeatOneIn: oneIn(0.5, 4, 100),
    flushUs: [share(flush / 10), share(flush)],
    applyUs: [share(0.1), share(pick(random, [1, 10, 50]))],
    crash: only(crash, recurring(0.7, 200)),
    partition: recurring(0.6, 400),
    pause: recurring(0.3, 200),
    fullDisk: only(fullDisk, recurring(0.2, 200)),
    hungDisk: recurring(0.3, 300),
    ioError: only(ioError, recurring(0.15, 100)),
    driftPpm: !clocks ? drift() : chance(random, 0.4) ? pick(random, [100, 10_000, 200_000]) : 0,
    jump: withMs(only(clocks, recurring(0.2, 10)), [1, Math.max(1, Math.floor(scaleUs / 500))]),
    ...(mixes.length > 0 && own('mix', (draws) => pick(draws, mixes))),
  };
}

const only = (may: boolean, recurring: Recurring | null): Recurring | null => (may ? recurring : null);

const withMs = (recurring: Recurring | null, ms: Range): Profile['jump'] => recurring && { ...recurring, ms };
