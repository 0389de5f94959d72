/**
 * The client wire format, which is the same in both directions. Requests are pipelined. A response carries the number
 * of its request and may arrive out of order.
 *
 *     0        4        8      9
 *     │ length │ number │ kind │ bytes …        numbers are u32 little-endian; length counts from `number` on
 *
 *     request    1 get        the key                 2 change    a session command
 *                3 order      admin command (JSON)
 *     response   1 found      the value               2 missing   no such key
 *                3 applied    the command's result    4 done      admin result (JSON)
 *                5 notLeader  the leader, if known    6 busy, 7 superseded: not applied, and never will be
 *                8 unknown    may be applied          9 refused   invalid request, with the reason as text
 */
import type { Socket } from 'node:net';

export const QUESTIONS = ['get', 'change', 'order'] as const;
export const ANSWERS = [
  'found',
  'missing',
  'applied',
  'done',
  'notLeader',
  'busy',
  'superseded',
  'unknown',
  'refused',
] as const;

export type Question = (typeof QUESTIONS)[number];
export type Answer = (typeof ANSWERS)[number];

/** Maximum frame size, including key, value and framing. A larger frame closes the connection. */
export const MAX_FRAME_BYTES = 1 << 20;
const HEAD_BYTES = 9;

/** Reassembles frames from socket chunks of any size. */
export class FrameReader {
  private readonly onFrame: (number: number, kind: number, bytes: Uint8Array) => void;
  private pieces: Buffer[] = [];
  private have = 0;
  private wanted = 0;

  /** `bytes` is a view into what was pushed. */
  constructor(onFrame: (number: number, kind: number, bytes: Uint8Array) => void) {
    this.onFrame = onFrame;
  }

  /** Throws `RangeError` for an invalid frame length, after which the stream is unusable. */
  push(chunk: Buffer): void {
    this.pieces.push(chunk);
    this.have += chunk.length;
    if (this.have < this.wanted) return;
    const bytes = this.pieces.length === 1 ? chunk : Buffer.concat(this.pieces, this.have);
    let at = 0;
    this.wanted = HEAD_BYTES;
    while (bytes.length - at >= HEAD_BYTES) {
      const length = bytes.readUInt32LE(at);
      if (length < HEAD_BYTES - 4 || length > MAX_FRAME_BYTES)
        throw new RangeError(`a frame has 5..${MAX_FRAME_BYTES} bytes, not ${length}`);
      const end = at + 4 + length;
      if (end > bytes.length) {
        this.wanted = 4 + length;
        break;
      }
      this.onFrame(bytes.readUInt32LE(at + 4), bytes[at + 8]!, bytes.subarray(at + HEAD_BYTES, end));
      at = end;
    }
    this.have = bytes.length - at;
    this.pieces = this.have === 0 ? [] : [bytes.subarray(at)];
  }
}

/** Batches the frames of one event loop turn into one write, because a system call costs more than a hundred frames. */
export class FrameWriter {
  private readonly socket: Socket;
  private frames: { readonly number: number; readonly kind: number; readonly bytes: Uint8Array }[] = [];
  private byteCount = 0;

  constructor(socket: Socket) {
    this.socket = socket;
  }

  /** Number of buffered bytes that have not been sent. */
  get waitingBytes(): number {
    return this.byteCount + this.socket.writableLength;
  }

  /** The bytes must not be modified afterwards. */
  send(number: number, kind: number, bytes: Uint8Array): void {
    this.frames.push({ number, kind, bytes });
    this.byteCount += HEAD_BYTES + bytes.length;
    // Runs after all pending promise callbacks, so the batch includes every response of this turn.
    if (this.frames.length === 1) process.nextTick(() => this.flush());
  }

  private flush(): void {
    const { frames, byteCount, socket } = this;
    this.frames = [];
    this.byteCount = 0;
    if (socket.destroyed) return;
    const all = Buffer.allocUnsafe(byteCount);
    let at = 0;
    for (const { number, kind, bytes } of frames) {
      all.writeUInt32LE(HEAD_BYTES - 4 + bytes.length, at);
      all.writeUInt32LE(number, at + 4);
      all[at + 8] = kind;
      all.set(bytes, at + HEAD_BYTES);
      at += HEAD_BYTES + bytes.length;
    }
    socket.write(all);
  }
}
