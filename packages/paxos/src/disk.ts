/** The state of a node as its disk has it, for people who look at the disk while the node doesn't run. */
import { wrongType } from '@dsys/codec';
import type { Identity } from '@dsys/core';
import type { StoredRecord } from '@dsys/wal';
import type { Ballot } from './ballot.js';
import type { Vote } from './choose.js';
import { SPELLING } from './codec/versioned-codec.js';
import { replay } from './replay.js';

/** A node as it would come back. */
export interface DiskState {
  /** The node that has begun on this disk, `cluster` being the name of the instance; null where none has. */
  readonly identity: Identity | null;
  /** The value that was chosen, if this node has learned it. With it, or after damage, the two below are null. */
  readonly decision: Uint8Array | null;
  /** The highest ballot in which the acceptor takes part. */
  readonly promised: Ballot | null;
  /** The acceptor's latest vote. */
  readonly vote: Vote | null;
  /** Records were lost once, so the acceptor never votes again. */
  readonly hasLostState: boolean;
  /** @deprecated Use `hasLostState`. */
  readonly hasForgotten: boolean;
}

/**
 * Reads the records of `Storage.load`, up to the damage if there is any. Throws `NewerDisk`, and `OtherLog` for records that no
 * Paxos node has written.
 */
export function readDisk(records: readonly StoredRecord[]): DiskState {
  if (typeof records !== 'object' || typeof records?.[Symbol.iterator] !== 'function')
    throw wrongType('records', 'an array of { position, bytes }', records);
  const { identity, saved } = replay(records, SPELLING);
  const { chosen: decision, promised, vote, hasForgotten } = saved;
  return { identity, decision, promised, vote, hasLostState: hasForgotten, hasForgotten };
}
