/**
 * One pass over the history, for a group of watchers that are behind. It reads only the revisions that changed their
 * ranges, and reads each of them once. After a failover, thousands of watchers therefore cost what they have missed,
 * and not their number times the changes of all keys.
 *
 * A watcher leaves the pass when it has caught up, or has no room for more changes. It leaves with whole revisions in
 * its queue, and with `from` at a revision before which it has missed nothing.
 */
import { SLICE_BYTES, type Sliced } from '../../store/slices.ts';
import type { Store } from '../../store/store.ts';
import { missedRevisions } from './missed-revisions.ts';
import { changeAt, MATCH_COST, sizeOf, type Watcher } from './watcher.ts';
import { WatcherIndex } from './watcher-index.ts';

/** The part of the hub that a pass uses. */
export interface PassOwner {
  /** Limit on the total size of all queues. */
  readonly maxTotalBytes: number;
  isFull(watcher: Watcher): boolean;
  onLeftPass(watcher: Watcher): void;
}

export class CatchUpPass {
  private readonly owner: PassOwner;
  private readonly store: Store;
  private readonly compactRevision: number;
  private readonly watchers: Set<Watcher>;
  private readonly index = new WatcherIndex();
  /** The watchers that have staged changes of the current revision, and the size of those changes. */
  private readonly staging = new Set<Watcher>();
  private stagedBytes = 0;

  /** No watcher may start before the store's compaction revision. Call `run` in the same turn. */
  constructor(owner: PassOwner, store: Store, watchers: readonly Watcher[]) {
    this.owner = owner;
    this.store = store;
    this.compactRevision = store.compactRevision;
    this.watchers = new Set(watchers);
    for (const watcher of watchers) this.index.add(watcher);
  }

  *run(): Sliced<void> {
    const { store, watchers } = this;
    // The earliest watcher comes first, because reading all revisions for it would also serve the others.
    const earliestFirst = [...watchers].sort((a, b) => a.from - b.from);
    const { from } = earliestFirst[0]!;
    const pin = store.pin(Math.max(this.compactRevision, from - 1));
    const nextMissed = yield* missedRevisions(store, earliestFirst);
    yield* this.read(from, nextMissed);
    store.pins.delete(pin);

    // The first revision and a bumped one have no changes.
    for (const watcher of watchers) this.leave(watcher, store.revision + 1);
  }

  /** Drops a watcher, if it is in this pass. */
  remove(watcher: Watcher): void {
    if (!this.watchers.delete(watcher)) return;
    this.index.delete(watcher);
    this.staging.delete(watcher);
  }

  private *read(from: number, nextMissed: (from: number) => number): Sliced<void> {
    const { history } = this.store;
    let position = history.positionOf(nextMissed(from));
    let cost = 0;
    while (position < history.end && this.watchers.size > 0) {
      const revision = history.revision(position);
      cost += 4 * MATCH_COST + this.stage(position, revision);

      if (++position === history.end || history.revision(position) > revision) {
        this.commit(revision);
        const next = nextMissed(revision + 1);
        if (next > revision + 1) position = history.positionOf(next);
      }

      if (cost < SLICE_BYTES) continue;
      cost = 0;
      yield;
    }
  }

  /** Gives one change to its watchers, and returns the cost. */
  private stage(position: number, revision: number): number {
    const { store } = this;
    const { history, versions } = store;
    const slot = history.slot(position);
    let cost = 0;
    for (const watcher of this.index.candidatesFor(versions.keyView(slot))) {
      cost += MATCH_COST;
      if (revision < watcher.from || !watcher.matches(versions, slot, history.isDelete(position))) continue;

      if (this.hasRoom(watcher)) {
        const change = changeAt(store, position, !!watcher.request.previous && revision > this.compactRevision);
        watcher.stage(change);
        this.staging.add(watcher);
        this.stagedBytes += sizeOf(change);
        cost += sizeOf(change);
      } else {
        this.stagedBytes -= watcher.discardStaged();
        this.leave(watcher, revision);
      }
    }
    return cost;
  }

  /**
   * Each watcher holds its own copy of a revision that is not complete yet. If those copies get too large, only the
   * first watcher is sure to continue, and others wait for the next pass.
   */
  private hasRoom(watcher: Watcher): boolean {
    if (!watcher.hasStaged && this.owner.isFull(watcher)) return false;
    if (this.stagedBytes < this.owner.maxTotalBytes) return true;
    const [first = watcher] = this.staging;
    return watcher === first;
  }

  private commit(revision: number): void {
    this.stagedBytes = 0;
    for (const watcher of this.staging) {
      this.staging.delete(watcher);
      watcher.commit();
      watcher.from = revision + 1;
      if (this.owner.isFull(watcher)) this.leave(watcher, revision + 1);
    }
  }

  private leave(watcher: Watcher, from: number): void {
    this.remove(watcher);
    watcher.from = Math.max(watcher.from, from);
    this.owner.onLeftPass(watcher);
  }
}
