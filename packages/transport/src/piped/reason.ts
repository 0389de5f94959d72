/**
 * Reasons why a WebSocket, MessagePort or NATS connection was rejected or closed. A reason is sent as its index in this
 * list, so the list is append-only. Reasons shared with the TCP transport have the same meaning.
 */
export const PIPE_REASONS = [
  /** The transport was closed, on either side, or the NATS broker denied its subscription. */
  'closed',
  /** The first message is not a hello of this protocol. */
  'not-dsys',
  /** The hello has an unsupported format version. */
  'other-carrier-version',
  'malformed-hello',
  /** The handshake did not complete within `handshakeTimeoutMs`. */
  'hello-timeout',
  'other-cluster',
  /** The connection reached a different node than expected. */
  'wrong-node',
  /** The node is not a configured peer. */
  'unknown-node',
  /** Both ends of the connection have the same node ID. */
  'own-id',
  /** `authorize` rejected the node. */
  'token',
  /** Both sides dialed simultaneously, and the other connection was kept. */
  'duplicate',
  /** A newer connection to the same node replaced this one. */
  'superseded',
  /** `setPeers` removed the node. */
  'removed',
  /** Too many handshakes are pending. */
  'too-many',
  /** A frame exceeded `maxFrameBytes`. */
  'oversized-frame',
  /** A message could not be decoded. */
  'malformed-frame',
  /** The other side was silent for `idleTimeoutMs`. */
  'silent',
  /** The underlying connection failed, or was closed without a goodbye. */
  'broken',
  /** A newer process with the same node ID is connected. */
  'claimed-twice',
] as const;

/** One of {@link PIPE_REASONS}. */
export type PipeReason = (typeof PIPE_REASONS)[number];
