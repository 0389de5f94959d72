import type { Appended, Storage } from '@dsys/wal';
import type { Flush } from '../persist-queue.js';
import type { ProtocolTypes } from '../protocol-types.js';
import { codeOf } from './load.js';
import { type Completion, completion } from './loop.js';

/** The storage, and the callbacks for the results of flushes. */
export interface FlushesOptions<V extends ProtocolTypes> {
  readonly storage: Storage;
  readonly now: () => number;
  readonly post: (completion: Completion<V>) => void;
  readonly onFlushed: (records: number, tookMs: number) => void;
  /** The disk had no room. */
  readonly onFull: () => void;
  /** The disk has failed for good: there is no second try. */
  readonly onFailed: (error: unknown) => void;
}

/** Carries flushes to the storage, one at a time, as the executor asks for them. */
export class Flushes<V extends ProtocolTypes> {
  private readonly options: FlushesOptions<V>;
  private since: number | null = null;

  constructor(options: FlushesOptions<V>) {
    this.options = options;
  }

  /** How long the flush under way has taken so far; 0 when there is none. This is how a hung disk looks. */
  get flushingMs(): number {
    return this.since === null ? 0 : this.options.now() - this.since;
  }

  begin(flush: Flush): void {
    this.since = this.options.now();
    this.write(flush).then(
      (appended) => this.flushed(flush, appended),
      (error: unknown) => this.refused(flush, error),
    );
  }

  private async write({ records, essential, compactTo }: Flush): Promise<Appended> {
    const { storage } = this.options;
    // The frames of this turn leave first: the way over a follower's disk is longer than that over this one.
    await null;
    return await (compactTo === null ? storage.append(records, { essential }) : storage.compact(compactTo, records));
  }

  private flushed(flush: Flush, appended: Appended): void {
    const { post, onFlushed } = this.options;
    onFlushed(flush.records.length, this.flushingMs);
    this.since = null;
    const persisted = { type: 'persisted', id: flush.lastId, position: appended.last } as const;
    post(completion(persisted, (executor, now) => executor.flushed(now, appended)));
  }

  private refused(flush: Flush, error: unknown): void {
    const { post, onFull, onFailed } = this.options;
    this.since = null;
    if (codeOf(error) !== 'log-full') return onFailed(error);
    onFull();
    post(completion({ type: 'refused', id: flush.firstId }, (executor, now) => executor.refused(now)));
  }
}
