/**
 * Three nodes that get false, late and repeated leader-down hints. At each start, a node may turn lease reads on or off.
 * `npm run sim -- raft-hints`
 */
import { hintCoverage, leasesEndFirst, ms, withLeaderDownHints } from '@dsys/scenario-kit/systems';
import type { System } from '@dsys/sim';
import { leaseFreeTermOf } from '../src/election/leader-down.ts';
import type { RaftTypes } from '../src/index.ts';
import { type RUN, raftSystem, runOf } from './cluster.ts';
import { leaseCoverage } from './leases.ts';
import { stateOf } from './variants.ts';
import type { Op } from './workload.ts';

export { SHOW as show } from './cluster.ts';
export { judge } from './workload.ts';

const noStaleLease = leasesEndFirst<RaftTypes>((core) => (stateOf(core).role === 'leader' ? stateOf(core).term : null));

const cluster = raftSystem({
  name: 'raft-hints',
  // A lease lasts long enough for an early successor to commit a write.
  options: { electionTimeoutMs: { min: 400, max: 600 }, heartbeatMs: 80 },
  more: [noStaleLease, leaseCoverage, hintCoverage<RaftTypes>(stateOf)],
});

export const system: System<RaftTypes, Op> = withLeaderDownHints<RaftTypes, Op>(
  {
    ...cluster,
    options(id, start) {
      // The length of the log varies with the seed, and a replay reproduces it.
      const hasLeaseReads = (start.records.length + cluster.nodes.indexOf(id)) % 2 === 1;
      return { ...cluster.options(id, start), leaseReads: hasLeaseReads ? { maxDriftPpm: 200_000 } : null };
    },
  },
  {
    declares: (sender, { term }) => term === leaseFreeTermOf(stateOf(sender)),
    hintFor: (leader, { term }) => ({ type: 'leaderDown', leader, leaseFreeTerm: term }),
  },
);

const OUTAGES = {
  latencyUs: ms(0.2, 5),
  flushUs: ms(0.2, 5),
  crash: { everyUs: ms(300, 1_500), forUs: ms(1, 200) },
  partition: { everyUs: ms(300, 1_200), forUs: ms(200, 600) },
};

/** Partitions that outlast the effect of slow-link hints, so that an isolated leader must step down. */
const LONG_PARTITIONS = { ...OUTAGES, crash: null, partition: { everyUs: ms(300, 1_200), forUs: ms(1_700, 2_500) } };

export const options: typeof RUN = runOf([{}, OUTAGES, LONG_PARTITIONS], {
  maxUs: 5_000_000,
  recoveryUs: 5_000_000,
  // With fewer clients, all would be waiting for a partitioned leader, and none would give a hint or read from it.
  clients: 40,
  thinkUs: 400_000,
  recoveryThinkUs: 2_000_000,
  tolerated: { clocks: false, driftPpm: 100_000 },
});

export const minimumActivity = { acknowledged: 100, faultKinds: 1 };
