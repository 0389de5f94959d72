import { electionRangeOf } from '../algorithms/timeout-backoff.ts';
import type { Settings } from './options.ts';

/** The default of the TCP transport's timeouts. No protocol's default election timeout is longer. */
const MIN_MS = 2_000;
/** The longest election timeout that a node accepts. */
const MAX_MS = 86_400_000;

/**
 * Returns how long a member waits for a peer: to connect, for its handshake, on an idle link, and in one attempt at a
 * read. It follows the longest election timeout, because a pause that causes no election must not fail any of these.
 */
export function peerTimeoutMsOf({ electionTimeoutMs }: Settings['nodeOptions']): number {
  const maxMs = electionRangeOf(electionTimeoutMs)?.max ?? 0;
  // The node starts later, and rejects an invalid value under the option's own name.
  return Number.isInteger(maxMs) && maxMs > MIN_MS && maxMs <= MAX_MS ? maxMs : MIN_MS;
}
