/**
 * Alternating rounds for systems that run in other processes. The idle sides keep running: a cluster that is stopped
 * and resumed often elects another leader, whose code the JIT compiler has not optimized. Each round records the cores
 * that its side received, which reveals a round that lost its share of the machine to another program.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { cpuUsOf } from './cpu-time.ts';

/** One system under one load. */
export interface Side<Result> {
  /** The side's servers and long-lived clients. Several sides may share them. */
  readonly pids: readonly number[];
  /** Measures one round. Warm-up rounds have negative numbers. */
  readonly run: (round: number) => Promise<Result>;
  /** Returns a value that changes with the leader, such as the term or the view. A leaderless system omits it. */
  readonly leadership?: (() => Leadership | Promise<Leadership>) | undefined;
}

type Leadership = string | number | null;

/** The result of a round. `cores` is the processor time of the side and of this process per second, or null if unknown. */
export type Round<Result> = Result & { readonly cores: number | null };

export interface Plan {
  readonly rounds: number;
  /** Number of rounds before the measured ones. The default is 1. */
  readonly warmup?: number;
  /** Pause before the turn of other processes, in which the slowest replica can finish. The default is 300 ms. */
  readonly drainMs?: number;
}

/**
 * Runs the sides in turn, and returns the measured rounds of each. Rejects if a side's leader has changed since the end
 * of its warm-up.
 */
export async function alternate<Result extends object>(
  sides: readonly Side<Result>[],
  { rounds, warmup = 1, drainMs = 300 }: Plan,
): Promise<Round<Result>[][]> {
  const results = sides.map((): Round<Result>[] => []);
  const expected = warmup > 0 ? [] : await Promise.all(sides.map((side) => side.leadership?.()));
  let previous: readonly number[] = [];

  for (let round = -warmup; round < rounds; round++) {
    for (const [i, side] of sides.entries()) {
      if (previous.some((pid) => !side.pids.includes(pid))) await sleep(drainMs);
      previous = side.pids;

      const result = await runRound(side, round);
      const leadership = await side.leadership?.();
      if (round < 0) {
        expected[i] = leadership;
      } else if (leadership === expected[i]) {
        results[i]!.push(result);
      } else {
        throw new Error(
          `The leader of side ${i + 1} changed by the end of round ${round + 1}, from ${expected[i]} to ${leadership}. ` +
            'Run the benchmark on an idle machine.',
        );
      }
    }
  }
  return results;
}

async function runRound<Result>(side: Side<Result>, round: number): Promise<Round<Result>> {
  const pids = [process.pid, ...side.pids];
  const [beforeUs, startMs] = [cpuUsOf(pids), performance.now()];
  const result = await side.run(round);
  const [afterUs, elapsedUs] = [cpuUsOf(pids), 1_000 * (performance.now() - startMs)];
  return { ...result, cores: beforeUs === null || afterUs === null ? null : (afterUs - beforeUs) / elapsedUs };
}
