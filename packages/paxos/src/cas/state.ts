import type { Output, Random, Ref } from '@dsys/core';
import type { NodeId } from '@dsys/transport';
import type { Ballot } from '../ballot.ts';
import type { CasWritten, CompactionFields } from './compaction.ts';
import type { DeletionFields } from './delete.ts';
import type { StorageFields } from './durability.ts';
import type { CheckedGroup } from './group.ts';
import type { CasMembers } from './members.ts';
import type { MembershipFields } from './membership-change.ts';
import type { CasPart } from './message.ts';
import type { CasSettings } from './options.ts';
import type { CasRecord } from './record.ts';
import type { CasRequest } from './request.ts';
import type { RequestFields } from './requests.ts';
import type { TimeoutFields } from './timeouts.ts';
import type { CasAnswer, CasTypes } from './types.ts';
import type { VersionFields } from './versions.ts';
import { type CasVote, isSameValue } from './vote.ts';

/**
 * The state of the acceptor and the proposer (CASPaxos §2.2) as plain data, with one register per key (§3).
 * Each base interface adds the fields of one concern, and is declared in that concern's file.
 *
 * @internal
 */
export interface CasState
  extends RequestFields,
    TimeoutFields,
    MembershipFields,
    DeletionFields,
    StorageFields,
    CompactionFields,
    VersionFields {
  // Acceptor.
  /** The promise and the vote (accepted value) of each key that has not been garbage-collected. */
  readonly slots: Map<string, Slot>;

  // Proposer.
  /** The highest round used or seen. Rounds are never reused, because a ballot must not carry two values. */
  round: number;
  /** The keys with pending requests, and their current ballots. */
  readonly proposals: Map<string, Work>;
  /** The chosen vote of each key that this node changed last. Its next change can skip phase 1 (§2.2.1). */
  readonly cachedVotes: Map<string, CasVote>;

  // The node's identity and options.
  readonly id: NodeId;
  readonly boot: number;
  readonly group: CheckedGroup;
  readonly settings: CasSettings;
  readonly random: Random;
}

export type Outputs = Output<CasTypes>[];

/**
 * An acceptor's state for one key. Immutable.
 *
 * @internal
 */
export interface Cell {
  /** The lowest acceptable ballot. If there is a vote, at least the successor of its ballot. */
  readonly promised: Ballot | null;
  readonly vote: CasVote | null;
}

/**
 * A key's cell in memory (`saved`) and on disk (`durable`).
 *
 * @internal
 */
export interface Slot {
  readonly key: string;
  saved: Cell;
  /** The cell in the latest issued write. Equals `saved` at the end of each step. */
  asked: Cell;
  durable: Cell;
  /** The oldest write that the durable cell depends on, or `null` if there is none. */
  written: CasWritten | null;
}

/**
 * A pending request.
 *
 * @internal
 */
export interface Pending extends CasRequest {
  /** `null` for an internal request. */
  readonly ref: Ref | null;
  readonly untilMs: number;
  /** Whether the request has completed or timed out. */
  isOver: boolean;
  /** The ballots whose values include the change. It takes effect at most once. */
  tries: readonly CasTry[];
  /** Whether a tombstone with one of these ballots in its history may have been collected. */
  mayBeCollected: boolean;
}

/**
 * One attempt at a change: its ballot, its result, and the values before and after.
 *
 * @internal
 */
export interface CasTry {
  readonly ballot: Ballot;
  readonly answer: CasAnswer;
  readonly before: Uint8Array | null;
  readonly after: Uint8Array | null;
}

/**
 * Whether an attempt changed the value. If not, it is safe to repeat. Computed on demand, because comparing values is
 * expensive.
 */
export const hasChanged = ({ before, after }: CasTry): boolean => !isSameValue(before, after);

/**
 * A key's current ballot and its progress.
 *
 * @internal
 */
export interface CasAttempt {
  readonly ballot: Ballot;
  /** When the current phase started. */
  readonly sinceMs: number;
  /** When its prepare was first sent, if it has been repeated. */
  readonly firstSentMs?: number;
  /** Number of requests that were pending when it started. */
  readonly requestCount: number;
  promises: readonly {
    readonly from: NodeId;
    readonly vote: CasVote | null;
    readonly floor: Ballot | null;
  }[];
  refusals: readonly NodeId[];
  /** The vote requested in phase 2, or `null` during phase 1. */
  readonly vote: CasVote | null;
  voters: readonly NodeId[];
  /** Results for the first pending requests, returned once the vote is chosen. */
  readonly answers: readonly CasAnswer[];
}

/**
 * A key's pending requests and its current ballot.
 *
 * @internal
 */
export interface Work {
  /** In arrival order. */
  requests: Pending[];
  attempt: CasAttempt | null;
  /** Number of consecutive rejected ballots. */
  refusedCount: number;
  /** The timeout of the last phase if it expired and no late response has arrived since, otherwise 0. */
  expiredMs: number;
  /** The last ballot of another proposer that this one waited for. */
  yieldedTo: Ballot | null;
  /** When the attempt times out or, if there is none, when the next one starts. */
  atMs: number;
}

/** The output accumulated during one step. */
export interface Turn {
  readonly now: number;
  readonly out: Outputs;
  /** A configuration that was chosen in this step. */
  members: CasMembers | null;
  readonly toOthers: CasPart[];
  readonly toOne: Map<NodeId, CasPart[]>;
  /** Parts addressed to this node, which are delivered in the same step. */
  readonly toSelf: CasPart[];
  /** Records for the tombstones collected in this step. */
  readonly dropped: Extract<CasRecord, { type: 'dropped' }>[];
  /** Slots whose cells changed. May contain duplicates. */
  readonly changed: Slot[];
}

/** Returns a key's cell. An unknown key has the floor as its promise. */
export const cellOf = (s: CasState, key: string): Cell => cellIn(s, s.slots.get(key));
export const cellIn = ({ floor }: CasState, slot: Slot | undefined): Cell =>
  slot === undefined ? { promised: floor, vote: null } : slot.saved;

/**
 * Whether this node may vote. It must be a voter under its current incarnation and must not have lost records. The
 * configuration must also be written before any vote.
 */
export const mayVote = ({ isVoter, hasIdentity, hasLostState }: CasState): boolean =>
  isVoter && hasIdentity && !hasLostState;

/**
 * Returns a copy with one more item and no spare capacity. `push` would reserve 16 extra elements in each of thousands
 * of short lists.
 */
export function withOne<T>(list: readonly T[], one: T): readonly T[] {
  if (list.length === 0) return [one];
  return list.length === 1 ? [list[0]!, one] : [...list, one];
}

/** Queues a part for one node, which may be this node. */
export function sendTo(s: CasState, t: Turn, to: NodeId, part: CasPart): void {
  if (to === s.id) {
    t.toSelf.push(part);
  } else {
    const parts = t.toOne.get(to);
    if (parts === undefined) {
      t.toOne.set(to, [part]);
    } else {
      parts.push(part);
    }
  }
}

/** Queues a part for all members, including this node. */
export function broadcast(t: Turn, part: CasPart): void {
  t.toOthers.push(part);
  t.toSelf.push(part);
}
