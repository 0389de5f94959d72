/**
 * Decides when a client gives up on a node. An attempt that is only slow must not be repeated, because the copy would
 * compete with it for the same link. So an attempt outlasts its timeout in two cases:
 *
 * - Its bytes, and those ahead of it, need longer at the measured throughput. A client cannot see an upload progress.
 * - Delayed replies keep arriving from the node, whole or in part, and its own may be queued behind them.
 *
 * Neither applies to small requests on a node that has failed, so they fail over after the plain timeout.
 *
 * A low estimate of the throughput delays a failover, by at most the time that the caller grants. It ends with the next
 * large request that completes quickly. After `ESTIMATE_MS` without a large request, it is no lower than a new client's.
 *
 * An unanswered request may have met a slow link or an outage, so it lowers the estimate only provisionally. If the next
 * answer needs no extra time, it was an outage, and the earlier estimate applies again.
 */
import type { Clock } from '../driver/time/clock.ts';

/** Fewer bytes than this take no significant time, on any link that a cluster can use. */
export const SMALL_BYTES: number = 16 * 1_024;
/** The throughput before the first measurement: 1 Mbit/s. */
const INITIAL_BYTES_PER_MS = 125;
/** Time without a large request for which a low estimate lasts. It is long because a slow link tends to stay slow. */
const ESTIMATE_MS = 60_000;
/** A call crosses up to three links in turn, and the throughput varies. */
const MARGIN = 4;

interface Link {
  bytesInFlight: number;
  /** When a delayed reply last made progress, and when its request was sent. */
  progressAtMs: number;
  progressSentMs: number;
  /** When an attempt last got no reply at all. */
  expiredAtMs: number;
}

/** One request to one node. */
export interface TimedAttempt {
  /** The time that it is granted for its size, which is 0 for a small one. */
  readonly transferMs: number;
  /** Records that a part of its reply has arrived. */
  readonly onProgress: () => void;
  /**
   * Calls `expire` after `timeoutMs`, or later in the cases above, until `latestMs`. Returns a function that cancels.
   *
   * @param hasFailed - Whether the node is known to have failed, which ends the time granted for the size.
   */
  expireAfter(timeoutMs: number, latestMs: number, expire: () => void, hasFailed?: () => boolean): () => void;
  end(isAnswered: boolean): void;
}

export class AttemptTimer {
  private readonly clock: Clock;
  /** A quarter of the usual timeout. A reply counts as delayed after one tick, and progress is recent for three. */
  private readonly tickMs: number;
  private readonly links = new Map<string, Link>();
  private bytesPerMs = INITIAL_BYTES_PER_MS;
  private measuredAtMs = 0;
  /** The estimate after the latest answer that gave a measurement, and the time of that answer. */
  private confirmed = { bytesPerMs: INITIAL_BYTES_PER_MS, atMs: 0 };

  constructor(clock: Clock, attemptTimeoutMs: number) {
    this.clock = clock;
    this.tickMs = Math.ceil(attemptTimeoutMs / 4);
  }

  /** Whether a large request or reply may be delaying the node's other replies. */
  isTransferring(id: string): boolean {
    const link = this.linkTo(id);
    return link.bytesInFlight >= SMALL_BYTES || this.isProgressing(link);
  }

  start(id: string, bytes: number, maxTransferMs: number): TimedAttempt {
    const { clock, tickMs } = this;
    const link = this.linkTo(id);
    const sentMs = clock.now();
    link.bytesInFlight += bytes;

    if (sentMs - this.measuredAtMs >= ESTIMATE_MS) this.bytesPerMs = Math.max(this.bytesPerMs, INITIAL_BYTES_PER_MS);
    const estimate = this.bytesPerMs;
    const { confirmed } = this;
    let isExtended = false;
    const backlog = bytes === 0 || link.bytesInFlight < SMALL_BYTES ? 0 : link.bytesInFlight;
    const transferMs = Math.min((MARGIN * backlog) / estimate, maxTransferMs);

    const onProgress = (): void => {
      const now = clock.now();
      if (now - sentMs < tickMs) return;
      link.progressAtMs = now;
      link.progressSentMs = sentMs;
    };

    return {
      transferMs,
      onProgress,
      expireAfter: (timeoutMs, latestMs, expire, hasFailed) => {
        const check = (): void => {
          const now = clock.now();
          const isSending = now < sentMs + transferMs && link.expiredAtMs <= sentMs && !hasFailed?.();
          // If much later requests are being answered, this one was lost.
          const isReceiving = this.isProgressing(link) && link.progressSentMs < sentMs + timeoutMs;
          if ((isSending || isReceiving) && now < latestMs) {
            isExtended = true;
            cancel = clock.wakeAfter(Math.min(tickMs, Math.ceil(latestMs - now)), check);
            return;
          }
          if (now < latestMs && link.expiredAtMs <= sentMs) link.expiredAtMs = now;
          expire();
        };

        let cancel = clock.wakeAfter(timeoutMs, check);
        return () => cancel();
      },
      end: (isAnswered) => {
        link.bytesInFlight -= bytes;
        if (isAnswered) onProgress();
        if (backlog === 0) return;

        this.measuredAtMs = clock.now();
        const measured = backlog / Math.max(1, this.measuredAtMs - sentMs);
        if (isAnswered) {
          // The delay may have been an outage. All the requests that met it together only halve the estimate.
          const before = isExtended ? estimate : Math.max(estimate, confirmed.bytesPerMs);
          this.bytesPerMs = Math.max(measured, before / 2);
          this.confirmed = { bytesPerMs: this.bytesPerMs, atMs: this.measuredAtMs };
        } else if (sentMs >= this.confirmed.atMs) {
          // The link may have become slower. The limit keeps an outage from lengthening the attempts without end.
          this.bytesPerMs = Math.min(this.bytesPerMs, Math.max(measured, INITIAL_BYTES_PER_MS));
        }
      },
    };
  }

  private isProgressing({ progressAtMs }: Link): boolean {
    return this.clock.now() - progressAtMs < 3 * this.tickMs;
  }

  private linkTo(id: string): Link {
    let link = this.links.get(id);
    if (link === undefined) {
      const never = Number.NEGATIVE_INFINITY;
      link = { bytesInFlight: 0, progressAtMs: never, progressSentMs: never, expiredAtMs: never };
      this.links.set(id, link);
    }
    return link;
  }
}
