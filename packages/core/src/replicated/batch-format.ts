/**
 * A batch is a payload with several typed calls, from format level 4. The session table treats it as one command.
 *
 *     payload    5 │ count │ (length │ payload of a call) …
 *     result     count │ (length │ result of a call) …
 *
 * The calls run in order, until their results exceed `MAX_BATCH_RESULT_BYTES`. The remaining calls have no effect and no
 * result. That rule is part of the format level: changing it changes how a log replays.
 */
import { ByteReader, type ByteWriter, writerPool, writeU8 } from '@dsys/codec';
import * as f from '@dsys/codec/schema';
import { PAYLOAD_KIND } from './log-format.ts';
import { PAYLOAD } from './wire-format.ts';

export const MAX_BATCH_CALLS = 64;
/** Larger entries would save little, because their cost is in their bytes. */
export const MAX_BATCH_BYTES: number = 64 * 1_024;
/** With one further result of the maximum size, a batch's results still fit in a reply to a client. */
export const MAX_BATCH_RESULT_BYTES: number = 512 * 1_024;
/** Upper bound on the bytes that a batch adds per call, including a share of its kind and count. */
export const BYTES_PER_CALL = 4;

const ITEMS = f.list(PAYLOAD, { maxCount: MAX_BATCH_CALLS, minItemBytes: 2 });
const writerFor = /* @__PURE__ */ writerPool();

export const isBatch = (payload: Uint8Array): boolean => payload[0] === PAYLOAD_KIND.batch;

export function encodeBatch(calls: readonly Uint8Array[]): Uint8Array {
  const writer = writerOf(calls);
  writeU8(writer, PAYLOAD_KIND.batch);
  ITEMS.write(writer, calls);
  return writer.finish();
}

/** @throws DecodeError if the payload is malformed. */
export const decodeBatch = (payload: Uint8Array): readonly Uint8Array[] => decodeItems(payload.subarray(1));

export function encodeBatchResults(results: readonly Uint8Array[]): Uint8Array {
  const writer = writerOf(results);
  ITEMS.write(writer, results);
  return writer.finish();
}

/** Returns the results of the calls that ran. */
export const decodeBatchResults = (result: Uint8Array): readonly Uint8Array[] => decodeItems(result);

const writerOf = (items: readonly Uint8Array[]): ByteWriter =>
  writerFor(items.reduce((bytes, item) => bytes + item.length + BYTES_PER_CALL, 0));

function decodeItems(bytes: Uint8Array): readonly Uint8Array[] {
  const reader = new ByteReader(bytes);
  const items = ITEMS.read(reader, 'batch');
  if (items.length === 0) throw reader.invalid('batch', 'at least one item', 0);
  reader.end();
  return items;
}
