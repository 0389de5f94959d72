/** The systems used for randomized simulation. */
import { type SeedsResult, type SimulateSeedsOptions, simulateSeeds } from '@dsys/sim';
import { RUN } from '../sim/cluster.js';
import { system as fast } from '../sim/paxos-fast.system.js';
import { system as classic } from '../sim/system.js';

export const SYSTEMS = [
  ['three nodes', classic],
  ['four nodes with fast rounds', fast],
] as const;

/** Runs the given number of seeds, or only the one in DSYS_SEED. */
export function seedsOf(
  system: (typeof SYSTEMS)[number][1],
  { from, seeds, ...run }: Omit<SimulateSeedsOptions, 'seeds'> & { readonly seeds: number },
): SeedsResult {
  const one = process.env['DSYS_SEED'];
  return simulateSeeds(system, {
    ...RUN,
    ...run,
    ...(one === undefined ? { from, seeds } : { from: Number(one), seeds: 1 }),
  });
}
