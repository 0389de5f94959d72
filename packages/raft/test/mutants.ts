import type { Row } from '@dsys/mutation-kit';
import { capacities, clusters } from './mutants/clusters.js';
import { damage } from './mutants/damage.js';
import { elections } from './mutants/elections.js';
import { logs } from './mutants/logs.js';
import { members } from './mutants/members.js';
import { reads } from './mutants/reads.js';
import { snapshots } from './mutants/snapshots.js';
import { upgrades } from './mutants/upgrades.js';

/**
 * Faults that implementations of Raft shipped, put back into this one. The numbers are the museum's; a letter behind one
 * tells apart the ways in which a fault can be made. All are killed by hand-written tests; which of them blind seeds find too
 * is for `npm run museum -- raft` to say, on these clusters where a row names no others.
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
  ...capacities,
];

function on(systems: readonly string[], some: readonly Row[]): Row[] {
  return some.map((row) => ({ systems, ...row }));
}
