import { test } from 'vitest';
import { expectSteadyCost } from './steady-state.ts';

// Frequent snapshots shorten the warm-up. `steady-state.long.ts` uses the defaults.
test.each(['raft', 'paxos', 'kv', 'shards', 'quorum'] as const)(
  'with constant data and one member down, the memory and disk of %s do not grow',
  (service) =>
    expectSteadyCost({ service, calls: 20_000, samples: 2, restarts: 0, logOptions: { snapshotAfterEntries: 500 } }),
);
