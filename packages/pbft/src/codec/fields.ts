/**
 * Encodings shared by messages, records and signed payloads. Numbers are varints, and a list is prefixed with its
 * length.
 */
import {
  type ByteReader,
  type ByteWriter,
  type ListLimits,
  readBytes,
  readFixedBytes,
  readList,
  readNullable,
  readString,
  readU8,
  readVarint,
  type Write,
  writeBytes,
  writeFixedBytes,
  writeList,
  writeNullable,
  writeString,
  writeU8,
  writeVarint,
} from '@dsys/codec';
import { bytesToHex, hexToBytes } from '@noble/hashes/utils.js';
import type {
  Certificate,
  Checkpoint,
  NewView,
  Proposal,
  Request,
  Signature,
  StableCheckpoint,
  ViewChange,
  Vote,
} from '../message.js';
import {
  DIGEST_BYTES,
  MAX_BATCH_BYTES,
  MAX_BATCH_REQUESTS,
  MAX_CLIENT_BYTES,
  MAX_REPLICAS,
  MAX_REQUEST_BYTES,
  MAX_SEQUENCE,
  MAX_VIEW,
  MAX_WINDOW_SLOTS,
  SIGNATURE_BYTES,
} from './limits.js';

/** 32 bytes. */
export function writeDigest(writer: ByteWriter, digest: string): void {
  const place = (16 * digest.charCodeAt(0) + digest.charCodeAt(1)) & MASK;
  let known = WRITTEN[place];
  if (known?.text !== digest) {
    known = { text: digest, bytes: hexToBytes(digest) };
    WRITTEN[place] = known;
  }
  writeFixedBytes(writer, known.bytes, DIGEST_BYTES);
}

export function readDigest(reader: ByteReader, field: string): string {
  const at = reader.take(DIGEST_BYTES, field);
  const place = reader.bytes[at]! & MASK;
  let known = READ[place];
  if (known === undefined || !isAt(reader.bytes, at, known.bytes)) {
    const bytes = Uint8Array.from(reader.bytes.subarray(at, at + DIGEST_BYTES));
    known = { text: bytesToHex(bytes), bytes };
    READ[place] = known;
  }
  return known.text;
}

/** A digest as hexadecimal text and as bytes. */
interface Digest {
  readonly text: string;
  readonly bytes: Uint8Array;
}

/**
 * Direct-mapped caches of recently written and read digests. All votes and certificates for a batch repeat its digest,
 * and votes for several slots are interleaved.
 */
const MASK = 63;
const WRITTEN: Digest[] = [];
const READ: Digest[] = [];

function isAt(bytes: Uint8Array, at: number, known: Uint8Array): boolean {
  for (let i = 0; i < known.length; i++) if (bytes[at + i] !== known[i]) return false;
  return true;
}

const writeSignature = (writer: ByteWriter, signature: Uint8Array): void =>
  writeFixedBytes(writer, signature, SIGNATURE_BYTES);

const readSignature = (reader: ByteReader): Uint8Array => readFixedBytes(reader, 'signature', SIGNATURE_BYTES);

export const readView = (reader: ByteReader): number => readVarint(reader, 'view', MAX_VIEW);
export const readSequence = (reader: ByteReader): number => readVarint(reader, 'sequence', MAX_SEQUENCE);

function readReplica(reader: ByteReader): number {
  const replica = readU8(reader, 'replica');
  if (replica >= MAX_REPLICAS) throw reader.invalid('replica', `below ${MAX_REPLICAS}`, replica);
  return replica;
}

/**
 * Interns recently read client names. All requests of a client then share one string, which makes `Map` lookups fast.
 */
const CLIENTS: { readonly name: string; readonly bytes: Uint8Array }[] = [];
const CLIENTS_MASK = 1_023;

function readClient(reader: ByteReader): string {
  const { bytes, offset } = reader;
  // Hash the first and the last two bytes of the name: names are random or end in a number.
  const last = offset + bytes[offset]!;
  const place = (31 * bytes[last]! + 7 * bytes[last - 1]! + bytes[offset + 1]!) & CLIENTS_MASK;
  const known = CLIENTS[place];
  if (known !== undefined && isAt(bytes, offset, known.bytes)) {
    reader.offset += known.bytes.length;
    return known.name;
  }
  const name = readString(reader, 'client', MAX_CLIENT_BYTES);
  CLIENTS[place] = { name, bytes: Uint8Array.from(bytes.subarray(offset, reader.offset)) };
  return name;
}

/** `client │ timestamp │ operation │ signature`. */
export const writeRequest: Write<Request> = (writer, { client, timestamp, operation, signature }) => {
  writeString(writer, client, MAX_CLIENT_BYTES);
  writeVarint(writer, timestamp);
  writeBytes(writer, operation, MAX_REQUEST_BYTES);
  writeSignature(writer, signature);
};

export function readRequest(reader: ByteReader): Request {
  const client = readClient(reader);
  const timestamp = readVarint(reader, 'timestamp');
  const operation = readBytes(reader, 'operation', MAX_REQUEST_BYTES);
  return { client, timestamp, operation, signature: readSignature(reader) };
}

export const writeBatch = (writer: ByteWriter, batch: readonly Request[]): void =>
  writeList(writer, batch, writeRequest);

export function readBatch(reader: ByteReader): readonly Request[] {
  const limits = { maxCount: MAX_BATCH_REQUESTS, minItemBytes: 3 + SIGNATURE_BYTES };
  const batch = readList(reader, 'batch', limits, readRequest);
  const bytes = batch.reduce((sum, { operation }) => sum + operation.length, 0);
  if (bytes > MAX_BATCH_BYTES) throw reader.invalid('batch', `at most ${MAX_BATCH_BYTES} bytes`, bytes);
  return batch;
}

/** `view │ sequence │ digest │ replica │ signature`. */
export const writeVote: Write<Vote> = (writer, { view, sequence, digest, replica, signature }) => {
  writeVarint(writer, view);
  writeVarint(writer, sequence);
  writeDigest(writer, digest);
  writeU8(writer, replica);
  writeSignature(writer, signature);
};

export function readVote(reader: ByteReader): Vote {
  const view = readView(reader);
  const sequence = readSequence(reader);
  const digest = readDigest(reader, 'digest');
  const replica = readReplica(reader);
  return { view, sequence, digest, replica, signature: readSignature(reader) };
}

const writeSigned: Write<Signature> = (writer, { replica, signature }) => {
  writeU8(writer, replica);
  writeSignature(writer, signature);
};

/**
 * Reads the signatures of a certificate. They must be in strictly ascending replica order, so that no replica counts
 * twice.
 */
function readSignatures(reader: ByteReader): readonly Signature[] {
  const limits = { maxCount: MAX_REPLICAS, minItemBytes: 1 + SIGNATURE_BYTES };
  let last = -1;
  return readList(reader, 'signatures', limits, (each) => {
    const replica = readReplica(each);
    if (replica <= last) throw each.invalid('replica', `above ${last}`, replica);
    last = replica;
    return { replica, signature: readSignature(each) };
  });
}

/** `view │ sequence │ digest │ signatures`. */
export const writeCertificate: Write<Certificate> = (writer, { view, sequence, digest, signatures }) => {
  writeVarint(writer, view);
  writeVarint(writer, sequence);
  writeDigest(writer, digest);
  writeList(writer, signatures, writeSigned);
};

export function readCertificate(reader: ByteReader): Certificate {
  const view = readView(reader);
  const sequence = readSequence(reader);
  const digest = readDigest(reader, 'digest');
  return { view, sequence, digest, signatures: readSignatures(reader) };
}

/** `sequence │ bytes │ digest │ replica │ signature`. */
export const writeCheckpoint: Write<Checkpoint> = (writer, { sequence, bytes, digest, replica, signature }) => {
  writeVarint(writer, sequence);
  writeVarint(writer, bytes);
  writeDigest(writer, digest);
  writeU8(writer, replica);
  writeSignature(writer, signature);
};

export function readCheckpoint(reader: ByteReader): Checkpoint {
  const sequence = readSequence(reader);
  const bytes = readVarint(reader, 'bytes');
  const digest = readDigest(reader, 'digest');
  const replica = readReplica(reader);
  return { sequence, bytes, digest, replica, signature: readSignature(reader) };
}

/** `sequence │ bytes │ digest │ signatures`. */
export const writeStable: Write<StableCheckpoint> = (writer, { sequence, bytes, digest, signatures }) => {
  writeVarint(writer, sequence);
  writeVarint(writer, bytes);
  writeDigest(writer, digest);
  writeList(writer, signatures, writeSigned);
};

export function readStable(reader: ByteReader): StableCheckpoint {
  const sequence = readSequence(reader);
  if (sequence === 0) throw reader.invalid('sequence', '1 or more', 0);
  const bytes = readVarint(reader, 'bytes');
  const digest = readDigest(reader, 'digest');
  return { sequence, bytes, digest, signatures: readSignatures(reader) };
}

const WINDOW = (minItemBytes: number): ListLimits => ({ maxCount: MAX_WINDOW_SLOTS, minItemBytes });

/** `view │ replica │ 0, or 1 and checkpoint │ certificates │ signature`. */
export const writeViewChange: Write<ViewChange> = (writer, { view, replica, stable, prepared, signature }) => {
  writeVarint(writer, view);
  writeU8(writer, replica);
  writeNullable(writer, stable, writeStable);
  writeList(writer, prepared, writeCertificate);
  writeSignature(writer, signature);
};

export function readViewChange(reader: ByteReader): ViewChange {
  const view = readView(reader);
  const replica = readReplica(reader);
  const stable = readNullable(reader, 'stable', readStable);
  let last = stable?.sequence ?? 0;
  const prepared = readList(reader, 'prepared', WINDOW(DIGEST_BYTES + 3), (each) => {
    const certificate = readCertificate(each);
    if (certificate.sequence <= last) throw each.invalid('sequence', `above ${last}`, certificate.sequence);
    last = certificate.sequence;
    return certificate;
  });
  return { view, replica, stable, prepared, signature: readSignature(reader) };
}

const writeProposal: Write<Proposal> = (writer, { sequence, digest, signature }) => {
  writeVarint(writer, sequence);
  writeDigest(writer, digest);
  writeSignature(writer, signature);
};

function readProposal(reader: ByteReader): Proposal {
  const sequence = readSequence(reader);
  const digest = readDigest(reader, 'digest');
  return { sequence, digest, signature: readSignature(reader) };
}

/** `view │ view changes │ proposals │ signature`. */
export const writeNewView: Write<NewView> = (writer, { view, viewChanges, proposals, signature }) => {
  writeVarint(writer, view);
  writeList(writer, viewChanges, writeViewChange);
  writeList(writer, proposals, writeProposal);
  writeSignature(writer, signature);
};

export function readNewView(reader: ByteReader): NewView {
  const view = readView(reader);
  let last = -1;
  const limits = { maxCount: MAX_REPLICAS, minItemBytes: 4 + SIGNATURE_BYTES };
  const viewChanges = readList(reader, 'viewChanges', limits, (each) => {
    const viewChange = readViewChange(each);
    if (viewChange.replica <= last) throw each.invalid('replica', `above ${last}`, viewChange.replica);
    last = viewChange.replica;
    return viewChange;
  });
  const proposals = readList(reader, 'proposals', WINDOW(DIGEST_BYTES + SIGNATURE_BYTES + 1), readProposal);
  return { view, viewChanges, proposals, signature: readSignature(reader) };
}
