import { wrongType } from '@dsys/codec';
import type { SignedPayload } from '../authentication/signing.ts';
import { PublicKey } from './keys.ts';

/**
 * Verifies a replica's signature. Pass it as `verify` to `findEquivocations` and `verifyEquivocation`. Always returns
 * false for a client's signature, because the payload does not include the client's key.
 *
 * @example
 * ```ts
 * import { type Cluster, type EquivocationProof, verifyEquivocation } from '@dsys/pbft';
 * import { verifyClaim } from '@dsys/pbft/keys';
 *
 * declare const cluster: Cluster;
 * declare const proof: EquivocationProof;
 * console.log(verifyEquivocation(cluster, proof, verifyClaim));
 * ```
 */
export function verifyClaim(claim: SignedPayload): boolean {
  if (claim?.signer === undefined) throw wrongType('claim', 'a claim', claim);
  const { signer, text, signature } = claim;
  return signer.type === 'replica' && PublicKey.from(signer.publicKey).verify(text, signature);
}
