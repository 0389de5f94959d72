/**
 * The barrier between epochs. Each node reports when the current epoch is durable and its transfers for that epoch are
 * complete. The topology advances only after all have done so, which keeps any two nodes within one step of each other.
 */
import type { NodeId } from '@dsys/transport';
import { nodesOf } from '../rebalancing/ring-transition.ts';
import type { Outputs, QuorumState } from '../state.ts';
import { votersOf } from './agreement.ts';
import { epochOf, type Progress } from './state.ts';
import {
  awaitedIn,
  compareEpochs,
  diskOf,
  idsOf,
  isAdmitted,
  isSettled,
  participantsOf,
  type Topology,
} from './topology.ts';
import type { Command } from './transition.ts';

/** Returns the interval at which a node repeats the messages that a change is waiting for. */
export const pollIntervalOf = ({ settings }: QuorumState): number => Math.ceil(settings.requestTimeoutMs / 8);

/** Returns the nodes that this node exchanges heartbeats with. */
export function peersOf({ id, rings, initialPlacement }: QuorumState): NodeId[] {
  const all = nodesOf(rings).filter((other) => !rings.lost.includes(other));
  // A node that is not admitted may have learned an obsolete epoch, so it also keeps asking the configured nodes.
  return [...new Set(rings.standing === 'new' ? [...all, ...initialPlacement.ids] : all)].filter(
    (other) => other !== id,
  );
}

/** Sends this node's progress. */
export function sendProgress(s: QuorumState, to: readonly NodeId[], out: Outputs, asks = false): void {
  const { topology } = s.durableMembership;
  const isCandidate = topology !== null && s.rings.standing === 'new';
  const common = {
    type: 'progress',
    base: epochOf(topology),
    isDone: s.rebalance === null,
    isPrefixUsed: s.control.isPrefixUsed,
    candidate: isCandidate ? s.settings.incarnation : 0,
    asks,
  } as const;

  if (topology !== null && to.length > 0) {
    out.push({ type: 'send', to, message: { ...common, firstDiskId: 0 } });
  } else {
    for (const id of to) {
      out.push({ type: 'send', to: [id], message: { ...common, firstDiskId: s.control.firstDiskIds.get(id) ?? 0 } });
    }
  }
}

/** Returns the peer's report for this epoch. */
function reportOf({ control }: QuorumState, topology: Topology, id: NodeId): (Progress & { diskId: number }) | null {
  const report = control.reports.get(id);
  return report !== undefined && compareEpochs(report.base, topology) === 0 ? report : null;
}

/** Returns the nodes that have not finished their work for this epoch, as far as this node knows. */
export function unfinishedIn(s: QuorumState, topology: Topology): NodeId[] {
  if (isSettled(topology)) return [];
  return awaitedIn(topology).filter((id) => {
    if (id === s.id) return s.durableMembership.topology !== topology || s.rebalance !== null;
    const report = reportOf(s, topology, id);
    return report === null || !report.isDone || !isAdmitted(topology, id, report.diskId);
  });
}

/** Returns the command for the next step if all nodes have reached the barrier. */
export function advanceCommandOf(s: QuorumState, topology: Topology): Command | null {
  if (isSettled(topology) || unfinishedIn(s, topology).length > 0) return null;
  const isPrefixUsed = awaitedIn(topology).some(
    (id) => (id === s.id ? s.control : reportOf(s, topology, id)!).isPrefixUsed,
  );
  return { type: 'advance', isPrefixUsed };
}

/**
 * Returns a command for each disk that is waiting to be admitted. Only a report for the current epoch counts, so a
 * delayed one from a dead disk cannot evict its successor.
 */
export function candidatesOf(s: QuorumState, topology: Topology): Extract<Command, { type: 'admit' }>[] {
  return participantsOf(topology).flatMap((id) => {
    const report = reportOf(s, topology, id);
    if (report === null || report.candidate === 0 || isAdmitted(topology, id, report.diskId)) return [];
    return [{ type: 'admit', id, diskId: report.diskId, incarnation: report.candidate } as const];
  });
}

/**
 * Returns the nodes whose admitted disks the next epoch can do without, because new disks have replaced them. If the
 * surviving voters are fewer than half, they may have missed epochs and acknowledged writes. Then no disk is returned
 * unless an operator has accepted the loss, by declaring nodes lost or by raising the `incarnation` of the new disks.
 */
export function replacedIn(s: QuorumState, topology: Topology, hasLostNodes: boolean): NodeId[] {
  const replaced = candidatesOf(s, topology).filter(({ id }) => diskOf(topology, id) !== undefined);
  const voters = votersOf(topology);
  const survivors = voters.filter((id) => !idsOf(replaced).includes(id));
  const isAccepted = hasLostNodes || replaced.every(({ incarnation }) => incarnation > 1);
  return 2 * survivors.length >= voters.length || isAccepted ? idsOf(replaced) : [];
}

/** Returns the replaced disks that cannot be admitted without an operator. */
export const blockedIn = (s: QuorumState, topology: Topology): NodeId[] =>
  replacedIn(s, topology, false).length > 0 ? [] : replacedIn(s, topology, true);

/** Whether this node is waiting for others, or for its admission. */
export const isPolling = ({ id, durableMembership: { topology }, rings }: QuorumState): boolean =>
  topology !== null &&
  (rings.standing === 'member' ? !rings.isSettled : rings.standing === 'new' && participantsOf(topology).includes(id));

/** Asks the nodes that this node is waiting for. */
export function maybePoll(s: QuorumState, now: number, out: Outputs): void {
  if (now < s.pollAt || !isPolling(s)) return;
  s.pollAt = now + pollIntervalOf(s);
  const awaited = s.rings.standing === 'new' ? peersOf(s) : unfinishedIn(s, s.durableMembership.topology!);
  sendProgress(
    s,
    awaited.filter((id) => id !== s.id),
    out,
    true,
  );
}
