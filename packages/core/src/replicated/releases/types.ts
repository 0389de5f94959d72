/** The public types of releases. */
import type { NodeId } from '@dsys/transport';

/**
 * A command version or query whose arguments or result differ from those of earlier code. A call runs only a function with
 * the caller's signature, and is otherwise rejected with `NotApplied`.
 */
export interface WithSignature<F> {
  /** The number of this form of the arguments and result. A plain function has signature 1. */
  readonly signature: number;
  /** The function for callers that have this signature. */
  readonly run: F;
  /**
   * Functions for callers that still have older code, by signature. Delete one when its callers are gone.
   *
   * @defaultValue none
   */
  readonly olderSignatures?: Readonly<Record<number, F>>;
}

/** The versions that a cluster runs. They never fall. */
export interface Release {
  /** The `stateVersion` of the definition. */
  readonly stateVersion: number;
  /** The version of each command within that definition, counted from 1. A deleted command keeps its last version. */
  readonly commands: Readonly<Record<string, number>>;
  /** The names of the registered types, if there are any. */
  readonly types?: readonly string[];
}

/** The progress of a deployment. */
export interface ReleaseStatus {
  /** The versions that commands run now. */
  readonly active: Release;
  /** Newer versions that every member has but that are not active yet, or `null`. */
  readonly pending: Release | null;
  /** `'manual'` if any member has that setting. */
  readonly activation: 'automatic' | 'manual';
  /** The members that hold back new code, sorted by ID. */
  readonly waitingFor: readonly { readonly id: NodeId; readonly reason: string }[];
}
