import { BrandedError } from '@dsys/codec';

/** Reason why a request or stream failed. The values of `error.code` are stable. */
export type CallErrorCode =
  /** This code and the next two are results of `send`. */
  | 'unknown-peer'
  | 'too-large'
  | 'closed'
  /** This node already has `maxOutstanding` requests in flight. */
  | 'too-many'
  /** The peer is at its limit of concurrent requests or streams. */
  | 'busy'
  /** The connection was lost. The request may or may not have been executed. */
  | 'lost'
  /** The other side has no handler. */
  | 'no-handler'
  /** The peer's handler threw. The message includes that error's message. */
  | 'failed'
  /** The peer canceled the call. */
  | 'aborted'
  /** The peer violated the protocol, for example by exceeding its window or skipping bytes. */
  | 'malformed';

/**
 * A failed request or stream. Invalid arguments cause a `RangeError` or `TypeError` instead.
 *
 * @example
 * ```ts
 * import { CallError } from '@dsys/transport';
 *
 * const isSafeToRetry = (error: unknown) => error instanceof CallError && error.code === 'busy';
 * ```
 */
export class CallError extends BrandedError {
  protected static override readonly errorBrand: string = '@dsys/transport CallError';
  override readonly name: string = 'CallError';
  /** The reason for the failure. */
  readonly code: CallErrorCode;

  constructor(code: CallErrorCode, message: string) {
    super(message);
    this.code = code;
  }
}

/** The codes that are sent to peers, encoded as their index. The list is append-only. */
export const WIRE_CODES: readonly CallErrorCode[] = ['failed', 'busy', 'no-handler', 'aborted', 'malformed'];

/** Maximum length in bytes of an error message sent to a peer. */
export const MAX_REASON_BYTES = 1024;

/** Returns an error's message, truncated to `MAX_REASON_BYTES`. */
export function reasonOf(error: unknown): string {
  const text = String((error as { message?: unknown } | null | undefined)?.message ?? error);
  let reason = '';
  // A UTF-16 code unit needs at most three bytes of UTF-8. A lone surrogate becomes U+FFFD.
  for (const character of text.slice(0, Math.floor(MAX_REASON_BYTES / 3))) {
    const point = character.codePointAt(0)!;
    reason += point >= 0xd800 && point <= 0xdfff ? '\ufffd' : character;
  }
  return reason;
}
