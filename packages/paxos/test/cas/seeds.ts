/** The systems used for randomized simulation. */
import { type SeedsResult, type SimulateSeedsOptions, type System, simulateSeeds } from '@dsys/sim';
import { systems } from '../../sim/cas.systems.js';
import { CAS_RUN } from '../../sim/cas-cluster.js';
import { casMembersJudge } from '../../sim/cas-members.js';
import type { CasOp } from '../../sim/cas-work.js';
import type { CasTypes } from '../../src/index.js';

type CasSystem = System<CasTypes, CasOp>;

export const SYSTEMS: readonly (readonly [name: string, system: CasSystem])[] = [
  ['three nodes', systems['cas']!.system as CasSystem],
  ['five nodes', systems['cas-five']!.system as CasSystem],
  ['members that change', systems['cas-members']!.system as CasSystem],
];

/** Runs the given number of seeds, or only the one in DSYS_SEED. */
export function seedsOf(
  system: CasSystem,
  { from, seeds, ...run }: Omit<SimulateSeedsOptions, 'seeds'> & { readonly seeds: number },
): SeedsResult {
  const one = process.env['DSYS_SEED'];
  const which = one === undefined ? { from, seeds } : { from: Number(one), seeds: 1 };
  return simulateSeeds(system, { ...CAS_RUN, judge: casMembersJudge, ...run, ...which });
}
