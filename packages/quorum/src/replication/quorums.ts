/** Quorum checks. During a membership change, a request needs a quorum in both the old and the new preference list. */

import type { NodeId } from '@dsys/transport';
import { replicasOf } from '../configuration/cluster.ts';
import { ringsAt, stageOf } from '../rebalancing/ring-transition.ts';
import type { QuorumState } from '../state.ts';
import type { Request, Responses } from './state.ts';

/** The quorum size that means a majority of each preference list, whatever its length. */
export const MAJORITY = 0;

/** Whether the responses form a quorum. Fallback nodes count too, unless two preference lists are in use. */
export function hasQuorum(
  s: QuorumState,
  { key, needed, to, covered }: Pick<Request, 'key' | 'needed' | 'to' | 'covered'>,
  received: Responses,
): boolean {
  const rings = ringsAt(s.rings, stageOf(s.rings));
  // A fallback node counts in place of its replica, not in addition to it: after the handoff, both are the same copy.
  const isCovering = covered.length > 0 && rings.length === 1;
  const responses: Responses = isCovering
    ? received.map(([id]) => [covered[to.indexOf(id) - (to.length - covered.length)] ?? id, null])
    : received;

  for (const ring of rings) {
    const replicas = replicasOf(ring, key);
    let counted = 0;
    for (const replica of replicas) if (hasResponseFrom(responses, replica)) counted++;
    if (counted < countIn(replicas, needed)) return false;
  }

  return true;
}

/** Whether the node has responded. */
export function hasResponseFrom(received: Responses, id: NodeId): boolean {
  for (const response of received) if (response[0] === id) return true;
  return false;
}

/** Returns the quorum size for one preference list. R and W are capped by its length. */
const countIn = ({ length }: readonly NodeId[], needed: number): number =>
  needed === MAJORITY ? Math.floor(length / 2) + 1 : Math.min(needed, length);
