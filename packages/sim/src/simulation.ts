/** Synchronous simulation of protocol cores. */
import type { ProtocolTypes } from '@dsys/core';
import { Schedule } from './scheduler/schedule.ts';
import type { SimulateOptions } from './simulate-options.ts';
import type { SimulationResult } from './simulation-result.ts';
import type { System } from './system.ts';
import type { SimNode } from './world/sim-node.ts';
import { World } from './world/world.ts';

/**
 * Simulates a system with one seed. An invariant violation is returned in the result and is not thrown.
 *
 * @throws RangeError if an option is invalid.
 * @throws TypeError if a monitor would check nothing, for example because it is async or returns `false`.
 * @example
 * ```ts
 * import type { ProtocolTypes } from '@dsys/core';
 * import { simulate, type System } from '@dsys/sim';
 *
 * declare const system: System<ProtocolTypes>;
 * const { violation, acknowledged } = simulate(system, { seed: 1, scaleUs: 150_000 });
 * ```
 */
export function simulate<V extends ProtocolTypes, Op>(
  system: System<V, Op>,
  options: SimulateOptions,
): SimulationResult {
  return new Simulation(system, options).run();
}

/** A seeded run of a {@link System}. Use it instead of {@link simulate} to inspect `world` after the run. */
export class Simulation<V extends ProtocolTypes, Op> extends Schedule<SimNode<V>, World<V, Op>> {
  constructor(system: System<V, Op>, options: SimulateOptions) {
    super(
      options,
      ({ record, recordHistory, seed }) =>
        new World(system, { network: record ? 'bag' : 'unnamed', recordHistory, seed }),
    );
  }

  /** Runs until a violation, the end of the recovery phase, or `maxEvents`. Call it only once. */
  run(): SimulationResult {
    this.world.watcher = this;
    this.begin();
    while (this.step());
    return this.end();
  }
}
