/** Decides when the leader compacts the history, and up to which revision. */
import type { Store } from '../../store/store.ts';

export interface HistoryLimits {
  readonly maxAgeMs: number;
  readonly maxBytes: number;
}

/** Number of revisions that are sampled per `maxAgeMs`. History is kept up to one interval longer than required. */
const SAMPLES = 10;
/** A compaction leaves this share of the size limit, so that the next write does not need another. */
const KEPT_SHARE = 0.75;

export class AutoCompaction {
  private readonly limits: HistoryLimits;
  private readonly quotaBytes: number;
  private readonly samples: { readonly atMs: number; readonly revision: number }[] = [];
  /** The latest revision that was already current `maxAgeMs` ago. */
  private agedRevision = 0;

  constructor(limits: HistoryLimits, quotaBytes: number) {
    this.limits = limits;
    this.quotaBytes = quotaBytes;
  }

  /** Returns the revision to compact now, or null. Every member calls it, so that a new leader knows the history's age. */
  target(store: Store, nowMs: number): number | null {
    const { samples, limits } = this;
    if (samples.length === 0 || nowMs - samples.at(-1)!.atMs >= limits.maxAgeMs / SAMPLES) {
      samples.push({ atMs: nowMs, revision: store.revision });
    }

    while (samples.length > 0 && nowMs - samples[0]!.atMs >= limits.maxAgeMs) {
      this.agedRevision = samples.shift()!.revision;
    }

    // History never takes more than half of the space that the current keys leave.
    const freeBytes = Math.max(0, this.quotaBytes - (store.usedBytes - store.historyBytes));
    const maxBytes = Math.min(limits.maxBytes, freeBytes / 2);
    const bySize = store.historyBytes > maxBytes ? store.revisionKeeping(KEPT_SHARE * maxBytes) : 0;
    const revision = Math.max(bySize, this.agedRevision);
    return revision > store.compactRevision && store.historyBytes > 0 ? revision : null;
  }

  /** Returns the time at which `target` must be called again, to take a sample or because one has aged. */
  dueAtMs(): number {
    const { samples, limits } = this;
    if (samples.length === 0) return Number.POSITIVE_INFINITY; // With a `maxAgeMs` of 0, only a write changes the target.
    return Math.min(samples.at(-1)!.atMs + limits.maxAgeMs / SAMPLES, samples[0]!.atMs + limits.maxAgeMs);
  }
}
