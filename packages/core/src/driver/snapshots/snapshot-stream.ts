import { SnapshotRefused } from '../../executor/failure-marks.ts';

type Chunk = IteratorResult<Uint8Array>;

/** A state machine's snapshot stream, which can be canceled while its reader waits for the disk. */
export class SnapshotStream implements AsyncIterator<Uint8Array> {
  private readonly chunks: AsyncIterator<Uint8Array>;
  private latest: Promise<Chunk> | undefined;
  private returned: Promise<Chunk> | undefined;
  private refusal: SnapshotRefused | null = null;

  constructor(snapshot: AsyncIterable<Uint8Array>) {
    this.chunks = snapshot[Symbol.asyncIterator]();
  }

  /** Rejects after `cancel`, so that the reader cannot take a truncated snapshot for a complete one. */
  next(): Promise<Chunk> {
    if (this.refusal !== null) return Promise.reject(this.refusal);
    this.latest = this.chunks.next();
    return this.latest;
  }

  return(): Promise<Chunk> {
    this.returned ??= this.chunks.return?.() ?? Promise.resolve({ done: true, value: undefined });
    return this.returned;
  }

  /** Ends the state machine's stream after the chunk that it is producing. */
  cancel(reason: string): void {
    this.refusal = new SnapshotRefused(reason);
    Promise.resolve(this.latest)
      .then(() => this.return())
      .catch(() => undefined); // The snapshot fails in any case.
  }
}
