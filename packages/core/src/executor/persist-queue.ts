/**
 * Group commit. Persists are written in FIFO order with one flush in flight, and all queued persists share the next
 * flush. A compaction gets its own flush, because the log must make its records durable before it deletes any.
 */
import { assert } from '@dsys/codec';
import type { Appended, Position } from '@dsys/wal';
import type { Persist } from '../protocol/output.ts';
import { StorageOutOfOrder } from './storage-out-of-order.ts';

/** The arguments of one storage call: `compact` if `compactTo` is set, and `append` otherwise. */
export interface Flush {
  /** The encoded records, in order. */
  readonly records: readonly Uint8Array[];
  /** Whether all records are essential, and so may use the space that is reserved for a full disk. */
  readonly essential: boolean;
  /** The position before which records are deleted, or null for a plain append. */
  readonly compactTo: Position | null;
  /** The ID of the first persist in the flush. */
  readonly firstId: number;
  /** The ID of the last persist in the flush. */
  readonly lastId: number;
}

interface Waiting {
  readonly id: number;
  readonly records: readonly Uint8Array[];
  readonly bytes: number;
  readonly essential: boolean;
  readonly compactTo: Position | null;
}

/** The overhead that storage counts per record in `Storage.maxAppendBytes`. It matters for many tiny records. */
export const RECORD_OVERHEAD_BYTES = 32;

/** The queue of writes that are not yet durable. */
export class PersistQueue {
  private waiting: Waiting[] = [];
  private inFlight: Flush | null = null;
  private lastId = 0;
  private nextPosition: Position;
  private readonly flushBytes: number;

  constructor(nextPosition: Position, flushBytes: number) {
    this.nextPosition = nextPosition;
    this.flushBytes = flushBytes;
  }

  push(persist: Persist<unknown>, records: readonly Uint8Array[]): void {
    assert(persist.id === this.lastId + 1, 'persist IDs must be consecutive and start at 1');
    this.lastId = persist.id;
    const { id, essential = false, compactTo = null } = persist;
    let bytes = 0;
    for (const record of records) bytes += RECORD_OVERHEAD_BYTES + record.length;
    this.waiting.push({ id, records, bytes, essential, compactTo });
  }

  /** Dequeues the next flush. Returns null if another flush is in flight or the queue is empty. */
  next(): Flush | null {
    if (this.inFlight !== null || this.waiting.length === 0) return null;

    const count = this.groupSize();
    const { id: firstId, essential, compactTo } = this.waiting[0]!;

    // Either all persists of a flush are essential or none is, so the first one's flag applies to all.
    const records = count === 1 ? this.waiting[0]!.records : this.recordsOf(count);
    const lastId = this.waiting[count - 1]!.id;
    if (count === 1) {
      this.waiting.shift();
    } else {
      this.waiting.splice(0, count);
    }

    this.inFlight = { records, essential, compactTo, firstId, lastId };
    return this.inFlight;
  }

  /** Completes the flush in flight. Returns its highest ID and the position of its last record. */
  flushed({ first, last }: Appended): { id: number; position: Position } {
    const flush = this.take();
    const expectedLast = this.nextPosition + flush.records.length - 1;
    if (first !== this.nextPosition || last !== expectedLast) {
      throw new StorageOutOfOrder({ expectedFirst: this.nextPosition, expectedLast, first, last });
    }
    this.nextPosition = last + 1;
    return { id: flush.lastId, position: last };
  }

  /** Discards the flush in flight and all queued persists, because the disk is full. Returns the first discarded ID. */
  refused(): number {
    const { firstId } = this.take();
    this.waiting = [];
    return firstId;
  }

  get isIdle(): boolean {
    return this.inFlight === null && this.waiting.length === 0;
  }

  clone(): PersistQueue {
    const copy = new PersistQueue(this.nextPosition, this.flushBytes);
    copy.waiting = [...this.waiting];
    copy.inFlight = this.inFlight;
    copy.lastId = this.lastId;
    return copy;
  }

  /**
   * Lists the pending persists by ID. Their contents are omitted, because the core retains them until they are durable,
   * so the core's own fingerprint covers them.
   */
  fingerprint(): string {
    const describe = (
      first: number,
      last: number,
      { compactTo, essential }: Pick<Waiting, 'compactTo' | 'essential'>,
    ) =>
      `${first - this.lastId}..${last - this.lastId}${essential ? 'e' : ''}${compactTo === null ? '' : `c${compactTo - this.nextPosition}`}`;
    const inFlight = this.inFlight === null ? '' : describe(this.inFlight.firstId, this.inFlight.lastId, this.inFlight);
    return `${inFlight}<${this.waiting.map((each) => describe(each.id, each.id, each)).join()}`;
  }

  /**
   * Returns the number of queued persists that go into the next flush. A compaction goes alone. Other persists are
   * grouped up to the next compaction or the byte limit.
   */
  private groupSize(): number {
    if (this.waiting[0]!.compactTo !== null) return 1;

    let bytes = this.waiting[0]!.bytes;
    let count = 1;
    while (count < this.waiting.length) {
      const { compactTo, bytes: more, essential } = this.waiting[count]!;
      // Essential persists never share a flush with others, or a full disk would reject both.
      if (compactTo !== null || bytes + more > this.flushBytes || essential !== this.waiting[0]!.essential) break;
      bytes += more;
      count++;
    }

    return count;
  }

  /** The records of the first `count` persists. */
  private recordsOf(count: number): Uint8Array[] {
    const all: Uint8Array[] = [];
    for (let i = 0; i < count; i++) for (const record of this.waiting[i]!.records) all.push(record);
    return all;
  }

  private take(): Flush {
    const flush = this.inFlight;
    assert(flush !== null, 'a completed flush must have been in flight');
    this.inFlight = null;
    return flush;
  }
}
