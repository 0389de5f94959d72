/**
 * Ed25519 keys for replicas and clients. All runtimes accept exactly the same signatures.
 *
 * @module
 */
export { verifyClaim } from './claim.js';
export { BadKey, PublicKey, SIGNATURE_BYTES, SigningKey } from './keys.js';
