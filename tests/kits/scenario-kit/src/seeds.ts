/** Runs a protocol's randomized simulations from its test suite. */
import type { ProtocolTypes } from '@dsys/core';
import {
  reportOf,
  type SeedsResult,
  type ServiceSystem,
  type SimulateSeedsOptions,
  type System,
  type SystemModule,
  simulateSeeds,
  simulateService,
  summaryLines,
} from '@dsys/sim';
import { simMatchers } from '@dsys/sim/vitest';
import { expect, test } from 'vitest';
import type { OptionScenario } from './options/index.ts';

/** The settings of a run, without the seeds. */
export type Run = Omit<SimulateSeedsOptions, 'seeds' | 'from'>;

/** A simulated system with its test title and settings. */
export type Simulation<V extends ProtocolTypes, Op> = readonly [title: string, system: System<V, Op>, run: Run];

/** Runs `seeds` consecutive seeds starting at `from`, or only the seed in DSYS_SEED. */
export function runSeeds<V extends ProtocolTypes, Op>(
  system: System<V, Op>,
  run: Run,
  from: number,
  seeds: number,
): SeedsResult {
  const only = process.env['DSYS_SEED'];
  return simulateSeeds(system, {
    ...run,
    ...(only === undefined ? { from, seeds } : { from: Number(only), seeds: 1 }),
  });
}

/**
 * Defines a long test per simulation, which runs `seeds` times DSYS_SCALE seeds. The coverage assertions need all of
 * `seeds`, so a scale below 1 checks only the invariants.
 */
export function testManySeeds<V extends ProtocolTypes, Op>(
  simulations: readonly Simulation<V, Op>[],
  seeds: number,
): void {
  expect.extend(simMatchers);
  const scale = Number(process.env['DSYS_SCALE'] ?? 1);
  const timeout = Math.ceil(scale) * Math.max(seeds * 20_000, 3_600_000);
  for (const [title, system, run] of simulations) {
    test(`${title}: all invariants hold for many seeds`, { timeout }, () => {
      const startedAt = performance.now();
      const result = runSeeds(system, run, 1_000, Math.ceil(scale * seeds));
      console.log([title, ...summaryLines(result.totals, performance.now() - startedAt)].join('\n'));
      if (scale >= 1 || result.failure !== null) expect(result).toPassSimulation();
    });
  }
}

const MAX_LIFE_CYCLE_SEEDS = 200;

/** Defines a test that runs seeds until every episode and workload has met at least one of its coverage assertions. */
export function testLifeCycle({ system, options, judge }: SystemModule): void {
  const service = system as ServiceSystem<unknown>;
  test(`${system.name}: the guarantees hold in every episode and workload`, { timeout: 600_000 }, async () => {
    let unmet = service.invariants!.map(({ sometimes = [] }) => sometimes).filter((cases) => cases.length > 0);
    for (let seed = 1; seed <= MAX_LIFE_CYCLE_SEEDS && unmet.length > 0; seed++) {
      const { violation, sometimes } = reportOf(await simulateService(service, { ...options, seed }), judge);
      expect(violation, `npm run sim -- ${system.name} --seed ${seed} --trace --no-shrink`).toBeNull();
      unmet = unmet.filter((cases) => cases.every((name) => sometimes[name] === 0));
    }
    expect(unmet).toEqual([]);
  });
}

/** Runs the first seeds of a scenario with lasting faults, and fails at the first one that does not pass. */
export async function expectProgress({ system, options, judge }: SystemModule, seeds: number): Promise<void> {
  for (let seed = 1; seed <= seeds; seed++) {
    const result = await simulateService(system as ServiceSystem<unknown>, { ...options, seed });
    const { violation, end } = reportOf(result, judge);
    const replay = `npm run sim -- ${system.name} --seed ${seed}`;
    expect(violation, replay).toBeNull();
    expect(end, replay).toBe('peace');
  }
}

const MIN_CONCLUSIVE_SHARE = 0.75;

/** Runs the first seeds of a scenario that draws options. None may fail, and few may be refused. */
export async function expectOptionsToWork({ system, options, runSeed }: OptionScenario, seeds: number): Promise<void> {
  let conclusive = 0;
  for (let seed = 1; seed <= seeds; seed++) {
    const { violation, discounted } = await runSeed({ ...options, seed });
    expect(violation, `npm run sim -- ${system.name} --seed ${seed}`).toBeNull();
    if (discounted === null) conclusive++;
  }
  expect(conclusive, 'conclusive seeds').toBeGreaterThanOrEqual(MIN_CONCLUSIVE_SHARE * seeds);
}
