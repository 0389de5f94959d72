import type { Ref } from '@dsys/core';
import type { NodeId } from '@dsys/transport';
import type { Configuration } from './configuration.js';
import type { Target } from './membership-plan.js';
import type { RaftMessage } from './message.js';
import type { RaftOptions } from './options.js';
import type { RaftRecord } from './record.js';

/** The request can't be carried out. Nothing was done. */
export interface Refused {
  readonly outcome: 'refused';
  readonly reason: /** An id, incarnation, address or list that can't be one, or a member twice. */
    | 'bad-member'
    | 'no-voters'
    | 'voting-learner'
    | 'no-address'
    /** A disk of that id with a higher incarnation takes part. */
    | 'former-incarnation'
    /** The leader itself would get another disk. */
    | 'own-disk'
    /** A new voter runs software that doesn't speak the cluster's version. */
    | 'older-version'
    | 'change-under-way'
    | 'no-change'
    | 'unknown-member'
    | 'not-a-voter'
    | 'leads-already';
  /** The fault, and its remedy. */
  readonly message: string;
}

/** Raft's answers, beside *applied* and *unknown*, which every protocol has. */
export type RaftAnswer =
  /** Nothing was appended here: ask the leader. */
  | { readonly outcome: 'not-leader'; readonly hint: NodeId | null }
  /** Nothing was appended: too much waits to be committed, or the disk is full. Ask again later. */
  | { readonly outcome: 'busy' }
  /** Nothing was appended: the command is larger than the option `commandBytes`, or than some member can take. */
  | { readonly outcome: 'too-large'; readonly commandBytes: number }
  /** Another leader's entry was committed at its index: the command was not applied and never will be. */
  | { readonly outcome: 'superseded' }
  /** Nothing was appended: leadership goes to another node. Ask that one in a moment. */
  | { readonly outcome: 'transferring'; readonly to: NodeId }
  /** The target is in force, and committed. */
  | { readonly outcome: 'changed'; readonly index: number; readonly configuration: Configuration }
  /**
   * These members take entries more slowly than new ones come, or take none. They stay learners: ask for the same
   * again, or for a target without them.
   */
  | { readonly outcome: 'not-caught-up'; readonly members: readonly NodeId[] }
  /** The change goes no further. A learner that was to be promoted stays one. */
  | { readonly outcome: 'cancelled' }
  | { readonly outcome: 'transferred'; readonly to: NodeId }
  /**
   * The target doesn't lead. `leader` is the one from before if the target was too late, another node, or null where
   * none is known.
   */
  | { readonly outcome: 'not-transferred'; readonly leader: NodeId | null }
  | Refused
  /** Read now: the state machine has everything that was committed when the read was asked for. */
  | { readonly outcome: 'readable'; readonly index: number };

/** Events for users. */
export type RaftEvent =
  | {
      readonly type: 'role';
      readonly role: Role;
      readonly term: number;
      readonly leader: NodeId | null;
      /** Why, in a few words: `election timeout`, `heard a leader`, `higher term`, `no quorum`, `disk hangs`. */
      readonly reason: string;
    }
  /** `failed`: a new snapshot could not be written. The node tries again later. */
  | { readonly type: 'snapshot'; readonly what: 'taken' | 'failed' | 'installed' | 'sent'; readonly index: number }
  /**
   * `appended`: this configuration is in force from now on. `fallen`: a later one fell with the log's tail, and this
   * one is in force again.
   */
  | {
      readonly type: 'configuration';
      readonly what: 'appended' | 'committed' | 'fallen';
      readonly index: number;
      readonly configuration: Configuration;
    }
  /** How a learner that shall vote gets on, on the leader: after each round up to `endIndex`, and at the end. */
  | {
      readonly type: 'catchUp';
      readonly id: NodeId;
      readonly stage: 'learning' | 'done' | 'failed';
      readonly round: number;
      readonly endIndex: number;
    }
  /**
   * `appended`: this version of the bytes is in force from now on. `fallen`: a later one fell with the log's tail, and
   * this one is in force again. `refused`: the leader has a version that this software doesn't read, so the node can't
   * follow until newer software is started.
   */
  | {
      readonly type: 'version';
      readonly what: 'appended' | 'fallen' | 'refused';
      readonly index: number;
      readonly spoken: number;
      readonly readable: number;
    }
  /**
   * A leader of another cluster of this name was refused: the two were begun apart, and their data differ. `clusterNumber` is
   * the other one's (0: it says none), `own` this one's.
   */
  | { readonly type: 'otherCluster'; readonly id: NodeId; readonly clusterNumber: number; readonly own: number }
  /** `asked`: the target was told to stand. */
  | { readonly type: 'transfer'; readonly what: 'begun' | 'asked' | 'failed'; readonly to: NodeId }
  /**
   * `damaged`: durable records are lost, and the rest of the log ends at `index`. `repairing`: a leader has said that
   * the node needs the log up to `index`. `repaired`: the node has it. `ignored`: by the option `acceptLoss` the node
   * goes on from `index`.
   */
  | {
      readonly type: 'damage';
      readonly what: 'damaged' | 'repairing' | 'repaired' | 'ignored';
      readonly index: number;
    };

/** The role of a node (Raft §5.1); a pre-candidate asks whether standing would make sense (thesis §9.6). */
export type Role = 'follower' | 'preCandidate' | 'candidate' | 'leader';

/** Raft's inputs, beside those of every core. */
export type RaftInput =
  /**
   * When may I read? `readable` answers, on leaders and followers; `not-leader` where no leader is known; `unknown`
   * when the question got lost.
   */
  | { readonly type: 'read'; readonly ref: Ref }
  /**
   * Changes the members to this target, in as many steps as that takes. `changed` answers when all is done;
   * `not-caught-up` or `cancelled` where the change is given up; `unknown` when this node stands back: then ask the
   * next leader for the same, which does no harm.
   */
  | { readonly type: 'changeMembers'; readonly ref: Ref; readonly target: Target }
  /** Gives up a change whose last step is not in the log yet. */
  | { readonly type: 'cancelChange'; readonly ref: Ref }
  /**
   * Hands leadership to this voter. Proposals are refused meanwhile; after the longest election timeout the transfer is
   * given up.
   */
  | { readonly type: 'transfer'; readonly ref: Ref; readonly to: NodeId }
  /** The node's clock has stood still for a time that nobody knows: a leader has no lease until a new round is answered. */
  | { readonly type: 'endLease' }
  /** Take a snapshot now, if anything was applied since the last. */
  | { readonly type: 'takeSnapshot' };

/** The words of this protocol. */
export type RaftTypes = {
  options: RaftOptions;
  message: RaftMessage;
  writes: readonly RaftRecord[];
  answer: RaftAnswer;
  event: RaftEvent;
  input: RaftInput;
};
