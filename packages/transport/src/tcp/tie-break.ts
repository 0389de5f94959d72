/**
 * Chooses between two connections to the same peer. Both sides must choose the same one, or each would keep closing the
 * connection that the other keeps.
 *
 * 1. The higher (incarnation, boot) wins, because it belongs to the newer process.
 * 2. If two transports were opened with the same boot count, the handshake that completed last wins.
 * 3. Within one transport, the connection with its latest hello or welcome wins, because the transport had abandoned
 * the other connection by then. Serial numbers establish this order even if the network delays a message.
 * 4. On a simultaneous open, the dial of the lower ID wins. The lower ID rejects the other's hello while its own is
 * pending. The higher ID accepts the lower ID's hello and cancels its own dial.
 *
 *     n1 ──hello 1──►  ╲ ╱  ◄──hello 1── n2       n2 accepts n1's dial (serial 2) and cancels its own.
 *                       ╳                         n1 rejects n2's dial, even if it arrives late (1 < 2),
 *     n1 ◄──welcome 2─ ╱ ╲  ──refusal──► n2       so the connection that n1 dialed is kept.
 */
import type { NodeId } from '../transport.ts';

/** The identity that the peer presented in the handshake. */
export interface PeerIdentity {
  readonly incarnation: number;
  readonly boot: number;
  readonly session: number;
  readonly serial: number;
}

/** The peer's identity as presented on one connection. */
export interface ConnectionIdentity {
  readonly identity: PeerIdentity;
  readonly dialledBy: NodeId;
}

/** Identifies one run of a node: its storage generation and boot count. */
export type ProcessRun = Pick<PeerIdentity, 'incarnation' | 'boot'>;

/** Returns a negative number if `a` is the older run. */
export function compareRuns(a: ProcessRun, b: ProcessRun): number {
  return a.incarnation !== b.incarnation ? a.incarnation - b.incarnation : a.boot - b.boot;
}

/** Inputs to the tie-break for a new connection. */
export interface TieBreak {
  readonly self: NodeId;
  readonly peer: NodeId;
  /** The newest run of the peer that this node has seen. */
  readonly latest: ProcessRun | null;
  readonly current: ConnectionIdentity | null;
  readonly candidate: ConnectionIdentity;
  /** Whether this node's hello to the peer is awaiting a response. */
  readonly isAwaitingWelcome: boolean;
}

/** Returns `take`, or the reason for refusing the candidate. */
export function breakTie(tieBreak: TieBreak): 'take' | 'stale' | 'duplicate' {
  const { self, peer, latest, current, candidate, isAwaitingWelcome } = tieBreak;
  if (latest !== null && compareRuns(candidate.identity, latest) < 0) return 'stale';
  if (current === null) {
    const isSimultaneous = isAwaitingWelcome && candidate.dialledBy === peer;
    return isSimultaneous && self < peer ? 'duplicate' : 'take';
  }
  const order = compareRuns(candidate.identity, current.identity);
  if (order !== 0) return order > 0 ? 'take' : 'stale';
  if (candidate.identity.session !== current.identity.session) return 'take';
  return candidate.identity.serial > current.identity.serial ? 'take' : 'duplicate';
}
