import { type DriverStatus, maskMember } from '@dsys/core/driver';
import type { NodeId } from '@dsys/transport';
import type { QuorumMember } from '../configuration/cluster.ts';
import { receiversOf } from '../rebalancing/rebalance.ts';
import { nodesOf, type RingStep, STEPS, stageOf } from '../rebalancing/ring-transition.ts';
import { actorIdOf } from '../replication/actor-id.ts';
import { hintCountOf } from '../replication/record-limits.ts';
import type { QuorumState } from '../state.ts';
import { SHARDS } from '../storage/shards.ts';
import { missingFrom, votersOf } from '../topology/agreement.ts';
import { unfinishedIn } from '../topology/barrier.ts';
import { isFilled } from '../topology/own-disk.ts';
import { idsOf } from '../topology/topology.ts';

/** One node's view of the membership. */
export interface RingStatus {
  /** Version of the current ring. It starts at 1 and increases with each membership change. */
  readonly version: number;
  /** Number of the latest topology that the nodes have agreed on, or 0 before the first one. */
  readonly epoch: number;
  /** IDs of the current members. */
  readonly nodes: readonly NodeId[];
  /** The current members, in the form that `changeMembers` accepts. */
  readonly members: readonly QuorumMember[];
  /** IDs of the members after the change in progress, or null if there is none. */
  readonly next: readonly NodeId[] | null;
  /** The members after the change in progress, or null if there is none. */
  readonly nextMembers: readonly QuorumMember[] | null;
  /** The members after all requested changes, including one that is queued. */
  readonly targetMembers: readonly QuorumMember[];
  /** The nodes that decide the next epoch. A change needs a majority of them, unless it is forced. */
  readonly voters: readonly NodeId[];
  /** The nodes that a change or a refill is waiting for. */
  readonly waitingFor: readonly NodeId[];
  /** The members that were declared lost and are not removed yet. */
  readonly lost: readonly NodeId[];
  /** The nodes whose replacement disks are being refilled. */
  readonly refilling: readonly NodeId[];
  /** Share of its keys that this node has examined for the transfers of this step, from 0 to 100. */
  readonly scannedPercent: number;
  /** The step of the membership change that this node has reached. */
  readonly step: RingStep;
  /** Number of transfer messages that this node must still deliver to the new replicas of its keys. */
  readonly pendingTransfers: number;
  /** Member IDs of each ring that conflicts with this node's rings. See the `membershipConflict` event. */
  readonly conflicts: readonly (readonly NodeId[])[];
  /** Whether the node is waiting to join (`new`), is a `member`, or has `left`. */
  readonly membership: 'new' | 'member' | 'left';
}

/** A snapshot of a node's state, including the driver's statistics. */
export interface QuorumStatus extends DriverStatus {
  /** Cluster name. */
  readonly cluster: string;
  /** Number of keys on this node, including tombstones. */
  readonly keys: number;
  /** Number of hints that this node holds for other replicas. */
  readonly hints: number;
  /** The highest replication factor of any key. */
  readonly replicationFactor: number;
  /** The peers that do not respond to heartbeats. */
  readonly down: readonly NodeId[];
  /** Estimated heap that the keys and hints need, including during a restart, in bytes. */
  readonly heapBytes: number;
  /** The `heapBytes` at which the node refuses to grow. */
  readonly quotaBytes: number;
  /** The ID under which this node's writes appear in version vectors. */
  readonly actorId: string;
  /** Whether the node counts toward quorums for `linearizable` keys. It is false during a refill. */
  readonly countsForLinearizable: boolean;
  /** This node's view of the membership. */
  readonly ring: RingStatus;
}

export function statusOf(driver: DriverStatus, state: QuorumState): QuorumStatus {
  return {
    ...driver,
    cluster: state.placement.cluster,
    keys: state.tables.get(state.id)?.size ?? 0,
    hints: hintCountOf(state),
    replicationFactor: state.placement.maxCopies,
    down: downPeersOf(state),
    heapBytes: state.heapBytes,
    quotaBytes: state.settings.quotaBytes,
    actorId: actorIdOf(state),
    countsForLinearizable: isFilled(state),
    ring: ringStatusOf(state),
  };
}

/** Returns the peers that are down and not declared lost. */
export const downPeersOf = ({ down, rings }: QuorumState): NodeId[] =>
  nodesOf(rings).filter((id) => down.has(id) && !rings.lost.includes(id));

/** Returns the nodes that a request, a change or a refill is waiting for. */
export function waitingFor(s: QuorumState): readonly NodeId[] {
  const { id, rings, control, peerStages, versions, rebalance } = s;
  if (rings.standing !== 'member') return [];
  if (control.attempt !== null) return missingFrom(control.attempt);
  if (rings.topology !== undefined) return [...new Set([...unfinishedIn(s, rings.topology), ...receiversOf(s)])].sort();
  const others = nodesOf(rings).filter((other) => other !== id && !rings.lost.includes(other));
  if (rings.next === null) return control.requests.length > 0 ? others.filter((other) => !versions.has(other)) : [];
  return [
    ...(rebalance === null ? [] : [id]),
    ...others.filter((other) => (peerStages.get(other) ?? 0) < stageOf(rings)),
  ];
}

function ringStatusOf(state: QuorumState): RingStatus {
  const { rings, rebalance, conflictingRings } = state;
  const { now, next, topology } = rings;

  // Every node reaches the cleaning phase before any reports the change as finished, so all then show the new members.
  const current = topology?.isCleaning ? next! : now;

  // Only the ring has the addresses of the initial members.
  const isInitial = topology === undefined || (next === null && topology.lost.length === 0 && now.version === 1);

  // The lists are copies, because the protocol relies on their order, and a caller may sort them.
  return {
    version: current.version,
    epoch: topology?.epoch ?? 0,
    nodes: [...current.ids],
    members: current.members.map(maskMember),
    next: next === null ? null : [...next.ids],
    nextMembers: next === null ? null : next.members.map(maskMember),
    targetMembers: (isInitial ? (next ?? now).members : topology.target).map(maskMember),
    voters: [...(topology === undefined ? now.ids : votersOf(topology))],
    waitingFor: [...waitingFor(state)],
    lost: rings.lost.filter((id) => nodesOf(rings).includes(id)),
    refilling: idsOf(topology?.disks.filter((disk) => disk.state !== 'filled') ?? []),
    scannedPercent: rebalance?.phase === 'offer' ? Math.floor((100 * rebalance.shard) / SHARDS) : 100,
    step: STEPS[rings.step]!,
    pendingTransfers: rebalance === null ? 0 : rebalance.tasks.length + rebalance.sent.size,
    conflicts: [...conflictingRings.values()].map((ids) => [...ids]),
    membership: rings.standing,
  };
}
