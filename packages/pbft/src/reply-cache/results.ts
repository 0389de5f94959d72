/** Encoding of request outcomes: version 1 │ outcome │ the state machine's result, or a timestamp as varint. */
import {
  ByteReader,
  readFixedBytes,
  readU8,
  readVarint,
  writeFixedBytes,
  writerPool,
  writeU8,
  writeVarint,
} from '@dsys/codec';

/** The outcome of an ordered request. */
export type RequestOutcome =
  /** The request was executed, by this attempt or an earlier one. `result` is the same for every attempt. */
  | { readonly outcome: 'executed'; readonly result: Uint8Array }
  /** The request was executed, but its result has been evicted. */
  | { readonly outcome: 'forgotten' }
  /** The timestamp is too old for the reply cache: an earlier attempt may have been executed. `last` is the highest timestamp. */
  | { readonly outcome: 'passed-over'; readonly last: number }
  /**
   * The request was not executed, because the client used its timestamp for another operation. `last` is the highest
   * timestamp.
   */
  | { readonly outcome: 'reused'; readonly last: number };

const VERSION = 1;
const OUTCOMES = ['executed', 'forgotten', 'passed-over', 'reused'] as const;

const writerFor = /* @__PURE__ */ writerPool();

export function encodeOutcome(of: RequestOutcome): Uint8Array {
  const writer = writerFor(of.outcome === 'executed' ? of.result.length + 2 : 0);
  writeU8(writer, VERSION);
  writeU8(writer, OUTCOMES.indexOf(of.outcome) + 1);
  if (of.outcome === 'executed') {
    writeFixedBytes(writer, of.result, of.result.length);
  } else if (of.outcome !== 'forgotten') {
    writeVarint(writer, of.last);
  }
  return writer.finish();
}

/** Decodes an outcome. Throws `DecodeError` for malformed bytes. */
export function decodeOutcome(bytes: Uint8Array): RequestOutcome {
  const reader = new ByteReader(bytes);
  const version = readU8(reader, 'version');
  if (version !== VERSION) throw reader.invalid('version', `${VERSION}`, version, 'decode-unknown-version');
  const number = readU8(reader, 'outcome');
  const outcome = OUTCOMES[number - 1];
  if (outcome === undefined) throw reader.invalid('outcome', `1..${OUTCOMES.length}`, number);
  if (outcome === 'executed') return { outcome, result: readFixedBytes(reader, 'result', reader.remaining) };
  const found: RequestOutcome = outcome === 'forgotten' ? { outcome } : { outcome, last: readVarint(reader, 'last') };
  reader.end();
  return found;
}
