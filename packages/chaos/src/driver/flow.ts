/** One direction of a proxied connection: a queue that forwards bytes in order, subject to the link's faults. */
import type { Socket } from 'node:net';
import type { LinkFaults } from '../cluster-types.ts';

/** Maximum number of queued bytes before backpressure reaches the sender. */
const MAX_QUEUED_BYTES = 1 << 20;

/** The end of a stream is queued like data, so that a partition also hides a peer's death. */
type Item = Buffer | 'end' | 'close';

export class Flow {
  private readonly source: Socket;
  private readonly target: Socket;
  private readonly faults: () => LinkFaults;
  private readonly queue: { readonly receivedAt: number; readonly item: Item }[] = [];
  private queuedBytes = 0;
  /** The time at which the previous item had passed the bandwidth limit. */
  private sentAt = 0;
  private hasDropped = false;
  private timer: NodeJS.Timeout | undefined;

  constructor(source: Socket, target: Socket, faults: () => LinkFaults) {
    this.source = source;
    this.target = target;
    this.faults = faults;
    source.on('error', () => undefined); // A `close` event follows.
    source.on('data', (chunk: Buffer) => this.enqueue(chunk));
    source.on('end', () => this.enqueue('end'));
    source.on('close', () => this.enqueue('close'));
    target.on('drain', () => this.forward());
  }

  /** Forwards the items that are due. Times are computed here, so that healing also releases delayed items. */
  forward(): void {
    clearTimeout(this.timer);
    const { cut, delayMs = 0, bytesPerSecond = Number.POSITIVE_INFINITY, resetRate = 0 } = this.faults();
    if (this.hasDropped && cut !== 'drop') return this.reset();

    while (this.queue.length > 0) {
      if (cut === 'hold' || this.target.writableNeedDrain) return;

      const { receivedAt, item } = this.queue[0]!;
      const sentAt = Math.max(this.sentAt, receivedAt) + (1000 * sizeOf(item)) / bytesPerSecond;
      const waitMs = sentAt + delayMs - performance.now();
      if (waitMs > 0) {
        this.timer = setTimeout(() => this.forward(), Math.ceil(waitMs)).unref();
        return;
      }

      this.queue.shift();
      this.queuedBytes -= sizeOf(item);
      this.sentAt = sentAt;

      if (cut === 'drop') {
        this.hasDropped = true;
      } else if (item === 'end') {
        this.target.end();
      } else if (item === 'close') {
        this.target.destroySoon();
      } else if (Math.random() < resetRate) {
        this.reset();
      } else if (this.target.writable) {
        this.target.write(item);
      }
    }

    this.source.resume();
  }

  /** Aborts the connection at both ends. */
  reset(): void {
    for (const socket of [this.source, this.target]) {
      if (socket.readyState === 'open') {
        socket.resetAndDestroy();
      } else {
        socket.destroy();
      }
    }
  }

  private enqueue(item: Item): void {
    this.queue.push({ receivedAt: performance.now(), item });
    this.queuedBytes += sizeOf(item);
    if (this.queuedBytes > MAX_QUEUED_BYTES) this.source.pause();
    this.forward();
  }
}

const sizeOf = (item: Item): number => (typeof item === 'string' ? 0 : item.length);
