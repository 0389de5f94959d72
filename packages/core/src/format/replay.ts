/** The replay loop that all protocols share. What a record means is up to each protocol's `replay.ts`. */
import { isDecodeError, wrongType } from '@dsys/codec';
import type { Position, StoredRecord } from '@dsys/wal';
import { WrongProtocolLog } from '../protocol/wrong-protocol-log.ts';
import { type ProtocolName, writerOf } from './log-writer.ts';

/** The usual writer of each protocol's log, as errors name it. */
const WRITERS: Readonly<Record<ProtocolName, string>> = {
  raft: 'a Raft node',
  paxos: 'a Paxos node',
  'multi-paxos': 'a MultiPaxosNode',
  'cas-paxos': 'a CasRegister',
  pbft: 'a PBFT replica',
  quorum: 'a QuorumNode',
};

/** How one release of a protocol reads its log. */
export interface LogFormat<Stored> {
  /** The highest format version that the release reads. */
  readonly highest: number;
  decodeRecord(bytes: Uint8Array): Stored;
}

/**
 * Decodes the records of a log in order.
 *
 * @throws The protocol's `NewerDisk` for a record in a newer format.
 * @throws WrongProtocolLog for a record that cannot be decoded.
 */
export function* readLog<Stored>(
  protocol: ProtocolName,
  records: readonly StoredRecord[],
  { highest, decodeRecord }: LogFormat<Stored>,
  NewerDisk: new (version: number, highest: number) => Error,
): Generator<{ readonly record: Stored; readonly position: Position }> {
  for (const { position, bytes } of records) {
    const version = bytes[0] ?? 0;
    if (version > highest && otherWriter(protocol, records) === undefined) throw new NewerDisk(version, highest);
    let record: Stored;
    try {
      record = decodeRecord(bytes);
    } catch (error) {
      if (!isDecodeError(error)) throw error;
      throw new WrongProtocolLog(error, position, WRITERS[protocol], otherWriter(protocol, records));
    }
    yield { record, position };
  }
}

function otherWriter(protocol: ProtocolName, records: readonly StoredRecord[]): string | undefined {
  const writer = writerOf(records);
  return writer === null || writer === protocol ? undefined : WRITERS[writer];
}

/** Throws a `TypeError` if an argument is not a list of stored records. */
export function checkRecords(argument: string, records: readonly StoredRecord[]): void {
  if (typeof records !== 'object' || typeof records?.[Symbol.iterator] !== 'function') {
    throw wrongType(argument, 'an array of { position, bytes }', records);
  }
}
