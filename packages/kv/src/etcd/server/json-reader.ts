import { GrpcError, Status } from '../grpc/index.ts';
import { PartialMessage } from '../grpc/partial-message.ts';
import { ProtoError } from '../proto/index.ts';
import { MAX_DEPTH } from '../proto/schema.ts';

const [QUOTE, BACKSLASH, OPEN_OBJECT, CLOSE_OBJECT, OPEN_ARRAY, CLOSE_ARRAY] = [0x22, 0x5c, 0x7b, 0x7d, 0x5b, 0x5d];
const isWhitespace = (byte: number): boolean => byte === 0x20 || byte === 0x0a || byte === 0x0d || byte === 0x09;

/** Splits a request body into JSON objects, which need no separator. It bounds their size and depth before parsing. */
export class JsonReader {
  private readonly maxMessageBytes: number;
  private readonly partial = new PartialMessage();
  private depth = 0;
  private state: 'structure' | 'string' | 'escape' = 'structure';

  constructor(maxMessageBytes: number) {
    this.maxMessageBytes = maxMessageBytes;
  }

  /** Size of the incomplete object, in bytes. */
  get pendingBytes(): number {
    return this.partial.length;
  }

  /** Returns the objects that this chunk completes. The reader must not be used after it has thrown. */
  push(chunk: Uint8Array): Uint8Array[] {
    const messages: Uint8Array[] = [];
    let start = 0;
    for (let at = 0; at < chunk.length; at++) {
      const byte = chunk[at]!;
      if (this.state === 'escape') {
        this.state = 'string';
      } else if (this.state === 'string') {
        if (byte === BACKSLASH) {
          this.state = 'escape';
        } else if (byte === QUOTE) {
          this.state = 'structure';
        }
      } else if (this.depth === 0 && byte !== OPEN_OBJECT) {
        if (!isWhitespace(byte)) throw new ProtoError('malformed', 'The request must be a JSON object.');
        start = at + 1;
      } else if (byte === QUOTE) {
        this.state = 'string';
      } else if (byte === OPEN_OBJECT || byte === OPEN_ARRAY) {
        // A repeated message takes two levels: an array and an object.
        if (++this.depth > 2 * MAX_DEPTH) throw new ProtoError('too-complex', 'The JSON is nested too deeply.');
      } else if ((byte === CLOSE_OBJECT || byte === CLOSE_ARRAY) && --this.depth === 0) {
        this.append(chunk.subarray(start, at + 1));
        messages.push(this.partial.take());
        start = at + 1;
      }
    }

    this.append(chunk.subarray(start));
    return messages;
  }

  private append(part: Uint8Array): void {
    if (this.partial.length + part.length > this.maxMessageBytes) {
      throw new GrpcError(
        Status.RESOURCE_EXHAUSTED,
        `The request has more than ${this.maxMessageBytes} bytes of JSON.`,
      );
    }
    this.partial.append(part, this.maxMessageBytes);
  }
}
