/** Deprecated names of the main entry point. */
import { type EquivocationProof, findEquivocations, verifyEquivocation } from './authentication/evidence.js';
import { type SignedPayload, signaturesIn } from './authentication/signing.js';
import type { PbftTypes } from './types.js';

/** @deprecated Use {@link PbftTypes}. */
export type PbftWords = PbftTypes;
/** @deprecated Use {@link EquivocationProof}. */
export type Accusation = EquivocationProof;
/** @deprecated Use {@link findEquivocations}. */
export const evidence: typeof findEquivocations = findEquivocations;
/** @deprecated Use {@link verifyEquivocation}. */
export const convicts: typeof verifyEquivocation = verifyEquivocation;
/** @deprecated Use {@link SignedPayload}. */
export type Claim = SignedPayload;
/** @deprecated Use {@link signaturesIn}. */
export const claimsIn: typeof signaturesIn = signaturesIn;
/**
 * @deprecated Each pending request has its own backoff.
 * @internal
 */
export interface Told {
  readonly oldest: string;
  readonly forMs: number;
  readonly until: number;
}
