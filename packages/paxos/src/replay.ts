import { isDecodeError } from '@dsys/codec';
import { type Identity, OtherLog } from '@dsys/core';
import type { Position, StoredRecord } from '@dsys/wal';
import { type Ballot, compareBallots } from './ballot.js';
import type { Spelling } from './codec/versioned-codec.js';
import { NOTHING } from './durability.js';
import type { PaxosRecord } from './record.js';
import type { Saved } from './state.js';

/** The past of a node, as its disk tells it. */
export interface Past {
  /** Null where nobody has begun on this disk. */
  readonly identity: Identity | null;
  /** Stands for the acceptors and quorums with which it began. */
  readonly mark: number;
  readonly saved: Saved;
}

/** The disk has records that only a newer release reads. */
export class NewerDisk extends Error {
  override readonly name: string = 'NewerDisk';
  readonly code = 'paxos-newer-disk';
  /** The version of the records, and the highest that this software reads. */
  readonly version: number;
  readonly highest: number;

  constructor(version: number, highest: number) {
    super(
      `The records on this disk are of version ${version}, and this software reads up to ${highest}. Nothing was changed: start the newer release again.`,
    );
    this.version = version;
    this.highest = highest;
  }
}

/** Plays the records in order. Throws `NewerDisk`, and `DecodeError` for what is no record. */
export function replay(records: readonly StoredRecord[], { highest, decodeRecord }: Spelling): Past {
  let identity: Identity | null = null;
  let mark = 0;
  let saved = NOTHING;
  for (const { position, bytes } of records) {
    const version = bytes[0] ?? 0;
    if (version > highest) throw new NewerDisk(version, highest);
    const record = read(decodeRecord, position, bytes);
    switch (record.type) {
      case 'identity':
        identity = record.identity;
        mark = record.mark;
        saved = { ...saved, hasIdentity: true };
        break;
      case 'promise':
        saved = { ...saved, promised: higher(saved.promised, record.ballot) };
        break;
      case 'vote': {
        const { ballot, value } = record;
        saved = { ...saved, promised: higher(saved.promised, ballot), vote: { ballot, value } };
        break;
      }
      case 'chosen':
        saved = { ...saved, chosen: record.value };
        break;
      case 'forgot':
        saved = { ...saved, hasForgotten: true };
        break;
    }
  }
  // Neither a decided node nor one that may not vote any more has a use for its promises.
  if (saved.chosen !== null || saved.hasForgotten) saved = { ...saved, promised: null, vote: null };
  return { identity, mark, saved };
}

function read(decodeRecord: Spelling['decodeRecord'], position: Position, bytes: Uint8Array): PaxosRecord {
  try {
    return decodeRecord(bytes);
  } catch (error) {
    throw isDecodeError(error) ? new OtherLog(error, position, 'a Paxos node') : error;
  }
}

/**
 * A power cut may leave the first records of a write and not the last. Where a node writes all anew, its old vote comes before
 * its promise, and must not take the place of the promise that was there.
 */
const higher = (a: Ballot | null, b: Ballot): Ballot => (a !== null && compareBallots(a, b) > 0 ? a : b);
