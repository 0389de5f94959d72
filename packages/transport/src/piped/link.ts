/**
 * One connection over a pipe: handshake, batching, flow control and heartbeats.
 *
 *     greeting ── hello validated ──► up ──► ended
 *
 *     send ──► queue per lane ──► batches, once per tick ──► in flight, up to the peer's window ──► acknowledged
 *
 * Message ports have no backpressure, and browser WebSockets have no drain event. Each side therefore acknowledges
 * every batch after delivering its frames, either in its next batch or in an empty one. This bounds the bytes in flight
 * to a peer that stops reading, wherever they are buffered.
 */
import { assert, isDecodeError } from '@dsys/codec';
import { FrameQueue } from '../frame-queue.js';
import type { Limits } from '../limits.js';
import type { Lane, NodeId } from '../transport.js';
import type { Machine } from './machine.js';
import type { PipeReason } from './reason.js';
import {
  decodeMessage,
  encodeBatch,
  encodeGoodbye,
  encodeHello,
  type LanedFrame,
  type PipeHello,
  type PipeMessage,
  readFrame,
} from './wire.js';

/** An ordered channel that preserves message boundaries. */
export interface Pipe {
  /** Sends a message and takes ownership of its bytes. A failure is reported by closing the pipe. */
  send(message: Uint8Array<ArrayBuffer>): void;
  /** Closes the pipe after the messages already sent. Idempotent. */
  close(): void;
}

/** Why a handshake was rejected or a link was closed. */
export interface Refusal {
  readonly reason: PipeReason;
  readonly detail: string;
}

/** Callbacks from a link to its hub. */
export interface LinkHost {
  readonly machine: Machine;
  readonly limits: Limits;
  readonly windowBytes: number;
  readonly idleTimeoutMs: number;
  /** Whether the acknowledgement of one small batch may wait for an outgoing batch. */
  delaysAcknowledgements(): boolean;
  /** Builds this node's hello. */
  hello(link: Link): PipeHello;
  /** Validates the remote hello. Returns `null` to accept it. */
  checkHello(link: Link, hello: PipeHello): Refusal | null | Promise<Refusal | null>;
  up(link: Link): void;
  frame(link: Link, frame: Uint8Array, lane: Lane): void;
  /**
   * Called when the link has closed. `control` and `bulk` count the dropped frames. `isOurs` is true if this side
   * closed it.
   */
  ended(link: Link, end: Refusal & { readonly isOurs: boolean; readonly control: number; readonly bulk: number }): void;
}

/** Options of a link. */
export interface LinkOptions {
  /** Whether this side sends its hello first. Otherwise it replies after accepting the remote hello. */
  readonly isDialled: boolean;
  /** ID of the expected remote node, or an empty string to accept any. */
  readonly expected: NodeId;
  /** Human-readable remote address. */
  readonly address: string;
  /** The token in this side's hello. */
  readonly token: string | null;
  /** Maximum frame size that the pipe can deliver. Unlimited by default. */
  readonly maxFrameBytes?: number;
  /**
   * Sequence number of this connection, used for tie-breaking when both sides send their hello first, as on message
   * ports. It is sent in the token field.
   */
  readonly serial?: number;
  /** Handshake timeout in milliseconds, or 0 for none. */
  readonly handshakeTimeoutMs: number;
  /** Whether a handshake timeout is expected. If so, the link closes without a goodbye or a `rejected` event. */
  readonly isQuiet?: boolean;
}

/**
 * Maximum batch size. A larger frame is sent alone. Frames are views into their batch, so this also bounds the memory
 * that one frame retains.
 */
const BATCH_BYTES = 64 * 1024;

const MIN_HEARTBEAT_MS = 10;

/** Limits of a delayed acknowledgement: the size of its batch, and the delay. */
const MAX_DELAYED_BYTES = 2048;
const MAX_DELAY_MS = 500;

interface InFlight {
  readonly controlFrames: number;
  readonly controlBytes: number;
  readonly bulkFrames: number;
  readonly bulkBytes: number;
}

export class Link {
  readonly options: LinkOptions;
  /** The ID in the remote hello, before validation. */
  claimed: NodeId | null = null;
  /** The remote hello, once it has been accepted. */
  peer: PipeHello | null = null;
  private readonly host: LinkHost;
  private readonly pipe: Pipe;
  private readonly queues: { readonly control: FrameQueue; readonly bulk: FrameQueue };
  private state: 'greeting' | 'judging' | 'up' | 'ended' = 'greeting';
  private readonly inFlight: InFlight[] = [];
  private inFlightBytes = 0;
  /** Counts of non-empty batches: acknowledged by the peer, received, and acknowledged to the peer. */
  private acknowledged = 0;
  private received = 0;
  private acknowledgedToPeer = 0;
  /** Cancels the timer of a delayed acknowledgement. Null if none is delayed. */
  private cancelDelay: (() => void) | null = null;
  private isFlushDue = false;
  private lastSent: number;
  private lastReceived: number;
  /** A heartbeat is sent after this long without an outgoing message. */
  private heartbeatMs = Infinity;
  private cancelTimer: (() => void) | null = null;

  constructor(host: LinkHost, pipe: Pipe, options: LinkOptions) {
    this.host = host;
    this.pipe = pipe;
    this.options = options;
    this.queues = { control: new FrameQueue(host.limits), bulk: new FrameQueue(host.limits) };
    this.lastSent = this.lastReceived = host.machine.now();
    if (options.isDialled) this.transmit(encodeHello(host.hello(this)));
    if (options.handshakeTimeoutMs > 0)
      this.cancelTimer = host.machine.after(options.handshakeTimeoutMs, () => {
        const detail = `the handshake timed out after ${options.handshakeTimeoutMs} ms`;
        if (options.isQuiet === true) this.onEnd(detail);
        else this.end('hello-timeout', detail);
      });
  }

  get isUp(): boolean {
    return this.state === 'up';
  }

  queue(lane: Lane): FrameQueue {
    return lane === 'bulk' ? this.queues.bulk : this.queues.control;
  }

  /** Sends a frame. The link must be up. */
  send(frame: Uint8Array, lane: Lane): 'queued' | 'full' | 'too-large' {
    assert(this.peer !== null, 'frames are sent only after the handshake');
    if (frame.length > this.peer.maxFrameBytes) return 'too-large';
    if (!this.queue(lane).push(frame)) return 'full';
    this.flushSoon();
    return 'queued';
  }

  /** Handles a message from the pipe. */
  onMessage(bytes: Uint8Array): void {
    if (this.state === 'ended') return;
    this.lastReceived = this.host.machine.now();
    try {
      this.take(decodeMessage(bytes));
      // Browsers run the timers of a hidden tab once a minute
      // (https://developer.chrome.com/blog/timer-throttling-in-chrome-88), but deliver messages at once. Incoming heartbeats therefore trigger outgoing ones.
      this.maybeSendHeartbeat();
    } catch (error) {
      if (!isDecodeError(error)) throw error;
      const reason =
        this.state !== 'up'
          ? 'malformed-hello'
          : error.code === 'decode-too-large'
            ? 'oversized-frame'
            : 'malformed-frame';
      this.end(reason, error.message);
    }
  }

  /** Handles the closing of the pipe. */
  onEnd(detail: string): void {
    this.finish({ reason: 'broken', detail, isOurs: false });
  }

  /** Sends a goodbye and closes the link. */
  end(reason: PipeReason, detail: string): void {
    if (this.state === 'ended') return;
    this.transmit(encodeGoodbye(reason, detail));
    this.finish({ reason, detail, isOurs: true });
  }

  private take(message: PipeMessage): void {
    switch (message.kind) {
      case 'batch':
        if (this.state === 'up') this.takeBatch(message);
        else this.end('malformed-hello', 'received a batch before the handshake');
        return;
      case 'goodbye':
        this.finish({ reason: message.reason, detail: message.detail, isOurs: false });
        return;
      case 'stranger':
        this.end(message.reason, message.detail);
        return;
      case 'hello':
        if (this.state === 'greeting') this.onHello(message.hello);
        else this.end('malformed-frame', 'received a second hello');
    }
  }

  private onHello(hello: PipeHello): void {
    this.state = 'judging';
    this.claimed = hello.from;
    const verdict = this.host.checkHello(this, hello);
    if (verdict === null || !('then' in verdict)) this.settle(hello, verdict);
    else
      verdict.then(
        (refusal) => this.settle(hello, refusal),
        () => this.settle(hello, { reason: 'token', detail: 'the token could not be checked' }),
      );
  }

  private settle(hello: PipeHello, refusal: Refusal | null): void {
    if (this.state !== 'judging') return;
    if (refusal !== null) return this.end(refusal.reason, refusal.detail);
    this.state = 'up';
    this.peer = hello;
    this.cancelTimer?.();
    if (!this.options.isDialled) this.transmit(encodeHello(this.host.hello(this)));
    this.watch();
    this.host.up(this);
  }

  private takeBatch({ received, reader }: Extract<PipeMessage, { kind: 'batch' }>): void {
    if (received < this.acknowledged || received > this.acknowledged + this.inFlight.length)
      return this.end(
        'malformed-frame',
        `the peer acknowledged ${received} batches, but only ${this.acknowledged + this.inFlight.length} were sent`,
      );
    if (received > this.acknowledged) this.acknowledge(received - this.acknowledged);
    if (reader.remaining === 0) return;
    const isSmall = reader.remaining < Math.min(MAX_DELAYED_BYTES, this.host.windowBytes);
    for (let next = this.next(reader); next !== null; next = this.next(reader)) {
      this.host.frame(this, next.frame, next.lane);
      // The receiver may have ended this link.
      if (this.state !== 'up') return;
    }
    this.received++;
    this.endDelay();
    if (isSmall && this.received === this.acknowledgedToPeer + 1 && this.host.delaysAcknowledgements())
      this.cancelDelay = this.host.machine.after(MAX_DELAY_MS, () => this.transmitBatch([]));
    else this.flushSoon();
  }

  private endDelay(): void {
    this.cancelDelay?.();
    this.cancelDelay = null;
  }

  private next(reader: Extract<PipeMessage, { kind: 'batch' }>['reader']): LanedFrame | null {
    return readFrame(reader, this.host.limits.maxFrameBytes);
  }

  private acknowledge(count: number): void {
    this.acknowledged += count;
    const { control, bulk } = this.queues;
    for (const batch of this.inFlight.splice(0, count)) {
      this.inFlightBytes -= batch.controlBytes + batch.bulkBytes;
      control.settle(batch.controlFrames, batch.controlBytes);
      bulk.settle(batch.bulkFrames, batch.bulkBytes);
    }
    this.flushSoon();
  }

  private flushSoon(): void {
    if (this.isFlushDue) return;
    this.isFlushDue = true;
    queueMicrotask(() => {
      this.isFlushDue = false;
      if (this.state === 'up') this.flush();
    });
  }

  /** Sends the queued frames that fit the window. A pending acknowledgement is sent even if the window is full. */
  private flush(): void {
    const window = this.peer!.windowBytes;
    while (this.inFlight.length === 0 || this.inFlightBytes < window) {
      const frames = this.gather();
      if (frames.length === 0) break;
      this.transmitBatch(frames);
    }
    if (this.acknowledgedToPeer < this.received && this.cancelDelay === null) this.transmitBatch([]);
  }

  private gather(): LanedFrame[] {
    const frames: LanedFrame[] = [];
    let bytes = 0;
    let [controlFrames, controlBytes] = [0, 0];
    while (bytes < BATCH_BYTES) {
      const lane = this.queues.control.waiting > 0 ? 'control' : 'bulk';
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
    if (frames.length > 0) {
      const [bulkFrames, bulkBytes] = [frames.length - controlFrames, bytes - controlBytes];
      this.inFlight.push({ controlFrames, controlBytes, bulkFrames, bulkBytes });
      this.inFlightBytes += bytes;
    }
    return frames;
  }

  private transmitBatch(frames: readonly LanedFrame[]): void {
    this.acknowledgedToPeer = this.received;
    this.endDelay();
    this.transmit(encodeBatch(this.received, frames));
  }

  private transmit(message: Uint8Array<ArrayBuffer>): void {
    this.lastSent = this.host.machine.now();
    this.pipe.send(message);
  }

  /** Sends heartbeats, and closes the link if the peer is silent for `idleTimeoutMs`. */
  private watch(): void {
    const { machine, idleTimeoutMs } = this.host;
    const theirs = this.peer!.idleTimeoutMs;
    if (idleTimeoutMs === 0 && theirs === 0) return;
    // The lower bound keeps a tiny remote `idleTimeoutMs` from causing a busy loop.
    const heartbeatMs = Math.max(Math.min(idleTimeoutMs || Infinity, theirs || Infinity) / 3, MIN_HEARTBEAT_MS);
    if (theirs > 0) this.heartbeatMs = heartbeatMs;
    let due = machine.now() + heartbeatMs;
    let lateAt: number | null = null;
    const check = (): void => {
      const now = machine.now();
      // A late timer means that this process was paused and may have unread messages, so the link gets one more
      // interval. It gets another only if a message arrived in between, because every timer is late in a hidden tab.
      const isLate = now - due > heartbeatMs / 2 && (lateAt === null || this.lastReceived >= lateAt);
      lateAt = isLate ? now : null;
      if (idleTimeoutMs > 0 && now - this.lastReceived >= idleTimeoutMs && !isLate)
        return this.end('silent', `no data received for ${Math.round(now - this.lastReceived)} ms`);
      this.maybeSendHeartbeat();
      due = now + heartbeatMs;
      this.cancelTimer = machine.after(heartbeatMs, check);
    };
    this.cancelTimer = machine.after(heartbeatMs, check);
  }

  private maybeSendHeartbeat(): void {
    if (this.state === 'up' && this.host.machine.now() - this.lastSent >= this.heartbeatMs * 0.9)
      this.transmitBatch([]);
  }

  private finish(end: Refusal & { readonly isOurs: boolean }): void {
    if (this.state === 'ended') return;
    this.state = 'ended';
    this.cancelTimer?.();
    this.endDelay();
    this.pipe.close();
    this.inFlight.length = 0;
    const control = this.queues.control.clear();
    this.host.ended(this, { ...end, control, bulk: this.queues.bulk.clear() });
  }
}
