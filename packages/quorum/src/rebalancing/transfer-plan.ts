/** Decides which records a node must send to whom, and which it may then delete, in the current epoch. */
import type { NodeId } from '@dsys/transport';
import { preferenceListOf } from '../configuration/cluster.ts';
import type { QuorumState } from '../state.ts';
import { diskOf, hasRefill, type Topology } from '../topology/topology.ts';
import { joined, MOVING, preferenceListsOf, REST } from './ring-transition.ts';

/** Whether the nodes must scan their keys in this epoch. */
export const hasWork = ({ step, isCleaning, reserved, disks }: Topology): boolean =>
  step === MOVING || isCleaning || reserved !== null || disks.some(({ state }) => state === 'refilling');

/** Returns the nodes that must have this record on disk before this node's work is done. `home` is as in `Change`. */
export function targetsOf(s: QuorumState, home: NodeId, key: string): readonly NodeId[] {
  const { topology, now, next, step, lost } = s.rings;
  let targets: readonly NodeId[] = [];
  if (isSurplus(s, home, key)) {
    targets = preferenceListOf(s.placement, key);
  } else if (step === MOVING) {
    // Every old replica offers its record, because a write with W = 1 may exist on only one of them.
    const [before, after] = [preferenceListOf(now, key), preferenceListOf(next!, key)];
    const isSame = before.length === after.length && before.every((id) => after.includes(id));
    if (home !== s.id || !isSame || !before.includes(s.id)) targets = after;
  }

  if (topology !== undefined && hasRefill(topology)) {
    const isRefilling = (id: NodeId) => diskOf(topology, id)?.state === 'refilling';
    targets = joined([targets, joined(preferenceListsOf(s, key)).filter(isRefilling)]);
  }
  return targets.filter((id) => !lost.includes(id) && (id !== s.id || home !== s.id));
}

/**
 * Whether this node must hand the record over in this epoch: at the end of a change, all hints and all keys that it no
 * longer replicates; during a refill, the keys that it accepted before it knew the ring.
 */
function isSurplus(s: QuorumState, home: NodeId, key: string): boolean {
  const { topology, step } = s.rings;
  if (topology === undefined) return false;
  if (home !== s.id) return topology.isCleaning;
  return (
    (topology.isCleaning || (step === REST && hasRefill(topology))) &&
    !preferenceListOf(s.placement, key).includes(s.id)
  );
}

/**
 * Whether this node may delete the record once all its transfers are acknowledged. Every replica in the decided ring
 * must have acknowledged it, so the record stays if one of them is lost.
 */
export function mayRelease(s: QuorumState, home: NodeId, key: string): boolean {
  const { topology, next, lost } = s.rings;
  // Format version 1 drops only hints here, and only needs one replica.
  if (topology === undefined) return home !== s.id && preferenceListOf(next!, key).some((id) => !lost.includes(id));
  return isSurplus(s, home, key) && !preferenceListOf(s.placement, key).some((id) => lost.includes(id));
}
