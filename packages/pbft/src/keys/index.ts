/**
 * Ed25519 keys for replicas and clients. All runtimes accept exactly the same signatures. This entry point also
 * signs and verifies configuration changes.
 *
 * @module
 */
export { approveChange } from './approvals.ts';
export { verifyClaim } from './claim.ts';
export { InvalidHistory, verifyHistory } from './history.ts';
export { BadKey } from './key-file.ts';
export { PublicKey, SigningKey } from './keys.ts';
export { SIGNATURE_BYTES } from './signature.ts';
