import type { Ref } from '@dsys/core';
import type { NodeId } from '@dsys/transport';
import type { CasMembers, CasTarget } from './members.ts';
import type { CasMessage } from './message.ts';
import type { CasCoreOptions } from './options.ts';
import type { CasRecord } from './record.ts';

/** Results of a CASPaxos request, in addition to `unknown`, which every protocol can return. */
export type CasAnswer =
  /**
   * The request was decided. `value` is the new value, or the unchanged one if the change function returned `false`.
   */
  | { readonly outcome: 'decided'; readonly isApplied: boolean; readonly value: Uint8Array | null }
  /** The change function failed or does not exist. The register is unchanged. */
  | { readonly outcome: 'faulty'; readonly fault: string }
  /** No quorum responded in time, or this node is not a member. The change was not applied and never will be. */
  | { readonly outcome: 'unavailable' }
  /** Too many requests are pending. */
  | { readonly outcome: 'busy' }
  /** A new key would exceed `maxKeys` or `maxTombstones`. */
  | { readonly outcome: 'too-many-keys' };

/**
 * Result of a membership change. Unless the outcome is `changed` or `unknown`, the request did not change the
 * membership.
 */
export type CasChangeAnswer =
  /** A majority of the new members has all keys and decides without the removed nodes, which can be stopped. */
  | { readonly outcome: 'changed'; readonly configuration: CasMembers }
  /** These nodes did not respond in time, or their storage is full or corrupted. Repair them, then retry. */
  | { readonly outcome: 'not-caught-up'; readonly members: readonly NodeId[] }
  | {
      readonly outcome: 'refused';
      readonly reason: 'bad-member' | 'former-incarnation' | 'change-under-way' | 'not-a-member';
      readonly message: string;
    };

/** Input that requests a membership change. A voter is removed only after the remaining voters have stored a new vote. */
export interface CasInput {
  readonly type: 'changeMembers';
  readonly ref: Ref;
  readonly target: CasTarget;
}

/** Events of CASPaxos. */
export type CasEvent =
  /** This node has adopted a new configuration. */
  | { readonly type: 'configuration'; readonly configuration: CasMembers }
  /**
   * The node does not vote. Corrupted storage never votes again. Replacement storage votes once a membership change
   * lists its incarnation.
   */
  | { readonly type: 'abstains'; readonly reason: 'damaged' | 'replaced' };

/** The protocol types of CASPaxos. */
export type CasTypes = {
  options: CasCoreOptions;
  message: CasMessage;
  writes: readonly CasRecord[];
  answer: CasAnswer | CasChangeAnswer;
  event: CasEvent;
  input: CasInput;
};
