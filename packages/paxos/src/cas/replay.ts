import { unreachable } from '@dsys/codec';
import { type Identity, runToCompletion } from '@dsys/core';
import { readLog } from '@dsys/core/format';
import type { StoredRecord } from '@dsys/wal';
import { type Ballot, compareBallots } from '../ballot.ts';
import { NewerDisk } from '../errors.ts';
import { UNWRITTEN } from './acceptor.ts';
import { CAS_CODEC, type CasCodec } from './codec/versioned-codec.ts';
import type { CasWritten } from './compaction.ts';
import { type CasMembers, keepsState, NO_MEMBERS } from './members.ts';
import { bytesOfVotes, type CasRecord } from './record.ts';
import type { Cell } from './state.ts';
import { nextBallot } from './vote.ts';

/** The state reconstructed from a node's records. */
export interface CasReplayedState {
  /** `null` if the storage is uninitialized. */
  identity: Identity | null;
  mark: number;
  members: CasMembers;
  hasLostState: boolean;
  floor: Ballot | null;
  readonly cells: Map<string, Cell>;
  /** Number of records replayed. */
  wordCount: number;
  /** Size of the votes replayed. */
  byteCount: number;
  readonly written: CasWritten[];
  /** The oldest write that each key still depends on. */
  readonly places: Map<string, CasWritten>;
}

/** Runs `replaying` to completion. */
export const replay = (records: readonly StoredRecord[], codec?: CasCodec): CasReplayedState =>
  runToCompletion(replaying(records, codec));

/**
 * Replays the records in order, yielding after each. Throws `NewerDisk`, or `WrongProtocolLog` for a record that cannot
 * be decoded.
 */
export function* replaying(
  records: readonly StoredRecord[],
  codec: CasCodec = CAS_CODEC,
): Generator<undefined, CasReplayedState> {
  const replayed: CasReplayedState = {
    identity: null,
    mark: 0,
    members: NO_MEMBERS,
    hasLostState: false,
    floor: null,
    cells: new Map(),
    wordCount: 0,
    byteCount: 0,
    written: [],
    places: new Map(),
  };

  for (const { record: batch, position } of readLog('cas-paxos', records, codec, NewerDisk)) {
    const keys: string[] = [];
    const written: CasWritten = { position, wordsBefore: replayed.wordCount, bytesBefore: replayed.byteCount, keys };
    for (const record of batch) {
      const key = replayRecord(replayed, record, written);
      if (key !== null) keys.push(key);
    }
    replayed.written.push(written);
    replayed.wordCount += batch.length;
    replayed.byteCount += bytesOfVotes(batch);
    yield;
  }

  return replayed;
}

/** Whether this configuration removed or newly added the node, which invalidates its earlier state. */
const resetsState = (before: CasMembers, { identity, members }: Extract<CasRecord, { type: 'identity' }>): boolean =>
  members.era > before.era && !keepsState(before.era, members, identity.id, identity.incarnation);

/** Applies a record. Returns its key if this write alone restores the key's state, otherwise `null`. */
function replayRecord(replayed: CasReplayedState, record: CasRecord, written: CasWritten): string | null {
  const { cells, places } = replayed;
  switch (record.type) {
    case 'identity':
      if (replayed.identity !== null && resetsState(replayed.members, record)) {
        cells.clear();
        places.clear();
      }
      replayed.identity = record.identity;
      replayed.mark = record.mark;
      replayed.members = record.members;
      return null;
    case 'promise': {
      const { key, ballot } = record;
      const cell = cells.get(key) ?? UNWRITTEN;
      cells.set(key, { ...cell, promised: higher(cell.promised, ballot) });
      if (cell.vote !== null) return null;
      places.set(key, written);
      return key;
    }
    case 'vote': {
      const { key, vote } = record;
      cells.set(key, { promised: higher(cells.get(key)?.promised ?? null, nextBallot(vote.ballot)), vote });
      // Compaction rewrites a vote together with any later promise, so this write has the key's complete state.
      places.set(key, written);
      return key;
    }
    case 'dropped':
      replayed.floor = higher(replayed.floor, record.ballot);
      cells.delete(record.key);
      places.delete(record.key);
      return null;
    case 'floor':
      replayed.floor = higher(replayed.floor, record.ballot);
      return null;
    case 'forgot':
      replayed.hasLostState = true;
      return null;
    default:
      return unreachable(record);
  }
}

const higher = (a: Ballot | null, b: Ballot): Ballot => (a !== null && compareBallots(a, b) > 0 ? a : b);
