/**
 * Delivers the store's history to watchers. One dispatcher follows the history and serves all synced watchers. A watcher
 * that starts in the past, fills its queue or outlives a snapshot install reads the history on its own until it has
 * caught up. Both use the same history, so there are no gaps or duplicates, and a slow consumer never delays a write.
 */
import type { Clock } from '@dsys/core/driver';
import { xxh32 } from '@dsys/hash';
import { Compacted } from '../../errors.js';
import { isSingleKey, NO_BYTES } from '../../keys.js';
import type { Change, WatchRequest } from '../../model.js';
import { SLICE_BYTES, type Sliced } from '../../store/slices.js';
import type { Pin, Store } from '../../store/store.js';
import { NO_SLOT } from '../../store/versions.js';
import type { Scheduler } from '../scheduler.js';
import { IntervalTree } from './interval-tree.js';
import { sizeOf, Watcher, type WatcherOwner } from './watcher.js';

/** The queues of all watchers together may hold this many times the limit of one. */
const MAX_FULL_QUEUES = 64;
/** The cost of testing a change against a watcher, in the unit of `SLICE_BYTES`. */
const MATCH_COST = 16;

export interface WatchLimits {
  readonly maxQueueBytes: number;
  readonly stallTimeoutMs: number;
}

export class WatchHub implements WatcherOwner {
  readonly clock: Clock;
  readonly stallTimeoutMs: number;
  queuedBytes = 0;
  readonly watchers: Set<Watcher> = new Set();
  private readonly scheduler: Scheduler;
  private readonly maxQueueBytes: number;
  /** The synced watchers of single keys, by the key's hash. */
  private readonly byKey = new Map<number, Set<Watcher>>();
  /** The other synced watchers. */
  private readonly byRange = new IntervalTree<Watcher>();
  /** Only the first of these watchers is reading the history. */
  private readonly catchingUp = new Set<Watcher>();
  private store: Store;
  /** Its revision is the last one that the dispatcher has completed. */
  private dispatched: Pin;
  private isDispatching = false;

  constructor(store: Store, clock: Clock, scheduler: Scheduler, limits: WatchLimits) {
    this.store = store;
    this.clock = clock;
    this.scheduler = scheduler;
    this.maxQueueBytes = limits.maxQueueBytes;
    this.stallTimeoutMs = limits.stallTimeoutMs;
    this.dispatched = store.pin(store.revision);
  }

  open(request: WatchRequest, isSharing = false): Watcher {
    const watcher = new Watcher(this, request, this.store.revision, isSharing);
    // The waiters for a lock start slightly in the past, and each would otherwise read the changes of all the others.
    if (this.hasMissedNothing(watcher)) watcher.from = Math.max(watcher.from, this.store.revision + 1);
    this.watchers.add(watcher);
    this.resume(watcher);
    return watcher;
  }

  /** Call it after the store has changed, or was replaced. */
  update(store: Store): void {
    if (store !== this.store) return this.replaceStore(store);
    if (this.isDispatching) return;
    if (this.byKey.size === 0 && this.byRange.isEmpty) {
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
    this.watchers.delete(watcher);
  }

  /** Whether a new watcher has a single key, which exists and is older than its first revision. */
  private hasMissedNothing({ request, from }: Watcher): boolean {
    const { store } = this;
    if (!isSingleKey(request) || from < store.compactRevision) return false;
    const slot = store.get(request.key);
    return slot !== NO_SLOT && store.versions.modRevision(slot) < from;
  }

  private isFull({ bytes, isAwaited }: Watcher): boolean {
    const isShortOfSpace = this.queuedBytes >= MAX_FULL_QUEUES * this.maxQueueBytes;
    return bytes >= this.maxQueueBytes || (isShortOfSpace && (bytes > 0 || !isAwaited));
  }

  /** Takes the next step for a watcher that is behind. */
  private resume(watcher: Watcher): void {
    if (watcher.from > this.store.revision && watcher.bytes < this.maxQueueBytes) {
      this.sync(watcher);
    } else if (this.isFull(watcher)) {
      watcher.expectRead();
    } else {
      watcher.state = 'catching-up';
      if (this.catchingUp.add(watcher).size === 1) void this.scheduler.enqueue(this.catchUpInTurn());
    }
  }

  private sync(watcher: Watcher): void {
    watcher.state = 'synced';
    if (!isSingleKey(watcher.request)) return this.byRange.add(watcher.request, watcher);
    const hash = xxh32(watcher.request.key);
    this.byKey.set(hash, (this.byKey.get(hash) ?? new Set<Watcher>()).add(watcher));
  }

  private unsync(watcher: Watcher): void {
    if (watcher.state !== 'synced') return;
    watcher.from = Math.max(watcher.from, this.dispatched.revision + 1);
    watcher.state = 'behind';
    if (!isSingleKey(watcher.request)) return this.byRange.delete(watcher.request, watcher);
    const hash = xxh32(watcher.request.key);
    const others = this.byKey.get(hash)!;
    others.delete(watcher);
    if (others.size === 0) this.byKey.delete(hash);
  }

  /** Returns the synced watchers of a key, and those of other keys with the same hash. */
  private candidatesFor(key: Uint8Array): Watcher[] {
    const ofRanges = this.byRange.containing(key);
    const ofKey = this.byKey.size === 0 ? undefined : this.byKey.get(xxh32(key));
    return ofKey === undefined ? ofRanges : [...ofKey, ...ofRanges];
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

    for (let position = history.positionOf(this.dispatched.revision + 1); position < history.end; ) {
      const [revision, slot, isDelete] = [
        history.revision(position),
        history.slot(position),
        history.isDelete(position),
      ];
      const sharedChanges: (Change | undefined)[] = [];

      for (const watcher of this.candidatesFor(versions.keyView(slot))) {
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

  /** Serves one watcher at a time. Each would otherwise hold its own copy of a large revision that is not complete yet. */
  private *catchUpInTurn(): Sliced<void> {
    for (const watcher of this.catchingUp) {
      yield* this.catchUp(watcher);
      this.catchingUp.delete(watcher);
      const isLast = this.catchingUp.size === 0;
      if (watcher.state === 'catching-up') {
        watcher.state = 'behind';
        watcher.deliver();
        this.resume(watcher);
      }
      if (isLast) return;
      yield;
    }
  }

  /** Reads the history for one watcher, until its queue is full or it has caught up. */
  private *catchUp(watcher: Watcher): Sliced<void> {
    const { store } = this;
    const { history, versions, compactRevision } = store;
    const isActive = (): boolean => watcher.state === 'catching-up';
    if (!isActive()) return;
    if (watcher.from < compactRevision) return watcher.end(new Compacted(compactRevision), true);

    const pin = store.pin(Math.max(compactRevision, watcher.from - 1));
    let position = history.positionOf(watcher.from);
    let cost = 0;
    while (position < history.end && isActive()) {
      const revision = history.revision(position);
      if (!watcher.hasStaged && this.isFull(watcher)) break;

      if (watcher.matches(versions, history.slot(position), history.isDelete(position))) {
        const change = changeAt(store, position, !!watcher.request.previous && revision > compactRevision);
        watcher.stage(change);
        cost += sizeOf(change);
      }

      if (++position === history.end || history.revision(position) > revision) {
        watcher.commit();
        watcher.from = revision + 1;
      }

      cost += 4 * MATCH_COST;
      if (cost < SLICE_BYTES) continue;

      cost = 0;
      yield;
    }

    store.pins.delete(pin);

    // The first revision and a bumped one have no changes.
    if (isActive() && position === history.end) watcher.from = Math.max(watcher.from, store.revision + 1);
  }
}

function changeAt({ history, versions }: Store, position: number, withPrevious: boolean): Change {
  const [slot, modRevision] = [history.slot(position), history.revision(position)];
  const isDelete = history.isDelete(position);
  const replaces = withPrevious && (isDelete || versions.version(slot) > 1);
  const older = replaces ? versions.visibleAt(slot, modRevision - 1) : NO_SLOT;
  const previous = older === NO_SLOT ? null : versions.read(older);
  if (!isDelete) return { type: 'put', entry: versions.read(slot), previous };

  const key = versions.keyView(slot).slice();
  return {
    type: 'delete',
    entry: { key, value: NO_BYTES, createRevision: 0, modRevision, version: 0, lease: 0n },
    previous,
  };
}
