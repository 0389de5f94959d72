import type { Limits } from './limits.ts';

/** The array is compacted once this many frames have been removed from its front. */
const COMPACT_THRESHOLD = 1024;

/**
 * Send queue for one peer and lane, bounded in bytes and in frames. A frame counts toward the limits until it is
 * settled, not just until it is dequeued. Otherwise a peer that stops reading would make the socket's buffer grow
 * without bound.
 *
 *     push ──► waiting ──take──► in flight ──settle──► gone
 *              └──────── counted ────────┘
 *
 * @example
 * ```ts
 * import { FrameQueue } from '@dsys/transport';
 *
 * const queue = new FrameQueue({ maxQueueBytes: 1024, maxQueueFrames: 16 });
 * queue.push(new Uint8Array(100));
 * const frame = queue.take()!;
 * queue.settle(1, frame.length); // Call this when the socket has written the frame.
 * ```
 */
export class FrameQueue {
  private readonly maxBytes: number;
  private readonly maxFrames: number;
  /** A taken frame is replaced by `undefined`, so that its memory can be freed. */
  private frames: (Uint8Array | undefined)[] = [];
  private next = 0;
  private countedBytes = 0;
  private countedFrames = 0;
  /**
   * Size of the largest frame rejected since the queue was last writable. `writable` waits until it fits, because its
   * sender would otherwise retry in a busy loop.
   */
  private refusedBytes = 0;
  private waiters: (() => void)[] = [];
  private readonly emptyWaiters: ((isSettled: boolean) => void)[] = [];

  constructor({ maxQueueBytes, maxQueueFrames }: Omit<Limits, 'maxFrameBytes'>) {
    this.maxBytes = maxQueueBytes;
    this.maxFrames = maxQueueFrames;
  }

  /** Number of queued frames, excluding those in flight. */
  get waiting(): number {
    return this.frames.length - this.next;
  }

  /** Total size of the queued and in-flight frames. */
  get bytes(): number {
    return this.countedBytes;
  }

  /** Appends a frame. Returns `false`, without keeping the frame, if the queue is full. */
  push(frame: Uint8Array): boolean {
    const isTaken = this.maybePush(frame);
    if (!isTaken) this.refusedBytes = Math.max(this.refusedBytes, Math.min(frame.length, this.maxBytes));
    return isTaken;
  }

  private maybePush(frame: Uint8Array): boolean {
    const bytes = this.countedBytes + frame.length;
    if (bytes > this.maxBytes || this.countedFrames >= this.maxFrames) return false;
    this.countedBytes = bytes;
    this.countedFrames++;
    this.frames.push(frame);
    return true;
  }

  /** The frame that `take` would return. */
  peek(): Uint8Array | undefined {
    return this.frames[this.next];
  }

  /** Dequeues the next frame, which then counts as in flight. */
  take(): Uint8Array | undefined {
    const frame = this.frames[this.next];
    if (frame === undefined) return undefined;

    this.frames[this.next++] = undefined;
    if (this.next === this.frames.length) {
      this.frames = [];
      this.next = 0;
    } else if (this.next >= COMPACT_THRESHOLD && this.next * 2 >= this.frames.length) {
      this.frames = this.frames.slice(this.next);
      this.next = 0;
    }

    return frame;
  }

  /** Returns the queued frames, oldest first. */
  list(): readonly Uint8Array[] {
    return this.frames.slice(this.next) as Uint8Array[];
  }

  /** Releases the capacity of `frames` in-flight frames with a total size of `bytes`. */
  settle(frames: number, bytes: number): void {
    this.countedFrames -= frames;
    this.countedBytes -= bytes;
    if (this.waiters.length > 0) this.wake();
    if (this.countedFrames === 0) while (this.emptyWaiters.length > 0) this.emptyWaiters.pop()!(true);
  }

  /** Discards all queued and in-flight frames, and returns their number. */
  clear(): number {
    const count = this.countedFrames;
    this.frames = [];
    this.next = 0;
    this.countedBytes = 0;
    this.countedFrames = 0;
    this.wake();
    for (const resolve of this.emptyWaiters.splice(0)) resolve(false);
    return count;
  }

  /** Resolves to `true` when all frames are settled, or to `false` if `clear` discards any before that. */
  async emptied(): Promise<boolean> {
    return this.countedFrames === 0 || new Promise((resolve) => this.emptyWaiters.push(resolve));
  }

  /** Resolves when the queue is at most half full, in bytes and in frames, and the largest rejected frame would fit. */
  writable(): Promise<void> {
    return new Promise((resolve) => {
      this.waiters.push(resolve);
      this.wake();
    });
  }

  private isBelowLowWater(): boolean {
    const hasCapacity = this.countedBytes + this.refusedBytes <= this.maxBytes;
    return hasCapacity && this.countedBytes * 2 <= this.maxBytes && this.countedFrames * 2 <= this.maxFrames;
  }

  private wake(): void {
    if (!this.isBelowLowWater()) return;
    this.refusedBytes = 0;
    const waiters = this.waiters;
    this.waiters = [];
    for (const resolve of waiters) resolve();
  }
}
