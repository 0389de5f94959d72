import type { Identity, Output, Random, Ref } from '@dsys/core';
import type { Fed, Keeper, Receiver, Sender } from '@dsys/core/snapshots';
import type { NodeId } from '@dsys/transport';
import type { Position } from '@dsys/wal';
import { type Ballot, compareBallots } from '../ballot.js';
import type { LogSnapshot, SlotEntry } from './entry.js';
import { type Era, erasBehind, isVoterIn, type LogMembers } from './members.js';
import type { LogSettings } from './options.js';
import type { SlotLog } from './slot-log.js';
import type { LogRole, MultiPaxosTypes } from './types.js';

export type Outputs = Output<MultiPaxosTypes>[];

/**
 * The part of a disk that is not in slots. Replaced as a whole.
 *
 * @internal
 */
export interface Written {
  /** The mark in the record that says whose disk it is; null without such a record. */
  readonly mark: number | null;
  readonly promised: Ballot | null;
  /** 0 for none. */
  readonly snapshotIndex: number;
  /** The first slot of the newest members that decide already, by what the records say is chosen. */
  readonly inForce: number;
}

/**
 * A write on its way to the disk, and the disk as it leaves it.
 *
 * @internal
 */
export interface InFlight extends Written {
  readonly id: number;
  readonly since: number;
  /** The highest slot in it, 0 for none. */
  readonly highestSlot: number;
  readonly isEssential: boolean;
}

/**
 * No record up to `position` has a slot above `highestSlot`.
 *
 * @internal
 */
export interface Mark {
  readonly highestSlot: number;
  readonly position: number;
}

/**
 * The leader's knowledge of another member.
 *
 * @internal
 */
export interface Peer extends Fed<LogSnapshot> {
  /** The next slot to be sent to it. */
  nextIndex: number;
  /** The first slot that was sent since the leader last learned what the member lacks. */
  fedFrom: number;
  /** Its disk has every slot up to here. */
  matchIndex: number;
  /** The disk that has said so; 0 before the first answer. */
  disk: number;
  readonly address: string;
  /** The highest version of the bytes that it reads; 0 before the first answer. */
  reads: number;
  /** As `LogMessage` has it: what this member's disk knows of members. */
  inForce: number;
  /** Since when it is no member any more. It is fed until it knows. */
  leavingSince: number | null;
  /** The latest round that it has answered, and when. */
  ackedRound: number;
  heardAt: number;
  /** The round in which missing slots were last sent again: an answer from before asks for them in vain. */
  resentRound: number;
}

/**
 * A node's question about its reads, and the round that must be answered first.
 *
 * @internal
 */
export interface Question {
  readonly incarnation: number;
  readonly boot: number;
  readonly number: number;
  readonly round: number;
  readonly index: number;
}

/**
 * The state of a leader alone.
 *
 * @internal
 */
export interface Leading {
  readonly peers: Map<NodeId, Peer>;
  /** Every slot up to here may have been chosen by an earlier leader, so no read takes place before these are (P12). */
  readonly recoveredIndex: number;
  /** The time in the log when this leader began, and its clock then. */
  readonly clock: { readonly timeMs: number; readonly at: number };
  /** Counts rounds of heartbeats, and the latest that a quorum has answered. */
  round: number;
  quorumRound: number;
  /** The rounds that no quorum has answered yet; and when the newest began that one has, null where no lease may rest on it. */
  rounds: readonly { readonly round: number; readonly since: number }[];
  leaseSince: number | null;
  /** At most one of each node. */
  questions: ReadonlyMap<NodeId, Question>;
  /**
   * The slot of a change of members that an earlier leader has begun. That leader may have gone on with the new members, of whom
   * none was asked for a promise: so this one proposes nothing behind that slot, and stands anew once it is chosen (P17).
   */
  readonly stopIndex: number | null;
  /** A change of members of this leader's own that is not chosen yet, and the last slot before it counts (P17). */
  proposed: { readonly index: number; readonly lastIndex: number } | null;
  /** A caller's change of members. */
  change: Change | null;
  /** Whether members, or what they know, may want something of the leader. */
  isSettling: boolean;
}

/**
 * A change of members that a caller waits for.
 *
 * @internal
 */
export interface Change {
  /** Null for a change of the leader's own, which names the disks that the voters have by now. */
  readonly ref: Ref | null;
  readonly target: LogMembers;
  /** New voters have caught up once they have everything up to here, and little is behind it. */
  readonly endIndex: number;
  /** How much the new voters have, and since when. */
  readonly progress: number;
  readonly movedAt: number;
  /** It may be chosen, and can't be taken back. */
  readonly isProposed: boolean;
}

/**
 * The first phase of a candidate.
 *
 * @internal
 */
export interface Attempt {
  readonly ballot: Ballot;
  /** The next slot that each other member is asked about; null once it has sent its last page, 0 if a snapshot covers some. */
  readonly asked: ReadonlyMap<NodeId, number | null>;
  /** The disks that have answered: no other one of the same node counts beside it. */
  readonly disks: ReadonlyMap<NodeId, number>;
  /** Everything up to here is known as chosen by that member. */
  readonly chosen: ReadonlyMap<NodeId, number>;
  /** In each slot the vote of the highest ballot among those reported. */
  readonly votes: ReadonlyMap<number, SlotEntry>;
}

/**
 * A caller that waits for its command.
 *
 * @internal
 */
export interface Waiting {
  readonly index: number;
  readonly origin: Ballot;
  readonly ref: Ref;
}

/**
 * A caller that wants to read. `index` is null while the leader has not said from which one on that is linearizable.
 *
 * @internal
 */
export interface PendingRead {
  readonly ref: Ref;
  readonly number: number;
  readonly since: number;
  readonly index: number | null;
}

/**
 * A node as plain data. `log`, `random`, `marks`, `inFlight`, `waiting` and the peers are changed in place, all else is replaced.
 *
 * @internal
 */
export interface LogState extends Keeper<LogSnapshot>, Receiver<LogSnapshot>, Sender {
  readonly id: NodeId;
  readonly boot: number;
  readonly identity: Identity;
  readonly settings: LogSettings;
  /** The highest version of the bytes that this release reads; the one that all members read, as the leader said last; and the candidate's. */
  readonly highestVersion: number;
  readable: number;
  candidateReads: number;
  /** This disk and its memory, as `diskOf` counts them. */
  readonly disk: number;
  /** The log on a damaged disk goes on here: the first write has to leave the rest behind. Null where the disk was sound. */
  readonly resumeAt: Position | null;
  readonly random: Random;

  /** The checksum of the first members; 0 before a leader has told them. */
  mark: number;
  /** The members that decide slots behind the log's base, as far as chosen slots say so. None before a leader has told them. */
  eras: readonly Era[];
  /** Slots up to here were looked at for changes of members. */
  erasIndex: number;
  /** Whether the transport has yet to be told of the members. */
  arePeersNew: boolean;

  /** The acceptor takes no ballot below this one. */
  promised: Ballot | null;
  /** The slot from which on the candidate of that ballot wants to know the votes. */
  pageFrom: number;
  readonly log: SlotLog;
  /** Everything up to here is chosen, and the log has it. */
  chosenIndex: number;
  /** A leader has said last that everything up to here is chosen. Only `isBehind` asks for it. */
  toldIndex: number;
  /** Every slot up to here is chosen, or has a vote of the ballot `promised`. */
  agreedIndex: number;
  /** The same on disk. */
  storedIndex: number;

  durable: Written;
  inFlight: InFlight[];
  lastId: number;
  persistedId: number;
  marks: Mark[];
  /** The disk has refused votes; and, worse, a write that finds room on a full disk. */
  isFull: boolean;
  isEssentialRefused: boolean;
  /** When refused writes are tried again. */
  retryAt: number | null;

  /** The state machine was given everything up to here, up to this time; and has applied this much. */
  handedIndex: number;
  handedTimeMs: number;
  /** False after damage, until the slots that the state machine has are here again. */
  isTimeKnown: boolean;
  appliedIndex: number;

  role: LogRole;
  /** The node that leads in the ballot `promised`, once it was heard. */
  leader: NodeId | null;
  heardAt: number;
  heardRound: number;
  /** This acceptor promises nothing before: see `leases.ts`. */
  readonly silentUntil: number;
  /** The highest round of a ballot that was heard of. */
  ballotRound: number;
  /** When a follower stands, and when a leader or candidate speaks again. */
  electionAt: number;
  speakAt: number;
  attempt: Attempt | null;
  leading: Leading | null;
  /** A caller waits for another node to lead, until then. */
  transfer: { readonly ref: Ref; readonly to: NodeId; readonly until: number } | null;

  /** By index. Those of a former leader are answered `unknown` at `giveUpAt`. */
  waiting: Waiting[];
  giveUpAt: number | null;
  /** The reads of this node, their number so far, and the question that is under way: its number (0 for none) and its time. */
  reads: PendingRead[];
  readNumber: number;
  askedNumber: number;
  askedAt: number;

  takeAgainAt: number;
  snapshotNumber: number;
  /** Counts the ballots that were joined in this boot: it tells apart the senders of snapshots. */
  joinedCount: number;
}

export const isSameBallot = (a: Ballot | null, b: Ballot | null): boolean =>
  a === b || (a !== null && b !== null && compareBallots(a, b) === 0);

/**
 * Whether this disk is a voter in any slot to come. A disk that took the place of a lost one, or has lost records, has forgotten
 * promises, and is no voter until a change of members has named it (P14, P15).
 */
export const mayLead = ({ eras, chosenIndex, id, disk }: Readonly<LogState>): boolean =>
  erasBehind(eras, chosenIndex).some(({ members }) => isVoterIn(members, id, disk));

/** Whether the disk has the promise by which this node goes: only then may it speak of its ballot. */
export const isPromiseDurable = ({ durable, promised }: LogState): boolean => durable.promised === promised;

export const snapshotIndexOf = ({ snapshot }: LogState): number => snapshot?.index ?? 0;

/** The same state, to be changed apart. */
export function cloneState(s: LogState): LogState {
  return {
    ...s,
    random: { ...s.random },
    log: s.log.clone(),
    inFlight: s.inFlight.slice(),
    marks: s.marks.slice(),
    waiting: s.waiting.slice(),
    reads: s.reads.slice(),
    leading: s.leading && {
      ...s.leading,
      peers: new Map(Array.from(s.leading.peers, ([id, peer]) => [id, { ...peer }])),
    },
  };
}
