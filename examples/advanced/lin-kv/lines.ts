/** Maelstrom's network: JSON objects, one a line, in on stdin and out on stdout. Frames travel in it as base64. */
import type { NodeId, SendResult, Transport } from '@dsys/transport';

/** One Maelstrom message. */
export interface Message {
  readonly src: string;
  readonly dest: string;
  readonly body: Readonly<Record<string, unknown>>;
}

/** Maximum number of bytes buffered in the pipe before frames are dropped. */
const MOST_WAITING = 16 << 20;

/** Writes one message as a complete line. */
export function say(src: string, dest: string, body: Message['body']): void {
  process.stdout.write(`${JSON.stringify({ src, dest, body })}\n`);
}

/** A test-only transport that sends frames as Maelstrom messages. It has one priority class and no authentication. */
export class LineTransport implements Transport {
  readonly self: NodeId;
  readonly maxFrameBytes: number = 4 << 20;
  /** The type under which frames are sent. */
  readonly type: string;
  private onFrame: ((from: NodeId, frame: Uint8Array) => void) | null = null;
  private isClosed = false;

  constructor(self: NodeId, type: string) {
    this.self = self;
    this.type = type;
  }

  send(to: NodeId, frame: Uint8Array): SendResult {
    if (this.isClosed) return 'closed';
    if (frame.length > this.maxFrameBytes) return 'too-large';
    if (process.stdout.writableLength > MOST_WAITING) return 'full';
    say(this.self, to, { type: this.type, frame: frame.toBase64() });
    return 'queued';
  }

  receive(onFrame: (from: NodeId, frame: Uint8Array) => void): () => void {
    this.onFrame = onFrame;
    return () => {
      this.onFrame = null;
    };
  }

  /** Delivers an incoming message. */
  arrive({ src, body }: Message): void {
    if (typeof body['frame'] === 'string') this.onFrame?.(src, new Uint8Array(Buffer.from(body['frame'], 'base64')));
  }

  async writable(): Promise<void> {
    if (process.stdout.writableNeedDrain) await new Promise((resolve) => process.stdout.once('drain', resolve));
  }

  async close(): Promise<void> {
    this.isClosed = true;
  }
}
