/**
 * Log records of a Multi-Paxos node. Recovery replays them in order, and a later vote in a slot replaces an earlier
 * one.
 */
import type { Identity } from '@dsys/core';
import type { Ballot } from '../../ballot.ts';
import type { LogMembers } from '../membership/configuration.ts';
import type { LogSnapshot, SlotEntry } from '../replication/entry.ts';

/** A log record of a Multi-Paxos node. `version` is the format version, omitted if it is 1. */
export type LogRecord = {
  readonly version?: number;
} & (
  | {
      /**
       * Identifies the storage's owner. On a joining node, the configuration hash `mark` is 0 and the initial members
       * `founders` are `null` until the leader sends them.
       */
      readonly type: 'identity';
      readonly identity: Identity;
      /** The boot number at which log corruption was last detected, or 0. */
      readonly since: number;
      readonly mark: number;
      readonly founders: LogMembers | null;
    }
  | { readonly type: 'promise'; readonly ballot: Ballot }
  /**
   * Votes in one ballot for consecutive slots. All slots up to `chosenIndex` are chosen and precede this record on
   * disk.
   */
  | { readonly type: 'votes'; readonly chosenIndex: number; readonly entries: readonly SlotEntry[] }
  /** Replaces all slots up to the snapshot's index. */
  | { readonly type: 'snapshot'; readonly snapshot: LogSnapshot }
  /**
   * All slots up to `index` are chosen and precede this record on disk. Written when a new configuration takes effect.
   */
  | { readonly type: 'chosen'; readonly index: number }
);
