import { test } from 'vitest';
import { expectSteadyCost } from './steady-state.ts';

/** Below 0.2, the first window ends before the log has reached its full size. */
const SCALE = Math.min(1, Number(process.env['DSYS_SCALE']));

test.each(['raft', 'paxos', 'kv', 'shards', 'quorum'] as const)(
  'with constant data and one member down, the memory, disk and restart time of %s do not grow',
  { timeout: 7_200_000 },
  (service) => expectSteadyCost({ service, calls: 5_000_000 * SCALE, samples: 16, restarts: 4, logOptions: {} }),
);
