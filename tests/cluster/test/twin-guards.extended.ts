/** The cells of the twin table that detect the known bugs in `mutants.ts`. Every CI run includes them. */
import { testCells } from './twins/cell-tests.ts';

const GUARDS = [
  'a follower pauses',
  'the leader pauses',
  'the clients pause',
  'the leader has a damaged snapshot',
] as const;

testCells(
  GUARDS.map((disturbance) => ({ service: 'raft', disturbance, reportsActivity: false, isLoaded: false })),
  1,
);

// Election timeouts are random, so a backoff that never expires delays the failover enough in only some seeds.
testCells([{ service: 'raft', disturbance: 'all disks are slow', reportsActivity: false, isLoaded: false }], 5);
