/** Many seeds in one call, for a test suite: `expect(simulateSeeds(system, { seeds: 50 })).toHoldUp()`. */
import { type OptionNames, outOfRange } from '@dsys/codec';
import type { Violation, Vocabulary } from '@dsys/core';
import { simulateService } from '../service/simulate.js';
import type { ServiceSystem } from '../service/system.js';
import { knownOptions, SIMULATE_OPTION_NAMES, type SimulateOptions } from '../simulate-options.js';
import { simulate } from '../simulation.js';
import type { SimulationResult } from '../simulation-result.js';
import type { System } from '../system.js';
import { type ReproducedSeed, type ReproduceOptions, reproduceSeed, reproduceServiceSeed } from './catch-seed.js';
import { type Judge, MINIMUM_ACTIVITY, type MinimumActivity, reportOf } from './seed-report.js';
import { Summary, type Totals } from './summary.js';

/** Which seeds, and how; the rest is as for `simulate`. */
export interface SimulateSeedsOptions extends Omit<SimulateOptions, 'seed' | 'record'> {
  /** How many. Default 20. */
  readonly seeds?: number;
  /** The first. Default 1. */
  readonly from?: number;
  /** Looks at what clients saw, after each seed: `(history) => linearizable(history, keyValue)`. */
  readonly judge?: Judge;
  /** The least that a seed must have to count. Default: 1,000 acknowledged operations and three kinds of fault. */
  readonly minimumActivity?: MinimumActivity;
  /** @deprecated Use `minimumActivity`. */
  readonly countsFrom?: MinimumActivity;
  /** Looked at between seeds, and while a failure is shrunk. */
  readonly signal?: AbortSignal;
  /** Called after each seed. */
  readonly onProgress?: (progress: { readonly seeds: number; readonly of: number }) => void;
}

/** The result of a batch, which ends with the first seed that breaks something. */
export interface SeedsResult {
  readonly totals: Totals;
  readonly failure: SeedFailure | null;
}

/** The seed that broke something. */
export interface SeedFailure extends ReproducedSeed {
  readonly seed: number;
  readonly violation: Violation;
  /** The call that runs it again. */
  readonly again: string;
}

/** Runs seeds until one breaks something. Throws `RangeError` for bad options. A thousand operations take about 0.3 s. */
export function simulateSeeds<V extends Vocabulary, Op>(
  system: System<V, Op>,
  options: SimulateSeedsOptions = {},
): SeedsResult {
  const batch = new Batch('simulateSeeds', options);
  for (const each of batch.seeds()) {
    const violation = batch.add(simulate(system, each));
    if (violation !== null) return batch.failed('simulate', each, violation, reproduceSeed(system, each, batch.how));
  }
  return batch.held();
}

/** The same of services: seeds one after the other. Rejects as `simulateService` does. */
export async function simulateServiceSeeds<S, Op>(
  system: ServiceSystem<S, Op>,
  options: SimulateSeedsOptions = {},
): Promise<SeedsResult> {
  const batch = new Batch('simulateServiceSeeds', options);
  for (const each of batch.seeds()) {
    const violation = batch.add(await simulateService(system, each));
    if (violation === null) continue;
    const caught = await reproduceServiceSeed(system, each, batch.how);
    return batch.failed('await simulateService', each, violation, caught);
  }
  return batch.held();
}

const { seed: _seed, ...PER_SEED_NAMES } = SIMULATE_OPTION_NAMES;
const OPTION_NAMES = {
  ...(PER_SEED_NAMES as OptionNames<Omit<SimulateOptions, 'seed' | 'record'>>),
  seeds: true,
  from: true,
  judge: true,
  minimumActivity: true,
  countsFrom: 'minimumActivity',
  signal: true,
  onProgress: true,
} as const;

class Batch {
  private readonly options: SimulateSeedsOptions;
  private readonly summary = new Summary();
  private readonly count: number;
  private readonly from: number;

  constructor(caller: string, options: SimulateSeedsOptions) {
    this.options = knownOptions(caller, options, OPTION_NAMES, { seed: 'from', runs: 'seeds' });
    const { seeds = 20, from = 1 } = options;
    for (const [name, value, min] of [['seeds', seeds, 1] as const, ['from', from, 0] as const])
      if (!Number.isSafeInteger(value) || value < min) throw outOfRange(name, `a whole number from ${min}`, value);
    if (options.judge !== undefined && options.recordHistory === false)
      throw outOfRange('recordHistory', 'true where there is a judge, who would see nothing', false);
    this.count = seeds;
    this.from = from;
  }

  /** How a failure is caught. */
  get how(): ReproduceOptions {
    const { judge, signal } = this.options;
    return { judge, signal };
  }

  /** The options of one seed after the other. */
  *seeds(): Generator<SimulateOptions> {
    const { seeds: _, from: _from, judge, minimumActivity, countsFrom, signal, onProgress, ...rest } = this.options;
    for (let i = 0; i < this.count && signal?.aborted !== true; i++) {
      yield { ...rest, seed: this.from + i };
      onProgress?.({ seeds: i + 1, of: this.count });
    }
  }

  /** Adds what one came to, and gives what it broke. */
  add(result: SimulationResult): Violation | null {
    const { judge, minimumActivity, countsFrom } = this.options;
    const report = reportOf(result, judge, minimumActivity ?? countsFrom ?? MINIMUM_ACTIVITY);
    this.summary.add(report);
    return report.violation;
  }

  held(): SeedsResult {
    return { totals: this.summary.totals(), failure: null };
  }

  /** Throws for a seed that breaks nothing the second time: nobody could look into it. */
  failed(call: string, options: SimulateOptions, violation: Violation, caught: ReproducedSeed | null): SeedsResult {
    if (caught === null)
      throw new Error(
        `seed ${options.seed} broke "${violation.invariant}", and run again it breaks nothing: something in the system is not drawn from the seed`,
      );
    const again = `${call}(system, ${JSON.stringify(options)})`;
    return { totals: this.summary.totals(), failure: { seed: options.seed, violation, again, ...caught } };
  }
}
