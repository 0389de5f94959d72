/**
 * Why a connection was refused or ended. A reason goes to the other side as one byte, its place in this list, so that
 * both sides report the same. So places never change, and new reasons join at the end.
 */
export const REASONS = [
  /** The transport was closed, on either side. */
  'closed',
  /** The first bytes are no greeting of this carrier: another program dialled, or only one side uses TLS. */
  'not-dsys',
  /** The other side writes its hello in another version. */
  'other-carrier-version',
  'malformed-hello',
  /** No whole hello within `handshakeTimeoutMs`. */
  'hello-timeout',
  'other-cluster',
  /** The ranges of `protocol` have nothing in common. */
  'no-common-protocol',
  /** Another node answered than was dialled. */
  'wrong-node',
  /** The node is not among the peers. */
  'unknown-node',
  /** The node claims the id of the node that it speaks to. */
  'own-id',
  /** The certificate doesn't have the id that the node claims. */
  'certificate-name',
  /** The certificate is not signed by a trusted authority, has expired, or is missing. */
  'certificate',
  /** The incarnation or boot is below one that was seen already. */
  'stale',
  /** Another connection of the same node won. This is no fault: both sides dialled at once. */
  'duplicate',
  /** A newer connection of the same node took its place. */
  'superseded',
  /** `setPeers` left the node out. */
  'removed',
  /** Too many connections are open, or have not said their hello. */
  'too-many',
  'too-many-from-address',
  /** A frame above `maxFrameBytes`. */
  'oversized-frame',
  /** The other side sent an unknown signal. */
  'malformed-frame',
  /** A frame that had begun was not whole within `frameTimeoutMs`. */
  'slow-frame',
  /** The other side was silent for `idleTimeoutMs`: its process, its machine or the network is down. */
  'silent',
  /** The connection broke, or could not be made. The detail has the system's message. */
  'broken',
  /** No connection within `connectTimeoutMs`. */
  'connect-timeout',
  /** Another process says that it is the same node. That process came later, and stays. */
  'claimed-twice',
] as const;

/** One of `REASONS`. The `rejected` and `down` events of this carrier have it. */
export type Reason = (typeof REASONS)[number];

/** Returns the byte of a reason. */
export function codeOf(reason: Reason): number {
  return REASONS.indexOf(reason);
}

/** Returns the reason of a byte, and `broken` for an unknown one. */
export function reasonOf(code: number): Reason {
  return REASONS[code] ?? 'broken';
}
