/**
 * Why a pipe was refused or ended. A reason goes to the other side as one byte, its place in this list. So places never
 * change, and new reasons join at the end. Reasons that `/tcp` has too mean the same there.
 */
export const PIPE_REASONS = [
  /** The transport was closed, on either side. */
  'closed',
  /** The first message is no hello of this carrier. */
  'not-dsys',
  /** The hello is in another version. */
  'other-carrier-version',
  'malformed-hello',
  /** No hello within `handshakeTimeoutMs`. */
  'hello-timeout',
  'other-cluster',
  /** Another node answered than was dialled. */
  'wrong-node',
  /** The node is not among the peers. */
  'unknown-node',
  /** The node claims the id of the node that it speaks to. */
  'own-id',
  /** `authorize` said no. */
  'token',
  /** Another connection of the same node won, since both sides dialled at once. */
  'duplicate',
  /** A newer connection of the same node took its place. */
  'superseded',
  /** `setPeers` left the node out. */
  'removed',
  /** Too many connections have not said their hello. */
  'too-many',
  /** A frame above `maxFrameBytes`. */
  'oversized-frame',
  /** A message could not be read. */
  'malformed-frame',
  /** The other side was silent for `idleTimeoutMs`. */
  'silent',
  /** The pipe broke, or the other side closed it without a goodbye. */
  'broken',
  /** Another process says that it is the same node. That process came later, and stays. */
  'claimed-twice',
] as const;

/** Why a pipe was refused or ended. */
export type PipeReason = (typeof PIPE_REASONS)[number];
