/**
 * Wire format of messages: `version │ first 4 bytes of the configuration hash │ kind │ fields`.
 *
 * Each kind is always sent in the version that introduced it, and a replica drops frames of a version that it cannot
 * read. A mixed cluster must stay live on the kinds of version 1 alone. After a
 * reconfiguration, all messages have at least version 2 and name their epoch. Two contents are negotiated: a message
 * that holds a bundled request has version 3, and one that holds a format upgrade has version 4.
 */
import { ByteReader, isUint8Array, readU32, writerPool, writeU32, wrongType } from '@dsys/codec';
import * as f from '@dsys/codec/schema';
import { isSmall, ObjectCache, placeOf } from '../authentication/object-cache.ts';
import type { Cluster } from '../cluster.ts';
import type { InEpoch, NewView, PbftMessage, Request, ViewChange } from '../message.ts';
import { readWithEpoch, versionOfContents, writeWithEpoch } from './epoch-prefix.ts';
import {
  BATCH,
  CERTIFICATE,
  CHECKPOINT,
  CHECKSUM,
  DIGEST,
  NEW_VIEW,
  REQUEST,
  SEQUENCE,
  STABLE,
  SUSPICIONS,
  VIEW,
  VIEW_CHANGE,
  VOTE,
  VOUCHES,
} from './fields.ts';
import { MAX_CHUNK_BYTES, MESSAGE_VERSION, VERSION } from './limits.ts';
import { CHANGE, TRANSITION } from './reconfiguration.ts';

const KINDS: Parameters<typeof f.kinds<PbftMessage, InEpoch>>[1] = {
  requests: { kind: 1, fields: { requests: BATCH } },
  prePrepare: { kind: 2, fields: { vote: VOTE, batch: BATCH } },
  prepare: { kind: 3, fields: { vote: VOTE } },
  commit: { kind: 4, fields: { vote: VOTE } },
  checkpoint: { kind: 5, fields: { checkpoint: CHECKPOINT } },
  viewChange: { kind: 6, fields: { viewChange: VIEW_CHANGE } },
  status: { kind: 7, fields: { view: VIEW, isActive: f.bool, executed: SEQUENCE, stable: SEQUENCE } },
  decided: { kind: 8, fields: { certificate: CERTIFICATE, batch: BATCH } },
  fetchBatch: { kind: 9, fields: { sequence: SEQUENCE, digest: DIGEST } },
  batch: { kind: 10, fields: { sequence: SEQUENCE, batch: BATCH } },
  stable: { kind: 11, fields: { stable: STABLE } },
  fetchState: { kind: 12, fields: { sequence: SEQUENCE, offset: f.varint } },
  state: {
    kind: 13,
    fields: { sequence: SEQUENCE, checksum: CHECKSUM, offset: f.varint, bytes: f.bytes(MAX_CHUNK_BYTES) },
  },
  newView: { kind: 14, fields: { newView: NEW_VIEW } },
  suspect: { kind: 15, since: 2, fields: { suspicions: SUSPICIONS } },
  vouch: { kind: 16, since: 2, fields: { vouches: VOUCHES, requests: BATCH } },
  vouchedPrePrepare: { kind: 17, since: 2, fields: { vote: VOTE, batch: BATCH, vouches: VOUCHES } },
  finalCheckpoint: { kind: 18, since: 2, fields: { checkpoint: CHECKPOINT, change: CHANGE } },
  transition: { kind: 19, since: 2, fields: { transition: TRANSITION } },
  requestCheckpoint: { kind: 20, since: 2, fields: { sequence: SEQUENCE } },
  versionQuery: { kind: 21, since: 2, fields: {} },
  versionReply: { kind: 22, since: 2, fields: {} },
  bundleQuery: { kind: 23, since: 3, fields: {} },
  bundleReply: { kind: 24, since: 3, fields: {} },
};

const MESSAGES = f.kinds<PbftMessage, InEpoch>('message', KINDS);

/** Returns the format version in which a message is encoded. */
export const versionOfKind = (message: PbftMessage): number =>
  Math.max(versionOfContents(message), KINDS[message.type].since ?? 1);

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
  f.writeFormatVersion(writer, versionOfKind(message));
  writeU32(writer, shortMark);
  writeWithEpoch(writer, MESSAGES, message);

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
  const isSmallItem = isSmall(bytes);
  const read = isSmallItem ? SMALL_READ.get(placeOf(bytes), bytes) : READ.get(bytes);
  if (read?.mark === shortMark) return read.message;

  const reader = new ByteReader(bytes);
  f.readFormatVersion(reader, MESSAGE_VERSION);
  const mark = readU32(reader, 'mark');
  if (mark !== shortMark) {
    throw reader.invalid('mark', `${shortMark} (the hash of this cluster's replicas, keys and limits)`, mark);
  }

  const message = readWithEpoch(reader, MESSAGES, versionOfKind);
  reader.end();
  if (isSmallItem) {
    SMALL_READ.set(placeOf(bytes), bytes, { mark, message });
  } else {
    READ.set(bytes, { mark, message });
  }

  return message;
}

/** Encodes a signed request, as a client sends it and as `PbftNode.request` accepts it. */
export function encodeRequest(request: Request): Uint8Array {
  if (!isUint8Array(request?.operation)) throw wrongType('request', 'a Request', request);
  if (request.bundle !== undefined) throw wrongType('request', 'a Request without a bundle', request);
  const writer = writerFor(request.operation.length + 200);
  f.writeFormatVersion(writer, VERSION);
  REQUEST.write(writer, request);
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
  const isSmallItem = isSmall(bytes);
  const read = isSmallItem ? SMALL_READ_REQUESTS.get(placeOf(bytes), bytes) : READ_REQUESTS.get(bytes);
  if (read !== undefined) return read;

  const reader = new ByteReader(bytes);
  f.readFormatVersion(reader, VERSION);
  const request = REQUEST.read(reader, '');
  reader.end();

  if (isSmallItem) {
    SMALL_READ_REQUESTS.set(placeOf(bytes), bytes, request);
  } else {
    READ_REQUESTS.set(bytes, request);
  }
  return request;
}

/** Estimates the encoded size, for pacing, and so that the buffer of a large message need not grow. */
export function sizeOf(message: PbftMessage): number {
  if ('batch' in message) return message.batch.reduce((sum, { operation }) => sum + operation.length + 160, 200);
  if (message.type === 'viewChange') return sizeOfViewChange(message.viewChange);
  if (message.type === 'newView') {
    return message.newView.viewChanges.reduce(
      (sum, each) => sum + sizeOfViewChange(each) + 100 * each.prepared.length,
      200,
    );
  }
  return message.type === 'state' ? message.bytes.length + 200 : 0;
}

const sizeOfViewChange = ({ stable, prepared }: ViewChange): number =>
  prepared.reduce(
    (sum, { signatures }) => sum + 65 * signatures.length + 50,
    65 * (stable?.signatures.length ?? 0) + 200,
  );
