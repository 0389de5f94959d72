/** How a replica is, for people and for probes. */
import type { DriverStatus, Health, HealthReason } from '@dsys/core/driver';
import type { NodeId } from '@dsys/transport';
import { primaryOf } from '../cluster.js';
import type { PbftCore } from '../core.js';
import { lowWatermark } from '../state.js';

/** Figures as of now: the driver's, and those of PBFT. */
export interface PbftStatus extends DriverStatus {
  readonly cluster: string;
  /** The view in which the replica takes part, or for which it waits. */
  readonly view: number;
  /** The replica that leads this view. */
  readonly primary: NodeId;
  /** False while the replica waits for its view to begin. */
  readonly isActive: boolean;
  /** How many replicas may lie, and how many a decision needs. */
  readonly f: number;
  readonly quorum: number;
  /** Slots up to here were handed to the state machine. */
  readonly executed: number;
  /** The last slot that a quorum has signed as a checkpoint. */
  readonly stable: number;
  /** Requests that wait here to be executed. */
  readonly waiting: number;
  /** Whether this replica votes. If not, `abstains` has the reason. */
  readonly isVoter: boolean;
  /** Why this replica never votes again, or null: its disk has lost records, or is not its first. */
  readonly abstains: 'damaged' | 'replaced' | null;
}

/** A reason of the driver's, or that no primary serves this replica, or that it lacks what a quorum has. */
export interface PbftHealthReason {
  readonly code: HealthReason['code'] | 'view-change' | 'behind' | 'abstains';
  readonly detail: string;
}

/** For the probes of an orchestrator. A replica that waits for a view, is behind or abstains is live and not ready. */
export interface PbftHealth extends Omit<Health, 'reasons'> {
  readonly reasons: readonly PbftHealthReason[];
}

export function statusOf(driver: DriverStatus, { state }: PbftCore): PbftStatus {
  const { cluster, view, isActive, handed, waiting, abstains } = state;
  return {
    ...driver,
    cluster: cluster.name,
    view,
    primary: cluster.ids[primaryOf(cluster, view)]!,
    isActive,
    f: cluster.f,
    quorum: cluster.quorum,
    executed: handed,
    stable: lowWatermark(state),
    waiting: waiting.size,
    isVoter: abstains === null,
    abstains,
  };
}

export function healthOf(driver: Health, { state }: PbftCore): PbftHealth {
  if (!driver.live) return driver;
  const reasons: PbftHealthReason[] = [...driver.reasons];
  const add = (code: PbftHealthReason['code'], detail: string) => reasons.push({ code, detail });
  const { view, isActive, handed, abstains } = state;
  const stable = lowWatermark(state);
  if (!isActive) add('view-change', `view ${view} has not begun: a quorum has to ask for it`);
  if (handed < stable) add('behind', `slots up to ${stable} are decided, and this replica has ${handed}`);
  if (abstains === 'damaged') add('abstains', 'the disk has lost records, so the replica never votes again');
  if (abstains === 'replaced') add('abstains', 'the disk is not the first of this replica, so it never votes again');
  return { ...driver, ready: reasons.length === 0, reasons };
}
