/**
 * Reasons why a TCP connection was rejected or closed. A reason is sent to the peer as its index in this list, so that
 * both sides report the same one. The list is append-only.
 *
 * These reasons usually indicate a mistake in the set-up:
 *
 * - `certificate`: The certificate is missing, expired, revoked or not signed by a CA in `ca`.
 * - `certificate-name`: The certificate is valid, but names a different node than the handshake does.
 * - `wrong-node`: A different node is listening at that address. Check `peers`.
 * - `not-dsys`: One side uses no TLS, an older TLS version or another protocol.
 * - `hello-timeout`: The handshake took longer than `handshakeTimeoutMs`.
 */
export const REASONS = [
  /** The transport was closed, on either side. */
  'closed',
  /** The first bytes are not a handshake of this protocol: another program connected, or only one side uses TLS. */
  'not-dsys',
  /** The handshake has an unsupported format version. */
  'other-carrier-version',
  'malformed-hello',
  /** The handshake did not complete within `handshakeTimeoutMs`. */
  'hello-timeout',
  'other-cluster',
  /** The `protocol` ranges do not overlap. */
  'no-common-protocol',
  /** The connection reached a different node than expected. */
  'wrong-node',
  /** The node is not a configured peer. */
  'unknown-node',
  /** Both ends of the connection have the same node ID. */
  'own-id',
  /** The certificate does not match the node's ID. */
  'certificate-name',
  /** The certificate is not signed by a trusted authority, has expired, or is missing. */
  'certificate',
  /** A higher incarnation or boot count has already been seen for this node. */
  'stale',
  /** Both sides dialed simultaneously, and the other connection was kept. This is normal. */
  'duplicate',
  /** A newer connection to the same node replaced this one. */
  'superseded',
  /** `setPeers` removed the node. */
  'removed',
  /** Too many connections are open, or too many handshakes are pending. */
  'too-many',
  'too-many-from-address',
  /** A frame exceeded `maxFrameBytes`. */
  'oversized-frame',
  /** The other side sent an unknown signal. */
  'malformed-frame',
  /** A frame was not fully received within `frameTimeoutMs`. */
  'slow-frame',
  /** The other side was silent for `idleTimeoutMs`: its process, its machine or the network is down. */
  'silent',
  /** The connection broke, or could not be made. The detail has the system's message. */
  'broken',
  /** No connection within `connectTimeoutMs`. */
  'connect-timeout',
  /** A newer process with the same node ID is connected. */
  'claimed-twice',
] as const;

/** One of {@link REASONS}, as reported in `rejected` and `down` events. */
export type Reason = (typeof REASONS)[number];

/** Returns the wire code of a reason. */
export function codeOf(reason: Reason): number {
  return REASONS.indexOf(reason);
}

/** Returns the reason for a wire code, or `broken` if the code is unknown. */
export function reasonOf(code: number): Reason {
  return REASONS[code] ?? 'broken';
}
