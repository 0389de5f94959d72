import { unreachable } from '@dsys/codec';
import { type Identity, runToCompletion } from '@dsys/core';
import { readLog } from '@dsys/core/format';
import { addCompactionPoint } from '@dsys/core/snapshots';
import type { StoredRecord } from '@dsys/wal';
import { type Ballot, compareBallots } from '../../ballot.js';
import { NewerDisk } from '../../errors.js';
import { LOG_CODEC, type LogCodec } from '../codec/versioned-codec.js';
import type { LogMembers } from '../membership/configuration.js';
import type { LogSnapshot, SlotEntry } from '../replication/entry.js';
import type { Mark } from './durability.js';

/** The state reconstructed from a node's records. */
export interface ReplayedState {
  identity: Identity | null;
  since: number;
  mark: number;
  founders: LogMembers | null;
  promised: Ballot | null;
  /** All slots up to this one are chosen, and are in `snapshot` or `votes`. */
  chosenIndex: number;
  snapshot: LogSnapshot | null;
  /** The latest vote in each slot after the snapshot. */
  readonly votes: Map<number, SlotEntry>;
  marks: Mark[];
}

/** Runs `replaying` to completion. */
export const replay = (records: readonly StoredRecord[], codec?: LogCodec): ReplayedState =>
  runToCompletion(replaying(records, codec));

/**
 * Replays the records in order, yielding after each. Throws `NewerDisk`, or `WrongProtocolLog` for a record that cannot
 * be decoded.
 */
export function* replaying(
  records: readonly StoredRecord[],
  codec: LogCodec = LOG_CODEC,
): Generator<undefined, ReplayedState> {
  const past: ReplayedState = {
    identity: null,
    since: 0,
    mark: 0,
    founders: null,
    promised: null,
    chosenIndex: 0,
    snapshot: null,
    votes: new Map(),
    marks: [],
  };

  for (const { record, position } of readLog('multi-paxos', records, codec, NewerDisk)) {
    switch (record.type) {
      case 'identity':
        past.identity = record.identity;
        past.since = record.since;
        past.mark = record.mark;
        past.founders = record.founders;
        break;
      case 'promise':
        past.promised = higherOf(past.promised, record.ballot);
        break;
      case 'votes': {
        for (const vote of record.entries) past.votes.set(vote.index, vote);
        past.promised = higherOf(past.promised, record.entries[0]!.ballot);
        past.chosenIndex = Math.max(past.chosenIndex, record.chosenIndex);
        const highestSlot = Math.max(past.marks.at(-1)?.highestSlot ?? 0, record.entries.at(-1)!.index);
        past.marks = addCompactionPoint(past.marks, { highestSlot, position });
        break;
      }
      case 'snapshot':
        past.snapshot = record.snapshot;
        past.chosenIndex = Math.max(past.chosenIndex, record.snapshot.index);
        break;
      case 'chosen':
        past.chosenIndex = Math.max(past.chosenIndex, record.index);
        break;
      default:
        unreachable(record);
    }
    yield;
  }

  const covered = past.snapshot?.index ?? 0;
  for (const index of past.votes.keys()) if (index <= covered) past.votes.delete(index);
  return past;
}

/** Keeps the existing object for an equal ballot, because promises are compared by identity. */
const higherOf = (a: Ballot | null, b: Ballot): Ballot => (a === null || compareBallots(b, a) > 0 ? b : a);
