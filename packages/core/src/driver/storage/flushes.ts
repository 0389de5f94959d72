import type { Appended, Storage } from '@dsys/wal';
import type { Executor } from '../../executor/executor.ts';
import type { Flush } from '../../executor/persist-queue.ts';
import type { ProtocolTypes } from '../../protocol/protocol-types.ts';
import { type Completion, completion } from '../loop.ts';
import { codeOf } from './load.ts';

/** The storage, and the callbacks for the results of flushes. */
export interface FlushesOptions<V extends ProtocolTypes> {
  readonly storage: Storage;
  readonly now: () => number;
  readonly post: (completion: Completion<V>) => void;
  readonly onFlushed: (records: number, durationMs: number) => void;
  /** Called if the disk is full. */
  readonly onFull: () => void;
  /** Called if the disk has failed. A failed flush is never retried. */
  readonly onFailed: (error: unknown) => void;
}

/** Weight of the latest flush in the moving average. */
const LATEST_WEIGHT = 1 / 4;
/** The average is discarded if no flush confirms it for this long, so that a node with few writes stops warning. */
const AVERAGE_EXPIRY_MS = 15_000;
/** A flush confirms the average if it takes at least this share of it. */
const CONFIRMING_SHARE = 1 / 4;

/** Writes the executor's flushes to the storage, one at a time. */
export class Flushes<V extends ProtocolTypes> {
  private readonly options: FlushesOptions<V>;
  private since: number | null = null;
  /** Receives the flushes in place of the loop, during `writeThrough`. */
  private onBegin: ((flush: Flush, written: Promise<Appended>) => void) | null = null;
  private averageMs = 0;
  private confirmedAt = 0;

  constructor(options: FlushesOptions<V>) {
    this.options = options;
  }

  /** Age of the flush in flight, or 0 if there is none. It reveals a hung disk. */
  get flushingMs(): number {
    return this.since === null ? 0 : this.options.now() - this.since;
  }

  /** Exponential moving average of the duration of recent flushes. It reveals a slow disk. */
  get averageFlushMs(): number {
    return this.options.now() - this.confirmedAt < AVERAGE_EXPIRY_MS ? this.averageMs : 0;
  }

  /** Discounts the time that the flush in flight has waited so far, for a reason other than the disk's speed. */
  restartTiming(): void {
    if (this.since !== null) this.since = this.options.now();
  }

  begin(flush: Flush): void {
    this.since = this.options.now();
    if (this.onBegin !== null) return this.onBegin(flush, this.write(flush));
    this.write(flush).then(
      (appended) => this.flushed(flush, appended),
      (error: unknown) => this.refused(flush, error),
    );
  }

  /**
   * Writes the persists up to `lastId` before the loop has begun. Rejects with the storage's error, also if the disk is
   * full, or with the signal's reason. The core learns of the last flush in its first turn.
   */
  async writeThrough(
    executor: Executor<V>,
    lastId: number,
    now: () => number,
    signal: AbortSignal | undefined,
  ): Promise<void> {
    let onAbort = (): void => undefined;
    try {
      for (;;) {
        signal?.throwIfAborted();
        const [flush, appended] = await new Promise<[Flush, Appended]>((resolve, reject) => {
          signal?.removeEventListener('abort', onAbort);
          signal?.addEventListener('abort', (onAbort = () => reject(signal.reason)));
          this.onBegin = (started, written) => void written.then((result) => resolve([started, result]), reject);
          executor.pump();
        });
        if (flush.lastId >= lastId) return this.flushed(flush, appended);
        executor.flushed(now(), appended);
      }
    } finally {
      this.onBegin = null;
      signal?.removeEventListener('abort', onAbort);
    }
  }

  private async write({ records, essential, compactTo }: Flush): Promise<Appended> {
    const { storage } = this.options;
    // Let this turn's frames go out first, because replicating to a follower's disk takes longer than the local write.
    await null;
    return await (compactTo === null ? storage.append(records, { essential }) : storage.compact(compactTo, records));
  }

  private flushed(flush: Flush, appended: Appended): void {
    const { post, onFlushed, now } = this.options;
    const { flushingMs: durationMs, averageFlushMs } = this;
    this.averageMs = averageFlushMs + (durationMs - averageFlushMs) * LATEST_WEIGHT;
    if (durationMs >= averageFlushMs * CONFIRMING_SHARE) this.confirmedAt = now();
    onFlushed(flush.records.length, durationMs);
    this.since = null;
    const persisted = { type: 'persisted', id: flush.lastId, position: appended.last } as const;
    post(completion(persisted, (executor, at) => executor.flushed(at, appended)));
  }

  private refused(flush: Flush, error: unknown): void {
    const { post, onFull, onFailed } = this.options;
    this.since = null;
    if (codeOf(error) !== 'log-full') return onFailed(error);
    onFull();
    post(completion({ type: 'refused', id: flush.firstId }, (executor, now) => executor.refused(now)));
  }
}
