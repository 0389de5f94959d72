/** Why a request has no answer, or a stream no end. Stable: compare `error.code`. */
export type CallErrorCode =
  /** `send` gave this result. */
  | 'unknown-peer'
  | 'too-large'
  | 'closed'
  /** This side has `maxOutstanding` requests under way. */
  | 'too-many'
  /** The other side is serving as many as it allows. */
  | 'busy'
  /** The connection went away. Whether the request was carried out is unknown. */
  | 'lost'
  /** The other side has no handler. */
  | 'no-handler'
  /** The other side's handler threw. The message is that of its error. */
  | 'failed'
  /** The other side gave up. */
  | 'aborted'
  /** The other side broke the protocol: it sent more than it was allowed to, or left a gap. */
  | 'malformed';

/** A request or a stream failed. Misuse is a `RangeError` or a `TypeError` instead. */
export class CallError extends Error {
  override readonly name: string = 'CallError';
  readonly code: CallErrorCode;

  constructor(code: CallErrorCode, message: string) {
    super(message);
    this.code = code;
  }
}

/** The codes that go over the wire, each as its place in this list. New codes join at the end. */
export const TOLD: readonly CallErrorCode[] = ['failed', 'busy', 'no-handler', 'aborted', 'malformed'];

/** Longest error message that goes over the wire, in bytes. */
export const MAX_REASON_BYTES = 1024;

/** The message of an error for the other side, cut to `MAX_REASON_BYTES`. */
export function reasonOf(error: unknown): string {
  const text = String((error as { message?: unknown } | null | undefined)?.message ?? error);
  let reason = '';
  // A UTF-16 unit takes at most three bytes of UTF-8. Half a surrogate pair becomes U+FFFD.
  for (const character of text.slice(0, Math.floor(MAX_REASON_BYTES / 3))) {
    const point = character.codePointAt(0)!;
    reason += point >= 0xd800 && point <= 0xdfff ? '\ufffd' : character;
  }
  return reason;
}
