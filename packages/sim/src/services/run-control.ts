/** Lets a system script a run, such as an operator's steps during a deployment. */
import type { Random } from '@dsys/core';
import type { NodeId } from '@dsys/transport';
import type { CoreChoice } from '../liveness/types.ts';
import type { SimAction } from '../world/action.ts';
import type { ServiceNode } from './node.ts';

/**
 * The run that {@link ServiceSystem.prepare} receives. Call its methods from the nodes' code. A replay ignores `inject`,
 * `endFaults` and `finish`, because it performs the recorded actions.
 */
export interface ServiceRun<S = unknown> {
  /** A generator that is derived from the run's seed. */
  readonly random: Random;
  /** The nodes. Do not modify them, and do not call another node's service, because that node may be paused. */
  readonly nodes: ReadonlyMap<NodeId, ServiceNode<S>>;
  /** The result of the system's `chooseCore`, if it has one. An operator's changes must keep that core a quorum. */
  readonly chosenCore?: CoreChoice;
  /** Returns the virtual time in microseconds. Unlike a node's clock, it neither drifts nor jumps. */
  nowUs(): number;
  /**
   * Schedules an action, which is skipped if it is not enabled by then.
   *
   * @param action - The `id` of a {@link SimAction}, such as `pause n1` or `cut n1>n2`.
   * @param inUs - Delay in microseconds. Actions that are due at the same time keep their order.
   * @throws RangeError if `action` is not the ID of an action, or the delay is negative.
   */
  inject(action: string, inUs?: number): void;
  /** Starts the recovery phase, or the lasting faults of the liveness mode, unless that has happened already. */
  endFaults(): void;
  /**
   * Ends the run without waiting for `recoveryUs`. `checkAfterRecovery` still runs. In the liveness mode, it cuts
   * `durationUs` short, and every kind of operation must still succeed once more.
   */
  finish(): void;
}

/** A call to a {@link ServiceRun}, which the scheduler runs as a separate event. */
export type RunRequest =
  | { readonly type: 'inject'; readonly action: SimAction; readonly inUs: number }
  | { readonly type: 'endFaults' | 'finish' };
