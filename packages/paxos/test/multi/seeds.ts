/** The systems used for randomized simulation. */
import { type SeedsResult, type SimulateSeedsOptions, type System, simulateSeeds } from '@dsys/sim';
import { RUN } from '../../sim/multi-cluster.js';
import { systems } from '../../sim/multi-paxos.systems.js';
import { judge, type Op } from '../../sim/multi-store.js';
import type { MultiPaxosTypes } from '../../src/index.js';

type LogSystem = System<MultiPaxosTypes, Op>;

export const SYSTEMS: readonly (readonly [name: string, system: LogSystem])[] = [
  ['three nodes', systems['multi-paxos']!.system as LogSystem],
  ['five nodes of which two choose and four elect', systems['multi-paxos-flexible']!.system as LogSystem],
];

/** Runs the given number of seeds, or only the one in DSYS_SEED. */
export function seedsOf(
  system: LogSystem,
  { from, seeds, ...run }: Omit<SimulateSeedsOptions, 'seeds'> & { readonly seeds: number },
): SeedsResult {
  const one = process.env['DSYS_SEED'];
  const which = one === undefined ? { from, seeds } : { from: Number(one), seeds: 1 };
  return simulateSeeds(system, { ...RUN, judge, ...run, ...which });
}
