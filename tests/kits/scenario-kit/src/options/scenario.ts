/** Runs the seeds of a scenario that draws options: it discounts refusals, and finds the options that a failure needs. */
import {
  type LivenessPlan,
  reportOf,
  type SeedReport,
  type ServiceRun,
  type ServiceSystem,
  type SimulateOptions,
  STALLED,
  type SystemModule,
  simulateService,
} from '@dsys/sim';
import { OptionDraws } from './draws.ts';

/** Returns the draws of a run. Every call for the same run returns the same object. */
export type DrawsOf = (run: Pick<ServiceRun, 'random'>) => OptionDraws;

export interface OptionScenario extends SystemModule {
  /** Simulates and judges one seed. `npm run sim` calls it instead of `simulateService`. */
  runSeed(options: SimulateOptions): Promise<SeedReport>;
}

interface Trial {
  readonly report: SeedReport;
  readonly draws: OptionDraws;
}

/**
 * Wraps the scenario of a `ServiceSystem`, which takes its options from `drawsOf(run)`.
 *
 * @param isKnownStall - Whether a stall is a stated limit, which makes its seed inconclusive. Unlike `excludesPlan`, it
 * keeps the runs in which the drawn options avoid that stall.
 */
export function optionScenario(
  build: (drawsOf: DrawsOf) => SystemModule,
  isKnownStall: (plan: LivenessPlan, detail: string) => boolean = () => false,
): OptionScenario {
  const drawsByRun = new WeakMap<object, OptionDraws>();
  const scenario = build((run) => drawsByRun.get(run)!);
  const system = scenario.system as ServiceSystem<unknown>;

  const systemWith = (createDraws: DrawsOf): ServiceSystem<unknown> => ({
    ...system,
    prepare(run) {
      drawsByRun.set(run, createDraws(run));
      return system.prepare?.(run);
    },
  });

  async function simulateWithout(dropped: ReadonlySet<string>, options: SimulateOptions): Promise<Trial> {
    let draws!: OptionDraws;
    const createDraws: DrawsOf = ({ random }) => {
      draws = new OptionDraws(random, dropped);
      return draws;
    };
    const result = await simulateService(systemWith(createDraws), options);
    if (result.violation?.invariant !== STALLED || !isKnownStall(result.liveness!.plan, result.violation.detail)) {
      return { report: reportOf(result, scenario.judge, scenario.minimumActivity), draws };
    }

    // A known stall excuses no wrong result, and `reportOf` judges only the history of a run without a violation.
    const report = reportOf({ ...result, violation: null }, scenario.judge, scenario.minimumActivity);
    const discounted = report.violation === null ? 'the drawn options have a known stall' : null;
    return { report: { ...report, discounted }, draws };
  }

  return {
    ...scenario,
    system: systemWith(({ random }) => new OptionDraws(random)),
    async runSeed(options) {
      const trial = await simulateWithout(new Set(), options);
      const { report, draws } = trial;
      if (draws.refused !== null) {
        return { ...report, violation: null, discounted: `the option ${draws.refused} was refused` };
      }
      if (report.violation === null) return report;

      const needed = await neededOptions(trial, (dropped) => simulateWithout(dropped, options));
      const detail = `${report.violation.detail}\n  ${describeNeeded(needed)}`;
      return { ...report, violation: { ...report.violation, detail } };
    },
  };
}

/** Drops the options one at a time, and keeps those without which the seed no longer violates the same invariant. */
async function neededOptions(
  failure: Trial,
  simulateWithout: (dropped: ReadonlySet<string>) => Promise<Trial>,
): Promise<OptionDraws> {
  const { invariant } = failure.report.violation!;
  const dropped = new Set<string>();
  let needed = failure.draws;

  for (const path of failure.draws.drawn.keys()) {
    const { report, draws } = await simulateWithout(new Set([...dropped, path]));
    if (draws.refused === null && report.violation?.invariant === invariant) {
      dropped.add(path);
      needed = draws;
    }
  }
  return needed;
}

function describeNeeded({ drawn }: OptionDraws): string {
  if (drawn.size === 0) return 'The failure needs none of the drawn options.';

  const show = (value: unknown): string => (typeof value === 'object' ? JSON.stringify(value) : String(value));
  const options = [...drawn].map(([path, values]) => `${path}: ${[...values].map(show).join(' or ')}`);
  return `The failure needs these options: ${options.join(', ')}`;
}
