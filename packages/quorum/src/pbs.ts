/**
 * How stale a read is likely to be (probabilistically bounded staleness: Bailis et al., VLDB 2012). Two questions, two ways:
 *
 * - **How many versions behind?** With quorums drawn at random, all R replicas of a read miss the W of the last write with the
 *   chance p = C(N−W, R) / C(N, R), and k writes one after the other with p^k (§3.1).
 * - **How long after a write?** That depends on latencies, and is simulated. Per replica: W out and A back for the write, R out
 *   and S back for the read (§4.1).
 *
 *     write ──W──► replica ──A──► enough answers: the write is acknowledged
 *                                 read, t later ──R──► replica ──S──► the R fastest answers count
 */
import { type OptionNames, outOfRange, wrongType } from '@dsys/codec';
import { type Random, seededRandom, unit } from '@dsys/core';
import { withOptions } from './option-names.js';

/** A part of a mixture of latencies in ms: so large a `share` of all messages takes so long. Shares are relative to each other. */
export type LatencyPart = { readonly share: number } & (
  | { readonly kind: 'constant'; readonly ms: number }
  /** The mean is 1 / `rate`. */
  | { readonly kind: 'exponential'; readonly rate: number }
  /** Never below `min`; the smaller the `shape`, the longer the tail. */
  | { readonly kind: 'pareto'; readonly min: number; readonly shape: number }
);

/** Latencies of the four messages between a coordinator and one replica. */
export interface Latencies {
  /** The write on its way, with the time of the disk, and its acknowledgement. */
  readonly w: readonly LatencyPart[];
  readonly a: readonly LatencyPart[];
  /** The read on its way, and its answer. */
  readonly r: readonly LatencyPart[];
  readonly s: readonly LatencyPart[];
}

/** A store, its latencies, and how long to simulate them. */
export interface PbsOptions {
  /** Copies of a key, up to 32; answers that a read and a write wait for. */
  readonly n: number;
  readonly r: number;
  readonly w: number;
  readonly latencies: Latencies;
  /** Writes that are simulated, up to 1,000,000: about a second with three copies. Default 100,000. */
  readonly runs?: number;
  /** Default 0. */
  readonly seed?: number;
  /** Called before each 10,000 runs, with the number of those that are done. */
  readonly onProgress?: (progress: { readonly done: number; readonly runs: number }) => void;
  /** Looked at behind each call of `onProgress`, which may abort it: the simulation does not return to the event loop. */
  readonly signal?: AbortSignal;
}

/** How stale reads are, and how long they and writes take. */
export interface Staleness {
  /** The chance that a read gives one of the last `k` versions. In closed form. */
  readonly withinVersions: (k: number) => number;
  /** The chance that a read sees a write that was acknowledged so many ms before. Simulated, as the next two are. */
  readonly probabilityVisibleAfter: (ms: number) => number;
  /** @deprecated Use `probabilityVisibleAfter`. */
  readonly seenAfter: (ms: number) => number;
  /** The latency, in ms, that this share of reads keeps within, 0..1. */
  readonly readMs: (share: number) => number;
  /** The same for writes. */
  readonly writeMs: (share: number) => number;
}

/** See the top of `pbs.ts`. Throws `RangeError` or `TypeError` naming the option, and the reason of an aborted signal. */
export function pbs(options: PbsOptions): Staleness {
  return withOptions('pbs', options, OPTION_NAMES, estimate);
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

function estimate(options: PbsOptions): Staleness {
  const { n, r, w, latencies, runs = 100_000, seed = 0, onProgress, signal } = options;
  checkInteger('n', n, 1, 32);
  checkInteger('r', r, 1, n);
  checkInteger('w', w, 1, n);
  checkInteger('runs', runs, 1, 1_000_000);
  checkInteger('seed', seed, 0, Number.MAX_SAFE_INTEGER);
  if (onProgress !== undefined && typeof onProgress !== 'function')
    throw wrongType('onProgress', 'a function', onProgress);
  if (signal !== undefined && typeof signal?.throwIfAborted !== 'function')
    throw wrongType('signal', 'an AbortSignal', signal);
  const parts = checkLatencies(latencies);
  const missed = missedBy({ n, r, w });
  const { reads, writes, waits } = simulateRuns({ n, r, w, runs }, parts, seededRandom(seed), (done) => {
    onProgress?.({ done, runs });
    signal?.throwIfAborted();
  });
  function probabilityVisibleAfter(ms: number): number {
    checkNumber('ms', ms, 0);
    return countUpTo(waits, ms) / runs;
  }
  return {
    withinVersions(k) {
      checkInteger('k', k, 1, Number.MAX_SAFE_INTEGER);
      return 1 - missed ** k;
    },
    probabilityVisibleAfter,
    seenAfter: probabilityVisibleAfter,
    readMs: (share) => quantile(reads, share),
    writeMs: (share) => quantile(writes, share),
  };
}

const RUNS_PER_REPORT = 10_000;

interface Counts {
  readonly n: number;
  readonly r: number;
  readonly w: number;
}

/** C(N−W, R) / C(N, R): the chance that a read asks none of the replicas that have the last write. */
function missedBy({ n, r, w }: Counts): number {
  let chance = 1;
  for (let i = 0; i < r; i++) chance *= Math.max(0, n - w - i) / (n - i);
  return chance;
}

/** Latencies of all runs, and how long after its acknowledgement each write can be missed. All sorted. */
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
  const u = 1 - unit(random); // above 0, up to 1
  return part.kind === 'exponential' ? -Math.log(u) / part.rate : part.min * u ** (-1 / part.shape);
}

function quantile(sorted: Float64Array, share: number): number {
  checkNumber('share', share, 0, 1);
  return sorted[Math.min(sorted.length - 1, Math.floor(share * sorted.length))]!;
}

/** How many values are at most `limit`, by halving. */
function countUpTo(sorted: Float64Array, limit: number): number {
  let [low, high] = [0, sorted.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (sorted[middle]! <= limit) low = middle + 1;
    else high = middle;
  }
  return low;
}

function checkLatencies(latencies: Latencies): Latencies {
  if (typeof latencies !== 'object' || latencies === null) throw wrongType('latencies', '{ w, a, r, s }', latencies);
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
      return checkNumber(`${option}.ms`, part.ms, 0);
    case 'exponential':
      return checkPositive(`${option}.rate`, part.rate);
    case 'pareto':
      checkPositive(`${option}.min`, part.min);
      return checkPositive(`${option}.shape`, part.shape);
    default:
      throw outOfRange(`${option}.kind`, 'constant, exponential or pareto', (part as { kind: unknown }).kind);
  }
}

const checkPositive = (option: string, value: number): void => checkNumber(option, value, Number.MIN_VALUE);

function checkNumber(option: string, value: number, least: number, most: number = Number.MAX_VALUE): void {
  if (typeof value !== 'number') throw wrongType(option, 'a number', value);
  if (value >= least && value <= most) return;
  throw outOfRange(option, most === Number.MAX_VALUE ? `a number from ${least}` : `${least}..${most}`, value);
}

function checkInteger(option: string, value: number, least: number, most: number): void {
  checkNumber(option, value, least, most);
  if (!Number.isSafeInteger(value)) throw outOfRange(option, 'an integer', value);
}
