/**
 * Keeps large records from flooding a slow link. It decides only when a message is sent, and never what a response counts
 * for, so no guarantee depends on it. Small records are exempt.
 *
 * - A request does not time out while records that were ahead of it keep arriving.
 * - Hinted handoff, anti-entropy and rebalancing each keep at most a window of bytes in flight to a peer. The window
 *   follows the time that acknowledgements take, so that these transfers leave time for requests.
 */
import type { NodeId } from '@dsys/transport';
import type { MessageBody } from '../message.ts';
import { type KeyRecord, valueBytesOf } from '../records/record.ts';
import type { QuorumState } from '../state.ts';

const MIN_RECORD_BYTES = 512;
/** Bounds of a peer's window. Only prompt acknowledgements widen it again, so an idle link keeps its size. */
const MIN_WINDOW_BYTES = 64 << 10;
const MAX_WINDOW_BYTES = 8 << 20;
/** Maximum time for a transfer, in request timeouts. */
const MAX_TIMEOUTS = 30;

/** Records that await one acknowledgement. */
export interface Transfer {
  readonly bytes: number;
  /** Whether it filled half of the window. Otherwise its speed does not justify a larger one. */
  readonly usesWindow: boolean;
  readonly sentAt: number;
  readonly expiresAt: number;
}

/** The state of the link to a peer. It exists only once a large record has crossed it. */
export interface Link {
  /** When a large record from the peer, or the acknowledgement of one, last arrived. */
  progressAt: number | null;
  /** The highest request number that the peer has responded to. */
  answered: number;
  windowBytes: number;
  /** The batch of hints in flight, with its first request number. */
  hints: (Transfer & { readonly number: number }) | null;
  /** The keys that anti-entropy has yet to send, the bytes that it has sent, and its request for an acknowledgement. */
  readonly repairKeys: Set<string>;
  repairBytes: number;
  repairs: (Transfer & { readonly number: number }) | null;
}

export function linkTo({ links }: QuorumState, id: NodeId): Link {
  if (!links.has(id)) {
    links.set(id, {
      progressAt: null,
      answered: 0,
      windowBytes: MIN_WINDOW_BYTES,
      hints: null,
      repairKeys: new Set(),
      repairBytes: 0,
      repairs: null,
    });
  }
  return links.get(id)!;
}

export const windowOf = ({ links }: QuorumState, id: NodeId): number => links.get(id)?.windowBytes ?? MIN_WINDOW_BYTES;

/** Returns the bytes for which a record counts, which are 0 if it is small. */
export function pacedBytesOf(record: KeyRecord | null): number {
  const bytes = record === null ? 0 : valueBytesOf(record);
  return bytes < MIN_RECORD_BYTES ? 0 : bytes;
}

/** Call it with each message from a peer, before the message is handled. */
export function noteProgress(s: QuorumState, from: NodeId, message: MessageBody, now: number): void {
  const { type } = message;
  if (type !== 'found' && type !== 'stored' && type !== 'store' && type !== 'move') return;

  const record = type === 'stored' ? s.requests.get(message.ticket.number)?.record : message.record;
  // The acknowledgement of a request that has ended was delayed, whatever its size.
  const isProgress = record === undefined ? s.links.has(from) : pacedBytesOf(record) > 0;
  const link = isProgress ? linkTo(s, from) : s.links.get(from);
  if (link === undefined) return;

  if (isProgress) link.progressAt = now;
  if ((type === 'found' || type === 'stored') && message.ticket.number <= s.lastRequestNumber) {
    link.answered = Math.max(link.answered, message.ticket.number);
  }
}

/** Whether a request or its response is probably queued behind records. If a later one was answered, it was lost. */
export function isQueued({ links, settings }: QuorumState, id: NodeId, number: number, now: number): boolean {
  const link = links.get(id);
  // It is under half of the timeout, so that a peer that fails just after a request is sent does not prolong it.
  const recentMs = 0.4 * settings.requestTimeoutMs;
  return link?.progressAt != null && now - link.progressAt < recentMs && link.answered < number;
}

/**
 * Starts a transfer, which gets one more request timeout for each full window.
 *
 * @param aheadBytes - The bytes of other transfers that it waits behind.
 */
export function startTransfer(s: QuorumState, id: NodeId, bytes: number, now: number, aheadBytes = 0): Transfer {
  const timeouts = Math.min(1 + Math.floor((aheadBytes + bytes) / windowOf(s, id)), MAX_TIMEOUTS);
  const usesWindow = 2 * (aheadBytes + bytes) >= windowOf(s, id);
  return { bytes, usesWindow, sentAt: now, expiresAt: now + timeouts * s.settings.requestTimeoutMs };
}

/** Adapts the window to a transfer that was acknowledged or has expired. */
export function endTransfer(s: QuorumState, id: NodeId, { bytes, usesWindow, sentAt }: Transfer, now: number): void {
  if (bytes === 0) return;
  const link = linkTo(s, id);
  const targetMs = s.settings.requestTimeoutMs / 4;
  const change = Math.ceil(bytes / 2);
  if (now - sentAt > targetMs) {
    link.windowBytes = Math.max(link.windowBytes - change, MIN_WINDOW_BYTES);
  } else if (usesWindow) {
    link.windowBytes = Math.min(link.windowBytes + change, MAX_WINDOW_BYTES);
  }
}
