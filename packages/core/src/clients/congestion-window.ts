/**
 * Limits the bytes in flight to what completes in about a round trip plus `QUEUE_MS`. On a slow link, further calls then
 * wait at the caller. There they delay no heartbeat or small call, and a timeout does not make their outcome unknown.
 *
 * As in TCP, the calls form a stream of bytes with a cumulative acknowledgement, and one position is timed at a time. A
 * call that others have overtaken waits for something other than the link, so it no longer counts.
 *
 * `docs/decisions/0115-calls-on-slow-links.md` has the reasons, and the other rules for slow links.
 */
import type { Clock } from '../driver/time/clock.ts';

/** Minimum window. Only fast calls widen a small window again, so an idle caller keeps its size. */
const MIN_BYTES = 64 * 1_024;
const QUEUE_MS = 250;
/** The window exceeds a round trip by this factor, so that it can also grow where round trips are long. */
const HEADROOM = 1.5;
/** A small call says little about the bandwidth, so completed bytes count for at most this many times their number. */
const MAX_GAIN = 4;

/** A position that is being timed, and the state when it was sent. */
interface Sample {
  readonly position: number;
  readonly acknowledged: number;
  readonly sinceMs: number;
  readonly isUnqueued: boolean;
}

export class CongestionWindow {
  private readonly clock: Clock;
  private maxBytes = MIN_BYTES;
  private sent = 0;
  private completed = 0;
  private acknowledged = 0;
  private calls = 0;
  /** The duration of a call that does not wait behind others. */
  private roundTripMs = 0;
  private sample: Sample | null = null;

  constructor(clock: Clock) {
    this.clock = clock;
  }

  /** One call never closes the window, however large it is. */
  get isOpen(): boolean {
    return this.sent - this.acknowledged < this.maxBytes || this.calls < 2;
  }

  /** The duration of a call that the window aims at. */
  get latencyMs(): number {
    return HEADROOM * this.roundTripMs + QUEUE_MS;
  }

  /** Counts a call as in flight. Returns the position of its end, which `leave` needs. */
  enter(bytes: number): number {
    const { sent, acknowledged } = this;
    const position = sent + bytes;
    this.sample ??= { position, acknowledged, sinceMs: this.clock.now(), isUnqueued: sent - acknowledged < MIN_BYTES };
    this.sent = position;
    this.calls++;
    return position;
  }

  leave(bytes: number, position: number): void {
    const { sample, acknowledged } = this;
    this.calls--;
    this.completed += bytes;
    this.acknowledged = Math.max(acknowledged, this.completed, Math.min(position, acknowledged + MAX_GAIN * bytes));
    if (sample === null || this.acknowledged < sample.position) return;

    this.sample = null;
    const elapsedMs = this.clock.now() - sample.sinceMs;
    if (sample.isUnqueued || elapsedMs < this.roundTripMs) this.roundTripMs = elapsedMs;

    const gain = Math.min(this.latencyMs / elapsedMs, MAX_GAIN);
    // A call that was fast enough never shrinks the window, because the caller may have had little to send.
    this.maxBytes = Math.max(gain * (this.acknowledged - sample.acknowledged), gain < 1 ? MIN_BYTES : this.maxBytes);
  }
}
