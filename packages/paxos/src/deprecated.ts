/** Deprecated names of the main entry point. */

import type { CasTypes } from './cas/types.js';
import { NonIntersectingQuorums } from './disjoint-quorums.js';
import { QuorumConfigMismatch } from './errors.js';
import type { ConfigurationEpoch, MemberInput, MembersInput } from './multi/membership/configuration.js';
import type { InitialMember } from './multi/membership/group.js';
import type { LogMessageBody } from './multi/message.js';
import { AcceptorStateLost } from './multi/storage/recover.js';
import type { MultiPaxosTypes } from './multi/types.js';
import type { ExplicitQuorums, ThresholdQuorums } from './quorums.js';
import type { PaxosTypes } from './single/types.js';

/** @deprecated Use {@link PaxosTypes}. */
export type PaxosWords = PaxosTypes;
/** @deprecated Use {@link MultiPaxosTypes}. */
export type MultiPaxosWords = MultiPaxosTypes;
/** @deprecated Use {@link CasTypes}. */
export type CasWords = CasTypes;
/** @deprecated Use {@link LogMessageBody}. */
export type Said = LogMessageBody;

/** @deprecated Use {@link NonIntersectingQuorums}. */
export const QuorumsMissEachOther: typeof NonIntersectingQuorums = NonIntersectingQuorums;
/** @deprecated Use {@link NonIntersectingQuorums}. */
export type QuorumsMissEachOther = NonIntersectingQuorums;

/** @deprecated Use {@link QuorumConfigMismatch}. */
export const OtherQuorums: typeof QuorumConfigMismatch = QuorumConfigMismatch;
/** @deprecated Use {@link QuorumConfigMismatch}. */
export type OtherQuorums = QuorumConfigMismatch;

/** @deprecated Use {@link AcceptorStateLost}. */
export const LostVotes: typeof AcceptorStateLost = AcceptorStateLost;
/** @deprecated Use {@link AcceptorStateLost}. */
export type LostVotes = AcceptorStateLost;

/** @deprecated Use {@link ConfigurationEpoch}. */
export type Era = ConfigurationEpoch;

/** @deprecated Use {@link MemberInput}. */
export type GivenMember = MemberInput;

/** @deprecated Use {@link MembersInput}. */
export type GivenMembers = MembersInput;

/** @deprecated Use {@link InitialMember}. */
export type FirstMember = InitialMember;

/** @deprecated Use {@link ThresholdQuorums}. */
export type Counted = ThresholdQuorums;

/** @deprecated Use {@link ExplicitQuorums}. */
export type Listed = ExplicitQuorums;
