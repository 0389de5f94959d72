/** The systems for randomized simulation. */
import { type SeedsResult, type SimulateSeedsOptions, simulateSeeds } from '@dsys/sim';
import { MINIMUM_ACTIVITY, RUN } from '../sim/cluster.js';
import { system as seven } from '../sim/pbft-7.system.js';
import { system as liar } from '../sim/pbft-liar.system.js';
import { system as plain } from '../sim/system.js';
import { judge } from '../sim/workload.js';

export const SYSTEMS = { plain, liar, seven };

/** Runs a range of seeds, or only the one in DSYS_SEED. */
export function seedsOf(
  system: typeof plain,
  { from, seeds, ...run }: Omit<SimulateSeedsOptions, 'seeds'> & { readonly seeds: number },
): SeedsResult {
  const one = process.env['DSYS_SEED'];
  return simulateSeeds(system, {
    ...RUN,
    judge,
    minimumActivity: MINIMUM_ACTIVITY,
    ...run,
    ...(one === undefined ? { from, seeds } : { from: Number(one), seeds: 1 }),
  });
}
