/**
 * One connection through a pipe.
 *
 *     greeting ── hello judged ──► up ──► ended
 *
 *     send ──► queue a lane ──► batches, one a tick ──► in flight, at most the peer's window ──► acknowledged
 *
 * Ports have no back-pressure, and browsers' WebSockets don't tell when they have drained. So each side acknowledges
 * every batch once it has received its frames, in its own next batch or in an empty one. This bounds the bytes under
 * way to a peer that reads nothing, wherever they wait.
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

/** Carries whole messages in order. */
export interface Pipe {
  /** The bytes are the pipe's from now on. A failure shows as its end. */
  send(message: Uint8Array<ArrayBuffer>): void;
  /** Closes the pipe after the messages that were sent. May be called again. */
  close(): void;
}

/** Why a hello was refused, or a link ended. */
export interface Refusal {
  readonly reason: PipeReason;
  readonly detail: string;
}

/** The calls that a link makes to its hub. */
export interface LinkHost {
  readonly machine: Machine;
  readonly limits: Limits;
  readonly windowBytes: number;
  readonly idleTimeoutMs: number;
  /** Makes this node's hello. */
  hello(link: Link): PipeHello;
  /** `null` lets the other side in. */
  judge(link: Link, hello: PipeHello): Refusal | null | Promise<Refusal | null>;
  up(link: Link): void;
  frame(link: Link, frame: Uint8Array, lane: Lane): void;
  /**
   * The link has ended. `control` and `bulk` are the numbers of dropped frames. `isOurs` says that this side ended it.
   */
  ended(link: Link, end: Refusal & { readonly isOurs: boolean; readonly control: number; readonly bulk: number }): void;
}

/** Options of a link. */
export interface LinkOptions {
  /** Whether this side says its hello at once, or only after it has let the other side in. */
  readonly isDialled: boolean;
  /** The node that this side expects; empty when it can't know. */
  readonly expected: NodeId;
  /** Where the other side is, for people. */
  readonly address: string;
  /** The token in this side's hello. */
  readonly token: string | null;
  /** The largest frame that the pipe can deliver. Default any. */
  readonly maxFrameBytes?: number;
  /**
   * Counts this node's connections where both sides say hello at once, as on ports. The token tells it to the other
   * side.
   */
  readonly serial?: number;
  /** How long the other side may take to say its hello and be let in, in milliseconds. 0 waits for ever. */
  readonly handshakeTimeoutMs: number;
  /** A missing answer is normal on this link: it ends without a goodbye and without a rejection. */
  readonly isQuiet?: boolean;
}

/**
 * Most bytes of a batch. A larger frame goes alone. The limit also bounds the memory that one kept frame holds, since
 * frames are views into their batch.
 */
const BATCH_BYTES = 64 * 1024;

const MIN_HEARTBEAT_MS = 10;

interface InFlight {
  readonly controlFrames: number;
  readonly controlBytes: number;
  readonly bulkFrames: number;
  readonly bulkBytes: number;
}

export class Link {
  readonly options: LinkOptions;
  /** The id that the other side claims, true or not. */
  claimed: NodeId | null = null;
  /** The other side's hello, once it was let in. */
  peer: PipeHello | null = null;
  private readonly host: LinkHost;
  private readonly pipe: Pipe;
  private readonly queues: { readonly control: FrameQueue; readonly bulk: FrameQueue };
  private state: 'greeting' | 'judging' | 'up' | 'ended' = 'greeting';
  private readonly inFlight: InFlight[] = [];
  private inFlightBytes = 0;
  /** Counts of batches with frames: sent and acknowledged, received, and received with the other side knowing of it. */
  private acknowledged = 0;
  private received = 0;
  private told = 0;
  private isFlushDue = false;
  private lastSent: number;
  private lastHeard: number;
  /** After this long without a message to the other side, this side sends a sign of life. */
  private heartbeatMs = Infinity;
  private cancelTimer: (() => void) | null = null;

  constructor(host: LinkHost, pipe: Pipe, options: LinkOptions) {
    this.host = host;
    this.pipe = pipe;
    this.options = options;
    this.queues = { control: new FrameQueue(host.limits), bulk: new FrameQueue(host.limits) };
    this.lastSent = this.lastHeard = host.machine.now();
    if (options.isDialled) this.transmit(encodeHello(host.hello(this)));
    if (options.handshakeTimeoutMs > 0)
      this.cancelTimer = host.machine.after(options.handshakeTimeoutMs, () => {
        const detail = `no hello within ${options.handshakeTimeoutMs} ms`;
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
    assert(this.peer !== null, 'frames go to a peer that was let in');
    if (frame.length > this.peer.maxFrameBytes) return 'too-large';
    if (!this.queue(lane).push(frame)) return 'full';
    this.flushSoon();
    return 'queued';
  }

  /** A message came out of the pipe. */
  onMessage(bytes: Uint8Array): void {
    if (this.state === 'ended') return;
    this.lastHeard = this.host.machine.now();
    try {
      this.take(decodeMessage(bytes));
      // Browsers run the timers of a hidden tab once a minute
      // (https://developer.chrome.com/blog/timer-throttling-in-chrome-88), but deliver messages at once. So the other
      // side's signs of life trigger ours.
      this.maybeBeat();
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

  /** The pipe has ended. */
  onEnd(detail: string): void {
    this.finish({ reason: 'broken', detail, isOurs: false });
  }

  /** Ends the link, with a goodbye to the other side. */
  end(reason: PipeReason, detail: string): void {
    if (this.state === 'ended') return;
    this.transmit(encodeGoodbye(reason, detail));
    this.finish({ reason, detail, isOurs: true });
  }

  private take(message: PipeMessage): void {
    switch (message.kind) {
      case 'batch':
        if (this.state === 'up') this.takeBatch(message);
        else this.end('malformed-hello', 'a batch came before the hello');
        return;
      case 'goodbye':
        this.finish({ reason: message.reason, detail: message.detail, isOurs: false });
        return;
      case 'stranger':
        this.end(message.reason, message.detail);
        return;
      case 'hello':
        if (this.state === 'greeting') this.takeHello(message.hello);
        else this.end('malformed-frame', 'a second hello came');
    }
  }

  private takeHello(hello: PipeHello): void {
    this.state = 'judging';
    this.claimed = hello.from;
    const verdict = this.host.judge(this, hello);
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
        `${received} batches acknowledged of ${this.acknowledged + this.inFlight.length}`,
      );
    if (received > this.acknowledged) this.acknowledge(received - this.acknowledged);
    if (reader.remaining === 0) return;
    for (let next = this.next(reader); next !== null; next = this.next(reader)) {
      this.host.frame(this, next.frame, next.lane);
      // The receiver may have ended this link.
      if (this.state !== 'up') return;
    }
    this.received++;
    this.flushSoon();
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

  /** Sends all waiting frames that fit the window, and an acknowledgement that is due in any case. */
  private flush(): void {
    const window = this.peer!.windowBytes;
    while (this.inFlight.length === 0 || this.inFlightBytes < window) {
      const frames = this.gather();
      if (frames.length === 0) break;
      this.transmitBatch(frames);
    }
    if (this.told < this.received) this.transmitBatch([]);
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
    this.told = this.received;
    this.transmit(encodeBatch(this.received, frames));
  }

  private transmit(message: Uint8Array<ArrayBuffer>): void {
    this.lastSent = this.host.machine.now();
    this.pipe.send(message);
  }

  /** Sends signs of life, and ends the link when the other side is silent for `idleTimeoutMs`. */
  private watch(): void {
    const { machine, idleTimeoutMs } = this.host;
    const theirs = this.peer!.idleTimeoutMs;
    if (idleTimeoutMs === 0 && theirs === 0) return;
    // The other side's `idleTimeoutMs` must not make this timer run without a pause.
    const heartbeatMs = Math.max(Math.min(idleTimeoutMs || Infinity, theirs || Infinity) / 3, MIN_HEARTBEAT_MS);
    if (theirs > 0) this.heartbeatMs = heartbeatMs;
    let due = machine.now() + heartbeatMs;
    let lateAt: number | null = null;
    const look = (): void => {
      const now = machine.now();
      // A late timer shows that this program stood still, and has not yet read what was sent to it. So the link gets
      // another turn; a second one only if something came meanwhile, since in a hidden tab every timer is late.
      const isLate = now - due > heartbeatMs / 2 && (lateAt === null || this.lastHeard >= lateAt);
      lateAt = isLate ? now : null;
      if (idleTimeoutMs > 0 && now - this.lastHeard >= idleTimeoutMs && !isLate)
        return this.end('silent', `nothing was heard for ${Math.round(now - this.lastHeard)} ms`);
      this.maybeBeat();
      due = now + heartbeatMs;
      this.cancelTimer = machine.after(heartbeatMs, look);
    };
    this.cancelTimer = machine.after(heartbeatMs, look);
  }

  private maybeBeat(): void {
    if (this.state === 'up' && this.host.machine.now() - this.lastSent >= this.heartbeatMs * 0.9)
      this.transmitBatch([]);
  }

  private finish(end: Refusal & { readonly isOurs: boolean }): void {
    if (this.state === 'ended') return;
    this.state = 'ended';
    this.cancelTimer?.();
    this.pipe.close();
    this.inFlight.length = 0;
    const control = this.queues.control.clear();
    this.host.ended(this, { ...end, control, bulk: this.queues.bulk.clear() });
  }
}
