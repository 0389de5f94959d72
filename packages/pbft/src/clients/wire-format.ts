/**
 * Wire format of a replica's reply to a client. The client's message is the output of `encodeRequest`, a watch
 * (`version 2 │ epoch`) or a bundle. The result of a watch is the transition that ends that epoch, and the result of a
 * bundle is the list of its requests' results.
 *
 *     version 1 │ kind │ view │ …
 *
 *     1 result    the state machine's result, prefixed with the reply cache's outcome
 *     2 later     reason: a temporary failure; the client may resend the request
 *     3 refused   reason: this replica rejects the request
 *
 * A reason that starts with `new-cluster: ` means that a service cannot run its first call yet. It comes with either kind.
 */
import {
  ByteReader,
  isDecodeError,
  readBytes,
  readFixedBytes,
  readList,
  readString,
  readU8,
  readVarint,
  writeBytes,
  writeFixedBytes,
  writeList,
  writerPool,
  writeString,
  writeU8,
  writeVarint,
} from '@dsys/codec';
import { MAX_BUNDLE_REQUESTS } from '../codec/limits.ts';

/** One replica's reply. `view` is a hint that identifies the primary; a Byzantine replica can send any value. */
export type Reply =
  | { readonly type: 'result'; readonly view: number; readonly bytes: Uint8Array }
  | { readonly type: 'later' | 'refused'; readonly view: number; readonly reason: string };

/** The reason with which a replica refuses a bundle that it has executed. It holds the results for the client's retries. */
export const RESULTS_TOO_LARGE = 'results-too-large';

const VERSION = 1;
const KINDS = ['result', 'later', 'refused'] as const;
const MAX_REASON_BYTES = 1_000;

const writerFor = /* @__PURE__ */ writerPool();

export function encodeReply(reply: Reply): Uint8Array {
  const writer = writerFor(reply.type === 'result' ? reply.bytes.length + 16 : 0);
  writeU8(writer, VERSION);
  writeU8(writer, KINDS.indexOf(reply.type) + 1);
  writeVarint(writer, reply.view);
  if (reply.type === 'result') {
    writeFixedBytes(writer, reply.bytes, reply.bytes.length);
  } else {
    writeString(writer, reply.reason, MAX_REASON_BYTES);
  }
  return writer.finish();
}

/** Decodes a reply. Throws `DecodeError` for malformed bytes. */
export function decodeReply(bytes: Uint8Array): Reply {
  const reader = new ByteReader(bytes);
  const version = readU8(reader, 'version');
  if (version !== VERSION) throw reader.invalid('version', `${VERSION}`, version, 'decode-unknown-version');

  const kind = readU8(reader, 'kind');
  const type = KINDS[kind - 1];
  if (type === undefined) throw reader.invalid('kind', `1..${KINDS.length}`, kind);

  const view = readVarint(reader, 'view');
  if (type === 'result') return { type, view, bytes: readFixedBytes(reader, 'bytes', reader.remaining) };

  const reason = readString(reader, 'reason', MAX_REASON_BYTES);
  reader.end();
  return { type, view, reason };
}

const NEW_CLUSTER = 'new-cluster: ';

/** The reason with which a member of a new service rejects requests. A long detail is cut, so that it fits a reply. */
export const newClusterReason = (detail: string): string =>
  (NEW_CLUSTER + detail).slice(0, MAX_REASON_BYTES / 3).toWellFormed();

/** Returns the detail of a `newClusterReason`, or null for any other reply. */
export const newClusterDetailIn = (reply: Reply): string | null =>
  reply.type !== 'result' && reply.reason.startsWith(NEW_CLUSTER) ? reply.reason.slice(NEW_CLUSTER.length) : null;

/** Maximum size of the results in the reply to a bundle. If the reply is lost, the reply cache still has them. */
export const MAX_RESULTS_BYTES: number = 512 << 10;

export function encodeResults(results: readonly Uint8Array[]): Uint8Array {
  const writer = writerFor(0);
  writeList(writer, results, (each, result) => writeBytes(each, result));
  return writer.finish();
}

/** Decodes the results of a bundle. Throws `DecodeError` for malformed bytes. */
export function decodeResults(bytes: Uint8Array): readonly Uint8Array[] {
  const reader = new ByteReader(bytes);
  const limits = { maxCount: MAX_BUNDLE_REQUESTS, minItemBytes: 1 };
  const results = readList(reader, 'results', limits, (each) => readBytes(each, 'result', MAX_RESULTS_BYTES));
  reader.end();
  return results;
}

const WATCH_VERSION = 2;

export function encodeWatch(epoch: number): Uint8Array {
  const writer = writerFor(0);
  writeU8(writer, WATCH_VERSION);
  writeVarint(writer, epoch);
  return writer.finish();
}

/** Returns the epoch in a watch, or null if the bytes are not a watch. */
export function watchedEpoch(bytes: Uint8Array): number | null {
  if (bytes[0] !== WATCH_VERSION) return null;
  try {
    const reader = new ByteReader(bytes.subarray(1));
    const epoch = readVarint(reader, 'epoch');
    reader.end();
    return epoch;
  } catch (error) {
    if (isDecodeError(error)) return null;
    throw error;
  }
}
