/** A Multi-Paxos cluster that gets false, late and repeated leader-down hints. */
import { leasesEndFirst, ms, withLeaderDownHints } from '@dsys/scenario-kit/systems';
import type { Monitor, System } from '@dsys/sim';
import type { MultiPaxosTypes } from '../src/index.ts';
import { leaseFreeBallotOf } from '../src/multi/election/leader-down.ts';
import type { Accept } from '../src/multi/message.ts';
import { isSameBallot } from '../src/multi/state.ts';
import { BACKOFF_US, type LogOptions, logSystem, RUN } from './multi-cluster.ts';
import { stateOf } from './multi-disks.ts';
import type { Op } from './multi-store.ts';

/** A lease lasts long enough for an early successor to choose a write. */
const TIMEOUTS = { electionTimeoutMs: { min: 400, max: 600 }, heartbeatMs: 80 };

export const hintedSystem = (given: LogOptions): System<MultiPaxosTypes, Op> =>
  withLeaderDownHints(logSystem({ ...given, options: { ...TIMEOUTS, ...given.options } }), {
    declares: (sender, message) =>
      message.type === 'accept' && isSameBallot(message.ballot, leaseFreeBallotOf(stateOf(sender))),
    hintFor: (_, message) => ({ type: 'leaderDown', leaseFreeBallot: (message as Accept).ballot }),
  });

export const noStaleLease: Monitor<MultiPaxosTypes, number> = leasesEndFirst((core) => {
  const { role, promised } = stateOf(core);
  return role === 'leader' ? promised!.round : null;
});

const OUTAGES = {
  latencyUs: ms(0.2, 5),
  flushUs: ms(0.2, 5),
  partition: { everyUs: ms(300, 1_200), forUs: ms(200, 600) },
};

export const HINTED_RUN: typeof RUN = {
  ...RUN,
  maxUs: 5_000_000,
  recoveryUs: BACKOFF_US + 5_000_000,
  // With fewer clients, all would be waiting for a partitioned leader, and none would give a hint or read from it.
  clients: 40,
  thinkUs: 400_000,
  recoveryThinkUs: 2_000_000,
  tolerated: { ...RUN.tolerated, clocks: false, driftPpm: 100_000, mixes: [{}, OUTAGES] },
};
