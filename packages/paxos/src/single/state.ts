import type { Output, Random, Ref } from '@dsys/core';
import type { NodeId } from '@dsys/transport';
import type { Ballot } from '../ballot.ts';
import type { Instance } from '../instance.ts';
import type { Vote } from './choose.ts';
import type { StorageFields } from './durability.ts';
import type { Settings } from './options.ts';
import type { PaxosTypes } from './types.ts';
import type { VersionFields } from './version.ts';

/**
 * The state of the three roles (Paxos Made Simple §2). Field values are immutable, except for `random`.
 * Each base interface adds the fields of one concern, and is declared in that concern's file.
 *
 * @internal
 */
export interface PaxosState extends StorageFields, VersionFields {
  // Acceptor.
  /** The promise, the vote (accepted proposal) and the decision in memory. `durable` is their copy on disk. */
  saved: Saved;

  // Proposer.
  /** The first value proposed on this node. */
  own: Uint8Array | null;
  attempt: Attempt | null;
  /** Number of ballots started. */
  attempts: number;
  /** The highest round seen. */
  round: number;
  /** When the current ballot times out. */
  retryAt: number;

  // Learner.
  /** The latest vote received from each acceptor, sorted by ID. */
  votes: ReadonlyMap<NodeId, Vote>;
  /** Requests that wait for the decision. */
  waiting: Waiting | null;
  /** When to query the other nodes for the decision. */
  learnAt: number;

  // The node's identity and options.
  readonly id: NodeId;
  readonly boot: number;
  readonly instance: Instance;
  readonly settings: Settings;
  readonly random: Random;
}

export type Outputs = Output<PaxosTypes>[];

/**
 * The state that must survive a crash. Immutable.
 *
 * @internal
 */
export interface Saved {
  readonly hasIdentity: boolean;
  /** Records were lost, so the acceptor may have lost a promise. */
  readonly hasLostState: boolean;
  /** The highest promised ballot. Never lower than the ballot of `vote`. */
  readonly promised: Ballot | null;
  /** The acceptor's latest vote. */
  readonly vote: Vote | null;
  /** The decision. Once it is set, `promised` and `vote` are `null`. */
  readonly chosen: Uint8Array | null;
}

/**
 * A proposer's current ballot and its progress.
 *
 * @internal
 */
export interface Attempt {
  readonly ballot: Ballot;
  /** Promises for this ballot by acceptor, sorted by ID. */
  readonly promises: ReadonlyMap<NodeId, Vote | null>;
  /** The value proposed in phase 2, or `null` during phase 1. */
  readonly value: Uint8Array | null;
}

/**
 * A linked list of pending requests, newest first. Adding a request copies nothing.
 *
 * @internal
 */
export interface Waiting {
  readonly ref: Ref;
  readonly before: Waiting | null;
}

export const isProposer = ({ instance, id }: PaxosState): boolean => instance.proposers.includes(id);

/** Returns the pending requests in arrival order. */
export function refsOf(waiting: Waiting | null): Ref[] {
  const refs: Ref[] = [];
  for (let each = waiting; each !== null; each = each.before) refs.push(each.ref);
  return refs.reverse();
}

/** Whether this node is a proposer or learner, and so needs the decision. */
export const isListener = ({ instance, id }: PaxosState): boolean => instance.audience.includes(id);

/** An acceptor that has lost some or all of its storage may have lost a promise, so it never votes again. */
export const mayVote = ({ instance, id, settings, saved }: PaxosState): boolean =>
  instance.acceptors.includes(id) && settings.incarnation === 1 && !saved.hasLostState;

/** Returns a copy of the map with the entry set, sorted by ID so that behavior does not depend on message order. */
export function withEntry<T>(map: ReadonlyMap<NodeId, T>, id: NodeId, value: T): ReadonlyMap<NodeId, T> {
  const entries = [...map].filter(([known]) => known !== id);
  const after = entries.findIndex(([known]) => known > id);
  entries.splice(after === -1 ? entries.length : after, 0, [id, value]);
  return new Map(entries);
}

export const isSameValue = (a: Uint8Array, b: Uint8Array): boolean =>
  a === b || (a.length === b.length && a.every((byte, i) => byte === b[i]));
