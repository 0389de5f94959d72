import type { Output, Random, Ref } from '@dsys/core';
import type { NodeId } from '@dsys/transport';
import type { Position } from '@dsys/wal';
import type { Ballot } from '../ballot.js';
import type { CheckedGroup } from './group.js';
import type { CasMember, CasMembers } from './members.js';
import type { CasMembersChange } from './membership-change.js';
import type { CasPart } from './message.js';
import type { CasSettings } from './options.js';
import type { CasRecord } from './record.js';
import type { CasRequest } from './request.js';
import type { CasAnswer, CasTypes } from './types.js';
import { type CasVote, isSameValue } from './vote.js';

export type Outputs = Output<CasTypes>[];

/**
 * An acceptor's memory of one key. Replaced as a whole, never changed.
 *
 * @internal
 */
export interface Cell {
  /** The lowest ballot that is taken. With a vote, at least the one after it. */
  readonly promised: Ballot | null;
  readonly vote: CasVote | null;
}

/**
 * A write that lies on the disk, as one record.
 *
 * @internal
 */
export interface CasWritten {
  readonly position: Position;
  /** How many votes, promises and other words were written before it since the start. */
  readonly wordsBefore: number;
  /** The keys for which it had all that is needed. */
  readonly keys: readonly string[];
}

/**
 * A cell as the acceptor goes by it, and as it is on the disk.
 *
 * @internal
 */
export interface Slot {
  readonly key: string;
  saved: Cell;
  /** The cell that the disk was last asked to hold. It is `saved` at the end of each step. */
  asked: Cell;
  durable: Cell;
  /** The first write that the durable cell can't do without; null while there is none. */
  written: CasWritten | null;
}

/**
 * A request that waits for its answer.
 *
 * @internal
 */
export interface Pending extends CasRequest {
  /** Null where this node asks itself. */
  readonly ref: Ref | null;
  readonly untilMs: number;
  /** It was answered, or given up. */
  isOver: boolean;
  /** The ballots in which the change was proposed. At most one of them lasts. */
  tries: readonly CasTry[];
}

/**
 * A ballot in which a change was proposed, what it was to make of which value, and its answer there.
 *
 * @internal
 */
export interface CasTry {
  readonly ballot: Ballot;
  readonly answer: CasAnswer;
  readonly before: Uint8Array | null;
  readonly after: Uint8Array | null;
}

/** A change that left the value as it was can be made again without harm. Only few have to know: to compare all values takes time. */
export const hasChanged = ({ before, after }: CasTry): boolean => !isSameValue(before, after);

/**
 * A ballot for one key, and how far it has come.
 *
 * @internal
 */
export interface CasAttempt {
  readonly ballot: Ballot;
  promises: readonly {
    readonly from: NodeId;
    readonly vote: CasVote | null;
    readonly floor: Ballot | null;
  }[];
  refusals: readonly NodeId[];
  /** The vote that was asked for; null while a quorum has not promised. */
  readonly vote: CasVote | null;
  voters: readonly NodeId[];
  /** The answers to the first of the requests that wait, once the vote is decided. */
  readonly answers: readonly CasAnswer[];
}

/**
 * A key for which requests wait.
 *
 * @internal
 */
export interface Work {
  /** In the order in which they came. */
  requests: Pending[];
  attempt: CasAttempt | null;
  /** How many ballots in a row another proposer has got in the way of. */
  refusedCount: number;
  /** The attempt is given up then; without one, the next begins. */
  atMs: number;
}

/**
 * A key without a value, which its proposer wants all acceptors to drop.
 *
 * @internal
 */
export interface Clearing {
  readonly vote: CasVote;
  readonly voters: readonly NodeId[];
}

/**
 * A write that is on its way to the disk.
 *
 * @internal
 */
export interface CasWrite {
  readonly id: number;
  readonly wordCount: number;
  /** For each key its cell. One that is not `isWhole` needs an older record too. */
  readonly cells: readonly { readonly key: string; readonly cell: Cell; readonly isWhole: boolean }[];
  readonly hasIdentity: boolean;
  /** The era of the members that the node went by. */
  readonly era: number;
  /** A compaction frees all records before this one. */
  readonly compactTo: Omit<CasWritten, 'keys'> | null;
}

/**
 * A node as plain data.
 *
 * @internal
 */
export interface CasState {
  readonly id: NodeId;
  readonly boot: number;
  readonly group: CheckedGroup;
  readonly settings: CasSettings;
  readonly random: Random;
  /** The highest version of messages and records that this software reads, and that of other nodes, as they said last. */
  readonly highestVersion: number;
  readonly versions: Map<NodeId, number>;
  /** The checksum of the first members; 0 on a node that joins, until another one has told it. */
  mark: number;
  members: CasMembers;
  /** All nodes that vote in this era, in the order of their ids, and whether this disk is one of theirs. */
  nodes: readonly NodeId[];
  isVoter: boolean;
  eraSinceMs: number;
  /** The era of the members on this disk. */
  durableEra: number;
  /** The last answer of each node to a greeting of this era. */
  readonly adopted: Map<NodeId, Extract<CasPart, { type: 'adopted' }>>;
  /** Former members, which are still told so. */
  leaving: readonly CasMember[];
  /** Keys that are still to be decided in this era, during a change, by a voter of before. */
  toCarry: Set<string> | null;
  /** The change of members that this node was asked for. */
  change: CasMembersChange | null;
  /** All whom a change concerns are asked again then. */
  membersAtMs: number | null;
  /** Acceptor: the keys that it has heard of, and not dropped. */
  readonly slots: Map<string, Slot>;
  /** Every ballot in which a dropped key was voted for lies below this one. It is the promise for all keys that are not in `slots`. */
  floor: Ballot | null;
  /** Keys without a value, be they deleted or only promised, and when they were last heard of. */
  readonly deleted: Map<string, number>;
  /** Records were lost, so the acceptor may have forgotten a promise. */
  hasForgotten: boolean;
  /** Proposer: the keys for which requests wait. */
  readonly works: Map<string, Work>;
  /** Keys that this node changed last, with the vote that was decided: its next ballot is promised already. */
  readonly owned: Map<string, CasVote>;
  readonly clearing: Map<string, Clearing>;
  /** How many requests wait. */
  waitingCount: number;
  /** The highest round that was used or heard of here. A ballot never carries two values, so none is used again. */
  round: number;
  /** Nothing of `works` is due before. */
  wakeAtMs: number | null;
  sweepAtMs: number | null;
  /** Disk: whether it says whose it is, and the writes on their way there. */
  hasIdentity: boolean;
  inFlight: readonly CasWrite[];
  lastId: number;
  /** The last durable record. */
  position: Position;
  /** How many words the disk was given since the start, and how many of them were freed. */
  wordCount: number;
  freedWords: number;
  /** A compaction goes on until so many words are freed; null where none is under way. */
  compactingTo: number | null;
  /** Where the records of a damaged disk begin anew. */
  resumeAt: Position | null;
  /** The writes that lie on the disk, in order. */
  written: CasWritten[];
  /** A full disk has refused the identity or a compaction: it is tried again then. */
  writeAgainAtMs: number | null;
}

/** The results of a step so far. */
export interface Turn {
  readonly now: number;
  readonly out: Outputs;
  /** The members were decided in this turn. */
  members: CasMembers | null;
  readonly toOthers: CasPart[];
  readonly toOne: Map<NodeId, CasPart[]>;
  /** Parts that this node says to itself. It hears them in the same step. */
  readonly toSelf: CasPart[];
  /** Records that say which keys were dropped. */
  readonly dropped: Extract<CasRecord, { type: 'dropped' }>[];
  /** Slots whose cells have changed, some of them more than once. */
  readonly changed: Slot[];
}

/** The cell of a key that has none: it has promised what all dropped keys had. */
export const cellOf = (s: CasState, key: string): Cell => cellIn(s, s.slots.get(key));
export const cellIn = ({ floor }: CasState, slot: Slot | undefined): Cell =>
  slot === undefined ? { promised: floor, vote: null } : slot.saved;

/**
 * A disk votes where the members name it. One that has lost a part of what it promised never votes again, nor does one that took the place of a
 * lost one before they name that (P14, P15). The members have to be on their way to the disk first.
 */
export const mayVote = ({ isVoter, hasIdentity, hasForgotten }: CasState): boolean =>
  isVoter && hasIdentity && !hasForgotten;

/** The list with one more. It is as long as it has to be: a `push` makes room for 16 more, in each of thousands of short lists. */
export function withOne<T>(list: readonly T[], one: T): readonly T[] {
  if (list.length === 0) return [one];
  return list.length === 1 ? [list[0]!, one] : [...list, one];
}

/** Says something to one node, which may be this one. */
export function tell(s: CasState, t: Turn, to: NodeId, part: CasPart): void {
  if (to === s.id) t.toSelf.push(part);
  else {
    const parts = t.toOne.get(to);
    if (parts === undefined) t.toOne.set(to, [part]);
    else parts.push(part);
  }
}

/** Says something to all members, this node among them. */
export function tellAll(t: Turn, part: CasPart): void {
  t.toOthers.push(part);
  t.toSelf.push(part);
}
