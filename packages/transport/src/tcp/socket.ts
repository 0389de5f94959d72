/** Socket helpers for receiving the handshake and for closing gracefully. */
import type { Socket } from 'node:net';
import type { Machine } from '../piped/machine.ts';
import { type HandshakeMessage, HandshakeReader } from './hello.ts';
import type { Reason } from './reason.ts';

/** Time allowed for sending the final message, in milliseconds. */
const LINGER_MS = 250;

/** The received handshake message, or the reason why none was received. */
export type HandshakeResult =
  | { readonly message: HandshakeMessage; readonly rest: Uint8Array | null }
  | { readonly fault: Reason; readonly detail: string };

/**
 * Calls `done` once, with the handshake message, an error, or a timeout after `ms`. The socket is then paused and this
 * function's listeners are removed. The returned function cancels the wait.
 */
export function awaitHandshake(
  socket: Socket,
  ms: number,
  machine: Machine,
  done: (result: HandshakeResult) => void,
): () => void {
  const reader = new HandshakeReader();

  const stop = (): void => {
    cancel();
    socket.off('data', onData).off('error', onError).off('close', onClose);
    socket.pause();
  };

  const finish = (result: HandshakeResult): void => {
    stop();
    // An `error` event without a listener would crash the process, so keep one until the next owner adds its own.
    if (!socket.destroyed) socket.on('error', ignore);
    done(result);
  };

  const onData = (chunk: Uint8Array): void => {
    const step = reader.push(chunk);
    if (step !== 'more') finish(step);
  };

  let broken = 'the remote node closed the connection during the handshake';

  const onError = (error: Error): void => {
    broken = error.message;
  };

  const onClose = (): void => finish({ fault: 'broken', detail: broken });
  const cancel = machine.after(ms, () =>
    finish({ fault: 'hello-timeout', detail: `the handshake timed out after ${ms} ms` }),
  );
  socket.on('data', onData).on('error', onError).on('close', onClose);
  socket.resume();
  return stop;
}

const ignore = (): undefined => undefined;

/**
 * Sends a final message and closes the socket. Incoming bytes are drained, because closing a socket with unread data
 * sends a TCP reset that can overtake the message.
 */
export function lingerThenDestroy(socket: Socket, finalMessage: Uint8Array, machine: Machine): void {
  if (socket.destroyed) return;
  const cancel = machine.after(LINGER_MS, () => socket.destroy());
  socket.once('close', cancel);
  socket.on('error', () => socket.destroy());
  socket.resume();
  socket.end(finalMessage);
}
