/**
 * The wire format. Every message starts with its group, its kind, and the sender's term and incarnation:
 *
 *     version │ cluster │ group │ kind │ term │ incarnation │ the fields of that kind
 *
 * The encoding is canonical: each message has exactly one encoding. Impossible values, such as an entry with a later
 * term than the leader's or a chunk past the end of its snapshot, are rejected like malformed bytes.
 *
 * `docs/decisions/0020-raft-bytes-and-sessions.md` has the reasons for this format.
 */
import {
  type ByteReader,
  type ByteWriter,
  readBool,
  readBytes,
  readU8,
  readVarint,
  writeBool,
  writeBytes,
  writerPool,
  writeU8,
  writeVarint,
} from '@dsys/codec';
import * as f from '@dsys/codec/schema';
import type { AppendEntries, AppendEntriesResult, InstallSnapshot, RaftMessage } from '../message.ts';
import type { RaftGroup } from '../options.ts';
import { readEntries, writeEntries } from './entries.ts';
import { openFrame, writeFrameHead } from './frame-head.ts';
import { MAX_ENTRY_BYTES } from './limits.ts';
import { SNAPSHOT_POINT } from './snapshot-point.ts';

type Head = Pick<RaftMessage, 'term' | 'incarnation'>;

const LAST_TERM = f.upTo<Head>(({ term }) => term);
const RESULT = { write: writeResult, read: readResult };

const CHUNK: f.Fields<Omit<InstallSnapshot, 'type' | 'version' | keyof Head>, InstallSnapshot> = {
  snapshot: {
    write: SNAPSHOT_POINT.write,
    read(reader, field, { term }) {
      const snapshot = SNAPSHOT_POINT.read(reader, field);
      if (snapshot.term <= term) return snapshot;
      throw reader.invalid('snapshot.term', `at most ${term}`, snapshot.term, 'decode-too-large');
    },
  },
  offset: f.upTo(({ snapshot }) => snapshot.bytes),
  bytes: {
    write: (writer, bytes) => writeBytes(writer, bytes, MAX_ENTRY_BYTES),
    read: (reader, field, { snapshot, offset }) =>
      readBytes(reader, field, Math.min(MAX_ENTRY_BYTES, snapshot.bytes - offset)),
  },
  isLast: {
    write: writeBool,
    read(reader, field, { snapshot, offset, bytes }) {
      const isLast = readBool(reader, field);
      if (!isLast || offset + bytes.length === snapshot.bytes) return isLast;
      throw reader.invalid(
        field,
        'a last chunk that completes the snapshot',
        `${offset + bytes.length} of ${snapshot.bytes} bytes`,
      );
    },
  },
  round: f.varint,
};

// AppendEntries and its result are the hot path, so they are encoded by hand.
const MESSAGES = f.kinds<RaftMessage, Head>('message', {
  preVote: { kind: 1, fields: { lastIndex: f.varint, lastTerm: LAST_TERM } },
  preVoteResult: { kind: 2, fields: { granted: f.bool } },
  requestVote: { kind: 3, fields: { lastIndex: f.varint, lastTerm: LAST_TERM, transfer: f.bool } },
  vote: { kind: 4, fields: { granted: f.bool } },
  appendEntries: { kind: 5, write: writeAppendEntries, read: readAppendEntries },
  appendEntriesResult: { kind: 6, write: writeAppendEntriesResult, read: readAppendEntriesResult },
  installSnapshot: { kind: 7, fields: CHUNK },
  installSnapshotResult: {
    kind: 8,
    fields: { index: f.varint, snapshotTerm: f.varint, offset: f.nullable(f.varint), round: f.varint },
  },
  readIndex: { kind: 9, fields: { boot: f.varint, number: f.varint } },
  readIndexResult: {
    kind: 10,
    fields: { asker: f.varint, boot: f.varint, number: f.varint, index: f.nullable(f.varint) },
  },
  timeoutNow: { kind: 11, fields: { round: f.varint } },
  inDoubt: { kind: 12, fields: { boot: f.varint, result: RESULT } },
  doubtResult: { kind: 13, fields: { asker: f.varint, boot: f.varint, index: f.varint } },
});

const writerFor = /* @__PURE__ */ writerPool();

/**
 * Encodes a message as one frame for this group.
 *
 * @throws EncodeError if the message exceeds the limits of the format.
 * @example
 * ```ts
 * import { decodeMessage, encodeMessage } from '@dsys/raft';
 *
 * const group = { cluster: 'shop' };
 * const frame = encodeMessage(group, { type: 'vote', term: 2, incarnation: 1, granted: true });
 * console.log(decodeMessage(group, frame).type); // → vote
 * ```
 */
export function encodeMessage(group: RaftGroup, message: RaftMessage): Uint8Array {
  const writer = writerFor(sizeHint(message));
  writeFrameHead(writer, group);
  writeU8(writer, MESSAGES.kindOf(writer, message));
  writeVarint(writer, message.term);
  writeVarint(writer, message.incarnation);
  MESSAGES.writeFields(writer, message);
  return writer.finish();
}

/**
 * Decodes a frame. The result may share memory with `bytes`, so do not modify them afterwards.
 *
 * @throws DecodeError if the frame is invalid. A frame for another version, cluster or group is rejected after reading
 * only its header.
 * @example
 * ```ts
 * import { decodeMessage } from '@dsys/raft';
 *
 * declare const frame: Uint8Array;
 * console.log(decodeMessage({ cluster: 'shop' }, frame).term);
 * ```
 */
export function decodeMessage(group: RaftGroup, bytes: Uint8Array): RaftMessage {
  const reader = openFrame(group, bytes);
  const kind = readU8(reader, 'kind');
  const kindOffset = reader.fieldOffset;
  const head = { term: readVarint(reader, 'term'), incarnation: f.positive.read(reader, 'incarnation') };
  reader.fieldOffset = kindOffset; // The error for an unknown kind points at the kind.
  const message = MESSAGES.readFields(reader, kind, head);
  reader.end();
  return message;
}

/** Estimates the buffer size for a large message, slightly too high. Returns 0 for a small message. */
function sizeHint(message: RaftMessage): number {
  if (message.type === 'installSnapshot') return message.bytes.length > 4096 ? message.bytes.length + 4096 : 0;
  if (message.type !== 'appendEntries') return 0;
  let bytes = 256;
  for (const entry of message.entries) bytes += entry.bytes.length + 24;
  return bytes;
}

function writeAppendEntries(writer: ByteWriter, message: AppendEntries): void {
  writeVarint(writer, message.prevLogIndex);
  writeVarint(writer, message.prevLogTerm);
  writeVarint(writer, message.commitIndex);
  writeVarint(writer, message.round);
  writeEntries(writer, message.entries, message.prevLogIndex, message.prevLogTerm);
}

function readAppendEntries(reader: ByteReader, { term, incarnation }: Head): AppendEntries {
  const prevLogIndex = readVarint(reader, 'prevLogIndex');
  const prevLogTerm = readVarint(reader, 'prevLogTerm', term);
  if ((prevLogIndex === 0) !== (prevLogTerm === 0)) {
    throw reader.invalid('prevLogTerm', '0 if and only if prevLogIndex is 0', prevLogTerm);
  }
  const commitIndex = readVarint(reader, 'commitIndex');
  const round = readVarint(reader, 'round');
  const entries = readEntries(reader, prevLogIndex, prevLogTerm, term);
  return { type: 'appendEntries', term, incarnation, prevLogIndex, prevLogTerm, entries, commitIndex, round };
}

function writeAppendEntriesResult(writer: ByteWriter, message: AppendEntriesResult): void {
  writeVarint(writer, message.boot);
  writeVarint(writer, message.round);
  writeU8(writer, message.speaks);
  writeResult(writer, message.result);
}

function readAppendEntriesResult(reader: ByteReader, { term, incarnation }: Head): AppendEntriesResult {
  const boot = readVarint(reader, 'boot');
  const round = readVarint(reader, 'round');
  const speaks = readU8(reader, 'speaks');
  if (speaks === 0) throw reader.invalid('speaks', '1..255', 0);
  return { type: 'appendEntriesResult', term, incarnation, boot, round, speaks, result: readResult(reader) };
}

function writeResult(writer: ByteWriter, result: AppendEntriesResult['result']): void {
  writeBool(writer, result.matched);
  if (result.matched) {
    writeVarint(writer, result.matchIndex);
  } else {
    writeVarint(writer, result.rejectedIndex);
    writeVarint(writer, result.conflictTerm);
    writeVarint(writer, result.conflictIndex);
  }
}

function readResult(reader: ByteReader): AppendEntriesResult['result'] {
  if (readBool(reader, 'matched')) return { matched: true, matchIndex: readVarint(reader, 'matchIndex') };
  const rejectedIndex = readVarint(reader, 'rejectedIndex');
  const conflictTerm = readVarint(reader, 'conflictTerm');
  const conflictIndex = readVarint(reader, 'conflictIndex', rejectedIndex);
  if ((conflictIndex === 0) !== (conflictTerm === 0)) {
    throw reader.invalid('conflictIndex', '0 if and only if conflictTerm is 0', conflictIndex);
  }
  return { matched: false, rejectedIndex, conflictTerm, conflictIndex };
}
