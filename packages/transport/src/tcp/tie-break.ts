/**
 * Decides which of two connections with a peer stays. Both sides must decide alike, or each would close the connection
 * that the other keeps, for ever.
 *
 *  1. A higher (incarnation, boot) wins: it is the node's later life, and the earlier one no longer counts.
 *  2. If a careless user opened one boot twice, the newer completed hello wins.
 *  3. Among connections of one transport, the one on which it said its latest hello or welcome wins, since by then it
 *     had given the other up. Each hello and welcome carries a serial, so that their order is known even if the network
 *     delayed one.
 *  4. If both nodes dial at once, the dial of the lower id wins. The lower id refuses the other's hello while its own
 *     is under way; the higher id accepts the lower id's hello and gives its own dial up.
 *
 *        n1 ──hello 1──►  ╲ ╱  ◄──hello 1── n2       n2 answers n1's dial (serial 2) and hangs up on its own;
 *                          ╳                         n1 refuses that one, or if it comes late sees 1 < 2: the
 *        n1 ◄──welcome 2─ ╱ ╲  ──refusal──► n2       connection that n1 dialled stays.
 */
import type { NodeId } from '../transport.js';

/** The other side's statement about itself. */
export interface Claim {
  readonly incarnation: number;
  readonly boot: number;
  readonly session: number;
  readonly serial: number;
}

/** A claim on one connection. */
export interface ClaimOnConnection {
  readonly claim: Claim;
  readonly dialledBy: NodeId;
}

/** The identity of a node's disk, and the count of the node's starts. */
export type Life = Pick<Claim, 'incarnation' | 'boot'>;

/** Below zero when `a` is the earlier life. */
export function compareLives(a: Life, b: Life): number {
  return a.incarnation !== b.incarnation ? a.incarnation - b.incarnation : a.boot - b.boot;
}

/** The facts when a connection comes up. */
export interface Dispute {
  readonly self: NodeId;
  readonly peer: NodeId;
  /** The latest life of the peer that this node has met. */
  readonly latest: Life | null;
  readonly current: ClaimOnConnection | null;
  readonly candidate: ClaimOnConnection;
  /** Whether a hello from this node to the peer is under way, unanswered. */
  readonly isIntroducing: boolean;
}

/** Returns `take`, or the reason for refusing the candidate. */
export function settleClaim(dispute: Dispute): 'take' | 'stale' | 'duplicate' {
  const { self, peer, latest, current, candidate, isIntroducing } = dispute;
  if (latest !== null && compareLives(candidate.claim, latest) < 0) return 'stale';
  if (current === null) {
    const isSimultaneous = isIntroducing && candidate.dialledBy === peer;
    return isSimultaneous && self < peer ? 'duplicate' : 'take';
  }
  const lives = compareLives(candidate.claim, current.claim);
  if (lives !== 0) return lives > 0 ? 'take' : 'stale';
  if (candidate.claim.session !== current.claim.session) return 'take';
  return candidate.claim.serial > current.claim.serial ? 'take' : 'duplicate';
}
