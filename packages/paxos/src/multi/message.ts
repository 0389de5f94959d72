/**
 * Messages of Multi-Paxos:
 *
 *     candidate ── prepare ──► acceptors ── promise, promise … ──► candidate        once for each leader
 *     leader    ── accept {entries} ──► acceptors ── accepted {index} ──► leader    for as long as it leads
 *
 * One `accept` carries many slots, and `accepted` acknowledges all slots up to its index. An `accept` without entries
 * is a heartbeat.
 */
import type { NodeId } from '@dsys/transport';
import type { Ballot } from '../ballot.ts';
import type { LogMembers } from './membership/configuration.ts';
import type { LogSnapshot, SlotEntry } from './replication/entry.ts';

/** The header of every Multi-Paxos message. */
export interface MessageHead {
  /** Hash of the initial configuration, or 0 if the sender has not received it. */
  readonly mark: number;
  /**
   * The sender's disk generation, which increases when its storage is replaced or corrupted. Votes from earlier
   * generations do not count.
   */
  readonly disk: number;
  /** Format version, omitted if it is 1. */
  readonly version?: number;
}

/** A message between two Multi-Paxos nodes. */
export type LogMessage = MessageHead & LogMessageBody;

/** A Multi-Paxos message without its header. */
export type LogMessageBody =
  /**
   * Phase 1a: requests a promise and the votes in the slots from `first` on. Repeated for each page. `newest` is the
   * slot of the latest reconfiguration that the candidate knows to be chosen, or 0.
   */
  | {
      readonly type: 'prepare';
      readonly ballot: Ballot;
      readonly first: number;
      readonly newest: number;
      /** The highest format version that the candidate reads. */
      readonly reads: number;
    }
  /**
   * Phase 1b: the acceptor rejects lower ballots from now on. `votes` covers the slots from `first` up to `next`, which
   * is `null` on the last page. All slots up to `chosenIndex` are chosen.
   */
  | {
      readonly type: 'promise';
      readonly ballot: Ballot;
      readonly first: number;
      readonly votes: readonly SlotEntry[];
      readonly next: number | null;
      readonly chosenIndex: number;
    }
  /**
   * The candidate is too far behind, for example because the acceptor has compacted the requested slots. This is not a
   * promise.
   */
  | { readonly type: 'behind'; readonly ballot: Ballot }
  /** Phase 2a: requests votes in the slots from `first` on. All slots up to `chosenIndex` are chosen. */
  | {
      readonly type: 'accept';
      readonly ballot: Ballot;
      readonly round: number;
      readonly chosenIndex: number;
      readonly first: number;
      readonly entries: readonly SlotEntry[];
      /** The initial configuration, sent with slot 1. */
      readonly founders: LogMembers | null;
      /** The highest format version that all members read. */
      readonly readable: number;
    }
  /**
   * Phase 2b: every slot up to `index` is durable on the sender, either as a vote in this ballot or as a chosen value.
   * `round` is the latest heartbeat round received. `missing` is the first slot of a gap, or 0. `snapshotIndex` and
   * `offset` report the progress of a snapshot transfer, or are 0. If `missing` is at most `index`, the sender
   * requests that slot to compare it with its own.
   */
  | {
      readonly type: 'accepted';
      readonly ballot: Ballot;
      readonly round: number;
      readonly index: number;
      readonly missing: number;
      /** The first slot of the latest configuration that the sender has persisted as being in effect. */
      readonly inForce: number;
      readonly snapshotIndex: number;
      readonly offset: number;
      /** The highest format version that the sender reads. */
      readonly reads: number;
    }
  /** The sender rejected `ballot` because it has promised a higher one. */
  | { readonly type: 'refused'; readonly ballot: Ballot; readonly promised: Ballot }
  | {
      readonly type: 'chunk';
      readonly ballot: Ballot;
      readonly round: number;
      readonly snapshot: LogSnapshot;
      readonly offset: number;
      readonly bytes: Uint8Array;
    }
  /** The sender has stepped down, and `to` should campaign immediately. All slots up to `chosenIndex` are chosen. */
  | { readonly type: 'handOver'; readonly ballot: Ballot; readonly chosenIndex: number; readonly to: NodeId }
  /** Requests a read index from the leader. `number` counts the sender's reads since its last start. */
  | { readonly type: 'readIndex'; readonly boot: number; readonly number: number }
  /** All reads of that boot up to `number` are linearizable once the slots up to `index` are applied. */
  | {
      readonly type: 'readable';
      readonly ballot: Ballot;
      readonly incarnation: number;
      readonly boot: number;
      readonly number: number;
      readonly index: number;
    };

/** A phase 2a message. */
export type Accept = Extract<LogMessage, { type: 'accept' }>;

/** The messages that only the leader of a ballot sends. */
export type LeaderMessage = Extract<LogMessage, { type: 'accept' | 'chunk' }>;
