import type { Identity } from '@dsys/core';
import { readLog } from '@dsys/core/format';
import type { StoredRecord } from '@dsys/wal';
import { type Ballot, compareBallots } from '../ballot.ts';
import { NewerDisk } from '../errors.ts';
import type { VersionedCodec } from './codec/versioned-codec.ts';
import { NOTHING } from './durability.ts';
import type { Saved } from './state.ts';

/** The state reconstructed from a node's records. */
export interface ReplayedState {
  /** `null` if the storage is uninitialized. */
  readonly identity: Identity | null;
  /** Hash of the acceptors and quorums with which the storage was initialized. */
  readonly mark: number;
  readonly saved: Saved;
}

/** Replays the records in order. Throws `NewerDisk`, or `WrongProtocolLog` for a record that cannot be decoded. */
export function replay(records: readonly StoredRecord[], codec: VersionedCodec): ReplayedState {
  let identity: Identity | null = null;
  let mark = 0;
  let saved = NOTHING;
  for (const { record } of readLog('paxos', records, codec, NewerDisk)) {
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
        saved = { ...saved, hasLostState: true };
        break;
    }
  }

  // Promises and votes are irrelevant once the decision is known or the node can no longer vote.
  if (saved.chosen !== null || saved.hasLostState) saved = { ...saved, promised: null, vote: null };
  return { identity, mark, saved };
}

/**
 * A power failure can persist only the first records of a write. Compaction rewrites the old vote before the promise,
 * so the vote's ballot must not replace a higher promise.
 */
const higher = (a: Ballot | null, b: Ballot): Ballot => (a !== null && compareBallots(a, b) > 0 ? a : b);
