import type { NodeId } from '@dsys/transport';

/**
 * Signs and verifies the frames of a protocol that needs it: `seal` comes behind the encoder, `open` before the
 * decoder. A frame that `open` refuses is never decoded, and no core ever sees it.
 */
export interface FrameAuthenticator {
  /**
   * Returns the bytes to decode, or null for a frame that is not what it claims. While a promise is open, later frames
   * of this peer wait.
   */
  open(from: NodeId, frame: Uint8Array): Uint8Array | null | Promise<Uint8Array | null>;
  /** Returns the bytes for the wire. Called for each receiver with the same shared bytes: don't write to them. */
  seal(to: NodeId, bytes: Uint8Array): Uint8Array;
}
