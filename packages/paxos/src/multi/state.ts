import type { Identity, Output, Random } from '@dsys/core';
import type { NodeId } from '@dsys/transport';
import { type Ballot, compareBallots } from '../ballot.ts';
import type { AcceptorFields } from './acceptor.ts';
import type { FollowerFields } from './election/follower.ts';
import type { LeaderFields, Leading } from './election/leader-state.ts';
import type { Attempt } from './election/phase1.ts';
import { epochsAfter, isVoterIn } from './membership/configuration.ts';
import type { MembershipFields } from './membership/membership.ts';
import type { LogSettings } from './options.ts';
import type { ApplyFields } from './replication/apply.ts';
import type { ReadFields } from './replication/reads.ts';
import type { SlotLog } from './replication/slot-log.ts';
import type { SnapshotFields } from './snapshots/snapshots.ts';
import type { StorageFields } from './storage/durability.ts';
import type { LogRole, MultiPaxosTypes } from './types.ts';
import type { VersionFields } from './upgrades/versions.ts';

/**
 * The state of the three roles, which every node has for all slots (Paxos Made Simple §3).
 * Each base interface adds the fields of one concern, and is declared in that concern's file.
 *
 * It is plain data. The values that `cloneState` copies are mutated in place, and all others are replaced.
 *
 * @internal
 */
export interface LogState
  extends AcceptorFields,
    FollowerFields,
    LeaderFields,
    ApplyFields,
    ReadFields,
    MembershipFields,
    SnapshotFields,
    StorageFields,
    VersionFields {
  // Acceptor. It responds only once these are on disk.
  /** The highest promised ballot. */
  promised: Ballot | null;
  /** The latest vote (accepted proposal) in each slot. */
  readonly log: SlotLog;

  // Proposer.
  role: LogRole;
  /** The highest ballot round seen. */
  ballotRound: number;
  /** A candidate's phase 1, or `null` on other nodes. */
  attempt: Attempt | null;
  /** The leader's phase 2, or `null` on other nodes. */
  leading: Leading | null;

  // Learner.
  /** All slots up to this one are chosen and present in the log. */
  chosenIndex: number;
  /** The last slot that the state machine has applied. */
  appliedIndex: number;

  // The node's identity and options.
  readonly id: NodeId;
  readonly boot: number;
  readonly identity: Identity;
  readonly settings: LogSettings;
  readonly random: Random;
}

export type Outputs = Output<MultiPaxosTypes>[];

export const isSameBallot = (a: Ballot | null, b: Ballot | null): boolean =>
  a === b || (a !== null && b !== null && compareBallots(a, b) === 0);

/**
 * Whether this node is a voter in a current or future configuration. Replaced or corrupted storage has lost promises,
 * so it is not a voter until a reconfiguration lists its new disk generation.
 */
export const mayLead = ({ epochs, chosenIndex, id, diskGeneration }: Readonly<LogState>): boolean =>
  epochsAfter(epochs, chosenIndex).some(({ members }) => isVoterIn(members, id, diskGeneration));

/** Whether the current promise is durable. The node must not respond in that ballot before then. */
export const isPromiseDurable = ({ durable, promised }: LogState): boolean => durable.promised === promised;

export const snapshotIndexOf = ({ snapshot }: LogState): number => snapshot?.index ?? 0;

/** Returns an independent copy of the state. */
export function cloneState(s: LogState): LogState {
  return {
    ...s,
    random: { ...s.random },
    log: s.log.clone(),
    inFlight: s.inFlight.slice(),
    compactionPoints: s.compactionPoints.slice(),
    pendingProposals: s.pendingProposals.slice(),
    pendingReads: s.pendingReads.slice(),
    leading: s.leading && {
      ...s.leading,
      peers: new Map(Array.from(s.leading.peers, ([id, peer]) => [id, { ...peer }])),
    },
  };
}
