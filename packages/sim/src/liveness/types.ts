/** The public types of the liveness mode. */
import type { Random } from '@dsys/core';
import type { NodeId } from '@dsys/transport';
import type { Range } from '../faults/profile.ts';

/**
 * Options of the liveness mode. After the random faults, the simulator heals a *core* of nodes that form a quorum, gives
 * the other nodes faults that never end, and requires the clients' operations to keep succeeding. This *lasting
 * phase* waits until some member's `start` has finished, because a new cluster may need all its members once. Times are
 * in microseconds of virtual time.
 */
export interface LivenessOptions {
  /**
   * Maximum number of nodes outside the core. It does not apply to a system with `chooseCore`. One or two nodes
   * have no minority, so such a system must set this option.
   *
   * @defaultValue the largest minority
   */
  readonly maxOutside?: number;
  /**
   * Kinds of fault that a node outside the core may have. It may also be healthy.
   *
   * @defaultValue all kinds that `tolerated` allows
   */
  readonly faults?: readonly LastingFault['kind'][];
  /**
   * Range from which each node gets its own steady flush time. These times apply from the middle of the random faults,
   * so that adaptive timeouts have grown when the lasting faults begin.
   *
   * @defaultValue `[1_000, 1_500_000]`
   */
  readonly flushUs?: Range;
  /**
   * Time without a successful operation of some kind that counts as a stall. Idle periods of the clients do not count.
   *
   * @defaultValue 60,000,000
   */
  readonly maxGapUs?: number;
  /**
   * Minimum duration of the phase with lasting faults, which replaces `recoveryUs`. The run then continues until
   * every kind of operation has succeeded once more, or a gap reaches `maxGapUs`.
   *
   * @defaultValue `maxGapUs / 2`
   */
  readonly durationUs?: number;
  /**
   * Kinds of operation that must keep succeeding, by the `f` of the workload's `describe`. Leave out those that are rare
   * or may always fail, such as a compare-and-set.
   *
   * @defaultValue every kind that clients invoke
   */
  readonly mustSucceed?: readonly string[];
  /**
   * Whether clients also call the nodes outside the core. Set it if only the leader serves requests, because a node
   * outside the core can be a working leader.
   *
   * @defaultValue `false`
   */
  readonly callsOutside?: boolean;
  /**
   * The core, faults and flush times to use, such as those of a shrunk stall.
   *
   * @defaultValue generated from the seed
   */
  readonly plan?: LivenessPlan;
}

/** The nodes inside and outside the core. A node in neither list, such as a client's machine, has no lasting fault. */
export interface CoreChoice {
  /** The nodes that are healthy and connected to each other. They must form a quorum. */
  readonly core: readonly NodeId[];
  /** The nodes that may have a lasting fault. */
  readonly outside: readonly NodeId[];
}

/** A fault that never ends. Times are in microseconds. */
export type LastingFault = {
  /** The node outside the core that has the fault. */
  readonly node: NodeId;
  /** Time from the beginning of the lasting phase to the start of this fault. */
  readonly afterUs: number;
} & (
  | { readonly kind: 'dead' | 'hung-disk' | 'full-disk' | 'send-only' | 'receive-only' }
  /** The node is down or paused for `downUs`, runs for `upUs`, and so on. */
  | { readonly kind: 'crash-loop' | 'pauses'; readonly downUs: number; readonly upUs: number }
  /** The node is cut off for `downUs`. From then on, it receives every frame `lagUs` late. */
  | { readonly kind: 'far-behind'; readonly downUs: number; readonly lagUs: number }
  | { readonly kind: 'slow-disk'; readonly flushUs: number }
  /** The links to and from `peers` are cut. */
  | { readonly kind: 'partial-links'; readonly peers: readonly NodeId[] }
  /** The links to and from `peers` are cut for `downUs`, work for `upUs`, and so on. */
  | { readonly kind: 'flapping'; readonly peers: readonly NodeId[]; readonly downUs: number; readonly upUs: number }
  /** The clock is fast by `ppm` parts per million, or slow if that is negative. It drifts throughout the run. */
  | { readonly kind: 'clock-drift'; readonly ppm: number }
);

/** What the liveness mode does in one run. It is JSON, and times are in microseconds. */
export interface LivenessPlan extends CoreChoice {
  /** The faults of nodes outside the core. */
  readonly faults: readonly LastingFault[];
  /** The steady flush time by node. Other nodes have fast disks. */
  readonly flushUs: Readonly<Record<NodeId, number>>;
  /** The period in which clients send no requests, counted from the beginning of the lasting phase, or null. */
  readonly idleUs: Range | null;
}

/** The members with which a system adapts the liveness mode to its quorums and assumptions. */
export interface LivenessHooks {
  /**
   * Chooses the core for the liveness mode. Define it if a majority of `nodes` is not a quorum, as with PBFT, flexible
   * quorums or machines that are not members.
   *
   * @defaultValue a random majority
   */
  chooseCore?(random: Random): CoreChoice;
  /**
   * Returns whether a plan of the liveness mode is outside the protocol's assumptions. The simulator then generates
   * another plan for the same core, and shrinking avoids such plans too. For a service on this project's Raft or
   * Multi-Paxos, pass {@link disruptsSlowElections}.
   *
   * @defaultValue no plan is excluded
   */
  excludesPlan?(plan: LivenessPlan): boolean;
}
