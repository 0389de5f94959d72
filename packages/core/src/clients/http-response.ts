/** The interpretation of an HTTP response, which all HTTP transports share. */
import type { AttemptResult } from './transport.ts';
import { encodeReply } from './wire-format.ts';

/** The content type of a single request or reply. A browser sends it across origins only after a CORS preflight. */
export const CONTENT_TYPE = 'application/octet-stream';
/** Larger replies are aborted. */
export const MAX_REPLY_BYTES: number = 64 << 20;

/** The error for a reply that exceeds {@link MAX_REPLY_BYTES}. */
export const replyTooLarge = (): Error => new Error(`the reply exceeds the limit of ${MAX_REPLY_BYTES} bytes`);

/** Whether the status proves that the request was not executed. With 502 or 504, a proxy may have forwarded it. */
export const isRejection = (status: number): boolean => status >= 400 && status < 500;

/** Returns the result of an attempt that received this response. */
export function resultOf(status: number, bytes: Uint8Array): AttemptResult {
  if (status === 200) return { type: 'reply', bytes };
  const reason = `HTTP ${status} ${new TextDecoder().decode(bytes.subarray(0, 200)).trim()}`;
  // An oversized request would fail on every node and every retry.
  if (status === 413) return { type: 'reply', bytes: encodeReply({ type: 'refused', reason }) };
  return { type: isRejection(status) ? 'unsent' : 'lost', reason };
}
