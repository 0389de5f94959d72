/**
 * Heartbeats. Each node probes its peers once per request timeout, and considers a peer down if a probe has gone
 * unanswered for that long. Requests then avoid that peer.
 *
 * As in Dynamo §4.8.3, each node decides this locally. A request that times out also makes it suspect the peer
 * (`retries.ts`).
 */
import type { NodeId } from '@dsys/transport';
import { TOPOLOGY_VERSION } from '../codec/limits.ts';
import type { Outputs, QuorumState } from '../state.ts';
import { peersOf, sendProgress } from '../topology/barrier.ts';
import { sendRings } from '../topology/pre-epoch-changes.ts';

/** Whether this node sends heartbeats. */
export const sendsHeartbeats = (s: QuorumState): boolean =>
  s.highestVersion >= TOPOLOGY_VERSION &&
  (s.rings.standing === 'member'
    ? s.rings.now.ids.length > 1 || s.rings.topology !== undefined
    : s.rings.standing === 'new' && s.rings.topology !== undefined);

/** Sends the next heartbeats if they are due. */
export function maybeSendHeartbeats(s: QuorumState, now: number, out: Outputs): void {
  if (now < s.heartbeatAt || !sendsHeartbeats(s)) return;

  const { requestTimeoutMs } = s.settings;
  // The first probes follow each other quickly, because the transport may still be connecting.
  s.heartbeatIntervalMs = Math.min(2 * s.heartbeatIntervalMs, requestTimeoutMs);
  s.heartbeatAt = now + (s.rings.topology === undefined ? s.heartbeatIntervalMs : requestTimeoutMs);

  const peers = peersOf(s);
  for (const id of peers) {
    if (!s.unansweredSince.has(id)) {
      s.unansweredSince.set(id, now);
    } else if (unansweredMs(s, id, now) >= requestTimeoutMs) {
      s.suspected.add(id);
      s.down.add(id);
      // An old request for admission must not count toward forcing an epoch: that disk may have been admitted elsewhere.
      if (s.control.reports.get(id)?.candidate) s.control.reports.delete(id);
    }
  }

  if (s.rings.topology === undefined) {
    sendRings(s, peers, out, true);
  } else {
    sendProgress(s, peers, out, true);
  }
}

/** Notes that a peer is up. */
export function onPeerAlive({ suspected, unansweredSince, down }: QuorumState, id: NodeId): void {
  suspected.delete(id);
  if (unansweredSince.delete(id)) down.delete(id);
}

/** Returns the age of the oldest heartbeat that the peer has not answered, or 0. */
export const unansweredMs = ({ unansweredSince }: QuorumState, id: NodeId, now: number): number =>
  now - (unansweredSince.get(id) ?? now);
