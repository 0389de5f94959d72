import type { NodeId } from '../transport.ts';

/** The sending end of a stream: its flow-control credit and its outcome. */
export class Outgoing {
  readonly to: NodeId;
  /** Whether the first frame has been sent. If so, the peer must be notified when the stream fails. */
  isAnnounced = false;
  /** The offset up to which the peer has granted credit. */
  private granted = 0;
  private isDone = false;
  private failure: { readonly error: unknown } | null = null;
  /** Wakes the pending wait, so that it rechecks its condition. */
  private wake: (() => void) | null = null;

  constructor(to: NodeId) {
    this.to = to;
  }

  grant(offset: number): void {
    if (offset <= this.granted) return;
    this.granted = offset;
    this.wake?.();
  }

  done(): void {
    this.isDone = true;
    this.wake?.();
  }

  fail(error: unknown): void {
    this.failure ??= { error };
    this.wake?.();
  }

  /** Waits for credit, and resolves to the number of bytes (at least one) that may be sent from this offset. */
  async credit(offset: number): Promise<number> {
    await this.until(() => this.granted > offset);
    return this.granted - offset;
  }

  /** Resolves when the peer's handler has read the whole stream and returned. */
  finished(): Promise<void> {
    return this.until(() => this.isDone);
  }

  /** Waits for a promise, such as the next chunk of the source. Rejects early when the stream fails. */
  unlessFailed<T>(promise: Promise<T>): Promise<T> {
    return new Promise((resolve, reject) => {
      this.wake = () => {
        if (this.failure !== null) reject(this.failure.error);
      };
      this.wake();
      promise.then(resolve, reject);
    });
  }

  private async until(condition: () => boolean): Promise<void> {
    while (this.failure === null && !condition()) {
      await new Promise<void>((resolve) => {
        this.wake = resolve;
      });
    }
    if (this.failure !== null) throw this.failure.error;
  }
}
