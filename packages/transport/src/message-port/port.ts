import type { Link, Pipe } from '../piped/link.ts';

/**
 * One end of a message channel: a `MessagePort` (browser, Node.js, Deno or Bun), a browser `Worker`, or `self` inside a
 * worker.
 */
export interface PortLike {
  /** Transfers bytes to the other side. */
  postMessage(message: unknown, transfer: ArrayBuffer[]): void;
  /**
   * Subscribes to `message`, whose `data` holds the bytes, and to `close` and `messageerror` if the runtime supports
   * them.
   */
  // biome-ignore lint/suspicious/noExplicitAny: event types differ between runtimes.
  addEventListener(type: 'message' | 'messageerror' | 'close', listener: (event: any) => void): void;
  /** Removes a listener. */
  // biome-ignore lint/suspicious/noExplicitAny: event types differ between runtimes.
  removeEventListener(type: 'message' | 'messageerror' | 'close', listener: (event: any) => void): void;
  /** Starts delivering messages. A port buffers them until then. */
  start?(): void;
  /** Closes the channel at both ends. On a worker's `self`, this terminates the worker. */
  close?(): void;
}

/**
 * Wraps a port as a pipe. Messages are `Uint8Array`s, transferred without copying. Other messages on the port are
 * ignored.
 */
export function openPort(port: PortLike, link: () => Link): Pipe {
  const onMessage = ({ data }: { data?: unknown }): void => {
    // `instanceof` would fail for an array of another realm.
    if ((data as Uint8Array | null | undefined)?.BYTES_PER_ELEMENT === 1) link().onMessage(data as Uint8Array);
  };

  const onClose = (): void => link().onEnd('the port was closed');
  const onError = (): void => link().onEnd('a message could not be read');
  port.addEventListener('message', onMessage);
  port.addEventListener('close', onClose);
  port.addEventListener('messageerror', onError);

  // The port starts in a microtask, so that the link exists before the first message.
  queueMicrotask(() => port.start?.());
  return {
    send(message) {
      try {
        port.postMessage(message, [message.buffer]);
      } catch {
        // Only some runtimes throw if the port is closed.
        queueMicrotask(onClose);
      }
    },
    close() {
      port.removeEventListener('message', onMessage);
      port.removeEventListener('close', onClose);
      port.removeEventListener('messageerror', onError);
      port.close?.();
    },
  };
}
