import type { Row } from '@dsys/mutation-kit';
import { capacities, clusters } from './mutants/clusters.ts';
import { damage } from './mutants/damage.ts';
import { elections } from './mutants/elections.ts';
import { logs } from './mutants/logs.ts';
import { members } from './mutants/members.ts';
import { reads } from './mutants/reads.ts';
import { shards } from './mutants/shards.ts';
import { snapshots } from './mutants/snapshots.ts';
import { upgrades } from './mutants/upgrades.ts';

/**
 * Mutation tests: bugs that Raft implementations have shipped, injected into this one. A letter after an ID marks a
 * variant of the same bug. A regression test kills each mutant. `npm run mutants -- raft` reports which ones randomized
 * simulation also finds, using these clusters unless a row names others.
 */
export const rows: readonly Row[] = [
  ...on(['raft-few', 'raft-plain', 'raft', 'raft-two'], elections),
  ...on(['raft-few', 'raft-plain', 'raft-snapshots'], logs),
  ...on(['raft-reads', 'raft-leases-wide', 'raft-plain'], reads),
  ...on(['raft-snapshots', 'raft', 'raft-plain'], snapshots),
  ...on(['raft-churn', 'raft-members', 'raft-handover'], members),
  ...on(['raft-damage'], damage),
  ...on(['raft-versions', 'raft-upgrades'], upgrades),
  ...on(['raft-told-otherwise', 'raft-begun-twice'], clusters),
  ...on(['shards'], shards),
  ...capacities,
];

function on(systems: readonly string[], some: readonly Row[]): Row[] {
  return some.map((row) => ({ systems, ...row }));
}
