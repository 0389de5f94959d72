/** An Ed25519 implementation. A key is prepared once and then used many times. */
export interface Ed25519 {
  signer(seed: Uint8Array): (message: Uint8Array) => Uint8Array;
  /** `publicKey` has passed `checkPoint`. */
  verifier(publicKey: Uint8Array): (message: Uint8Array, signature: Uint8Array) => boolean;
}
