/**
 * Sizes the state machine's batches so that each blocks the event loop for about one time slice. Only the synchronous part
 * of `apply` counts. If entries suddenly become slower, one batch overruns.
 *
 * A batch may also have a fixed cost, such as a database commit, which smaller batches would only multiply. So the slice
 * comes on top of the time of a batch with one entry. While batches are slow, one is occasionally cut to measure that time.
 *
 * The size stays between `MIN_ENTRIES` and `GROWTH` times the largest batch. Each fast batch multiplies it by `GROWTH`, so
 * five of them undo any reduction below the default `applyEntries`. Two batches of one entry replace the fixed cost.
 */
import { SLICE_MS } from '../time/yield.ts';

const FIRST_ENTRIES = 8;
/** A batch of one entry would not show what a further entry costs. */
const MIN_ENTRIES = 2;
const GROWTH = 4;
const SLOW_BATCHES_PER_PROBE = 8;

export class BatchSizer {
  private size = FIRST_ENTRIES;
  /** The shorter time of the last two batches of one entry, so that a pause of the process does not count. */
  private fixedMs = 0;
  private lastSingleMs = 0;
  /** Number of batches that took at least half a slice, since the last batch of one entry. */
  private slowBatches = 0;
  private turnMs = 0;

  /** Maximum number of entries in the next batch. It is 0 once this turn has used up its slice. */
  get maxEntries(): number {
    if (this.turnMs >= SLICE_MS) return 0;
    return this.slowBatches >= SLOW_BATCHES_PER_PROBE ? 1 : this.size;
  }

  startTurn(): void {
    this.turnMs = 0;
  }

  /** Records the time for which a batch blocked the event loop. */
  record(entries: number, blockedMs: number): void {
    this.turnMs += blockedMs;
    if (entries === 0) return;

    if (entries === 1) {
      this.fixedMs = Math.min(blockedMs, this.lastSingleMs);
      this.lastSingleMs = blockedMs;
      this.slowBatches = 0;
      return;
    }

    if (blockedMs >= SLICE_MS / 2) this.slowBatches++;
    const fitting = Math.ceil((entries * SLICE_MS) / Math.max(blockedMs - this.fixedMs, 0));
    const grown = Math.max(this.size, GROWTH * entries);
    this.size = Math.max(MIN_ENTRIES, Math.min(fitting, grown));
  }
}
