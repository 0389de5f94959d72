/**
 * Delivers the store's history to watchers. One dispatcher follows the history and serves all synced watchers. A watcher
 * that starts in the past, fills its queue or outlives a snapshot install is served by `catch-up-pass.ts` until it has
 * caught up. Both use the same history, so there are no gaps or duplicates, and a slow consumer never delays a write.
 */
import type { Clock } from '@dsys/core/driver';
import { Compacted } from '../../errors.ts';
import { isSingleKey } from '../../keys.ts';
import type { Change, WatchRequest } from '../../model.ts';
import { SLICE_BYTES, SLICE_ITEMS, type Sliced } from '../../store/slices.ts';
import type { Pin, Store } from '../../store/store.ts';
import { NO_SLOT } from '../../store/versions.ts';
import type { Scheduler } from '../scheduler.ts';
import { CatchUpPass, type PassOwner } from './catch-up-pass.ts';
import { changeAt, MATCH_COST, sizeOf, Watcher, type WatcherOwner } from './watcher.ts';
import { WatcherIndex } from './watcher-index.ts';

/** The queues of all watchers together may hold this many times the limit of one. */
const MAX_FULL_QUEUES = 64;

export interface WatchLimits {
  readonly maxQueueBytes: number;
  readonly stallTimeoutMs: number;
}

export class WatchHub implements WatcherOwner, PassOwner {
  readonly clock: Clock;
  readonly stallTimeoutMs: number;
  readonly maxTotalBytes: number;
  queuedBytes = 0;
  readonly watchers: Set<Watcher> = new Set();
  private readonly scheduler: Scheduler;
  private readonly maxQueueBytes: number;
  private readonly synced = new WatcherIndex();
  /** The watchers that wait for a pass over the history. One pass runs at a time. */
  private readonly waiting = new Set<Watcher>();
  private pass: CatchUpPass | null = null;
  private isCatchingUp = false;
  private store: Store;
  /** Its revision is the last one that the dispatcher has completed. */
  private dispatched: Pin;
  private isDispatching = false;

  constructor(store: Store, clock: Clock, scheduler: Scheduler, limits: WatchLimits) {
    this.store = store;
    this.clock = clock;
    this.scheduler = scheduler;
    this.maxQueueBytes = limits.maxQueueBytes;
    this.maxTotalBytes = MAX_FULL_QUEUES * limits.maxQueueBytes;
    this.stallTimeoutMs = limits.stallTimeoutMs;
    this.dispatched = store.pin(store.revision);
  }

  open(request: WatchRequest, isSharing = false): Watcher {
    const watcher = new Watcher(this, request, this.store.revision, isSharing);
    // The waiters for a lock start slightly in the past, and a handover should not wait for a pass.
    if (this.hasMissedNothing(watcher)) watcher.from = Math.max(watcher.from, this.store.revision + 1);
    this.watchers.add(watcher);
    this.resume(watcher);
    return watcher;
  }

  /** Call it after the store has changed, or was replaced. */
  update(store: Store): void {
    if (store !== this.store) return this.replaceStore(store);
    if (this.isDispatching) return;
    if (this.synced.isEmpty) {
      this.dispatched.revision = store.revision;
    } else {
      void this.scheduler.start(this.dispatch(store));
    }
  }

  close(error: Error): void {
    for (const watcher of this.watchers) watcher.end(error, true);
  }

  queuedThrough({ state, from }: Watcher): number {
    return Math.min(this.store.revision, state === 'synced' ? Math.max(from - 1, this.dispatched.revision) : from - 1);
  }

  onDemand(watcher: Watcher): void {
    if (watcher.state === 'behind') this.resume(watcher);
  }

  onEnded(watcher: Watcher): void {
    this.unsync(watcher);
    this.waiting.delete(watcher);
    this.pass?.remove(watcher);
    this.watchers.delete(watcher);
  }

  onLeftPass(watcher: Watcher): void {
    watcher.state = 'behind';
    watcher.deliver();
    this.resume(watcher);
  }

  isFull({ bytes, isAwaited }: Watcher): boolean {
    const isShortOfSpace = this.queuedBytes >= this.maxTotalBytes;
    return bytes >= this.maxQueueBytes || (isShortOfSpace && (bytes > 0 || !isAwaited));
  }

  /** Whether a new watcher has a single key, which exists and is older than its first revision. */
  private hasMissedNothing({ request, from }: Watcher): boolean {
    const { store } = this;
    if (!isSingleKey(request) || from < store.compactRevision) return false;
    const slot = store.get(request.key);
    return slot !== NO_SLOT && store.versions.modRevision(slot) < from;
  }

  /** Takes the next step for a watcher that is behind. */
  private resume(watcher: Watcher): void {
    if (watcher.from > this.store.revision && watcher.bytes < this.maxQueueBytes) {
      this.sync(watcher);
    } else if (this.isFull(watcher)) {
      watcher.expectRead();
    } else {
      watcher.state = 'catching-up';
      this.waiting.add(watcher);
      if (!this.isCatchingUp) void this.scheduler.enqueue(this.catchUp());
      this.isCatchingUp = true;
    }
  }

  private sync(watcher: Watcher): void {
    watcher.state = 'synced';
    this.synced.add(watcher);
  }

  private unsync(watcher: Watcher): void {
    if (watcher.state !== 'synced') return;
    watcher.from = Math.max(watcher.from, this.dispatched.revision + 1);
    watcher.state = 'behind';
    this.synced.delete(watcher);
  }

  private replaceStore(store: Store): void {
    const synced = [...this.watchers].filter(({ state }) => state === 'synced');
    for (const watcher of synced) {
      watcher.discardStaged();
      this.unsync(watcher);
    }
    this.store = store;
    this.dispatched = store.pin(store.revision);
    this.isDispatching = false;
    for (const watcher of synced) this.resume(watcher);
  }

  private *dispatch(store: Store): Sliced<void> {
    const { history, versions } = store;
    const inRevision = new Set<Watcher>();
    const notified = new Set<Watcher>();
    let cost = 0;
    this.isDispatching = true;

    for (let position = history.positionOf(this.dispatched.revision + 1); position < history.end;) {
      const [revision, slot, isDelete] = [
        history.revision(position),
        history.slot(position),
        history.isDelete(position),
      ];
      const sharedChanges: (Change | undefined)[] = [];

      for (const watcher of this.synced.candidatesFor(versions.keyView(slot))) {
        cost += MATCH_COST;
        if (revision < watcher.from || !watcher.matches(versions, slot, isDelete)) continue;

        const variant = watcher.request.previous ? 1 : 0;
        let change = watcher.isSharing ? sharedChanges[variant] : undefined;
        if (change === undefined) {
          change = changeAt(store, position, variant === 1);
          cost += sizeOf(change);
        }

        if (watcher.isSharing) sharedChanges[variant] = change;
        watcher.stage(change);
        inRevision.add(watcher);
      }

      if (++position === history.end || history.revision(position) > revision) {
        this.dispatched.revision = revision;
        for (const watcher of inRevision) {
          this.commit(watcher);
          notified.add(watcher);
        }
        inRevision.clear();
      }

      cost += 4 * MATCH_COST;
      if (cost < SLICE_BYTES) continue;

      for (const watcher of notified) watcher.deliver();
      notified.clear();
      cost = 0;
      yield;
      if (store !== this.store) return;
    }

    this.dispatched.revision = store.revision;
    this.isDispatching = false;
    for (const watcher of notified) watcher.deliver();
  }

  private commit(watcher: Watcher): void {
    watcher.commit();
    if (watcher.state !== 'synced' || !this.isFull(watcher)) return;
    watcher.deliver();
    if (!this.isFull(watcher)) return;
    this.unsync(watcher);
    watcher.expectRead();
  }

  private *catchUp(): Sliced<void> {
    while (this.waiting.size > 0) {
      const watchers = this.takeWaiting();
      if (watchers.length > 0) {
        this.pass = new CatchUpPass(this, this.store, watchers);
        yield* this.pass.run();
        this.pass = null;
      }
      if (this.waiting.size > 0) yield;
    }
    this.isCatchingUp = false;
  }

  /** Returns the watchers of the next pass. Their number is bounded, because they all start and end in one slice. */
  private takeWaiting(): Watcher[] {
    const { compactRevision } = this.store;
    const watchers: Watcher[] = [];
    for (const watcher of this.waiting) {
      this.waiting.delete(watcher);
      if (watcher.from < compactRevision) {
        watcher.end(new Compacted(compactRevision), true);
      } else if (watchers.push(watcher) === SLICE_ITEMS) {
        break;
      }
    }
    return watchers;
  }
}
