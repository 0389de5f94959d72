/**
 * Probabilistically bounded staleness (Bailis et al., VLDB 2012).
 *
 * - **k-staleness.** With random quorums, all R replicas of a read miss the W replicas of the last write with probability
 *   p = C(N−W, R) / C(N, R). They miss the last k writes with probability p^k (§3.1).
 * - **t-visibility.** This depends on latencies, and is simulated with the WARS model (§4.1). Each replica has four latencies:
 *   the write (W), its acknowledgement (A), the read (R) and its response (S).
 *
 *     write ──W──► replica ──A──► enough responses: the write is acknowledged
 *                                 read, t later ──R──► replica ──S──► the R fastest responses count
 */
import { type OptionNames, outOfRange, resolveOptions, wrongType } from '@dsys/codec';
import { type Random, seededRandom, unit } from '@dsys/core';
import { checkOptions } from './configuration/option-names.ts';

/**
 * One component of a mixture distribution of latencies, in milliseconds. `share` is its weight relative to the other
 * components.
 */
export type LatencyPart = { readonly share: number } & (
  | { readonly kind: 'constant'; readonly ms: number }
  /** The mean is 1 / `rate`. */
  | { readonly kind: 'exponential'; readonly rate: number }
  /** `min` is the lowest latency. A smaller `shape` gives a longer tail. */
  | { readonly kind: 'pareto'; readonly min: number; readonly shape: number }
);

/** Latencies of the four messages between a coordinator and one replica. */
export interface Latencies {
  /** Latency of the write request, including the disk write. */
  readonly w: readonly LatencyPart[];
  /** Latency of the write acknowledgement. */
  readonly a: readonly LatencyPart[];
  /** Latency of the read request. */
  readonly r: readonly LatencyPart[];
  /** Latency of the read response. */
  readonly s: readonly LatencyPart[];
}

/** Options of {@link pbs}. */
export interface PbsOptions {
  /** Replication factor, at most 32. */
  readonly n: number;
  /** Read quorum, from 1 to `n`. */
  readonly r: number;
  /** Write quorum, from 1 to `n`. */
  readonly w: number;
  /** Latency distributions of the four messages. */
  readonly latencies: Latencies;
  /**
   * Number of simulated writes, at most 1,000,000. The maximum takes about a second with three replicas.
   *
   * @defaultValue 100,000
   */
  readonly runs?: number;
  /**
   * Seed of the simulation.
   *
   * @defaultValue 0
   */
  readonly seed?: number;
  /**
   * Called before every 10,000 runs, with the number of completed runs.
   *
   * @defaultValue none
   */
  readonly onProgress?: (progress: { readonly done: number; readonly runs: number }) => void;
  /**
   * Checked after each call of `onProgress`. The simulation is synchronous, so abort the signal from that callback.
   *
   * @defaultValue none
   */
  readonly signal?: AbortSignal;
}

/** Staleness and latency estimates returned by {@link pbs}. */
export interface Staleness {
  /** Probability that a read returns one of the last `k` versions (k-staleness). Computed in closed form. */
  readonly withinVersions: (k: number) => number;
  /** Probability that a read sees a write that was acknowledged `ms` milliseconds earlier (t-visibility). Simulated. */
  readonly probabilityVisibleAfter: (ms: number) => number;
  /** Read latency in milliseconds at the quantile `share`, from 0 to 1. Simulated. */
  readonly readMs: (share: number) => number;
  /** Write latency in milliseconds at the quantile `share`, from 0 to 1. Simulated. */
  readonly writeMs: (share: number) => number;
}

/**
 * Estimates how stale reads are for given quorum sizes and latencies, using probabilistically bounded staleness (Bailis
 * et al., VLDB 2012). Staleness in versions is computed in closed form. Staleness in time is estimated by Monte Carlo
 * simulation.
 *
 * @throws RangeError or TypeError if an option is invalid.
 * @throws The reason of `signal`, if it is aborted.
 * @example
 * ```ts
 * import { pbs } from '@dsys/quorum';
 *
 * const latency = [{ share: 1, kind: 'exponential', rate: 0.2 }] as const;
 * const staleness = pbs({ n: 3, r: 1, w: 1, latencies: { w: latency, a: latency, r: latency, s: latency } });
 * console.log(staleness.probabilityVisibleAfter(10));
 * ```
 */
export function pbs(options: PbsOptions): Staleness {
  const {
    n,
    r,
    w,
    latencies,
    runs = 100_000,
    seed = 0,
    onProgress,
    signal,
  } = checkOptions('pbs', options, OPTION_NAMES);
  checkInteger('n', n, 1, 32);
  checkInteger('r', r, 1, n);
  checkInteger('w', w, 1, n);
  checkInteger('runs', runs, 1, 1_000_000);
  checkInteger('seed', seed, 0, Number.MAX_SAFE_INTEGER);

  if (onProgress !== undefined && typeof onProgress !== 'function') {
    throw wrongType('onProgress', 'a function', onProgress);
  }
  if (signal !== undefined && typeof signal?.throwIfAborted !== 'function') {
    throw wrongType('signal', 'an AbortSignal', signal);
  }

  const parts = checkLatencies(latencies);
  const missed = missedBy({ n, r, w });
  const { reads, writes, waits } = simulateRuns({ n, r, w, runs }, parts, seededRandom(seed), (done) => {
    onProgress?.({ done, runs });
    signal?.throwIfAborted();
  });

  return {
    withinVersions(k) {
      checkInteger('k', k, 1, Number.MAX_SAFE_INTEGER);
      return 1 - missed ** k;
    },
    probabilityVisibleAfter(ms) {
      checkNumber('ms', ms, 0);
      return countUpTo(waits, ms) / runs;
    },
    readMs: (share) => quantile(reads, share),
    writeMs: (share) => quantile(writes, share),
  };
}

const OPTION_NAMES: OptionNames<PbsOptions> = {
  n: true,
  r: true,
  w: true,
  latencies: true,
  runs: true,
  seed: true,
  onProgress: true,
  signal: true,
};

const RUNS_PER_REPORT = 10_000;

interface Counts {
  readonly n: number;
  readonly r: number;
  readonly w: number;
}

/** C(N−W, R) / C(N, R): the probability that a read quorum contains no replica with the last write. */
function missedBy({ n, r, w }: Counts): number {
  let chance = 1;
  for (let i = 0; i < r; i++) chance *= Math.max(0, n - w - i) / (n - i);
  return chance;
}

/**
 * Returns the read latencies, the write latencies, and how long each write stays invisible after its acknowledgement.
 * All are sorted.
 */
function simulateRuns(
  { n, r, w, runs }: Counts & { readonly runs: number },
  latencies: Latencies,
  random: Random,
  report: (done: number) => void,
) {
  const reads = new Float64Array(runs);
  const writes = new Float64Array(runs);
  const waits = new Float64Array(runs);
  const replicas = Array.from({ length: n }, () => ({ wrote: 0, acknowledged: 0, asked: 0, answered: 0 }));
  for (let run = 0; run < runs; run++) {
    if (run % RUNS_PER_REPORT === 0) report(run);
    for (const replica of replicas) {
      replica.wrote = draw(latencies.w, random);
      replica.acknowledged = replica.wrote + draw(latencies.a, random);
      replica.asked = draw(latencies.r, random);
      replica.answered = replica.asked + draw(latencies.s, random);
    }

    replicas.sort((a, b) => a.acknowledged - b.acknowledged);
    const commit = replicas[w - 1]!.acknowledged;
    replicas.sort((a, b) => a.answered - b.answered);

    let wait = Number.POSITIVE_INFINITY;
    for (let i = 0; i < r; i++) wait = Math.min(wait, replicas[i]!.wrote - replicas[i]!.asked - commit);
    writes[run] = commit;
    reads[run] = replicas[r - 1]!.answered;
    waits[run] = Math.max(0, wait);
  }
  return { reads: reads.sort(), writes: writes.sort(), waits: waits.sort() };
}

function draw(parts: readonly LatencyPart[], random: Random): number {
  let left = parts.length === 1 ? 0 : unit(random) * parts.reduce((sum, { share }) => sum + share, 0);
  const part = parts.find(({ share }) => (left -= share) < 0) ?? parts.at(-1)!;
  if (part.kind === 'constant') return part.ms;
  const u = 1 - unit(random); // in (0, 1]
  return part.kind === 'exponential' ? -Math.log(u) / part.rate : part.min * u ** (-1 / part.shape);
}

function quantile(sorted: Float64Array, share: number): number {
  checkNumber('share', share, 0, 1);
  return sorted[Math.min(sorted.length - 1, Math.floor(share * sorted.length))]!;
}

/** Counts the values that are at most `limit`, by binary search. */
function countUpTo(sorted: Float64Array, limit: number): number {
  let [low, high] = [0, sorted.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (sorted[middle]! <= limit) {
      low = middle + 1;
    } else {
      high = middle;
    }
  }
  return low;
}

function checkLatencies(latencies: Latencies): Latencies {
  if (typeof latencies !== 'object' || latencies === null) throw wrongType('latencies', '{ w, a, r, s }', latencies);
  resolveOptions('latencies', latencies, { w: true, a: true, r: true, s: true });
  for (const name of ['w', 'a', 'r', 's'] as const) {
    const option = `latencies.${name}`;
    const parts = latencies[name];
    if (!Array.isArray(parts)) throw wrongType(option, 'an array of parts', parts);
    if (parts.length === 0) throw outOfRange(option, 'at least one part', 'none');
    for (const [i, part] of (parts as readonly LatencyPart[]).entries()) checkPart(`${option}[${i}]`, part);
  }
  return latencies;
}

function checkPart(option: string, part: LatencyPart): void {
  if (typeof part !== 'object' || part === null) throw wrongType(option, '{ share, kind }', part);

  checkPositive(`${option}.share`, part.share);
  switch (part.kind) {
    case 'constant':
      resolveOptions(option, part, { share: true, kind: true, ms: true });
      return checkNumber(`${option}.ms`, part.ms, 0);
    case 'exponential':
      resolveOptions(option, part, { share: true, kind: true, rate: true });
      return checkPositive(`${option}.rate`, part.rate);
    case 'pareto':
      resolveOptions(option, part, { share: true, kind: true, min: true, shape: true });
      checkPositive(`${option}.min`, part.min);
      return checkPositive(`${option}.shape`, part.shape);
    default:
      throw outOfRange(`${option}.kind`, 'constant, exponential or pareto', (part as { kind: unknown }).kind);
  }
}

const checkPositive = (option: string, value: number): void => checkNumber(option, value, Number.MIN_VALUE);

function checkNumber(option: string, value: number, min: number, max: number = Number.MAX_VALUE): void {
  if (typeof value !== 'number') throw wrongType(option, 'a number', value);
  if (value >= min && value <= max) return;
  throw outOfRange(option, max === Number.MAX_VALUE ? `a number from ${min}` : `${min}..${max}`, value);
}

function checkInteger(option: string, value: number, min: number, max: number): void {
  checkNumber(option, value, min, max);
  if (!Number.isSafeInteger(value)) throw outOfRange(option, 'an integer', value);
}
