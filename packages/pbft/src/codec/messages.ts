/**
 * Wire format of messages. All messages start with the same header:
 *
 *     version 1 │ first 4 bytes of the configuration hash │ kind
 *
 *     1 requests     batch                       7 status       view │ active │ executed │ stable
 *     2 prePrepare   vote │ batch                8 decided      certificate │ batch
 *     3 prepare      vote                        9 fetchBatch   sequence │ digest
 *     4 commit       vote                       10 batch        sequence │ batch
 *     5 checkpoint   checkpoint                 11 stable       stable checkpoint
 *     6 viewChange   view change                12 fetchState   sequence │ offset
 *                                               13 state        sequence │ checksum │ offset │ bytes
 *                                               14 newView      new view
 */
import {
  ByteReader,
  type ByteWriter,
  readBool,
  readBytes,
  readNested,
  readString,
  readU8,
  readU32,
  readVarint,
  unreachable,
  writeBool,
  writeBytes,
  writerPool,
  writeString,
  writeU8,
  writeU32,
  writeVarint,
  wrongType,
} from '@dsys/codec';
import type { Cluster } from '../cluster.js';
import type { NewView, PbftMessage, Request, ViewChange } from '../message.js';
import { isSmall, ObjectCache, placeOf } from '../object-cache.js';
import * as f from './fields.js';
import { MAX_CHUNK_BYTES, MAX_SEQUENCE, VERSION } from './limits.js';

const KINDS = [
  'requests',
  'prePrepare',
  'prepare',
  'commit',
  'checkpoint',
  'viewChange',
  'status',
  'decided',
  'fetchBatch',
  'batch',
  'stable',
  'fetchState',
  'state',
  'newView',
] as const;

const writerFor = /* @__PURE__ */ writerPool();

/** Caches decoded frames, so that the authenticator and the core do not both decode them. */
const READ = /* @__PURE__ */ new WeakMap<Uint8Array, ReadMessage>();
const SMALL_READ = /* @__PURE__ */ new ObjectCache<Uint8Array, ReadMessage>();

interface ReadMessage {
  readonly mark: number;
  readonly message: PbftMessage;
}

/** The most recently encoded frame, which the authenticator signs next. Frames from the network are always decoded. */
let written: { readonly bytes: Uint8Array; readonly message: PbftMessage } | null = null;

/** Returns the message in an outgoing frame. */
export const messageIn = (cluster: Cluster, bytes: Uint8Array): PbftMessage =>
  written?.bytes === bytes ? written.message : decodeMessage(cluster, bytes);

/**
 * Caches encoded VIEW-CHANGE and NEW-VIEW messages. They are by far the largest, and are resent to every replica that
 * needs them. The authenticator then sees the same bytes and does not sign them again.
 */
const LARGE = /* @__PURE__ */ new WeakMap<
  ViewChange | NewView,
  { readonly mark: number; readonly bytes: Uint8Array }
>();

/** Encodes a message. Throws `EncodeError` if a value exceeds the format's limits. */
export function encodeMessage({ shortMark }: Pick<Cluster, 'shortMark'>, message: PbftMessage): Uint8Array {
  const large =
    message.type === 'newView' ? message.newView : message.type === 'viewChange' ? message.viewChange : null;
  const known = large === null ? undefined : LARGE.get(large);
  if (known?.mark === shortMark) {
    written = { bytes: known.bytes, message };
    return known.bytes;
  }
  const writer = writerFor(sizeOf(message));
  writeU8(writer, VERSION);
  writeU32(writer, shortMark);
  writeU8(writer, KINDS.indexOf(message.type) + 1);
  writeBody(writer, message);
  const bytes = writer.finish();
  written = { bytes, message };
  if (large !== null) LARGE.set(large, { mark: shortMark, bytes });
  return bytes;
}

/**
 * Decodes a message. Throws `DecodeError` if the bytes are malformed or belong to another cluster. The bytes must not
 * be modified afterwards.
 */
export function decodeMessage({ shortMark }: Pick<Cluster, 'shortMark'>, bytes: Uint8Array): PbftMessage {
  const isBrief = isSmall(bytes);
  const read = isBrief ? SMALL_READ.get(placeOf(bytes), bytes) : READ.get(bytes);
  if (read?.mark === shortMark) return read.message;
  const reader = new ByteReader(bytes);
  const version = readU8(reader, 'version');
  if (version !== VERSION) throw reader.invalid('version', `${VERSION}`, version, 'decode-unknown-version');
  const mark = readU32(reader, 'mark');
  if (mark !== shortMark) throw reader.invalid('mark', `${shortMark}: the same replicas, keys and limits`, mark);
  const message = readBody(reader, readU8(reader, 'kind'));
  reader.end();
  if (isBrief) SMALL_READ.set(placeOf(bytes), bytes, { mark, message });
  else READ.set(bytes, { mark, message });
  return message;
}

/** Encodes a signed request, as a client sends it and as `PbftNode.request` accepts it. */
export function encodeRequest(request: Request): Uint8Array {
  if (!(request?.operation instanceof Uint8Array)) throw wrongType('request', 'a Request', request);
  const writer = writerFor(request.operation.length + 200);
  writeU8(writer, VERSION);
  f.writeRequest(writer, request);
  return writer.finish();
}

/** Caches decoded requests: the node decodes one to verify its signature, and the core decodes it again. */
const READ_REQUESTS = /* @__PURE__ */ new WeakMap<Uint8Array, Request>();
const SMALL_READ_REQUESTS = /* @__PURE__ */ new ObjectCache<Uint8Array, Request>();

/**
 * Decodes the output of {@link encodeRequest}. The bytes must not be modified afterwards.
 *
 * @throws `DecodeError` if the bytes are malformed.
 */
export function decodeRequest(bytes: Uint8Array): Request {
  const isBrief = isSmall(bytes);
  const read = isBrief ? SMALL_READ_REQUESTS.get(placeOf(bytes), bytes) : READ_REQUESTS.get(bytes);
  if (read !== undefined) return read;
  const reader = new ByteReader(bytes);
  const version = readU8(reader, 'version');
  if (version !== VERSION) throw reader.invalid('version', `${VERSION}`, version, 'decode-unknown-version');
  const request = f.readRequest(reader);
  reader.end();
  if (isBrief) SMALL_READ_REQUESTS.set(placeOf(bytes), bytes, request);
  else READ_REQUESTS.set(bytes, request);
  return request;
}

/** Estimates the encoded size, so that the buffer of a large message need not grow. */
function sizeOf(message: PbftMessage): number {
  if ('batch' in message) return message.batch.reduce((sum, { operation }) => sum + operation.length + 160, 200);
  if (message.type === 'viewChange') return sizeOfViewChange(message.viewChange);
  if (message.type === 'newView')
    return message.newView.viewChanges.reduce(
      (sum, each) => sum + sizeOfViewChange(each) + 100 * each.prepared.length,
      200,
    );
  return message.type === 'state' ? message.bytes.length + 200 : 0;
}

const sizeOfViewChange = ({ stable, prepared }: ViewChange): number =>
  prepared.reduce(
    (sum, { signatures }) => sum + 65 * signatures.length + 50,
    65 * (stable?.signatures.length ?? 0) + 200,
  );

function writeBody(writer: ByteWriter, message: PbftMessage): void {
  switch (message.type) {
    case 'requests':
      return f.writeBatch(writer, message.requests);
    case 'prePrepare':
      f.writeVote(writer, message.vote);
      return f.writeBatch(writer, message.batch);
    case 'prepare':
    case 'commit':
      return f.writeVote(writer, message.vote);
    case 'checkpoint':
      return f.writeCheckpoint(writer, message.checkpoint);
    case 'viewChange':
      return f.writeViewChange(writer, message.viewChange);
    case 'newView':
      return f.writeNewView(writer, message.newView);
    case 'status':
      writeVarint(writer, message.view);
      writeBool(writer, message.isActive);
      writeVarint(writer, message.executed);
      return writeVarint(writer, message.stable);
    case 'decided':
      f.writeCertificate(writer, message.certificate);
      return f.writeBatch(writer, message.batch);
    case 'fetchBatch':
      writeVarint(writer, message.sequence);
      return f.writeDigest(writer, message.digest);
    case 'batch':
      writeVarint(writer, message.sequence);
      return f.writeBatch(writer, message.batch);
    case 'stable':
      return f.writeStable(writer, message.stable);
    case 'fetchState':
      writeVarint(writer, message.sequence);
      return writeVarint(writer, message.offset);
    case 'state':
      writeVarint(writer, message.sequence);
      writeString(writer, message.checksum, 64);
      writeVarint(writer, message.offset);
      return writeBytes(writer, message.bytes, MAX_CHUNK_BYTES);
    default:
      return unreachable(message);
  }
}

function readBody(reader: ByteReader, kind: number): PbftMessage {
  const type = KINDS[kind - 1];
  switch (type) {
    case 'requests':
      return { type, requests: f.readBatch(reader) };
    case 'prePrepare':
      return { type, vote: readNested(reader, 'vote', f.readVote), batch: f.readBatch(reader) };
    case 'prepare':
    case 'commit':
      return { type, vote: readNested(reader, 'vote', f.readVote) };
    case 'checkpoint':
      return { type, checkpoint: readNested(reader, 'checkpoint', f.readCheckpoint) };
    case 'viewChange':
      return { type, viewChange: readNested(reader, 'viewChange', f.readViewChange) };
    case 'newView':
      return { type, newView: readNested(reader, 'newView', f.readNewView) };
    case 'status': {
      const view = f.readView(reader);
      const isActive = readBool(reader, 'isActive');
      const executed = readVarint(reader, 'executed', MAX_SEQUENCE);
      return { type, view, isActive, executed, stable: readVarint(reader, 'stable', MAX_SEQUENCE) };
    }
    case 'decided':
      return { type, certificate: readNested(reader, 'certificate', f.readCertificate), batch: f.readBatch(reader) };
    case 'fetchBatch':
      return { type, sequence: f.readSequence(reader), digest: f.readDigest(reader, 'digest') };
    case 'batch':
      return { type, sequence: f.readSequence(reader), batch: f.readBatch(reader) };
    case 'stable':
      return { type, stable: readNested(reader, 'stable', f.readStable) };
    case 'fetchState':
      return { type, sequence: f.readSequence(reader), offset: readVarint(reader, 'offset') };
    case 'state': {
      const sequence = f.readSequence(reader);
      const checksum = readString(reader, 'checksum', 64);
      const offset = readVarint(reader, 'offset');
      return { type, sequence, checksum, offset, bytes: readBytes(reader, 'bytes', MAX_CHUNK_BYTES) };
    }
    default:
      throw reader.invalid('kind', `a kind of message 1..${KINDS.length}`, kind);
  }
}
