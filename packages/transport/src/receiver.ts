import { wrongType } from '@dsys/codec';
import type { NodeId, Transport } from './transport.ts';

/** The callback of `receive`. */
export type OnFrame = (from: NodeId, frame: Uint8Array) => void;

/** Throws if the value has no `receive` method. Other methods are not checked. */
export function checkTransport(transport: Transport): void {
  if (typeof transport?.receive !== 'function') throw wrongType('transport', 'a transport', transport);
}

/** Throws unless the callback is a function, `null` or `undefined`. */
export function checkCallback(option: string, callback: unknown): void {
  if ((callback ?? null) !== null && typeof callback !== 'function') throw wrongType(option, 'a function', callback);
}

/** Throws if `watch` is set but has no `on` method. */
export function checkWatch(watch: object | undefined): void {
  if (watch !== undefined && typeof (watch as { on?: unknown } | null)?.on !== 'function') {
    throw wrongType('watch', 'a transport with an on() method', watch);
  }
}

/** Holds a transport's single receiver. */
export class Receiver {
  /** Read this for each frame, because the receiver can be removed during delivery. */
  current: OnFrame | null = null;
  private isClosed = false;

  /** Implements `Transport.receive`. Has no effect after `close`. */
  set(onFrame: OnFrame): () => void {
    if (typeof onFrame !== 'function') throw wrongType('onFrame', 'a function', onFrame);
    if (this.isClosed) return () => undefined;
    if (this.current !== null) {
      throw new TypeError('a receiver is already registered; remove it first, or share the transport with multiplex()');
    }

    this.current = onFrame;
    let isIn = true;
    return () => {
      if (isIn) this.current = null;
      isIn = false;
    };
  }

  /** Removes the receiver permanently. */
  close(): void {
    this.isClosed = true;
    this.current = null;
  }
}
