/**
 * Before its first request, a client reads the last timestamp of its key with a probe: a signed request with timestamp
 * 0. Replicas order it like any other request, but never execute it, and reply `passed-over` with the last timestamp.
 */
import { isDecodeError } from '@dsys/codec';
import { decodeOutcome } from '../reply-cache/results.ts';
import type { Reply } from './wire-format.ts';

export const PROBE_TIMESTAMP = 0;

/** Returns the last timestamp in a reply to a probe, or null if the reply has none. */
export function lastTimestampIn(reply: Reply): number | null {
  if (reply.type !== 'result') return null;
  try {
    const decoded = decodeOutcome(reply.bytes);
    return decoded.outcome === 'passed-over' ? decoded.last : null;
  } catch (error) {
    if (isDecodeError(error)) return null;
    throw error;
  }
}

/**
 * Picks a reply to a probe without requiring equal replies. A probe can be ordered more than once, so honest replies
 * differ while another process uses the key. Of 2f + 1 timestamps, the median lies between two honest ones.
 *
 * @returns null until 2f + 1 replies have a timestamp.
 */
export function medianReply(replies: readonly Reply[], f: number): Reply | null {
  const valid = replies.filter((reply) => lastTimestampIn(reply) !== null);
  if (valid.length <= 2 * f) return null;
  return valid.sort((a, b) => lastTimestampIn(b)! - lastTimestampIn(a)!)[f]!;
}
