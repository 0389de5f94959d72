import { cpuUsOf } from './cpu-time.ts';
import { median, rangeOf, ratiosOf } from './numbers.ts';

/** One implementation in a comparison. */
export interface Contender {
  readonly name: string;
  /** Performs `operations` operations. The result is retained to prevent dead code elimination. */
  readonly run: (turn: number) => unknown;
  /** Untimed setup for one run, such as fresh keys or an empty sketch. It may be asynchronous. */
  readonly prepare?: (turn: number) => unknown;
  /** Overrides the comparison's operation count, for example for a slow peer. */
  readonly operations?: number;
}

export interface Comparison {
  readonly title: string;
  /** What is counted, in the plural: "lookups", "keys". */
  readonly unit: string;
  readonly operations: number;
  readonly contenders: readonly Contender[];
  /** Number of measured rounds. The contenders take turns in each, so drift affects all equally. Default 7. */
  readonly rounds?: number;
  /**
   * Minimum measured time of a round, summed over the contenders, which take turns until it is reached. A round must be
   * much longer than a garbage collection, a snapshot or a slow flush. Otherwise the range shows only which rounds had
   * such a pause, and the median leaves out its cost. Default 0, which is one turn per round.
   */
  readonly minRoundSeconds?: number;
  /** Other processes that do the contenders' work. Their processor time counts towards `cores`. */
  readonly pids?: readonly number[];
  /** Number of warm-up rounds. Default 2. */
  readonly warmup?: number;
  /** `cpu` (user and system time of this process) excludes time used by other programs. Default `wall`. */
  readonly clock?: 'wall' | 'cpu';
  /** Name of the contender that ratios are relative to. */
  readonly baseline?: string;
  /** Target ratio of the first contender to the baseline, reported as reached or missed. */
  readonly atLeast?: number;
  /** Time in seconds after which no new round starts, once one has been measured. */
  readonly mostSeconds?: number;
  readonly signal?: AbortSignal;
}

/** A contender's operations per second (median, slowest and fastest round) and ratio to the baseline. */
export interface Figure {
  readonly name: string;
  readonly perSecond: number;
  readonly slowest: number;
  readonly fastest: number;
  /**
   * Median processor time per second of this process and of `pids`, or `null` if unknown. It drops if other programs
   * compete for the cores.
   */
  readonly cores: number | null;
  /** Median over rounds of (ours / baseline) within the round; `null` without a baseline. */
  readonly ratio: number | null;
  /** The lowest and the highest of those ratios. */
  readonly ratioRange: readonly [number, number] | null;
}

export interface Measured {
  readonly title: string;
  readonly unit: string;
  readonly clock: 'wall' | 'cpu';
  readonly figures: readonly Figure[];
  readonly target: { readonly atLeast: number; readonly reached: boolean } | null;
  /** The fastest npm contender, and the first contender's speedup over it. */
  readonly fastestPeer: { readonly name: string; readonly ratio: number } | null;
}

/** Holds the last result, to prevent dead code elimination. */
// biome-ignore lint/correctness/noUnusedVariables: written only to prevent dead code elimination.
let sink: unknown;

/** Seconds since some fixed moment. */
export type Clock = () => number;

const CLOCKS: Record<'wall' | 'cpu', Clock> = {
  wall: () => Number(process.hrtime.bigint()) / 1e9,
  cpu: () => {
    const { user, system } = process.cpuUsage();
    return (user + system) / 1e6;
  },
};

/** Runs a comparison. Contenders may be asynchronous. `read` overrides the comparison's clock. */
export async function measure(comparison: Comparison, read?: Clock): Promise<Measured> {
  const { contenders, rounds = 7, warmup = 2, clock = 'wall', mostSeconds = Infinity } = comparison;
  const end = CLOCKS.wall() + mostSeconds;
  const rates = new Map<string, number[]>(contenders.map((c) => [c.name, []]));
  const cores = new Map<string, number[]>(contenders.map((c) => [c.name, []]));
  if (rates.size !== contenders.length) throw new TypeError('two contenders have the same name');

  let nextTurn = 0;
  for (let round = -warmup; round < rounds; round++) {
    if (round > 0 && CLOCKS.wall() > end) break;
    const { turns, totals } = await runRound(comparison, nextTurn, read ?? CLOCKS[clock]);
    nextTurn += turns;
    if (round < 0) continue;
    for (const [i, { name, operations = comparison.operations }] of contenders.entries()) {
      const { seconds, wallSeconds, cpuSeconds } = totals[i]!;
      rates.get(name)!.push((turns * operations) / seconds);
      cores.get(name)!.push(cpuSeconds / wallSeconds);
    }
  }

  const base = comparison.baseline === undefined ? undefined : rates.get(comparison.baseline);
  if (comparison.baseline !== undefined && base === undefined) {
    throw new TypeError(`no contender is named "${comparison.baseline}"`);
  }

  const figures = contenders.map(({ name }): Figure => {
    const own = rates.get(name)!;
    const ratios = base === undefined ? null : ratiosOf(own, base);
    const [slowest, fastest] = rangeOf(own);
    return {
      name,
      perSecond: median(own),
      slowest,
      fastest,
      cores: cores.get(name)!.some(Number.isNaN) ? null : median(cores.get(name)!),
      ratio: ratios && median(ratios),
      ratioRange: ratios && rangeOf(ratios),
    };
  });

  const first = figures[0]?.ratio ?? null;
  const target =
    comparison.atLeast === undefined || first === null
      ? null
      : { atLeast: comparison.atLeast, reached: first >= comparison.atLeast };
  const [peer] = figures.filter(({ name }) => name.startsWith('npm ')).sort((a, b) => b.perSecond - a.perSecond);
  const fastestPeer =
    peer === undefined || peer === figures[0]
      ? null
      : { name: peer.name, ratio: median(ratiosOf(rates.get(figures[0]!.name)!, rates.get(peer.name)!)) };
  return { title: comparison.title, unit: comparison.unit, clock, figures, target, fastestPeer };
}

/** Runs one round. Returns the number of turns, and each contender's total times. An unknown processor time is NaN. */
async function runRound(comparison: Comparison, firstTurn: number, read: Clock) {
  const { contenders, minRoundSeconds = 0, pids = [], signal } = comparison;
  const readCpu = (): number => CLOCKS.cpu() + (cpuUsOf(pids) ?? Number.NaN) / 1e6;
  const totals = contenders.map(() => ({ seconds: 0, wallSeconds: 0, cpuSeconds: 0 }));
  let turns = 0;
  do {
    for (const [i, contender] of contenders.entries()) {
      signal?.throwIfAborted();
      await contender.prepare?.(firstTurn + turns);
      const total = totals[i]!;
      const [wall, cpu] = [CLOCKS.wall(), readCpu()];
      const startedAt = read();
      const result = contender.run(firstTurn + turns);
      sink = result instanceof Promise ? await result : result;
      total.seconds += Math.max(read() - startedAt, 1e-9);
      total.cpuSeconds += readCpu() - cpu;
      total.wallSeconds += CLOCKS.wall() - wall;
    }
    turns++;
  } while (totals.reduce((sum, { seconds }) => sum + seconds, 0) < minRoundSeconds);
  return { turns, totals };
}
