import type { Ref } from '@dsys/core';
import type { NodeId } from '@dsys/transport';
import type { Ballot } from '../ballot.js';
import type { GivenMembers, LogMembers } from './members.js';
import type { LogMessage } from './message.js';
import type { MultiPaxosOptions } from './options.js';
import type { LogRecord } from './record.js';

/** The members that a caller wants. */
export type LogTarget = Required<Pick<GivenMembers, 'voters' | 'learners'>> & Pick<GivenMembers, 'quorums'>;

/** Answers of the log, beside *applied* and *unknown*, which every protocol has. */
export type MultiPaxosAnswer =
  /** Nothing was proposed: ask the leader. */
  | { readonly outcome: 'not-leader'; readonly hint: NodeId | null }
  /** Nothing was proposed: too much waits to be chosen, or the disk is full. Ask again later. */
  | { readonly outcome: 'busy' }
  /** Nothing was proposed: the command is larger than the option `commandBytes`. */
  | { readonly outcome: 'too-large'; readonly commandBytes: number }
  /** Another value was chosen for its slot: the command was not applied and never will be. */
  | { readonly outcome: 'superseded' }
  /** Read now: the state machine has everything that was chosen when the read was asked for. */
  | { readonly outcome: 'readable'; readonly index: number }
  /**
   * The members are those of the target, since slot `index` says so. They decide by themselves: nodes that are no members any more can be
   * stopped.
   */
  | { readonly outcome: 'changed'; readonly index: number; readonly configuration: LogMembers }
  /** These members took too little for too long. They are no members: look whether they run, and ask again. */
  | { readonly outcome: 'not-caught-up'; readonly members: readonly NodeId[] }
  /** The change was given up before anything of it was proposed. */
  | { readonly outcome: 'cancelled' }
  /** Nothing was proposed: leadership is being handed to this node. Ask it in a moment. */
  | { readonly outcome: 'transferring'; readonly to: NodeId }
  | { readonly outcome: 'transferred'; readonly to: NodeId }
  /** That node did not come to lead in time; `leader` does, or nobody that is known here. */
  | { readonly outcome: 'not-transferred'; readonly leader: NodeId | null }
  | Refused;

/** A change of members or of the leader that can't be, and why, for programs and for people. */
export interface Refused {
  readonly outcome: 'refused';
  readonly reason:
    | 'bad-member'
    | 'no-address'
    | 'no-quorums'
    | 'former-incarnation'
    | 'change-under-way'
    | 'no-change'
    | 'leads-already'
    | 'unknown-member'
    | 'not-a-voter';
  readonly message: string;
}

/** A `candidate` asks for promises, a `leader` has them from a quorum. */
export type LogRole = 'follower' | 'candidate' | 'leader';

/** Events for users. */
export type MultiPaxosEvent =
  | {
      readonly type: 'role';
      readonly role: LogRole;
      /** The ballot in which this node takes part, or that it asks for. Null before the first. */
      readonly ballot: Ballot | null;
      readonly leader: NodeId | null;
      /** Why, in a few words: `election timeout`, `heard a leader`, `higher ballot`, `no quorum`, `disk hangs`, `disk full`, `handed over`. */
      readonly reason: string;
    }
  /** `failed`: a new snapshot could not be written. The node tries again later. */
  | { readonly type: 'snapshot'; readonly what: 'taken' | 'failed' | 'installed' | 'sent'; readonly index: number }
  /**
   * The disk has lost records that were durable. Slots up to `index` are left. The node follows, and votes again once it has caught up and
   * the leader has named it anew.
   */
  | { readonly type: 'damage'; readonly index: number }
  /** `asked`: the node has everything, and is told to stand. */
  | { readonly type: 'transfer'; readonly what: 'begun' | 'asked' | 'failed'; readonly to: NodeId }
  /** `chosen`: these members will decide from slot `from` on, as slot `index` says. `inForce`: they decide now. */
  | {
      readonly type: 'configuration';
      readonly what: 'chosen' | 'inForce';
      readonly index: number;
      readonly from: number;
      readonly configuration: LogMembers;
    };

/** Inputs of the log, beside those of every core. */
export type MultiPaxosInput =
  /** When may I read? `readable` answers, on each node; `not-leader` where no leader is known; `unknown` when the question got lost. */
  | { readonly type: 'read'; readonly ref: Ref }
  /**
   * Changes the members to this target. `changed` answers when the new members decide by themselves; `unknown` when this node leads no
   * more: then ask the next leader for the same, which does no harm.
   */
  | { readonly type: 'changeMembers'; readonly ref: Ref; readonly target: LogTarget }
  /** Gives up a change that is not proposed yet. */
  | { readonly type: 'cancelChange'; readonly ref: Ref }
  /** Hands leadership to this voter. `transferred` answers when it leads; until then proposals are answered `transferring`. */
  | { readonly type: 'transfer'; readonly ref: Ref; readonly to: NodeId }
  /** The node's clock has stood still for a time that nobody knows: a leader has no lease until a new round is answered. */
  | { readonly type: 'endLease' }
  /** Take a snapshot now, if anything was applied since the last. */
  | { readonly type: 'takeSnapshot' };

/** The words of this protocol. */
export type MultiPaxosTypes = {
  options: MultiPaxosOptions;
  message: LogMessage;
  writes: readonly LogRecord[];
  answer: MultiPaxosAnswer;
  event: MultiPaxosEvent;
  input: MultiPaxosInput;
};
