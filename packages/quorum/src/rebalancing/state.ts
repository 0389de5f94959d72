/** The state of the transition from one ring to the next. */

import type { Rebalance } from './rebalance.ts';
import type { PlacedRings } from './ring-transition.ts';

/** The fields that `rebalancing/` adds to the state. */
export interface RebalancingFields {
  /** The durable rings, which are in effect. */
  rings: PlacedRings;
  /** The rings that take effect once they are durable. */
  latestRings: PlacedRings;
  /** The transfer of this node's records to their new replicas, or null. */
  rebalance: Rebalance | null;
}
