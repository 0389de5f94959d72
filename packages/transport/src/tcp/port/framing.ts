/**
 * The wire format of a request connection:
 *
 *     dialer      preface: 00 │ version 1 │ security mode        then the TLS handshake, unless the mode is 0
 *     listener    01 if it accepts the credentials, and otherwise text, before it closes
 *     both        length u32 │ request number u32 │ body         little-endian; a reply repeats the number
 *
 * Version 2 opens a stream of messages for `client-transport.ts`. They have the number 0, and no replies.
 */
import type { Socket } from 'node:net';
import type { TlsPolicy } from '../tls.ts';

export const PREFACE_BYTES = 3;
export const ACCEPTED = 1;
/** Long enough for a TLS client to read it as a malformed record. */
export const REJECTED = 'unauthorized\n';
export const MAX_BODY_BYTES: number = 17 * 2 ** 20;
export const HANDSHAKE_TIMEOUT_MS = 5_000;
const HEAD_BYTES = 8;

/**
 * Keep-alive probes close an idle connection to a lost machine. Without a delay, the system's default applies
 * (https://nodejs.org/api/net.html#socketsetkeepaliveenable-initialdelay), which is two hours on Linux.
 */
export const SOCKET_OPTIONS = { noDelay: true, keepAlive: true, keepAliveInitialDelay: 10_000 } as const;

export const prefaceOf = (tls: TlsPolicy | null, kind: 'requests' | 'stream' = 'requests'): Buffer =>
  Buffer.of(0, kind === 'stream' ? 2 : 1, tls === null ? 0 : tls.usesCertificates ? 2 : 1);

/** Frames that are written in one turn of the event loop share a system call. */
export function writeFrame(socket: Socket, number: number, body: Uint8Array): void {
  if (socket.writableCorked === 0) {
    socket.cork();
    setImmediate(() => socket.uncork());
  }
  const head = Buffer.allocUnsafe(HEAD_BYTES);
  head.writeUInt32LE(body.length, 0);
  head.writeUInt32LE(number, 4);
  socket.write(head);
  socket.write(body);
}

/**
 * Delivers frames until the socket closes. Memory grows only with the bytes received. An oversized frame closes it.
 *
 * @param onPart - Called when more of a frame has arrived, but not its end.
 */
export function readFrames(
  socket: Socket,
  onFrame: (number: number, body: Uint8Array) => void,
  onPart?: (number: number) => void,
): void {
  let chunks: Buffer[] = [];
  let buffered = 0;
  let needed = HEAD_BYTES;
  socket.on('data', (chunk: Buffer) => {
    chunks.push(chunk);
    buffered += chunk.length;
    if (buffered < needed) {
      if (needed > HEAD_BYTES) onPart?.(chunks[0]!.readUInt32LE(4));
      return;
    }

    let rest = chunks.length === 1 ? chunk : Buffer.concat(chunks);
    for (needed = HEAD_BYTES; rest.length >= HEAD_BYTES; needed = HEAD_BYTES) {
      const length = rest.readUInt32LE(0);
      if (length > MAX_BODY_BYTES) return void socket.destroy();
      needed = HEAD_BYTES + length;
      if (rest.length < needed) break;
      onFrame(rest.readUInt32LE(4), new Uint8Array(rest.buffer, rest.byteOffset + HEAD_BYTES, length));
      rest = rest.subarray(needed);
    }

    chunks = rest.length === 0 ? [] : [rest];
    buffered = rest.length;
  });
}

/** Resolves with the first bytes of a socket, and leaves the rest unread. It never settles if the socket closes first. */
export function readExactly(socket: Socket, byteCount: number): Promise<Buffer> {
  return new Promise((resolve) => {
    const attempt = (): void => {
      const bytes = socket.read(byteCount) as Buffer | null;
      if (bytes === null) return;
      socket.off('readable', attempt);
      resolve(bytes);
    };
    socket.on('readable', attempt);
  });
}
