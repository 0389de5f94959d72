/** Whether this node's disk can be relied on to have every write that the node has acknowledged. */
import type { QuorumState } from '../state.ts';
import { diskOf } from './topology.ts';

/** Whether the node's options or log show that its disk is a replacement, or has lost writes. */
export const hasLostDisk = ({ settings, history }: QuorumState): boolean =>
  settings.incarnation > 1 || history.hasForgotten;

/** Whether this replica has every write that it or an earlier disk of this node has acknowledged. */
export function isFilled(s: QuorumState): boolean {
  const { topology } = s.rings;
  if (topology === undefined) return !hasLostDisk(s);
  const disk = diskOf(topology, s.id);
  return !s.history.hasForgotten && disk?.state === 'filled' && disk.diskId === s.durableMembership.diskId;
}
