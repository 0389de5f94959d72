/**
 * Sloppy quorums (Dynamo §4.6). If a replica is unreachable, a *fallback node* further along the ring stores the write
 * as a hint, and counts toward W in its place. `hinted-handoff.ts` delivers the hint later.
 *
 * Unlike in the paper, reads never use fallback nodes, and a write uses them only if its client sets `sloppyQuorum`
 * (`standIns` in the request).
 */

import { assert } from '@dsys/codec';
import type { NodeId } from '@dsys/transport';
import { fallbackNodesOf } from '../configuration/cluster.ts';
import type { MessageOf } from '../message.ts';
import { BOTH } from '../rebalancing/ring-transition.ts';
import type { Outputs, QuorumState } from '../state.ts';
import { hasResponseFrom } from './quorums.ts';
import { messageOf, replicasFor } from './requests.ts';
import type { Request } from './state.ts';

/** Whether the request uses a sloppy quorum. They are disabled while a membership change moves keys. */
export const isSloppy = (s: QuorumState, request: Request): boolean => request.standIns && s.rings.step < BOTH;

/** Whether a sloppy CRDT update has read all replicas that are not known to be down. */
export const isSloppyReadComplete = (s: QuorumState, request: Request): boolean =>
  isSloppy(s, request) && request.to.every((id) => hasResponseFrom(request.heard, id) || s.down.has(id));

/** At the start of the store phase, uses fallback nodes for the replicas that are known to be down. */
export function replaceDownReplicas(s: QuorumState, number: number, request: Request, out: Outputs): void {
  if (request.standIns && s.down.size > 0) {
    const down = request.to.filter((id) => s.down.has(id));
    useFallbacks(s, number, down, out);
  }
}

/** After half of the timeout, uses fallback nodes for the replicas among the `late` nodes. */
export function replaceLateReplicas(
  s: QuorumState,
  number: number,
  request: Request,
  late: readonly NodeId[],
  out: Outputs,
): void {
  // A fallback node that has not responded is replaced too, so its replica needs another one.
  const replicas = replicasFor(s, request.key);
  const isCovered = (id: NodeId) => request.covered.includes(id) && late.every((each) => replicas.includes(each));
  const uncovered = late.filter((id) => replicas.includes(id) && !isCovered(id));
  useFallbacks(s, number, uncovered, out);
}

/** With a sloppy quorum, sends the record to one more fallback node for each of these replicas, preferring live nodes. */
function useFallbacks(s: QuorumState, number: number, replicas: readonly NodeId[], out: Outputs): void {
  const request = s.requests.get(number)!;
  assert(request.phase === 'storing', 'fallback nodes only store records');
  if (!isSloppy(s, request) || replicas.length === 0) return;

  const unused = fallbackNodesOf(s.placement, request.key).filter((id) => !request.to.includes(id));
  const live = unused.filter((id) => !s.suspected.has(id));
  const chosen = [...new Set([...live, ...unused])].slice(0, replicas.length);
  const covered = [...request.covered, ...replicas.slice(0, chosen.length)];
  s.requests.set(number, { ...request, to: [...request.to, ...chosen], covered });

  const message = messageOf(s, number, request) as MessageOf<'store'>;
  for (const [i, id] of chosen.entries()) {
    out.push({ type: 'send', to: [id], message: { ...message, home: replicas[i]! } });
  }
}
