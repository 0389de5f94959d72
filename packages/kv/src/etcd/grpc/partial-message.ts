import { Buffer } from 'node:buffer';
import { NO_BYTES } from '../../keys.ts';

/** The start of a message that spans several chunks. It copies them, because a small chunk can pin a large buffer. */
export class PartialMessage {
  /** Only the first `length` bytes are valid. */
  bytes: Uint8Array = NO_BYTES;
  length = 0;

  /** `maxBytes` is an upper bound for the size of the message, which limits the growth of the buffer. */
  append(part: Uint8Array, maxBytes: number): void {
    const length = this.length + part.length;
    if (length > this.bytes.length) {
      const grown = Buffer.allocUnsafe(Math.min(maxBytes, 2 * length));
      grown.set(this.bytes.subarray(0, this.length));
      this.bytes = grown;
    }
    this.bytes.set(part, this.length);
    this.length = length;
  }

  /** Returns the message, and starts a new one. */
  take(): Uint8Array {
    const message = this.bytes.subarray(0, this.length);
    this.bytes = NO_BYTES;
    this.length = 0;
    return message;
  }
}
