import type { SegmentFile } from '../format/walk.ts';
import type { Position } from '../storage.ts';
import type { FileLogParts } from './log.ts';
import type { OpenSegment, SegmentPool } from './pool.ts';
import type { UsedSegment } from './scan.ts';
import type { Flush, LogTail } from './tail.ts';

/** The segments in use. The tail takes new segments from the pool, and compaction returns old ones. */
export class LogSegments {
  private readonly pool: SegmentPool;
  private readonly tail: LogTail;
  /** Oldest first. */
  used: readonly UsedSegment[];
  /** The first position that is still needed. */
  start: Position;
  /** Number of active `load` calls. No segment is freed while it is nonzero. */
  readers = 0;
  /** Segments that receive no more records, but whose files are still open. */
  private left: OpenSegment[] = [];
  private readonly orphans: SegmentFile[];

  constructor(parts: FileLogParts) {
    const { pool, tail, survey } = parts;
    this.pool = pool;
    this.tail = tail;
    this.used = survey === null ? [] : [...survey.segments];
    this.start = survey?.end.start ?? 1;
    this.orphans = [...(parts.strays ?? [])];
  }

  /**
   * Encodes records at the end of the log. Returns whether they started a new segment, which must be ready in the pool.
   */
  place(records: readonly Uint8Array[]): boolean {
    const { tail, pool } = this;
    const before = tail.end.segment;
    const entered = tail.place(records, () => pool.take()!);
    if (entered !== null) this.enter(entered, before);
    this.used.at(-1)!.end = tail.end.offset;
    return entered !== null;
  }

  private enter({ name, number }: OpenSegment, before: OpenSegment | null): void {
    const { images } = this.tail;
    const first = images.at(-1)!.position;
    const leaving = images.at(-2);
    if (leaving !== undefined) this.used.at(-1)!.end = leaving.base + leaving.at;
    this.used = [...this.used, { name, number, first, end: 0 }];
    if (before !== null) this.left.push(before);
  }

  /**
   * Rolls back a flush that ran out of space (see `LogTail.retreat`). Segments started since then return to the pool.
   */
  async rollBack(flush: Flush, wasOnDisk: boolean): Promise<void> {
    const { tail, pool } = this;
    const { segment } = flush.images[0]!;
    const entered = [...this.left, tail.end.segment!].filter(({ number }) => number > segment.number);
    tail.retreat(flush, wasOnDisk);
    this.left = this.left.filter(({ number }) => number < segment.number);
    this.used = this.used.filter(({ number }) => number <= segment.number);
    this.used.at(-1)!.end = tail.end.offset;
    await pool.takeBack(entered);
  }

  /** Returns the segments that this durable flush has completed. The caller closes their files. */
  completedBy({ images }: Flush): readonly OpenSegment[] {
    if (this.left.length === 0) return this.left;
    const behind = this.left.filter(({ number }) => number < images.at(-1)!.segment.number);
    this.left = this.left.filter((segment) => !behind.includes(segment));
    return behind;
  }

  /** Frees the segments that lie before `start`, oldest first, so that the rest has no gap. */
  async free(): Promise<void> {
    const { pool } = this;
    let freed = this.orphans.length;
    for (const orphan of this.orphans.splice(0)) await pool.free(orphan);
    while (this.readers === 0 && this.used.length > 1 && this.used[1]!.first <= this.start) {
      const oldest = this.used[0]!;
      this.used = this.used.slice(1); // Unlist the segment first, so that a concurrent `load` does not open it.
      await pool.free(oldest);
      freed++;
    }
    if (freed > 0) await pool.settleFreed();
  }

  /** Closes all files, including the spare segments. */
  async close(): Promise<void> {
    await this.pool.close();
    for (const { file } of this.left) await file.close();
    this.left = [];
    await this.tail.end.segment?.file.close();
  }
}
