/**
 * Turns incoming frames into inputs. A frame is verified and decoded before it can have any effect. A bad frame is
 * counted and dropped, and never stops the node. Frames from one peer stay in order, even if verification is
 * asynchronous.
 *
 *     transport ──► bounded ──► guard.open ──► decodeMessage ──► inbox
 *                      └── full     └── unverified  └── malformed: dropped, counted
 *
 * A peer may queue only as much as remains free. One flooding peer thus gets half of the capacity, two get a third
 * each, and a quiet peer always finds space (Choudhury and Hahne, Dynamic Queue Length Thresholds, 1998, with alpha =
 * 1).
 */
import { isDecodeError, isError } from '@dsys/codec';
import type { NodeId } from '@dsys/transport';
import type { FrameAuthenticator } from './authenticator.ts';

/** The reason why an incoming frame was dropped. */
export type FrameFault = 'full' | 'unverified' | 'malformed';

/** The decoder, limits and callbacks of a `FrameGate`. */
export interface FrameGateOptions<Message> {
  readonly decode: (bytes: Uint8Array) => Message;
  /** Handles a verified frame that is not for the core, and returns whether it was one. It throws like `decode`. */
  readonly intercept: (from: NodeId, bytes: Uint8Array) => boolean;
  readonly guard: FrameAuthenticator | null;
  readonly maxFrames: number;
  readonly maxBytes: number;
  readonly onMessage: (from: NodeId, message: Message) => void;
  readonly onFault: (from: NodeId, fault: FrameFault, error: unknown) => void;
}

/** A frame that is being verified, or is queued after one that is. `bytes` is null if verification failed. */
interface Held {
  readonly size: number;
  bytes: Uint8Array | null;
  error: unknown;
  isSettled: boolean;
}

/** Counts of waiting frames, of one peer or of all. */
interface Waiting {
  heldFrames: number;
  heldBytes: number;
  inboxFrames: number;
  inboxBytes: number;
}

const emptyCounts = (): Waiting => ({ heldFrames: 0, heldBytes: 0, inboxFrames: 0, inboxBytes: 0 });

/** Limits, verifies and decodes incoming frames. */
export class FrameGate<Message> {
  private readonly options: FrameGateOptions<Message>;
  /** Frames by peer, in order of arrival. A peer has a queue only while one of its frames is being verified. */
  private readonly queues = new Map<NodeId, Held[]>();
  /** The counts of all peers together. */
  private readonly all = emptyCounts();
  /** The counts of each peer that has frames waiting. */
  private readonly waiting = new Map<NodeId, Waiting>();
  private isClosed = false;

  constructor(options: FrameGateOptions<Message>) {
    this.options = options;
  }

  /** A frame from the transport. */
  arrive(from: NodeId, frame: Uint8Array): void {
    const { guard, onFault } = this.options;
    if (this.isClosed) return;
    if (!this.hasCapacity(from, frame.length)) return onFault(from, 'full', null);
    if (guard === null) return this.decode(from, frame, frame.length);

    let opened: ReturnType<FrameAuthenticator['open']>;
    try {
      opened = guard.open(from, frame);
    } catch (error) {
      return onFault(from, 'unverified', error);
    }

    const queue = this.queues.get(from);
    if (isPromise(opened)) {
      this.hold(from, frame.length, opened, queue);
    } else if (queue !== undefined) {
      queue.push(this.held(from, frame.length, opened));
    } else {
      this.release(from, frame.length, opened, null);
    }
  }

  /** Resets the counts after the inbox has been drained. */
  taken(): void {
    this.all.inboxFrames = 0;
    this.all.inboxBytes = 0;
    for (const [from, waiting] of this.waiting) {
      waiting.inboxFrames = 0;
      waiting.inboxBytes = 0;
      if (waiting.heldFrames === 0) this.waiting.delete(from);
    }
  }

  /** Drops all queued and future frames. */
  close(): void {
    this.isClosed = true;
    this.queues.clear();
  }

  /** Frames that wait to be verified or stepped. */
  get waitingFrames(): number {
    return framesOf(this.all);
  }

  private hasCapacity(from: NodeId, size: number): boolean {
    const { maxFrames, maxBytes } = this.options;
    const peerQueue = this.waiting.get(from);
    const freeFrames = maxFrames - framesOf(this.all);
    if (freeFrames <= 0 || (peerQueue !== undefined && framesOf(peerQueue) > freeFrames)) return false;
    const bytes = bytesOf(this.all);
    // If nothing is queued, accept a frame above the byte limit. Otherwise it could never be received.
    return (
      bytes === 0 || (size <= maxBytes - bytes && (peerQueue === undefined || bytesOf(peerQueue) <= maxBytes - bytes))
    );
  }

  private waitingOf(from: NodeId): Waiting {
    let waiting = this.waiting.get(from);
    if (waiting === undefined) {
      waiting = emptyCounts();
      this.waiting.set(from, waiting);
    }
    return waiting;
  }

  private hold(from: NodeId, size: number, opening: Promise<Uint8Array | null>, queue: Held[] = []): void {
    const held = this.held(from, size, null, false);
    queue.push(held);
    this.queues.set(from, queue);

    const settle = (bytes: Uint8Array | null, error: unknown) => {
      Object.assign(held, { bytes, error, isSettled: true });
      this.advance(from);
    };

    opening.then(
      (bytes) => settle(bytes, null),
      (error: unknown) => settle(null, error),
    );
  }

  private held(from: NodeId, size: number, bytes: Uint8Array | null, isSettled = true): Held {
    this.countHeld(from, 1, size);
    return { size, bytes, error: null, isSettled };
  }

  /** Delivers the verified frames at the head of a peer's queue. */
  private advance(from: NodeId): void {
    const queue = this.queues.get(from);
    if (queue === undefined) return;
    while (queue[0]?.isSettled) {
      const { size, bytes, error } = queue.shift()!;
      this.countHeld(from, -1, -size);
      this.release(from, size, bytes, error);
    }
    if (queue.length === 0) this.queues.delete(from);
  }

  private release(from: NodeId, size: number, bytes: Uint8Array | null, error: unknown): void {
    if (bytes === null) {
      this.options.onFault(from, 'unverified', error);
    } else {
      this.decode(from, bytes, size);
    }
  }

  private decode(from: NodeId, bytes: Uint8Array, size: number): void {
    let message: Message;
    try {
      if (this.options.intercept(from, bytes)) return;
      message = this.options.decode(bytes);
    } catch (error) {
      return this.options.onFault(from, 'malformed', error);
    }

    for (const count of [this.all, this.waitingOf(from)]) {
      count.inboxFrames++;
      count.inboxBytes += size;
    }
    this.options.onMessage(from, message);
  }

  private countHeld(from: NodeId, frames: number, bytes: number): void {
    for (const count of [this.all, this.waitingOf(from)]) {
      count.heldFrames += frames;
      count.heldBytes += bytes;
    }
  }
}

const framesOf = ({ heldFrames, inboxFrames }: Waiting): number => heldFrames + inboxFrames;
const bytesOf = ({ heldBytes, inboxBytes }: Waiting): number => heldBytes + inboxBytes;

/**
 * Describes a bad frame for the log. Anything other than a `DecodeError` is flagged, because it suggests a bug in the
 * decoder.
 */
export function faultDetail(error: unknown): string {
  if (error === null) return '';
  if (isDecodeError(error)) return error.message;
  return `not a DecodeError: ${isError(error) ? `${error.name}: ${error.message}` : String(error)}`;
}

const isPromise = (value: Uint8Array | null | Promise<Uint8Array | null>): value is Promise<Uint8Array | null> =>
  value !== null && typeof (value as { then?: unknown }).then === 'function';
