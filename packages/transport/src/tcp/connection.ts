/**
 * An established connection for one lane to one peer. It writes queued frames to the socket and delivers incoming
 * frames.
 *
 * **Writes.** Frames queued in one event-loop turn are batched into one write. Small frames are copied together with
 * their length prefixes, and large ones are passed by reference. The bytes handed to the socket are limited. The rest
 * stay in the queue, where they count toward its limits and a goodbye can overtake them.
 *
 * **Liveness.** A side with nothing to write sends a heartbeat every `heartbeatMs`. A side that has received nothing
 * for `idleTimeoutMs` closes the connection. Heartbeats are not acknowledged, so a lane that is congested in one
 * direction still counts as alive.
 */
import type { Socket } from 'node:net';
import type { FrameQueue } from '../frame-queue.ts';
import type { Machine } from '../piped/machine.ts';
import { FrameReader, type FrameSink, goodbye, goodbyeAck, heartbeat, LENGTH_BYTES, writeLength } from './frames.ts';
import type { Reason } from './reason.ts';
import { lingerThenDestroy } from './socket.ts';
import type { ConnectionIdentity } from './tie-break.ts';

/**
 * Frames up to this size are copied into the write buffer, because three corked socket writes cost more than the copy.
 */
const COPIED_BYTES = 32 * 1024;
const BUFFER_BYTES = 64 * 1024;
/** Maximum bytes buffered in the socket. A single frame may exceed it. */
const IN_FLIGHT_BYTES = 512 * 1024;
/** Maximum bytes per write, so that bulk transfers do not block the event loop. */
const WRITE_BYTES = 256 * 1024;
/** `frameTimeoutMs` restarts after this many bytes, so that the required speed does not grow with a frame's size. */
const PROGRESS_BYTES = 256 * 1024;
/** The longest time without a write, in heartbeat intervals. The slack lets all connections share one tick. */
const MAX_HEARTBEAT_GAP = 1.25;

export interface ConnectionParts extends ConnectionIdentity {
  readonly socket: Socket;
  /** The other side's address. */
  readonly address: string;
  readonly queue: FrameQueue;
  readonly machine: Machine;
  /** Bytes that were received after the handshake message. */
  readonly rest: Uint8Array | null;
  readonly maxFrameBytes: number;
  /** The largest frame that the other side accepts. */
  readonly peerMaxFrameBytes: number;
  /** The negotiated protocol version. */
  readonly protocol: number;
  readonly heartbeatMs: number;
  readonly idleTimeoutMs: number;
  readonly frameTimeoutMs: number;
  onFrame(frame: Uint8Array): void;
  /** Called after a read that ends within a frame. */
  onPart(bytes: number, unfinishedMs: number): void;
}

/** Why a connection ended. */
export interface CloseReason {
  readonly reason: Reason;
  readonly detail: string;
  /** Whether the other side ended it. */
  readonly isByPeer: boolean;
}

export class Connection implements FrameSink {
  readonly parts: ConnectionParts;
  private readonly socket: Socket;
  private readonly reader: FrameReader;
  private onDown: ((closeReason: CloseReason) => void) | null = null;
  private isScheduled = false;
  private inFlight = 0;
  private receivedAt: number;
  private sentAt: number;
  /** Time at which the partially received frame started, or `null`. */
  private unfinishedSince: number | null = null;
  /** Time at which another `PROGRESS_BYTES` had arrived. */
  private progressAt = 0;
  private bytesSinceProgress = 0;
  private hasSentFrames = false;
  private confirmation: Promise<boolean> | null = null;
  private onConfirmed: ((isDelivered: boolean) => void) | null = null;
  private spare: Uint8Array | null = null;
  private socketError: string | null = null;

  constructor(parts: ConnectionParts) {
    this.parts = parts;
    this.socket = parts.socket;
    this.reader = new FrameReader(parts.maxFrameBytes, this);
    this.receivedAt = this.sentAt = parts.machine.now();
  }

  /** Starts reading and writing. `onDown` is called once, whichever side closes the connection. */
  start(onDown: (closeReason: CloseReason) => void): void {
    const { socket } = this;
    this.onDown = onDown;
    socket.on('data', this.onData);
    socket.on('error', (error) => {
      this.socketError ??= error.message;
    });

    socket.on('close', () => {
      this.end({
        reason: 'broken',
        detail: this.socketError ?? 'the remote node closed the connection',
        isByPeer: false,
      });
    });

    if (socket.destroyed) {
      queueMicrotask(() => this.end({ reason: 'broken', detail: 'the socket closed immediately', isByPeer: false }));
      return;
    }

    const { rest } = this.parts;
    if (rest === null) {
      socket.resume();
    }
    // Deferred, because a receiver must never be called from inside `send`.
    else {
      queueMicrotask(() => {
        this.onData(rest);
        socket.resume();
      });
    }
  }

  /** Writes the waiting frames at the end of this turn of the event loop. */
  flushSoon(): void {
    if (this.isScheduled || this.inFlight >= IN_FLIGHT_BYTES) return;
    this.isScheduled = true;
    process.nextTick(this.flush);
  }

  /**
   * Continues writing in the next event-loop turn. The kernel may accept megabytes without blocking, which would starve
   * other work.
   */
  private flushNextTurn(): void {
    if (this.isScheduled || this.inFlight >= IN_FLIGHT_BYTES) return;
    this.isScheduled = true;
    setImmediate(this.flush);
  }

  /** The earliest time at which `tick` may close the connection. An unfinished frame is checked as often as possible. */
  get timeoutAt(): number {
    return this.unfinishedSince ?? this.receivedAt + this.parts.idleTimeoutMs;
  }

  /** Checks the timeouts, and sends a heartbeat unless it can wait for the next tick, which follows within `periodMs`. */
  tick(now: number, periodMs: number): void {
    const { heartbeatMs, idleTimeoutMs, frameTimeoutMs } = this.parts;
    if (now - this.receivedAt >= idleTimeoutMs) {
      return this.close('silent', `no data received for ${Math.round(now - this.receivedAt)} ms`);
    }

    if (this.bytesSinceProgress >= PROGRESS_BYTES) [this.progressAt, this.bytesSinceProgress] = [now, 0];
    if (this.unfinishedSince !== null && now - Math.max(this.unfinishedSince, this.progressAt) >= frameTimeoutMs) {
      return this.close('slow-frame', `a frame was still incomplete after ${frameTimeoutMs} ms`);
    }

    // Bytes after the goodbye could make the peer reset the connection.
    if (this.confirmation !== null) return;
    if (now + periodMs - this.sentAt < MAX_HEARTBEAT_GAP * heartbeatMs || this.inFlight > 0) return;

    this.sentAt = now;
    this.spare = null; // Release the buffer of an idle connection.
    this.socket.write(heartbeat());
  }

  /**
   * Resolves to whether the peer has read all written frames, which may still be in the kernel's buffers. Frames have no
   * acknowledgements, so this sends a goodbye, which has one. A closed socket proves
   * nothing, because a crash closes it too.
   */
  async confirmDelivery(): Promise<boolean> {
    if (!this.hasSentFrames) return true;
    if (this.onDown === null) return false;
    this.confirmation ??= new Promise((resolve) => {
      this.onConfirmed = resolve;
      this.socket.write(goodbye('closed'));
    });
    return this.confirmation;
  }

  /** Sends a goodbye and closes the connection. Queued frames are not sent. */
  close(reason: Reason, detail: string): void {
    if (this.onDown === null) return;
    const { socket, parts } = this;
    socket.off('data', this.onData);
    if (reason === 'silent') {
      socket.destroy();
    } else {
      lingerThenDestroy(socket, goodbye(reason), parts.machine);
    }
    this.end({ reason, detail, isByPeer: false });
  }

  onFrame(frame: Uint8Array): void {
    this.unfinishedSince = null;
    this.parts.onFrame(frame);
  }

  onGoodbye(reason: Reason): void {
    this.socket.off('data', this.onData);
    if (reason === 'closed') {
      lingerThenDestroy(this.socket, goodbyeAck(), this.parts.machine);
    } else {
      this.socket.destroy();
    }
    this.end({ reason, detail: 'reported by the remote node', isByPeer: true });
  }

  onGoodbyeAck(): boolean {
    if (this.onConfirmed === null) return false;
    this.onConfirmed(true);
    this.socket.destroy();
    this.end({ reason: 'closed', detail: 'the transport was closed', isByPeer: false });
    return true;
  }

  private readonly onData = (chunk: Uint8Array): void => {
    this.receivedAt = this.parts.machine.now();
    this.bytesSinceProgress += chunk.length;
    this.reader.push(chunk);
    if (this.reader.fault !== null && this.onDown !== null) this.close(this.reader.fault, this.describe());
    if (!this.reader.isUnfinished) {
      this.unfinishedSince = null;
    } else if (this.onDown !== null) {
      this.unfinishedSince ??= this.receivedAt;
      this.parts.onPart(chunk.length, this.receivedAt - this.unfinishedSince);
    }
  };

  private describe(): string {
    return this.reader.fault === 'oversized-frame'
      ? `the remote node announced a frame larger than maxFrameBytes (${this.parts.maxFrameBytes})`
      : 'the remote node sent an unknown signal';
  }

  private end(closeReason: CloseReason): void {
    const { onDown } = this;
    if (onDown === null) return;
    this.onDown = null;
    this.reader.stop();
    this.onConfirmed?.(false);
    onDown(closeReason);
  }

  private readonly flush = (): void => {
    this.isScheduled = false;
    const { queue } = this.parts;
    if (this.onDown === null || queue.waiting === 0 || this.inFlight >= IN_FLIGHT_BYTES) return;
    this.sentAt = this.parts.machine.now();
    this.hasSentFrames = true;
    this.writeBatch();
  };

  /**
   *     buffer   │ len │ small │ len │ small │ len │        one write …        │ len │ small │
   *     frames                                     large, as it is
   */
  private writeBatch(): void {
    const { socket } = this;
    const { queue } = this.parts;
    const buffer = this.spare ?? Buffer.allocUnsafeSlow(BUFFER_BYTES);
    this.spare = null;

    let written = 0;
    let filled = 0;
    let frames = 0;
    let bytes = 0;
    let isCorked = false;

    while (bytes < WRITE_BYTES) {
      const frame = queue.peek();
      if (frame === undefined) break;

      const { length } = frame;
      if (filled + LENGTH_BYTES + (length <= COPIED_BYTES ? length : 0) > buffer.length) break;

      queue.take();
      frames++;
      bytes += length;
      writeLength(buffer, filled, length);
      filled += LENGTH_BYTES;

      if (length <= COPIED_BYTES) {
        buffer.set(frame, filled);
        filled += length;
      } else {
        if (!isCorked) socket.cork();
        isCorked = true;
        socket.write(buffer.subarray(written, filled));
        socket.write(frame);
        written = filled;
      }
    }

    this.inFlight += bytes;

    // This write may be empty. Its callback still runs after the preceding writes.
    socket.write(buffer.subarray(written, filled), (error) => {
      // If the connection failed, these frames stay counted in the queue and are dropped when the socket closes.
      // Node.js reports no error for a write that was pending when the socket was destroyed.
      if (error != null || socket.destroyed || this.onDown === null) return;
      this.inFlight -= bytes;
      this.spare = buffer;
      queue.settle(frames, bytes);
      if (queue.waiting > 0) this.flushNextTurn();
    });

    if (isCorked) socket.uncork();
    if (queue.waiting > 0) this.flushNextTurn();
  }
}
