/**
 * Limits a link's unacknowledged bytes by the delay that they cause. All links of a node share one connection to the
 * broker. On a slow network, a full window to one peer would hold up the heartbeats of the others until they time out.
 *
 * The window never falls below one fragment. Only prompt acknowledgements widen it again, so an idle link keeps its size.
 */
import type { SendWindow } from '../piped/link.ts';
import { FRAGMENT_BYTES } from '../piped/reassembly.ts';

export class CongestionWindow implements SendWindow {
  bytes: number = FRAGMENT_BYTES;
  private readonly maxDelayMs: number;
  private minRoundTripMs = Infinity;
  private readonly unacknowledged: { readonly sentAt: number; readonly inFlightBytes: number }[] = [];

  /** @param maxDelayMs - The time that queueing may add to a round trip. */
  constructor(maxDelayMs: number) {
    this.maxDelayMs = maxDelayMs;
  }

  sent(now: number, inFlightBytes: number): void {
    this.unacknowledged.push({ sentAt: now, inFlightBytes });
  }

  acknowledged(now: number, count: number): void {
    const { sentAt, inFlightBytes } = this.unacknowledged.splice(0, count).at(-1)!;
    const roundTripMs = now - sentAt;
    this.minRoundTripMs = Math.min(this.minRoundTripMs, roundTripMs);
    // The window that would just cause the allowed delay. It grows by at most a factor of two per round trip.
    const factor = Math.min(2, (this.minRoundTripMs + this.maxDelayMs) / roundTripMs);
    this.bytes = Math.max(inFlightBytes * factor, factor < 1 ? FRAGMENT_BYTES : this.bytes);
  }
}
