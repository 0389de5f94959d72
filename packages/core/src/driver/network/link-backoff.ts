/**
 * Estimates how long large frames keep a link silent. A large frame is *late* if it ends a silence that its size
 * explains. One late frame is no evidence of a slow link, because its sender may have been paused. So the backoff starts
 * only with a second one, after a separate silence. It is up to twice that silence, which `maxTransferMs` bounds.
 *
 * Under load, the backoff ends when a frame of about the same size arrives promptly from the same peer. Otherwise it
 * decays to 0. Commits are no evidence against it, because small entries commit on any link.
 */
import type { NodeId } from '@dsys/transport';
import { maxTransferMs } from '../../algorithms/slow-links.ts';

/** A backoff falls to 0 within this time, or within `DECAY_BACKOFFS` times its length if that is longer. */
const DECAY_MS = 60_000;
const DECAY_BACKOFFS = 10;
/** If this share of a frame takes less than half a timeout, the whole frame arrives in time. */
const SIMILAR_SIZE = 0.75;

/** The arrival of a frame, or of a part of one. */
export interface Arrival {
  readonly peer: NodeId;
  readonly bytes: number;
  /** When the previous bytes from this peer arrived. */
  readonly silentSince: number;
  readonly at: number;
}

export class LinkBackoff {
  private readonly timeoutMs: number;
  /** The longest time from one late frame to the next silence. After it, that frame no longer counts. */
  private readonly maxGapMs: number;
  private lastLate: Arrival | null = null;
  /** The late frame that set the backoff. */
  private cause: Arrival | null = null;

  /**
   * @param reportsEveryRead - Whether the transport does. It then needs a backoff only if one read after another is
   * late, as TLS records of 16 KiB are below 1 Mbit/s.
   */
  constructor(timeoutMs: number, reportsEveryRead: boolean) {
    this.timeoutMs = timeoutMs;
    this.maxGapMs = reportsEveryRead ? timeoutMs / 4 : DECAY_MS;
  }

  /** Returns the longest silence that is no sign of a failure, which is 0 without a backoff. */
  currentMs(now: number): number {
    if (this.cause === null) return 0;

    const { silentSince, at } = this.cause;
    const initialMs = 2 * (at - silentSince);
    const decayMs = Math.max(DECAY_MS, DECAY_BACKOFFS * initialMs);
    return Math.max(0, Math.ceil(initialMs * (1 - (now - at) / decayMs)));
  }

  /** A silence that the size cannot explain is ignored. It had another cause, such as a partition. */
  record(arrival: Arrival): void {
    const silentMs = arrival.at - arrival.silentSince;
    if (silentMs < this.timeoutMs / 2) {
      this.recordPrompt(arrival);
    } else if (silentMs <= maxTransferMs(arrival.bytes)) {
      this.recordLate(arrival, silentMs);
    }
  }

  private recordLate(arrival: Arrival, silentMs: number): void {
    const previous = this.lastLate;
    this.lastLate = arrival;
    if (previous === null) return;

    // Silences that overlap can have one cause.
    const gapMs = arrival.silentSince - previous.at;
    if (gapMs < 0 || gapMs > this.maxGapMs) return;

    // A stall may have added to this silence, so it counts for at most twice what the previous one predicts.
    const predictedMs = (previous.at - previous.silentSince) * Math.max(1, arrival.bytes / previous.bytes);
    const countedMs = Math.min(silentMs, 2 * predictedMs);
    if (2 * countedMs > this.currentMs(arrival.at)) this.cause = { ...arrival, silentSince: arrival.at - countedMs };
  }

  private recordPrompt({ peer, bytes, at }: Arrival): void {
    // A frame just after a late one may have travelled with it: in the same batch, or as its last fragment.
    if (this.lastLate !== null && at - this.lastLate.at < this.timeoutMs) return;

    const refutes = (late: Arrival | null): boolean => late?.peer === peer && bytes >= SIMILAR_SIZE * late.bytes;
    if (refutes(this.lastLate)) this.lastLate = null;
    if (refutes(this.cause)) this.cause = null;
  }
}
