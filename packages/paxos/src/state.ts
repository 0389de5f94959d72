import type { Output, Random, Ref } from '@dsys/core';
import type { NodeId } from '@dsys/transport';
import type { Position } from '@dsys/wal';
import type { Ballot } from './ballot.js';
import type { Vote } from './choose.js';
import type { Instance } from './instance.js';
import type { Settings } from './options.js';
import type { PaxosTypes } from './types.js';

export type Outputs = Output<PaxosTypes>[];

/**
 * All that a node must not forget. Replaced as a whole, never changed.
 *
 * @internal
 */
export interface Saved {
  readonly hasIdentity: boolean;
  /** Records were lost, so the acceptor may have forgotten a promise. */
  readonly hasForgotten: boolean;
  /** The highest ballot in which the acceptor takes part: it may have joined it and not voted. Never below that of `vote`. */
  readonly promised: Ballot | null;
  /** The acceptor's latest vote. */
  readonly vote: Vote | null;
  /** The decision. With it nobody needs the two above any more, and they are null. */
  readonly chosen: Uint8Array | null;
}

/**
 * A proposer's ballot, and how far it has come.
 *
 * @internal
 */
export interface Attempt {
  readonly ballot: Ballot;
  /** The promises for exactly this ballot, by acceptor, in the order of the ids. */
  readonly promises: ReadonlyMap<NodeId, Vote | null>;
  /** The value that acceptors were asked to accept; null while a quorum has not promised. */
  readonly value: Uint8Array | null;
}

/**
 * Questions, the latest first. A chain grows by one without being copied, however many wait.
 *
 * @internal
 */
export interface Waiting {
  readonly ref: Ref;
  readonly before: Waiting | null;
}

/**
 * A node as plain data. Its fields are replaced, never changed, but for `random`.
 *
 * @internal
 */
export interface PaxosState {
  readonly id: NodeId;
  readonly boot: number;
  readonly instance: Instance;
  readonly settings: Settings;
  readonly random: Random;
  /** The memory that the node goes by, the part of it on disk, and the writes on their way there. */
  saved: Saved;
  durable: Saved;
  inFlight: readonly { readonly id: number; readonly saved: Saved }[];
  lastId: number;
  /** The position of the last durable record. */
  position: Position;
  /** Where the records of a damaged disk begin anew. */
  readonly resumeAt: Position | null;
  /** A full disk has refused the last write: it is tried again then. */
  writeAgainAt: number | null;
  /** The questions to be answered with the decision. */
  waiting: Waiting | null;
  /** Proposer: the first value that was proposed here. */
  own: Uint8Array | null;
  attempt: Attempt | null;
  /** How many ballots it has begun, and the highest round that it has heard of. */
  attempts: number;
  round: number;
  retryAt: number;
  /** Learner: the latest vote of each acceptor that was heard here, in the order of the ids. */
  votes: ReadonlyMap<NodeId, Vote>;
  learnAt: number;
  /** The highest version that this software reads, and those that the other nodes have said they read. */
  readonly highestVersion: number;
  versions: ReadonlyMap<NodeId, number>;
}

export const isProposer = ({ instance, id }: PaxosState): boolean => instance.proposers.includes(id);

/** The questions that wait, in the order in which they were asked. */
export function refsOf(waiting: Waiting | null): Ref[] {
  const refs: Ref[] = [];
  for (let each = waiting; each !== null; each = each.before) refs.push(each.ref);
  return refs.reverse();
}

/** Whether this node wants to know the decision. */
export const isListener = ({ instance, id }: PaxosState): boolean => instance.audience.includes(id);

/** An acceptor that has lost its disk, or a part of it, has forgotten what it promised: it never votes again (P14). */
export const mayVote = ({ instance, id, settings, saved }: PaxosState): boolean =>
  instance.acceptors.includes(id) && settings.incarnation === 1 && !saved.hasForgotten;

/** The map with one entry more, in the order of the ids: what a node does must not depend on the order of messages. */
export function withEntry<T>(map: ReadonlyMap<NodeId, T>, id: NodeId, value: T): ReadonlyMap<NodeId, T> {
  const entries = [...map].filter(([known]) => known !== id);
  const after = entries.findIndex(([known]) => known > id);
  entries.splice(after === -1 ? entries.length : after, 0, [id, value]);
  return new Map(entries);
}

export const isSameValue = (a: Uint8Array, b: Uint8Array): boolean =>
  a === b || (a.length === b.length && a.every((byte, i) => byte === b[i]));
