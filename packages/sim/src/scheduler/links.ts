/**
 * Models links with limited bandwidth, extra latency or temporary stalls. A bandwidth-limited link sends one frame at a
 * time, and drops frames when its queue is full. A stalled link buffers frames until it resumes.
 *
 *     sent ──► queue (bandwidth) ──► latency ──► buffered while stalled ──► arrives
 */
import type { NodeId } from '@dsys/transport';

/** The capacity of a link. */
export interface Bandwidth {
  readonly bytesPerSecond: number;
  /** Maximum number of queued bytes per link. A single frame may exceed it. */
  readonly queueBytes: number;
}

interface Slowness {
  readonly byUs: number;
  readonly untilUs: number;
}

/**
 * The bandwidth, slowdown and stall state of all links. `T` is the type of a buffered item.
 *
 * @internal
 */
export class Links<T> {
  private bandwidth: Bandwidth | null;
  /** The time at which each link's queue becomes empty. */
  private readonly freeAt = new Map<string, number>();
  private readonly slow = new Map<string, Slowness>();
  private readonly held = new Map<string, T[]>();

  constructor(bandwidth: Bandwidth | null) {
    this.bandwidth = bandwidth;
  }

  /** Returns the extra delay for a frame sent now, in microseconds, or null if the queue is full. */
  delayUs(from: NodeId, to: NodeId, byteCount: number, nowUs: number): number | null {
    if (this.bandwidth === null && this.slow.size === 0) return 0;
    const link = `${from}>${to}`;
    const slowness = this.slow.get(link);
    const slowUs = slowness !== undefined && slowness.untilUs > nowUs ? slowness.byUs : 0;
    return this.bandwidth === null ? slowUs : this.queue(link, byteCount, nowUs, slowUs, this.bandwidth);
  }

  private queue(
    link: string,
    byteCount: number,
    nowUs: number,
    slowUs: number,
    { bytesPerSecond, queueBytes }: Bandwidth,
  ): number | null {
    const waitUs = Math.max(0, (this.freeAt.get(link) ?? 0) - nowUs);
    if (waitUs > 0 && (waitUs * bytesPerSecond) / 1_000_000 + byteCount > queueBytes) return null;
    const transmitUs = Math.ceil((byteCount * 1_000_000) / bytesPerSecond);
    this.freeAt.set(link, nowUs + waitUs + transmitUs);
    return waitUs + transmitUs + slowUs;
  }

  /** Returns whether a frame sent now must wait for earlier frames. */
  isBusy(from: NodeId, to: NodeId, nowUs: number): boolean {
    return this.bandwidth !== null && (this.freeAt.get(`${from}>${to}`) ?? 0) > nowUs;
  }

  /** Adds `byUs` to the latency of frames sent before `untilUs`. */
  slowDown(from: NodeId, to: NodeId, byUs: number, untilUs: number): void {
    this.slow.set(`${from}>${to}`, { byUs, untilUs });
  }

  /** Starts buffering arrivals. Returns false if the link is already stalled. */
  stall(from: NodeId, to: NodeId): boolean {
    if (this.held.has(`${from}>${to}`)) return false;
    this.held.set(`${from}>${to}`, []);
    return true;
  }

  /** Buffers the item and returns true if the link is stalled. */
  holds(from: NodeId, to: NodeId, item: T): boolean {
    if (this.held.size === 0) return false;
    const held = this.held.get(`${from}>${to}`);
    held?.push(item);
    return held !== undefined;
  }

  /** Ends a stall and returns the buffered items in order. */
  release(from: NodeId, to: NodeId): readonly T[] {
    const held = this.held.get(`${from}>${to}`) ?? [];
    this.held.delete(`${from}>${to}`);
    return held;
  }

  /** Removes all limits, slowdowns and stalls, and returns the buffered items. */
  makePeace(): readonly T[] {
    this.bandwidth = null;
    this.slow.clear();
    const held = [...this.held.values()].flat();
    this.held.clear();
    return held;
  }
}
