/** The simulated clusters. */
import type { Run } from '@dsys/scenario-kit/seeds';
import type { System, SystemModule } from '@dsys/sim';
import { systems as late } from '../../sim/late.systems.ts';
import type { MembersOp } from '../../sim/members.ts';
import { systems as changing } from '../../sim/membership.systems.ts';
import { systems as initialMembers } from '../../sim/static.systems.ts';
import * as three from '../../sim/system.ts';
import { judge } from '../../sim/workload.ts';
import type { RaftTypes } from '../../src/index.ts';

export type RaftSystem = System<RaftTypes, MembersOp>;

/** Settings for runs that finish within a second. */
export const BRIEF: Partial<Run> = { operations: 150, maxUs: 20_000_000, recoveryUs: 2_000_000 };

export const SYSTEMS: Readonly<Record<string, SystemModule>> = {
  raft: three,
  ...initialMembers,
  ...late,
  ...changing,
};

/** Maps each cluster's test title to its name in `npm run sim`. */
const NAMES = [
  ['three nodes', 'raft'],
  ['five nodes', 'raft-five'],
  ['three nodes without pre-vote', 'raft-plain'],
  ['three nodes with leases', 'raft-leases'],
  ['five nodes with changing membership', 'raft-members'],
  ['three nodes with disk corruption on one', 'raft-damage'],
  ['three nodes with durable state machines and disk corruption on one', 'raft-durable'],
  ['three nodes that crash as often as they elect', 'raft-few'],
  ['three nodes, of which one stays down at the end', 'raft-last'],
  ['three nodes with aggressive log compaction', 'raft-snapshots'],
  ['three nodes with growing snapshot chunks', 'raft-growing-chunks'],
  ['three nodes with slow snapshot transfers', 'raft-feeding'],
  ['three nodes whose partitioned leaders do not step down', 'raft-tails'],
  ['three nodes with reads on every node and long message delays', 'raft-reads'],
  ['three nodes whose leases outlast leaders', 'raft-leases-wide'],
  ['three nodes with leases whose machines are suspended', 'raft-suspended'],
  ['three nodes with constant leadership transfers', 'raft-handover'],
  ['four nodes whose members change all the time', 'raft-churn'],
  ['three nodes of two releases', 'raft-versions'],
  ['four nodes of two releases, whose members change', 'raft-upgrades'],
  ['five nodes, of which one loses its disk', 'raft-wiped'],
  ['three nodes, of which one gets a new disk all the time', 'raft-swaps'],
  ['three nodes with different initial cluster UIDs', 'raft-numbered'],
  ['a single-node cluster and two nodes that bootstrap it again', 'raft-begun-twice'],
  ['five initial members with different member lists', 'raft-told-otherwise'],
  ['five nodes with the options of RaftNode, whose members change', 'raft-node-members'],
] as const;

/** Clients of two clusters see two histories, so linearizability is not checked. */
const notJudged = () => judge([]);

/** Each cluster's title, system and run settings. */
export const CLUSTERS: readonly (readonly [name: string, system: RaftSystem, run: Run])[] = NAMES.map(([name, key]) => {
  const { system, options = {}, judge: own = judge } = SYSTEMS[key]!;
  const isOne = key !== 'raft-begun-twice' && key !== 'raft-told-otherwise';
  return [name, system as RaftSystem, { ...options, judge: isOne ? own : notJudged }];
});
