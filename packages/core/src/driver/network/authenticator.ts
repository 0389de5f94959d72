import type { NodeId } from '@dsys/transport';

/**
 * Signs and verifies frames. `seal` runs after the encoder, and `open` runs before the decoder. A frame that `open`
 * rejects is never decoded and never reaches the core.
 */
export interface FrameAuthenticator {
  /**
   * Verifies a frame. Returns the bytes to decode, or null if verification fails. While a returned promise is pending,
   * later frames from the same peer wait.
   */
  open(from: NodeId, frame: Uint8Array): Uint8Array | null | Promise<Uint8Array | null>;
  /** Returns the bytes to send. It is called once per receiver with the same `bytes`, so it must not modify them. */
  seal(to: NodeId, bytes: Uint8Array): Uint8Array;
}
