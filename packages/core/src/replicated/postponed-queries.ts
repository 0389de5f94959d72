/**
 * Keeps a query from changing what a snapshot reads. Only `original` gives it stored objects, and nothing intercepts a change
 * to those: `original(state).list.sort()` would make the snapshot repeat some items and lose others.
 *
 * So during a snapshot, `original` ends the query, and its caller runs it again afterwards. A `read` callback can also make
 * calls, which must happen once. After a call, `original` returns a view instead. After the end, a call throws.
 */
import type { ConcurrentReaders } from './concurrent-readers.ts';

export class QueryPostponed extends Error {
  /** Resolves when the query can run again. */
  readonly until: Promise<unknown>;

  constructor(until: Promise<unknown>) {
    super('original() must wait for a snapshot, so this run of the query is discarded, and it will run again.');
    this.until = until;
  }
}

let running: QueryDuringSnapshot | null = null;

export class QueryDuringSnapshot {
  private readonly readers: Pick<ConcurrentReaders, 'awaitSnapshots'>;
  private hasCalled = false;
  private postponement: QueryPostponed | null = null;

  constructor(readers: Pick<ConcurrentReaders, 'awaitSnapshots'>) {
    this.readers = readers;
  }

  /** @throws QueryPostponed even if the query has caught it, as an async function does. */
  run<T>(query: () => T): T {
    const outer = running;
    running = this;
    try {
      const result = query();
      if (this.postponement === null) return result;
    } catch (error) {
      if (this.postponement === null) throw error;
    } finally {
      running = outer;
    }
    throw this.postponement;
  }

  /** It returns only if the query must continue with a view. */
  onOriginal(): void {
    if (this.hasCalled) return;
    this.postponement ??= new QueryPostponed(this.readers.awaitSnapshots());
    throw this.postponement;
  }

  onCall(): void {
    if (this.postponement !== null) throw this.postponement;
    this.hasCalled = true;
  }
}

/** Call it before sending a command. */
export function noteCallInQuery(): void {
  running?.onCall();
}
