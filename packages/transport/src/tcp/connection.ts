/**
 * One lane to one peer, once both sides have introduced themselves: frames out of the queue onto the socket, and off
 * the socket to the receiver.
 *
 * **Out.** All frames of one turn of the event loop leave in one write. Small frames are copied together with their
 * lengths, large ones go by reference. The socket gets a limited number of bytes at a time. The rest waits in the
 * queue, where it is counted, and where a goodbye can overtake it.
 *
 * **Alive.** A side that has written nothing for `heartbeatMs` sends a beat. A side that has heard nothing for `idleTimeoutMs`
 * gives the connection up. Beats need no answer, so a lane that is full in one direction counts as alive, like an idle
 * one.
 */
import type { Socket } from 'node:net';
import type { FrameQueue } from '../frame-queue.js';
import type { Machine } from '../piped/machine.js';
import { beat, FrameReader, type FrameSink, goodbye, LENGTH_BYTES, writeLength } from './frames.js';
import type { Reason } from './reason.js';
import { lingerThenDestroy } from './socket.js';
import type { ClaimOnConnection } from './tie-break.js';

/**
 * Frames up to this size are copied into the buffer of a write, since three writes of a socket that leave as one cost more
 * than the copy. Larger ones go to the socket as they are.
 */
const COPIED_BYTES = 32 * 1024;
const BUFFER_BYTES = 64 * 1024;
/** Most bytes that the socket holds at a time. A single frame may exceed it. */
const IN_FLIGHT_BYTES = 512 * 1024;
/** Most bytes of one write, so that bulk doesn't hold up the event loop. */
const WRITE_BYTES = 256 * 1024;

export interface ConnectionParts extends ClaimOnConnection {
  readonly socket: Socket;
  /** The other side's address. */
  readonly address: string;
  readonly queue: FrameQueue;
  readonly machine: Machine;
  /** Bytes that came behind the greeting. */
  readonly rest: Uint8Array | null;
  readonly maxFrameBytes: number;
  /** The largest frame that the other side accepts. */
  readonly peerMaxFrameBytes: number;
  /** The protocol version that both sides speak. */
  readonly protocol: number;
  readonly heartbeatMs: number;
  readonly idleTimeoutMs: number;
  readonly frameTimeoutMs: number;
  onFrame(frame: Uint8Array): void;
}

/** Why a connection ended. */
export interface Ending {
  readonly reason: Reason;
  readonly detail: string;
  /** Whether the other side ended it. */
  readonly isByPeer: boolean;
}

export class Connection implements FrameSink {
  readonly parts: ConnectionParts;
  private readonly socket: Socket;
  private readonly reader: FrameReader;
  private onDown: ((ending: Ending) => void) | null = null;
  private isScheduled = false;
  private inFlight = 0;
  private heardAt: number;
  private spokeAt: number;
  /** When the unfinished frame began; `null` when there is none. */
  private unfinishedSince: number | null = null;
  private spare: Uint8Array | null = null;
  private socketError: string | null = null;

  constructor(parts: ConnectionParts) {
    this.parts = parts;
    this.socket = parts.socket;
    this.reader = new FrameReader(parts.maxFrameBytes, this);
    this.heardAt = this.spokeAt = parts.machine.now();
  }

  /** Begins to read and write. `onDown` is called once, whichever side ends the connection. */
  start(onDown: (ending: Ending) => void): void {
    const { socket } = this;
    this.onDown = onDown;
    socket.on('data', this.onData);
    socket.on('error', (error) => {
      this.socketError ??= error.message;
    });
    socket.on('close', () => {
      this.end({ reason: 'broken', detail: this.socketError ?? 'the other side hung up', isByPeer: false });
    });
    if (socket.destroyed) {
      queueMicrotask(() => this.end({ reason: 'broken', detail: 'the socket was closed at once', isByPeer: false }));
      return;
    }
    const { rest } = this.parts;
    if (rest === null) socket.resume();
    // The frames wait for a microtask, since a receiver is never called from inside `send`.
    else
      queueMicrotask(() => {
        this.onData(rest);
        socket.resume();
      });
  }

  /** Writes the waiting frames at the end of this turn of the event loop. */
  flushSoon(): void {
    if (this.isScheduled || this.inFlight >= IN_FLIGHT_BYTES) return;
    this.isScheduled = true;
    process.nextTick(this.flush);
  }

  /**
   * Writes further frames in the next turn. The system may accept megabytes without a pause, and other work needs its
   * turn.
   */
  private flushNextTurn(): void {
    if (this.isScheduled || this.inFlight >= IN_FLIGHT_BYTES) return;
    this.isScheduled = true;
    setImmediate(this.flush);
  }

  /** Sends a beat, or gives the connection up, when it is time. It is called a few times within each `heartbeatMs`. */
  pulse(now: number): void {
    const { heartbeatMs, idleTimeoutMs, frameTimeoutMs } = this.parts;
    if (now - this.heardAt >= idleTimeoutMs)
      return this.close('silent', `nothing came for ${Math.round(now - this.heardAt)} ms`);
    if (!this.reader.isUnfinished) this.unfinishedSince = null;
    else this.unfinishedSince ??= now;
    if (this.unfinishedSince !== null && now - this.unfinishedSince >= frameTimeoutMs)
      return this.close('slow-frame', `a frame was not whole after ${frameTimeoutMs} ms`);
    if (now - this.spokeAt < heartbeatMs || this.inFlight > 0) return;
    this.spokeAt = now;
    this.spare = null; // an idle connection keeps no buffer
    this.socket.write(beat());
  }

  /** Says goodbye and ends the connection. Waiting frames are not sent. */
  close(reason: Reason, detail: string): void {
    if (this.onDown === null) return;
    const { socket, parts } = this;
    socket.off('data', this.onData);
    if (reason === 'silent') socket.destroy();
    else lingerThenDestroy(socket, goodbye(reason), parts.machine);
    this.end({ reason, detail, isByPeer: false });
  }

  onFrame(frame: Uint8Array): void {
    this.unfinishedSince = null;
    this.parts.onFrame(frame);
  }

  onGoodbye(reason: Reason): void {
    this.socket.off('data', this.onData);
    this.socket.destroy();
    this.end({ reason, detail: 'the other side said so', isByPeer: true });
  }

  private readonly onData = (chunk: Uint8Array): void => {
    this.heardAt = this.parts.machine.now();
    this.reader.push(chunk);
    if (this.reader.fault !== null && this.onDown !== null) this.close(this.reader.fault, this.describe());
  };

  private describe(): string {
    return this.reader.fault === 'oversized-frame'
      ? `a frame above ${this.parts.maxFrameBytes} bytes was announced`
      : 'the other side sent an unknown signal';
  }

  private end(ending: Ending): void {
    const { onDown } = this;
    if (onDown === null) return;
    this.onDown = null;
    this.reader.stop();
    onDown(ending);
  }

  private readonly flush = (): void => {
    this.isScheduled = false;
    const { queue } = this.parts;
    if (this.onDown === null || queue.waiting === 0 || this.inFlight >= IN_FLIGHT_BYTES) return;
    this.spokeAt = this.parts.machine.now();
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
    // This write may be empty. It still calls back, in its turn.
    socket.write(buffer.subarray(written, filled), (error) => {
      // If the connection broke, these frames stay in the queue's count, and are dropped when the socket has closed.
      // (Node calls back without an error for a write that was under way when the socket was destroyed.)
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
