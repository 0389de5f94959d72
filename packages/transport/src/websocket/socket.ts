import { nodeProcess } from '@dsys/codec';
import type { Link, Pipe } from '../piped/link.ts';

/** An event of a socket: a message with its bytes as `data`, or a close with its reason. */
interface WebSocketEvent {
  readonly data?: unknown;
  readonly code?: number;
  readonly reason?: string;
}

/**
 * The subset of the WebSocket API that the transport uses. Browsers, Node.js, Deno, Bun and the `ws`
 * package implement it.
 */
export interface WebSocketLike {
  binaryType: string;
  /** 0 connecting, 1 open, 2 closing, 3 closed. */
  readonly readyState: number;
  /** Sends a binary message. The socket takes ownership of the bytes. */
  send(data: Uint8Array<ArrayBuffer>): void;
  /** Begins the closing handshake. */
  close(code?: number, reason?: string): void;
  /** Subscribes to a socket event. Messages must be binary; a text message closes the connection. */
  // biome-ignore lint/suspicious/noExplicitAny: event types differ between runtimes.
  addEventListener(type: 'open' | 'message' | 'error' | 'close', listener: (event: any) => void): void;
  /**
   * The negotiated extensions, once the socket is open. They include `permessage-deflate` if messages are compressed.
   */
  readonly extensions?: string;
  /** Closes the socket without a closing handshake. Provided by `ws`. */
  terminate?(): void;
  /**
   * Returns the reason why the socket has not opened yet, if it is known.
   *
   * @internal
   */
  explainDelay?(): string | null;
}

/** Maximum decompressed message size of Node's built-in client, minus the framing overhead. */
const LARGEST_INFLATED_BYTES = (4 << 20) - 64;

/**
 * The largest frame that this socket can receive. Node's own client breaks the connection at a compressed message that
 * inflates to more than 4 MiB, and has no option for that (https://github.com/nodejs/undici/issues/4899). The handshake therefore advertises this limit, and the peer's `send` returns `too-large`.
 */
export function largestFrameOf({ extensions = '', terminate }: WebSocketLike): number {
  const isNodeBuiltIn = terminate === undefined && nodeProcess()?.versions?.undici !== undefined;
  return isNodeBuiltIn && extensions.includes('permessage-deflate') ? LARGEST_INFLATED_BYTES : Infinity;
}

/** A client sends its hello as soon as the socket opens, and a socket without a listener drops its messages. */
export const LATE_ACCEPT_HINT =
  '. If the server awaits anything before accept(socket), the handshake is lost: call accept at once, and await in authorize';

/** How long a socket may take to close, in milliseconds. After that it is terminated. */
const CLOSE_MS = 2000;

/** Wraps an open socket as a pipe. */
export function openSocket(
  socket: WebSocketLike,
  link: () => Link,
  after: (ms: number, callback: () => void) => () => void,
): Pipe {
  if (socket.terminate === undefined) socket.binaryType = 'arraybuffer';
  let isClosed = false;
  socket.addEventListener('message', ({ data }: WebSocketEvent) => {
    const bytes = bytesOf(data);
    if (bytes !== null) {
      link().onMessage(bytes);
    } else {
      link().end('malformed-frame', 'the remote node sent a text message');
    }
  });

  socket.addEventListener('close', ({ code, reason }: WebSocketEvent) => {
    isClosed = true;
    link().onEnd(`the socket was closed: ${code ?? 'no code'} ${reason ?? ''}`.trimEnd());
  });

  // Without a listener, `ws` would throw the error. A `close` event follows and ends the link, but it may omit the cause,
  // as after "Max payload size exceeded".
  socket.addEventListener('error', () => undefined);
  return {
    send(message) {
      // If the socket is closing, its `close` event follows.
      if (socket.readyState === 1) socket.send(message);
    },
    close() {
      if (isClosed) return;
      isClosed = true;
      socket.close(1000);
      if (socket.terminate !== undefined) {
        const cancel = after(CLOSE_MS, () => socket.terminate?.());
        socket.addEventListener('close', cancel);
      }
    },
  };
}

/** Reads the bytes of a message: an `ArrayBuffer`, or a `Buffer` from `ws`. Returns `null` for text. */
function bytesOf(data: unknown): Uint8Array | null {
  if (typeof data !== 'object' || data === null) return null;
  if ('BYTES_PER_ELEMENT' in data) return data as Uint8Array;
  return 'byteLength' in data ? new Uint8Array(data as ArrayBuffer) : null;
}
