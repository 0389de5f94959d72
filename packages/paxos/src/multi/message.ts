/**
 * The words between the nodes of a log:
 *
 *     candidate ── prepare ──► acceptors ── promise, promise … ──► candidate        once for each leader
 *     leader    ── accept {entries} ──► acceptors ── accepted {index} ──► leader    for as long as it leads
 *
 * One `accept` carries many slots, and `accepted` counts for all up to its index. An `accept` without entries is a heartbeat.
 */
import type { NodeId } from '@dsys/transport';
import type { Ballot } from '../ballot.js';
import type { LogSnapshot, SlotEntry } from './entry.js';
import type { LogMembers } from './members.js';

/** The part that all messages have. */
export interface MessageHead {
  /** The checksum of the members with which the log began. 0: the sender was not told yet. */
  readonly mark: number;
  /** Which disk of the sender says so, as `diskOf` counts them: what a former one said counts no more. */
  readonly disk: number;
  /** The version of the message's bytes. Default: the first. */
  readonly version?: number;
}

/** A message between two nodes of one log. */
export type LogMessage = MessageHead & LogMessageBody;

/** A message without its head. */
export type LogMessageBody =
  /**
   * Asks for a promise, and for the votes in the slots from `first` on. Asked again for each further page. `newest` is the slot of the
   * latest change of members that the candidate knows to be chosen, 0 for none.
   */
  | {
      readonly type: 'prepare';
      readonly ballot: Ballot;
      readonly first: number;
      readonly newest: number;
      /** The highest version of the bytes that the candidate reads. */
      readonly reads: number;
    }
  /**
   * The acceptor takes no ballot below this one any more. `votes` are its votes in the slots from `first` on, up to `next`; null
   * after the last page. The acceptor knows that everything up to `chosenIndex` is chosen.
   */
  | {
      readonly type: 'promise';
      readonly ballot: Ballot;
      readonly first: number;
      readonly votes: readonly SlotEntry[];
      readonly next: number | null;
      readonly chosenIndex: number;
    }
  /** The acceptor has no votes any more in slots that the candidate asks about: a snapshot covers them. It promises nothing. */
  | { readonly type: 'behind'; readonly ballot: Ballot }
  /** Asks for votes in the slots from `first` on. Everything up to `chosenIndex` is chosen. */
  | {
      readonly type: 'accept';
      readonly ballot: Ballot;
      readonly round: number;
      readonly chosenIndex: number;
      readonly first: number;
      readonly entries: readonly SlotEntry[];
      /** With the first slot comes the list of the members with which the log began. */
      readonly founders: LogMembers | null;
      /** All members read this version of the bytes. */
      readonly readable: number;
    }
  /**
   * The sender's disk has every slot up to `index`: its vote in this ballot, or a value that it knows to be chosen. `round` is the
   * latest that it has heard. It lacks slot `missing`, and has been sent later ones; 0 where nothing is missing. `snapshotIndex`
   * and `offset` say how much of a snapshot it has, 0 for none.
   */
  | {
      readonly type: 'accepted';
      readonly ballot: Ballot;
      readonly round: number;
      readonly index: number;
      readonly missing: number;
      /** The first slot of the newest members that decide already, as far as the sender's disk knows. */
      readonly inForce: number;
      readonly snapshotIndex: number;
      readonly offset: number;
      /** The highest version of the bytes that the sender reads, so that a leader can tell when all members read a newer one. */
      readonly reads: number;
    }
  /** The receiver has to pass the ballot `promised`. */
  | { readonly type: 'refused'; readonly ballot: Ballot; readonly promised: Ballot }
  | {
      readonly type: 'chunk';
      readonly ballot: Ballot;
      readonly round: number;
      readonly snapshot: LogSnapshot;
      readonly offset: number;
      readonly bytes: Uint8Array;
    }
  /** The sender leads no more, and `to` shall stand at once. Everything up to `chosenIndex` is chosen. */
  | { readonly type: 'handOver'; readonly ballot: Ballot; readonly chosenIndex: number; readonly to: NodeId }
  /** A node asks the leader from which index on its reads are linearizable. `number` counts its reads in this boot of this disk. */
  | { readonly type: 'readIndex'; readonly boot: number; readonly number: number }
  /** All reads of that boot up to `number` may take place once everything up to `index` is applied. */
  | {
      readonly type: 'readable';
      readonly ballot: Ballot;
      readonly incarnation: number;
      readonly boot: number;
      readonly number: number;
      readonly index: number;
    };

/** Asks for votes. */
export type Accept = Extract<LogMessage, { type: 'accept' }>;

/** The messages that only the leader of a ballot sends. */
export type LeadersMessage = Extract<LogMessage, { type: 'accept' | 'chunk' }>;
