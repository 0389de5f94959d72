/** Further rows of long outages in the table of crowds. */
import { sweepOutages } from './outages.ts';

sweepOutages([
  { holder: 'a follower', leases: 10_000, roundTripMs: 70 },
  { holder: 'connectKv', leases: 100, roundTripMs: 70 },
  { holder: 'connectKv', leases: 1_000, roundTripMs: 200 },
  { holder: 'connectKv', leases: 3_000, roundTripMs: 70 },
]);
