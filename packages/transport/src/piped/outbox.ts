/** The sending half of a link: a queue per lane, their encoding as batches and fragments, and the messages in flight. */
import { FrameQueue } from '../frame-queue.ts';
import type { Limits } from '../limits.ts';
import type { Lane } from '../transport.ts';
import { FRAGMENT_BYTES } from './reassembly.ts';
import { encodeBatch, encodeFragment, type LanedFrame } from './wire.ts';

/**
 * Maximum batch size. A larger frame is sent alone. Frames are views into their batch, so this also bounds the memory
 * that one frame retains.
 */
const BATCH_BYTES = FRAGMENT_BYTES;

/** The frames that a message completes, and the bytes that it carries. */
interface InFlight {
  readonly controlFrames: number;
  readonly controlBytes: number;
  readonly bulkFrames: number;
  readonly bulkBytes: number;
}

export class Outbox {
  readonly queues: Readonly<Record<Lane, FrameQueue>>;
  readonly inFlight: InFlight[] = [];
  inFlightBytes = 0;
  /** Bytes of each lane's first frame that have been sent as fragments. */
  private readonly offsets = { control: 0, bulk: 0 };

  constructor(limits: Limits) {
    this.queues = { control: new FrameQueue(limits), bulk: new FrameQueue(limits) };
  }

  /** Returns the next message, which acknowledges `received` batches, or `null` if nothing is queued. */
  next(received: number, canFragment: boolean): Uint8Array<ArrayBuffer> | null {
    const lane = this.nextLane();
    const frame = this.queues[lane].peek();
    if (frame === undefined) return null;
    if (!canFragment || frame.length <= FRAGMENT_BYTES) return encodeBatch(received, this.gather());
    return encodeFragment(received, { frame, lane }, this.cut(frame, lane));
  }

  /** Releases the oldest `count` messages. */
  acknowledge(count: number): void {
    const { control, bulk } = this.queues;
    for (const batch of this.inFlight.splice(0, count)) {
      this.inFlightBytes -= batch.controlBytes + batch.bulkBytes;
      control.settle(batch.controlFrames, batch.controlBytes);
      bulk.settle(batch.bulkFrames, batch.bulkBytes);
    }
  }

  private nextLane(): Lane {
    return this.queues.control.waiting > 0 ? 'control' : 'bulk';
  }

  private cut(frame: Uint8Array, lane: Lane): Uint8Array {
    const start = this.offsets[lane];
    const part = frame.subarray(start, start + FRAGMENT_BYTES);
    const isLast = start + part.length === frame.length;
    this.offsets[lane] = isLast ? 0 : start + part.length;
    if (isLast) this.queues[lane].take();

    const frames = isLast ? 1 : 0;
    if (lane === 'control') {
      this.record(frames, part.length, 0, 0);
    } else {
      this.record(0, 0, frames, part.length);
    }

    return part;
  }

  private gather(): LanedFrame[] {
    const frames: LanedFrame[] = [];
    let bytes = 0;
    let [controlFrames, controlBytes] = [0, 0];
    while (bytes < BATCH_BYTES) {
      const lane = this.nextLane();
      const queue = this.queues[lane];
      const peek = queue.peek();
      if (peek === undefined || (frames.length > 0 && bytes + peek.length > BATCH_BYTES)) break;

      queue.take();
      frames.push({ frame: peek, lane });
      bytes += peek.length;

      if (lane === 'control') {
        controlFrames++;
        controlBytes += peek.length;
      }

      // Empty frames take space too, so their number is limited as well.
      if (frames.length === BATCH_BYTES >> 4) break;
    }

    this.record(controlFrames, controlBytes, frames.length - controlFrames, bytes - controlBytes);
    return frames;
  }

  private record(controlFrames: number, controlBytes: number, bulkFrames: number, bulkBytes: number): void {
    this.inFlight.push({ controlFrames, controlBytes, bulkFrames, bulkBytes });
    this.inFlightBytes += controlBytes + bulkBytes;
  }
}
