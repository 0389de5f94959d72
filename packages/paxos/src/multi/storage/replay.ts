import { unreachable } from '@dsys/codec';
import { type Identity, runToCompletion } from '@dsys/core';
import { readLog } from '@dsys/core/format';
import { addCompactionPoint } from '@dsys/core/snapshots';
import type { StoredRecord } from '@dsys/wal';
import { type Ballot, compareBallots } from '../../ballot.ts';
import { NewerDisk } from '../../errors.ts';
import { LOG_CODEC, type LogCodec } from '../codec/versioned-codec.ts';
import type { LogMembers } from '../membership/configuration.ts';
import type { LogSnapshot, SlotEntry } from '../replication/entry.ts';
import type { Mark } from './durability.ts';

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
  const replayed: ReplayedState = {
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
        replayed.identity = record.identity;
        replayed.since = record.since;
        replayed.mark = record.mark;
        replayed.founders = record.founders;
        break;
      case 'promise':
        replayed.promised = higherOf(replayed.promised, record.ballot);
        break;
      case 'votes': {
        for (const vote of record.entries) replayed.votes.set(vote.index, vote);
        replayed.promised = higherOf(replayed.promised, record.entries[0]!.ballot);
        replayed.chosenIndex = Math.max(replayed.chosenIndex, record.chosenIndex);
        const highestSlot = Math.max(replayed.marks.at(-1)?.highestSlot ?? 0, record.entries.at(-1)!.index);
        replayed.marks = addCompactionPoint(replayed.marks, { highestSlot, position });
        break;
      }
      case 'snapshot':
        replayed.snapshot = record.snapshot;
        replayed.chosenIndex = Math.max(replayed.chosenIndex, record.snapshot.index);
        break;
      case 'chosen':
        replayed.chosenIndex = Math.max(replayed.chosenIndex, record.index);
        break;
      default:
        unreachable(record);
    }
    yield;
  }

  const covered = replayed.snapshot?.index ?? 0;
  for (const index of replayed.votes.keys()) if (index <= covered) replayed.votes.delete(index);
  return replayed;
}

/** Keeps the existing object for an equal ballot, because promises are compared by identity. */
const higherOf = (a: Ballot | null, b: Ballot): Ballot => (a === null || compareBallots(b, a) > 0 ? b : a);
