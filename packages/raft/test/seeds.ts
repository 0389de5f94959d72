/** The clusters that blind seeds run on, and how a batch of them is judged. */
import { type SeedsResult, type SimulateSeedsOptions, type System, type SystemModule, simulateSeeds } from '@dsys/sim';
import { systems as late } from '../sim/late.systems.js';
import type { MembersOp } from '../sim/members.js';
import { systems as changing } from '../sim/membership.systems.js';
import { systems as founders } from '../sim/static.systems.js';
import * as three from '../sim/system.js';
import { judge } from '../sim/workload.js';
import type { RaftTypes } from '../src/index.js';

export type RaftSystem = System<RaftTypes, MembersOp>;
export type Run = Omit<SimulateSeedsOptions, 'seeds' | 'from'>;

/** Seeds that are over within a second. */
export const BRIEF: Partial<Run> = { operations: 150, maxUs: 20_000_000, tailUs: 2_000_000 };

export const SYSTEMS: Readonly<Record<string, SystemModule>> = { raft: three, ...founders, ...late, ...changing };

/** What the tests call a cluster, and what `npm run sim` does. */
const NAMES = [
  ['three nodes', 'raft'],
  ['five nodes', 'raft-five'],
  ['three nodes that never ask before they stand', 'raft-plain'],
  ['three nodes with leases', 'raft-leases'],
  ['five nodes of which some take part', 'raft-members'],
  ['three nodes, of which one’s disk rots', 'raft-damage'],
  ['three nodes with durable state machines, of which one’s disk rots', 'raft-durable'],
  ['three nodes that crash as often as they elect', 'raft-few'],
  ['three nodes, of which one stays away in the end', 'raft-last'],
  ['three nodes that keep next to nothing of their logs', 'raft-snapshots'],
  ['three nodes whose snapshots are long on their way', 'raft-feeding'],
  ['three nodes whose leaders go on when they are cut off', 'raft-tails'],
  ['three nodes that are read from everywhere, and hear late of one another', 'raft-reads'],
  ['three nodes whose leases outlast leaders', 'raft-leases-wide'],
  ['three nodes with leases whose machines are suspended', 'raft-suspended'],
  ['three nodes that hand leadership over all the time', 'raft-handover'],
  ['four nodes whose members change all the time', 'raft-churn'],
  ['three nodes of two releases', 'raft-versions'],
  ['four nodes of two releases, whose members change', 'raft-upgrades'],
  ['five nodes, of which one loses its disk', 'raft-wiped'],
  ['three nodes, of which one gets a new disk all the time', 'raft-swaps'],
  ['three nodes that each have another number to give', 'raft-numbered'],
  ['a cluster of one, and two that begin it again', 'raft-begun-twice'],
  ['five first members, no two told the same', 'raft-told-otherwise'],
] as const;

/** Clients of two clusters see two histories. */
const notJudged = () => judge([]);

/** By name: the cluster, and how it is run. */
export const CLUSTERS: readonly (readonly [name: string, system: RaftSystem, run: Run])[] = NAMES.map(([name, key]) => {
  const { system, options = {}, judge: own = judge } = SYSTEMS[key]!;
  const isOne = key !== 'raft-begun-twice' && key !== 'raft-told-otherwise';
  return [name, system as RaftSystem, { ...options, judge: isOne ? own : notJudged }];
});

/** So many seeds, from the first on; one alone where DSYS_SEED names it. */
export function seedsOf(system: RaftSystem, run: Run, from: number, seeds: number): SeedsResult {
  const one = process.env['DSYS_SEED'];
  const which = one === undefined ? { from, seeds } : { from: Number(one), seeds: 1 };
  return simulateSeeds(system, { ...run, ...which });
}
