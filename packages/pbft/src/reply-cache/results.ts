/** The results of requests, as bytes: version 1 │ outcome │ the state machine's result, or a timestamp as varint. */
import {
  ByteReader,
  readFixedBytes,
  readU8,
  readVarint,
  writeFixedBytes,
  writers,
  writeU8,
  writeVarint,
} from '@dsys/codec';

/** The outcome of a request whose turn has come. */
export type RequestOutcome =
  /** It was executed, now or at an earlier attempt; `result` is the state machine's, the same each time. */
  | { readonly outcome: 'executed'; readonly result: Uint8Array }
  /** It was executed, and its result is not kept any more. */
  | { readonly outcome: 'forgotten' }
  /** The timestamp is too old for the reply cache: an earlier attempt may have been executed. `last` is the highest timestamp. */
  | { readonly outcome: 'passed-over'; readonly last: number }
  /** It was not executed: another request of this client had its timestamp. `last` is the highest. */
  | { readonly outcome: 'reused'; readonly last: number };

const VERSION = 1;
const OUTCOMES = ['executed', 'forgotten', 'passed-over', 'reused'] as const;

const writerFor = /* @__PURE__ */ writers();

export function encodeOutcome(of: RequestOutcome): Uint8Array {
  const writer = writerFor(of.outcome === 'executed' ? of.result.length + 2 : 0);
  writeU8(writer, VERSION);
  writeU8(writer, OUTCOMES.indexOf(of.outcome) + 1);
  if (of.outcome === 'executed') writeFixedBytes(writer, of.result, of.result.length);
  else if (of.outcome !== 'forgotten') writeVarint(writer, of.last);
  return writer.finish();
}

/** Throws `DecodeError` for all that `encodeOutcome` doesn't give. */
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
