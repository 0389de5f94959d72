/**
 * The bytes of a backup: its header, then its snapshot.
 *
 * The snapshot is opened in advance, so that it stays readable if a newer one replaces it. That also keeps its disk space,
 * and a reader may never come, as when `writeFile` cannot create its file. The snapshot is therefore closed after a
 * minute without a read. A later reader opens it again, which fails only if it has been replaced.
 */
import type { Clock } from '../time/clock.ts';

const HOLD_MS = 60_000;

type Chunk = IteratorResult<Uint8Array>;

export class BackupStream implements AsyncIterableIterator<Uint8Array> {
  private readonly openSnapshot: () => AsyncGenerator<Uint8Array>;
  private readonly file: AsyncGenerator<Uint8Array>;
  /** The snapshot that was opened in advance, until its first chunk is read. */
  private held: { readonly first: Chunk; readonly rest: AsyncGenerator<Uint8Array>; cancelTimer(): void } | null = null;

  constructor(head: Uint8Array, openSnapshot: () => AsyncGenerator<Uint8Array>) {
    this.openSnapshot = openSnapshot;
    this.file = this.chunks(head);
  }

  /** @param ended - Resolves when the node has stopped, after which no timer may keep the process alive. */
  async holdSnapshot(clock: Clock, ended: Promise<void>): Promise<void> {
    const rest = this.openSnapshot();
    const first = await rest.next();
    const cancelTimer = clock.wakeAfter(HOLD_MS, () => void this.release().catch(() => undefined));
    this.held = { first, rest, cancelTimer };
    void ended.then(cancelTimer);
  }

  [Symbol.asyncIterator](): this {
    return this;
  }

  next(): Promise<Chunk> {
    return this.file.next();
  }

  /** A plain generator would not release the snapshot if its reader left before the first chunk. */
  async return(): Promise<Chunk> {
    await this.release();
    return this.file.return(undefined);
  }

  private async *chunks(head: Uint8Array): AsyncGenerator<Uint8Array> {
    yield head;

    const held = this.takeHeld();
    if (held === null) return yield* this.openSnapshot();
    try {
      if (!held.first.done) yield held.first.value;
      yield* held.rest;
    } finally {
      await held.rest.return(undefined);
    }
  }

  private async release(): Promise<void> {
    await this.takeHeld()?.rest.return(undefined);
  }

  private takeHeld(): BackupStream['held'] {
    const { held } = this;
    this.held = null;
    held?.cancelTimer();
    return held;
  }
}
