import { isByteLike } from '@dsys/codec';
import type { Lane, NodeId, SendResult, Transport } from './transport.ts';

let hasWarned = false;

/**
 * Implements `send` for a frame that is not a `Uint8Array`. It converts an array of bytes, and refuses anything else.
 *
 * @internal
 */
export function sendOtherType(transport: Pick<Transport, 'send'>, to: NodeId, frame: unknown, lane?: Lane): SendResult {
  if (isByteLike(frame)) return transport.send(to, new Uint8Array(frame as ArrayLike<number>), lane);
  // `send` must not throw, and many callers ignore its result.
  if (!hasWarned) {
    // biome-ignore lint/suspicious/noConsole: A transport has no log.
    console.warn(
      `@dsys/transport: send needs a Uint8Array, and refused ${Object.prototype.toString.call(frame)}. Convert text with new TextEncoder().encode(text), and an ArrayBuffer with new Uint8Array(buffer).`,
    );
  }
  hasWarned = true;
  return 'wrong-type';
}
