/** Log records of a single-decree node. Recovery replays them in order, and a later ballot replaces an earlier one. */
import type { Identity } from '@dsys/core';
import type { Ballot } from '../ballot.ts';

/** A log record of a single-decree node. `version` is the format version, omitted if it is 1. */
export type PaxosRecord = {
  readonly version?: number;
} /** Identifies the storage's owner. `cluster` is the instance name. `mark` is the configuration hash, which must match on restart. */ & (
  | { readonly type: 'identity'; readonly identity: Identity; readonly mark: number }
  | { readonly type: 'promise'; readonly ballot: Ballot }
  /** A vote, which also acts as a promise. */
  | { readonly type: 'vote'; readonly ballot: Ballot; readonly value: Uint8Array }
  | { readonly type: 'chosen'; readonly value: Uint8Array }
  /** Records were lost. The acceptor may have lost a promise, so it never votes again. */
  | { readonly type: 'forgot' }
);
