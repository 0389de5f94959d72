/**
 * Encodings shared by messages, records and signed payloads. Numbers are varints, and a list is prefixed with its
 * length.
 *
 * Signatures and operations are decoded as copies. A replica keeps them for a long time, and a view would keep its
 * whole frame in memory, including whatever a Byzantine sender has padded it with.
 */
import {
  type ByteReader,
  type ByteWriter,
  type ListLimits,
  readBytesCopy,
  readFixedBytes,
  readList,
  readString,
  readU8,
  readVarint,
  type Write,
  writeBytes,
  writeFixedBytes,
  writeList,
  writeString,
  writeU8,
  writeVarint,
} from '@dsys/codec';
import * as f from '@dsys/codec/schema';
import { hexToBytes } from '@noble/hashes/utils.js';
import { continuesBundle } from '../bundles/bundle.ts';
import type {
  Certificate,
  Checkpoint,
  NewView,
  Proposal,
  Request,
  Signature,
  StableCheckpoint,
  Suspicion,
  ViewChange,
  Vote,
  Vouch,
} from '../message.ts';
import {
  BUNDLE_VERSION,
  DIGEST_BYTES,
  MAX_BATCH_BYTES,
  MAX_BATCH_REQUESTS,
  MAX_BUNDLE_REQUESTS,
  MAX_CLIENT_BYTES,
  MAX_REPLICAS,
  MAX_REQUEST_BYTES,
  MAX_SEQUENCE,
  MAX_VIEW,
  MAX_WINDOW_SLOTS,
  SIGNATURE_BYTES,
} from './limits.ts';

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

function readDigest(reader: ByteReader, field: string): string {
  const at = reader.take(DIGEST_BYTES, field);
  const place = reader.bytes[at]! & MASK;
  let known = READ[place];
  if (known === undefined || !isAt(reader.bytes, at, known.bytes)) {
    const bytes = Uint8Array.from(reader.bytes.subarray(at, at + DIGEST_BYTES));
    known = { text: bytes.toHex(), bytes };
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

export const DIGEST: f.Plain<string> = { write: writeDigest, read: readDigest };
export const VIEW: f.Plain<number> = f.upTo(MAX_VIEW);
export const SEQUENCE: f.Plain<number> = f.upTo(MAX_SEQUENCE);
/** The storage's checksum of a snapshot. */
export const CHECKSUM: f.Plain<string> = f.string(64);
export const SIGNATURE: f.Plain<Uint8Array> = {
  write: (writer, signature) => writeFixedBytes(writer, signature, SIGNATURE_BYTES),
  read: (reader, field) => new Uint8Array(readFixedBytes(reader, field, SIGNATURE_BYTES)),
};
const REPLICA = f.checked(f.u8, (replica) => replica < MAX_REPLICAS, `below ${MAX_REPLICAS}`);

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

/** `client │ timestamp │ operation │ signature`. Requests are the hot path, so they are encoded by hand. */
const writeRequest: Write<Request> = (writer, { client, timestamp, operation, signature }) => {
  writeString(writer, client, MAX_CLIENT_BYTES);
  writeVarint(writer, timestamp);
  writeBytes(writer, operation, MAX_REQUEST_BYTES);
  SIGNATURE.write(writer, signature);
};

export const readOperation = (reader: ByteReader): Uint8Array => readBytesCopy(reader, 'operation', MAX_REQUEST_BYTES);

function readRequest(reader: ByteReader): Request {
  const client = readClient(reader);
  const timestamp = readVarint(reader, 'timestamp');
  const operation = readOperation(reader);
  return { client, timestamp, operation, signature: SIGNATURE.read(reader, 'signature') };
}

export const REQUEST: f.Plain<Request> = { write: writeRequest, read: readRequest };

/**
 * From format version 3, each request of a batch starts with its form:
 *
 *     0 │ request                    with its own signature
 *     1 │ request │ count │ digests  with the signature of this bundle
 *     2 │ timestamp │ operation      with the client, signature and bundle of the previous request
 */
const FORM = { single: 0, bundled: 1, continued: 2 } as const;
const BUNDLE = f.list(DIGEST, { maxCount: MAX_BUNDLE_REQUESTS, minItemBytes: DIGEST_BYTES });

function writeWithBundles(writer: ByteWriter, batch: readonly Request[]): void {
  let previous: Request | undefined;
  writeList(writer, batch, (each, request) => {
    if (continuesBundle(previous, request)) {
      writeU8(each, FORM.continued);
      writeVarint(each, request.timestamp);
      writeBytes(each, request.operation, MAX_REQUEST_BYTES);
    } else {
      writeU8(each, request.bundle === undefined ? FORM.single : FORM.bundled);
      writeRequest(each, request);
      if (request.bundle !== undefined) BUNDLE.write(each, request.bundle);
    }
    previous = request;
  });
}

function readWithBundles(reader: ByteReader): readonly Request[] {
  let previous: Request | undefined;
  return readList(reader, 'batch', { maxCount: MAX_BATCH_REQUESTS, minItemBytes: 3 }, (each) => {
    previous = readAfter(each, previous);
    return previous;
  });
}

/** Rejects the empty name, because a request with it would become a reconfiguration when its bundle is removed. */
export function checkBundleClient(reader: ByteReader, client: string): void {
  if (client === '') throw reader.invalid('client', 'the name of a client', client);
}

function readAfter(reader: ByteReader, previous: Request | undefined): Request {
  const form = readU8(reader, 'form');
  if (form === FORM.single) return readRequest(reader);

  if (form === FORM.bundled) {
    const { client, timestamp, operation, signature } = readRequest(reader);
    checkBundleClient(reader, client);
    return { client, timestamp, operation, signature, bundle: BUNDLE.read(reader, 'bundle') };
  }

  if (form !== FORM.continued || previous?.bundle === undefined) {
    throw reader.invalid('form', '0, 1, or 2 after a bundled request', form);
  }

  const { client, signature, bundle } = previous;
  const timestamp = readVarint(reader, 'timestamp');
  const operation = readOperation(reader);
  return { client, timestamp, operation, signature, bundle };
}

export const BATCH: f.Plain<readonly Request[]> = {
  write: (writer, batch) =>
    writer.formatVersion >= BUNDLE_VERSION ? writeWithBundles(writer, batch) : writeList(writer, batch, writeRequest),
  read(reader) {
    const batch =
      reader.formatVersion >= BUNDLE_VERSION
        ? readWithBundles(reader)
        : readList(reader, 'batch', { maxCount: MAX_BATCH_REQUESTS, minItemBytes: 3 + SIGNATURE_BYTES }, readRequest);
    const bytes = batch.reduce((sum, { operation }) => sum + operation.length, 0);
    if (bytes > MAX_BATCH_BYTES) throw reader.invalid('batch', `at most ${MAX_BATCH_BYTES} bytes`, bytes);
    return batch;
  },
};

export const VOTE: f.Plain<Vote> = f.struct<Vote>({
  view: VIEW,
  sequence: SEQUENCE,
  digest: DIGEST,
  replica: REPLICA,
  signature: SIGNATURE,
});

/** The signatures of a certificate. They must be in strictly ascending replica order, so that no replica counts twice. */
const SIGNATURES: f.Plain<readonly Signature[]> = {
  write: (writer, signatures) =>
    writeList(writer, signatures, (each, { replica, signature }) => {
      REPLICA.write(each, replica);
      SIGNATURE.write(each, signature);
    }),
  read(reader, field) {
    let last = -1;
    return readList(reader, field, { maxCount: MAX_REPLICAS, minItemBytes: 1 + SIGNATURE_BYTES }, (each) => {
      const replica = REPLICA.read(each, 'replica');
      if (replica <= last) throw each.invalid('replica', `above ${last}`, replica);
      last = replica;
      return { replica, signature: SIGNATURE.read(each, 'signature') };
    });
  },
};

export const CERTIFICATE: f.Plain<Certificate> = f.struct<Certificate>({
  view: VIEW,
  sequence: SEQUENCE,
  digest: DIGEST,
  signatures: SIGNATURES,
});

export const CHECKPOINT: f.Plain<Checkpoint> = f.struct<Checkpoint>({
  sequence: SEQUENCE,
  bytes: f.varint,
  digest: DIGEST,
  replica: REPLICA,
  signature: SIGNATURE,
});

export const STABLE: f.Plain<StableCheckpoint> = f.struct<StableCheckpoint>({
  sequence: f.checked(SEQUENCE, (sequence) => sequence > 0, '1 or more'),
  bytes: f.varint,
  digest: DIGEST,
  signatures: SIGNATURES,
});

/** A list in strictly ascending order of `key`, which must start above the value that `floorOf` returns. */
const increasing = <K extends string, T extends Record<K, number>, Before>(
  item: f.Plain<T>,
  limits: ListLimits,
  key: K,
  floorOf: (before: Before) => number,
): f.Field<readonly T[], Before> => ({
  write: (writer, items) => writeList(writer, items, item.write),
  read(reader, field, before) {
    let last = floorOf(before);
    return readList(reader, field, limits, (each) => {
      const value = item.read(each, '');
      if (value[key] <= last) throw each.invalid(key, `above ${last}`, value[key]);
      last = value[key];
      return value;
    });
  },
});

const perSlot = (minItemBytes: number): ListLimits => ({ maxCount: MAX_WINDOW_SLOTS, minItemBytes });

export const VIEW_CHANGE: f.Plain<ViewChange> = f.struct<ViewChange>({
  view: VIEW,
  replica: REPLICA,
  stable: f.nullable(STABLE),
  prepared: increasing(CERTIFICATE, perSlot(DIGEST_BYTES + 3), 'sequence', ({ stable }) => stable?.sequence ?? 0),
  signature: SIGNATURE,
});

const PROPOSAL = f.struct<Proposal>({ sequence: SEQUENCE, digest: DIGEST, signature: SIGNATURE });

export const NEW_VIEW: f.Plain<NewView> = f.struct<NewView>({
  view: VIEW,
  viewChanges: increasing(
    VIEW_CHANGE,
    { maxCount: MAX_REPLICAS, minItemBytes: 4 + SIGNATURE_BYTES },
    'replica',
    () => -1,
  ),
  proposals: f.list(PROPOSAL, perSlot(DIGEST_BYTES + SIGNATURE_BYTES + 1)),
  signature: SIGNATURE,
});

export const SUSPICIONS: f.Plain<readonly Suspicion[]> = f.list(
  f.struct<Suspicion>({ view: VIEW, replica: REPLICA, signature: SIGNATURE }),
  { maxCount: MAX_REPLICAS, minItemBytes: 2 + SIGNATURE_BYTES },
);

export const VOUCHES: f.Plain<readonly Vouch[]> = f.list(
  f.struct<Vouch>({ digest: DIGEST, replica: REPLICA, signature: SIGNATURE }),
  { maxCount: MAX_BATCH_REQUESTS * MAX_REPLICAS, minItemBytes: DIGEST_BYTES + 1 + SIGNATURE_BYTES },
);
