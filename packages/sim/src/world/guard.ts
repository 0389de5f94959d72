import type { NodeId } from '@dsys/transport';

/**
 * A frame authenticator for protocols that sign messages, like the driver's `guard` option. `seal` runs after encoding
 * and `open` before decoding. Both must be synchronous and pure, because a {@link World} can be forked.
 */
export interface WorldGuard {
  /** Returns the payload, or null if authentication fails. May throw a `DecodeError` for a malformed frame. */
  open(from: NodeId, frame: Uint8Array): Uint8Array | null;
  /**
   * Returns the authenticated frame for this receiver. `bytes` is shared between receivers and must not be modified.
   */
  seal(to: NodeId, bytes: Uint8Array): Uint8Array;
}
