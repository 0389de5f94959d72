/** The state for keys and proofs of equivocation. */
import type { NewView } from '../message.ts';

/**
 * The fields that `authentication/` adds to the state.
 *
 * @internal
 */
export interface AuthenticationFields {
  /** The public keys whose private keys the authenticator holds, or null if it signs for this ID in every epoch. */
  readonly publicKeys: readonly string[] | null;
  /** Replicas whose equivocation has been reported. */
  equivocators: readonly number[];
  /** The NEW-VIEWs of earlier views, oldest first, kept as evidence. */
  pastNewViews: readonly NewView[];
}
