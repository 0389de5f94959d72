/**
 * Wire format of Multi-Paxos. Every message starts with the same header:
 *
 *     version 1 │ cluster name │ configuration hash, 4 bytes, 0 for none │ sender's disk generation │ kind
 */
import {
  ByteReader,
  type ByteWriter,
  readU32,
  readVarint,
  writerPool,
  writeU8,
  writeU32,
  writeVarint,
} from '@dsys/codec';
import * as f from '@dsys/codec/schema';
import { MAX_ID_BYTES } from '@dsys/transport';
import { REGULAR_BALLOT as BALLOT, writeBallot } from '../../codec/ballot.ts';
import type { Group } from '../membership/group.ts';
import type { Accept, LogMessage, MessageHead } from '../message.ts';
import type { SlotEntry } from '../replication/entry.ts';
import { readEntries, writeEntries } from './entries.ts';
import { MAX_CLUSTER_BYTES, MAX_ENTRY_BYTES, MAX_SLOTS, VERSION } from './limits.ts';
import { MEMBERS } from './members.ts';
import { SNAPSHOT } from './snapshot.ts';

type ClusterIdentity = Pick<Group, 'cluster'>;

type Accepted = Extract<LogMessage, { type: 'accepted' }>;
type Promised = Extract<LogMessage, { type: 'promise' }>;

const CLUSTER = f.string(MAX_CLUSTER_BYTES);
const READS = f.checked(f.u8, (version) => version > 0, 'a supported format version of at least 1');

/** The slot at which the next page starts, or 0 after the last page. */
const NEXT_PAGE: f.Field<number | null, Promised> = {
  write: (writer, next) => writeVarint(writer, next ?? 0),
  read(reader, field, { first }) {
    const next = readVarint(reader, field);
    if (next !== 0 && next <= first) throw reader.invalid(field, `0, or above ${first}`, next);
    return next === 0 ? null : next;
  },
};

const VOTES: f.Field<readonly SlotEntry[], Promised> = {
  write: writeVotes,
  read: (reader, _, { first, next }) => readVotes(reader, first, next ?? Number.MAX_SAFE_INTEGER),
};

// `accept` and `accepted` are the hot path, so they are encoded by hand.
const MESSAGES = f.kinds<LogMessage, MessageHead>('message', {
  prepare: { kind: 1, fields: { ballot: BALLOT, first: f.positive, newest: f.varint, reads: READS } },
  promise: {
    kind: 2,
    fields: { ballot: BALLOT, first: f.positive, next: NEXT_PAGE, chosenIndex: f.varint, votes: VOTES },
  },
  behind: { kind: 3, fields: { ballot: BALLOT } },
  accept: { kind: 4, write: writeAccept, read: readAccept },
  accepted: { kind: 5, write: writeAccepted, read: readAccepted },
  refused: { kind: 6, fields: { ballot: BALLOT, promised: BALLOT } },
  chunk: {
    kind: 7,
    fields: { ballot: BALLOT, round: f.varint, snapshot: SNAPSHOT, offset: f.varint, bytes: f.bytes(MAX_ENTRY_BYTES) },
  },
  readIndex: { kind: 8, fields: { boot: f.positive, number: f.positive } },
  readable: {
    kind: 9,
    fields: { ballot: BALLOT, incarnation: f.positive, boot: f.positive, number: f.positive, index: f.varint },
  },
  handOver: { kind: 10, fields: { ballot: BALLOT, chosenIndex: f.varint, to: f.string(MAX_ID_BYTES) } },
});

const writerFor = /* @__PURE__ */ writerPool();

/** Encodes a message for this cluster. Throws `EncodeError` if a field exceeds the format's limits. */
export function encodeMessage({ cluster }: ClusterIdentity, message: LogMessage): Uint8Array {
  const writer = writerFor(bytesIn(message) + 200);
  f.writeFormatVersion(writer, VERSION);
  CLUSTER.write(writer, cluster);
  writeU32(writer, message.mark);
  writeVarint(writer, message.disk);
  MESSAGES.write(writer, message);
  return writer.finish();
}

/**
 * Decodes a message. Throws `DecodeError` if it is malformed or belongs to another cluster. The caller must not modify
 * `bytes` afterwards.
 */
export function decodeMessage(of: ClusterIdentity, bytes: Uint8Array): LogMessage {
  const reader = new ByteReader(bytes);
  f.readFormatVersion(reader, VERSION);
  f.readExpected(reader, 'cluster', CLUSTER, of.cluster);
  const message = MESSAGES.read(reader, { mark: readU32(reader, 'mark'), disk: f.positive.read(reader, 'disk') });
  reader.end();
  return message;
}

function bytesIn(message: LogMessage): number {
  if (message.type === 'chunk') return message.bytes.length;
  const entries = message.type === 'accept' ? message.entries : message.type === 'promise' ? message.votes : [];
  let bytes = 0;
  for (let i = 0; i < entries.length; i++) bytes += entries[i]!.bytes.length + 12;
  return bytes;
}

function writeAccept(writer: ByteWriter, message: Accept): void {
  writeBallot(writer, message.ballot);
  writeVarint(writer, message.round);
  writeVarint(writer, message.chosenIndex);
  writeVarint(writer, message.first);
  writeEntries(writer, message.ballot, message.entries);
  writeU8(writer, message.readable);
  if (message.founders !== null) MEMBERS.write(writer, message.founders);
}

function readAccept(reader: ByteReader, { mark, disk }: MessageHead): Accept {
  const ballot = BALLOT.read(reader, 'ballot');
  const round = readVarint(reader, 'round');
  const chosenIndex = readVarint(reader, 'chosenIndex');
  const first = f.positive.read(reader, 'first');
  const entries = readEntries(reader, ballot, first);
  const readable = READS.read(reader, 'reads');
  const founders = first === 1 ? MEMBERS.read(reader, 'founders') : null;
  return { mark, disk, type: 'accept', ballot, round, chosenIndex, first, entries, founders, readable };
}

function writeAccepted(writer: ByteWriter, message: Accepted): void {
  writeBallot(writer, message.ballot);
  writeVarint(writer, message.round);
  writeVarint(writer, message.index);
  writeVarint(writer, message.missing);
  writeVarint(writer, message.inForce);
  writeVarint(writer, message.snapshotIndex);
  writeVarint(writer, message.offset);
  writeU8(writer, message.reads);
}

function readAccepted(reader: ByteReader, { mark, disk }: MessageHead): Accepted {
  return {
    mark,
    disk,
    type: 'accepted',
    ballot: BALLOT.read(reader, 'ballot'),
    round: readVarint(reader, 'round'),
    index: readVarint(reader, 'index'),
    missing: readVarint(reader, 'missing'),
    inForce: readVarint(reader, 'inForce'),
    snapshotIndex: readVarint(reader, 'snapshotIndex'),
    offset: readVarint(reader, 'offset'),
    reads: READS.read(reader, 'reads'),
  };
}

/** Encodes votes as runs of consecutive slots with the same ballot: `count │ runs: ballot │ first index │ entries`. */
function writeVotes(writer: ByteWriter, votes: readonly SlotEntry[]): void {
  const starts = votes.flatMap((vote, i) => (i > 0 && isNext(votes[i - 1]!, vote) ? [] : [i]));
  writeVarint(writer, starts.length);
  for (const [i, start] of starts.entries()) {
    const { ballot, index } = votes[start]!;
    writeBallot(writer, ballot);
    writeVarint(writer, index);
    writeEntries(writer, ballot, votes, start, starts[i + 1] ?? votes.length);
  }
}

/** Reads votes in ascending order for the slots from `first` (inclusive) to `end` (exclusive). */
function readVotes(reader: ByteReader, first: number, end: number): SlotEntry[] {
  const runCount = readVarint(reader, 'votes', MAX_SLOTS);
  const votes: SlotEntry[] = [];
  for (let i = 0; i < runCount; i++) {
    const ballot = BALLOT.read(reader, 'votes.ballot');
    const index = readVarint(reader, 'votes.index');
    const last = votes.at(-1);
    if (index < first || index <= (last?.index ?? 0)) {
      throw reader.invalid('votes.index', 'in ascending slot order', index);
    }

    const run = readEntries(reader, ballot, index);
    if (run.length === 0) throw reader.invalid('votes.entries', 'at least one', 'none');
    if (last !== undefined && isNext(last, run[0]!)) {
      throw reader.invalid('votes', 'maximal runs', 'two adjacent runs with the same ballot', 'decode-not-canonical');
    }

    for (const vote of run) votes.push(vote);
    if (votes.length > MAX_SLOTS || index + run.length > end) {
      throw reader.invalid('votes', `at most ${MAX_SLOTS}, in slots before ${end}`, index + run.length);
    }
  }
  return votes;
}

function isNext(before: SlotEntry, { index, ballot }: SlotEntry): boolean {
  const { round, incarnation, boot, id } = before.ballot;
  return (
    index === before.index + 1 &&
    (ballot === before.ballot ||
      (ballot.round === round && ballot.incarnation === incarnation && ballot.boot === boot && ballot.id === id))
  );
}
