import type { Ref } from '@dsys/core';
import type { NodeId } from '@dsys/transport';
import type { CasMembers, CasTarget } from './members.js';
import type { CasMessage } from './message.js';
import type { CasOptions } from './options.js';
import type { CasRecord } from './record.js';

/** Beside *unknown*, which every protocol has. */
export type CasAnswer =
  /** The change was decided. `value` is that of the register with it, or without it where the function has refused. */
  | { readonly outcome: 'decided'; readonly isApplied: boolean; readonly value: Uint8Array | null }
  /** The change function has a fault, or there is none of this name. The register stays as it was. */
  | { readonly outcome: 'faulty'; readonly fault: string }
  /** No quorum has answered in time, or this node is no member. The change was not made, and never will be. */
  | { readonly outcome: 'unavailable' }
  /** Too many requests wait. */
  | { readonly outcome: 'busy' }
  /** The register would be one more than the option `keys` allows. */
  | { readonly outcome: 'too-many-keys' };

/** The outcome of a change of members. After all but `changed` and `unknown` the members are what they were. */
export type CasChangeAnswer =
  /** A majority of the target has the keys, and decides by itself: nodes that are no members any more can be stopped. */
  | { readonly outcome: 'changed'; readonly configuration: CasMembers }
  /** These nodes have not answered in time, or their disks are damaged. Look whether they run, and ask again. */
  | { readonly outcome: 'not-caught-up'; readonly members: readonly NodeId[] }
  | {
      readonly outcome: 'refused';
      readonly reason: 'bad-member' | 'former-incarnation' | 'change-under-way' | 'not-a-member';
      readonly message: string;
    };

/** Changes the members to this target. */
export interface CasInput {
  readonly type: 'changeMembers';
  readonly ref: Ref;
  readonly target: CasTarget;
}

/** Something that users may want to know of. */
export type CasEvent =
  /** Other members decide from now on, as far as this node knows. */
  | { readonly type: 'configuration'; readonly configuration: CasMembers }
  /** This disk has lost records, and never votes again; or it took the place of another, and has no vote until the members name it. */
  | { readonly type: 'abstains'; readonly reason: 'damaged' | 'replaced' };

/** The words of this protocol. */
export type CasTypes = {
  options: CasOptions;
  message: CasMessage;
  writes: readonly CasRecord[];
  answer: CasAnswer | CasChangeAnswer;
  event: CasEvent;
  input: CasInput;
};
