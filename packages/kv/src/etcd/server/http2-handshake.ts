/**
 * Lets `node:http2` serve Go clients that send an invalid `:authority`. etcd's client 3.5.0 sends
 * `#initially=[host:port]`, and 3.4 sends `http://host:port` for maintenance calls. Node.js resets such streams.
 *
 * Only their connections should pay for a filter, but Go sends its first request after the server's SETTINGS. So this
 * file sends an empty SETTINGS frame itself, removes its acknowledgement from the input, and inspects the first request.
 * If that is valid, Node.js gets the socket. Otherwise it gets a stream that repairs every request.
 */
import { Buffer } from 'node:buffer';
import type { Socket } from 'node:net';
import { Duplex } from 'node:stream';
import { repairAuthority } from './hpack.ts';

// RFC 9113, sections 3.4, 4.1 and 6.
const PREFACE_BYTES = 24;
const FRAME_HEADER_BYTES = 9;
const MAX_FRAME_BYTES = 16_384;
const [HEADERS, SETTINGS, PING] = [1, 4, 6];
const [ACK, PADDED, PRIORITY] = [0x1, 0x8, 0x20];
const EMPTY_SETTINGS = /* @__PURE__ */ Buffer.of(0, 0, 0, SETTINGS, 0, 0, 0, 0, 0);

/** The size of a client's preface and the header of its first frame. */
export const HANDSHAKE_BYTES: number = PREFACE_BYTES + FRAME_HEADER_BYTES;
/** A client that has sent no request after this time, or this many bytes, gets the filter. */
const MAX_WAIT_MS = 1000;
const MAX_HELD_BYTES = 256 * 1024;

/** Filters a client's bytes, starting with its preface. */
export class FrameFilter {
  /** What the requests so far have shown. */
  verdict: 'unknown' | 'valid' | 'invalid' = 'unknown';
  hasRemovedAck = false;
  hasPing = false;
  /** An incomplete frame. */
  rest: Buffer = Buffer.alloc(0);
  /** Number of bytes to pass on without looking at them. */
  private opaqueBytes = PREFACE_BYTES;

  /** Returns the bytes to pass on. */
  push(chunk: Buffer): Buffer {
    let input = Buffer.concat([this.rest, chunk]);
    let at = 0;
    for (;;) {
      const skipped = Math.min(this.opaqueBytes, input.length - at);
      this.opaqueBytes -= skipped;
      at += skipped;
      if (input.length - at < FRAME_HEADER_BYTES) break;

      const [length, type, flags] = [input.readUIntBE(at, 3), input[at + 3], input[at + 4]!];
      const start = at + FRAME_HEADER_BYTES;
      if (type === SETTINGS && flags & ACK && length === 0 && !this.hasRemovedAck) {
        input = Buffer.concat([input.subarray(0, at), input.subarray(start)]);
        this.hasRemovedAck = true;
        continue;
      }

      if (type === HEADERS && length <= MAX_FRAME_BYTES) {
        if (start + length > input.length) break;

        const padding = flags & PADDED ? Math.min(length, input[start] ?? 0) : 0;
        const block = input.subarray(
          start + (flags & PADDED ? 1 : 0) + (flags & PRIORITY ? 5 : 0),
          start + length - padding,
        );

        if (repairAuthority(block)) {
          this.verdict = 'invalid';
        } else if (this.verdict === 'unknown') {
          this.verdict = 'valid';
        }
      }

      if (type === PING) this.hasPing = true;
      this.opaqueBytes = FRAME_HEADER_BYTES + length;
    }

    this.rest = Buffer.from(input.subarray(at));
    return input.subarray(0, at);
  }
}

/** `firstBytes` is a copy of the socket's first bytes, which are still unread. */
export function acceptHttp2(socket: Socket, firstBytes: Buffer, accept: (connection: Duplex) => void): void {
  // The affected clients start with empty SETTINGS.
  if (!firstBytes.subarray(PREFACE_BYTES).equals(EMPTY_SETTINGS)) return accept(socket);

  const filter = new FrameFilter();
  const held: Buffer[] = [];
  let heldBytes = 0;

  const decide = (isValid: boolean): void => {
    clearTimeout(timer);
    socket.off('readable', onReadable);
    if (socket.destroyed) return;
    if (!isValid) return accept(filtered(socket, filter, Buffer.concat(held)));
    socket.unshift(Buffer.concat([...held, filter.rest]));
    accept(socket);
  };

  const onReadable = (): void => {
    for (let chunk = socket.read(); chunk !== null; chunk = socket.read()) {
      held.push(filter.push(chunk));
      heldBytes += chunk.length;
    }
    const { verdict, hasRemovedAck, hasPing } = filter;
    if (verdict === 'valid' && hasRemovedAck) {
      decide(true);
    } else if (verdict === 'invalid' || (verdict === 'unknown' && hasPing) || heldBytes > MAX_HELD_BYTES) {
      decide(false);
    }
  };

  const timer = setTimeout(decide, MAX_WAIT_MS, false).unref();
  socket.write(EMPTY_SETTINGS);
  socket.on('readable', onReadable);
  onReadable();
}

function filtered(socket: Socket, filter: FrameFilter, start: Buffer): Duplex {
  const connection = new Duplex({
    read: () => void socket.resume(),
    write: (chunk, _, done) => void socket.write(chunk, done),
    writev: (chunks, done) => void socket.write(Buffer.concat(chunks.map(({ chunk }) => chunk)), done),
    final: (done) => void socket.end(done),
    destroy(error, done) {
      socket.destroy();
      done(error);
    },
  });

  connection.push(start);
  socket.on('data', (chunk: Buffer) => connection.push(filter.push(chunk)) || socket.pause());
  socket.on('close', () => connection.destroy());
  return connection;
}
