/**
 * Consistent hashing: every process assigns a key to the same node, and few keys move when nodes are added or removed.
 *
 * Start with {@link Ring}. Compatibility modes for other clients (ketama, nginx, HAProxy, Envoy and more) are in
 * `@dsys/hashring/compat`. `@dsys/hashring/pool` adds clients, health checks and failover.
 */

export { type DiffOptions, diff, type PlanSide } from './analysis/diff.ts';
export type { Explanation, RingPoint } from './analysis/explain.ts';
export type { NodeShare, Ownership, RingRange, ZoneShare } from './analysis/ownership.ts';
export { type Copy, type Flow, MigrationPlan, type PlanJson, type PlanRange } from './analysis/plan.ts';
export { RingError, type RingErrorCode } from './errors.ts';
export type { Member, RingNode, RingNodeObject } from './node.ts';
export type { Capabilities, OwnersOptions, Placement, Ranked, Removable, Skip, Weighted } from './placement.ts';
export type { NodeMovement, RingChange, RingPreview } from './ring/change.ts';
export type { RingOptions } from './ring/core-ring.ts';
export type { Bounds, Key, RingDialect, Search, Ties } from './ring/dialect.ts';
export { type RingChanged, RingManager } from './ring/manager.ts';
export { type RestoreOptions, Ring } from './ring/ring.ts';
export type { RingJson } from './ring/ring-bytes.ts';
export {
  type AcquireOptions,
  type BoundedLoads,
  type BoundedOptions,
  bounded,
  type Lease,
} from './strategies/bounded.ts';
export { Jump, jumpHash } from './strategies/jump.ts';
export { JumpBack, jumpBackHashSplitMix64, jumpBackHashXorshiftL7R9 } from './strategies/jump-back.ts';
export { Maglev, type MaglevOptions } from './strategies/maglev.ts';
export type { Hash64, NumberedNode } from './strategies/numbered.ts';
export { Rendezvous } from './strategies/rendezvous.ts';

// Internal exports, which are not a stable API.

export type { BadOption } from './errors.ts';
