import { wrongType } from '@dsys/codec';
import type { SignedPayload } from '../signing.js';
import { PublicKey } from './keys.js';

/** Whether a replica has signed what it is said to have signed: `verifyEquivocation(cluster, accusation, verifyClaim)`. */
export function verifyClaim(claim: SignedPayload): boolean {
  if (claim?.signer === undefined) throw wrongType('claim', 'a claim', claim);
  const { signer, text, signature } = claim;
  return signer.type === 'replica' && PublicKey.from(signer.publicKey).verify(text, signature);
}
