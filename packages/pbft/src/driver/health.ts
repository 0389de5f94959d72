/** Status and health of a replica. */
import type { DriverStatus, Health, HealthReason } from '@dsys/core/driver';
import type { NodeId } from '@dsys/transport';
import { divergenceOf } from '../checkpoints/checkpoints.ts';
import { primaryOf } from '../cluster.ts';
import type { PbftCore } from '../core.ts';
import { isMember } from '../reconfiguration/epoch-change.ts';
import { lowWatermark } from '../state.ts';
import { DIVERGENCE_REMEDY } from './event-log.ts';

/** The current status of a replica, including the driver's status. */
export interface PbftStatus extends DriverStatus {
  /** The cluster name. */
  readonly cluster: string;
  /** Number of reconfigurations that this replica has applied. */
  readonly epoch: number;
  /** The current view. During a view change, the view that the replica is waiting for. */
  readonly view: number;
  /** The primary of `view`. */
  readonly primary: NodeId;
  /** False during a view change. */
  readonly isActive: boolean;
  /** Number of Byzantine replicas that the cluster tolerates. */
  readonly f: number;
  /** Number of replicas in a quorum. */
  readonly quorum: number;
  /** The last slot that was passed to the state machine. */
  readonly executed: number;
  /** Sequence number of the last stable checkpoint, or 0. */
  readonly stable: number;
  /** Number of pending requests. */
  readonly waiting: number;
  /** Number of requests and bundles that {@link serveClients} holds back, because the cluster is at its capacity. */
  readonly queued: number;
  /** Whether this replica votes. If not, `abstains` has the reason. */
  readonly isVoter: boolean;
  /**
   * The reason why this replica does not vote, or null if it votes. `damaged` means that its log has lost records,
   * and `replaced` that its `incarnation` is above 1 or that it does not hold the key of a current member.
   */
  readonly abstains: 'damaged' | 'replaced' | null;
}

/** A reason why a replica is not live or not ready. */
export interface PbftHealthReason {
  /**
   * A driver code, or `view-change` (a view change is in progress), `behind` (the replica has not reached the stable
   * checkpoint), `abstains` (voting is disabled), `reconfiguring` (the epoch is ending), `no-quorum` (too many peers are
   * silent) or `state-diverged` (f + 1 replicas have signed another snapshot).
   */
  readonly code:
    | HealthReason['code']
    | 'view-change'
    | 'behind'
    | 'abstains'
    | 'reconfiguring'
    | 'no-quorum'
    | 'state-diverged';
  /** A human-readable explanation. */
  readonly detail: string;
}

/**
 * Liveness and readiness, for health probes. A replica is live but not ready during a view change, while it is behind
 * the stable checkpoint, if it does not vote, if it is cut off from a quorum, and if its state has diverged.
 */
export interface PbftHealth extends Omit<Health, 'reasons'> {
  /** The problems found. Empty if the replica is ready. */
  readonly reasons: readonly PbftHealthReason[];
}

export function statusOf(driver: DriverStatus, { state }: PbftCore, queued: number): PbftStatus {
  const { cluster, view, isActive, lastExecuted, pendingRequests, abstainReason } = state;
  return {
    ...driver,
    cluster: cluster.name,
    epoch: cluster.epoch,
    view,
    primary: cluster.ids[primaryOf(cluster, view)]!,
    isActive,
    f: cluster.f,
    quorum: cluster.quorum,
    executed: lastExecuted,
    stable: lowWatermark(state),
    waiting: pendingRequests.size,
    queued,
    isVoter: abstainReason === null,
    abstains: abstainReason,
  };
}

export function healthOf(driver: Health, { state }: PbftCore, missingQuorum: string | null = null): PbftHealth {
  if (!driver.live) return driver;

  const reasons: PbftHealthReason[] = [...driver.reasons];
  const add = (code: PbftHealthReason['code'], detail: string) => reasons.push({ code, detail });
  const { view, isActive, lastExecuted, abstainReason } = state;
  const stable = lowWatermark(state);
  if (missingQuorum !== null) add('no-quorum', missingQuorum);
  if (!isActive) add('view-change', `the view change to view ${view} is waiting for a quorum or for the new primary`);

  if (lastExecuted < stable) {
    add('behind', `the stable checkpoint is at slot ${stable}, but this replica has executed only ${lastExecuted}`);
  }

  if (abstainReason === 'damaged') add('abstains', 'voting is permanently disabled because the log has lost records');
  if (!isMember(state.cluster, state.id, state.publicKeys)) {
    add(
      'abstains',
      `this replica does not hold a member key of epoch ${state.cluster.epoch}; restart it with its new key, or shut it down if it was replaced`,
    );
  } else if (abstainReason === 'replaced') {
    add('abstains', 'voting is permanently disabled because the disk was replaced');
  }

  if (state.pendingChange !== null) {
    add('reconfiguring', `epoch ${state.cluster.epoch} is waiting for a quorum to sign the same final checkpoint`);
  }

  const divergence = divergenceOf(state);
  if (divergence !== null) {
    add(
      'state-diverged',
      `the snapshot at slot ${divergence.sequence} differs from those of ${divergence.replicas.join(', ')}; ${DIVERGENCE_REMEDY}`,
    );
  }

  const accusations = state.equivocators.map((replica) => ({
    code: 'equivocation' as const,
    detail: `${state.cluster.ids[replica]} has signed conflicting votes, so it is compromised or a copy of it is running; replace its key with dsys pbft approve and reconfigure`,
  }));
  return { ...driver, ready: reasons.length === 0, reasons, warnings: [...driver.warnings, ...accusations] };
}
