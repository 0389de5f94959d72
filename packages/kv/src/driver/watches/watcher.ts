/** One watch: its filter, its position and its bounded queue. The hub fills the queue. */
import { assert } from '@dsys/codec';
import type { Clock } from '@dsys/core/driver';
import type { ChangeStream } from '../../backend.ts';
import { WatchStalled } from '../../errors.ts';
import { isOpenEnded, isSingleKey, NO_BYTES } from '../../keys.ts';
import type { Change, ChangeBatch, WatchRequest } from '../../model.ts';
import type { Store } from '../../store/store.ts';
import { NO_SLOT, VERSION_OVERHEAD_BYTES, type Versions } from '../../store/versions.ts';

/** The part of the hub that a watcher uses. */
export interface WatcherOwner {
  readonly clock: Clock;
  readonly stallTimeoutMs: number;
  /** Total size of all queues. */
  queuedBytes: number;
  /** Returns the revision up to which the watcher's changes have been queued. */
  queuedThrough(watcher: Watcher): number;
  /** Called when the consumer wants more. */
  onDemand(watcher: Watcher): void;
  onEnded(watcher: Watcher): void;
}

/** The cost of testing a change against a watcher, in the unit of `SLICE_BYTES`. */
export const MATCH_COST = 16;

/** Returns a copy of the change at a position of the history. */
export function changeAt({ history, versions }: Store, position: number, withPrevious: boolean): Change {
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

export const sizeOf = ({ entry, previous }: Change): number =>
  (previous === null ? 1 : 2) * (VERSION_OVERHEAD_BYTES + entry.key.length) +
  entry.value.length +
  (previous?.value.length ?? 0);

export class Watcher implements ChangeStream {
  readonly request: WatchRequest;
  readonly createdAt: number;
  /** Whether it may receive the same `Change` objects as other watchers, because its consumer never modifies them. */
  readonly isSharing: boolean;
  /** No change before this revision is wanted, or all such changes have been queued. */
  from: number;
  /** A `synced` watcher receives new changes. One that is `behind` has to read the history first. */
  state: 'synced' | 'behind' | 'catching-up' | 'ended' = 'behind';
  /** Size of the queue and of the staged changes. */
  bytes = 0;
  private readonly owner: WatcherOwner;
  private queue: Change[] = [];
  private queueBytes = 0;
  /** Changes of a revision that is not complete yet. */
  private staged: Change[] = [];
  /** The revision of the last change that the consumer has received. */
  private deliveredRevision = 0;
  private waiting: { resolve(batch: ChangeBatch | null): void; reject(error: Error): void } | null = null;
  private error: Error | null = null;
  private cancelStallTimer: (() => void) | null = null;

  constructor(owner: WatcherOwner, request: WatchRequest, revision: number, isSharing: boolean) {
    this.owner = owner;
    this.isSharing = isSharing;
    this.request = request;
    this.createdAt = revision;
    this.from = request.fromRevision || revision + 1;
  }

  get progress(): number {
    return this.queue.length > 0 ? this.queue[0]!.entry.modRevision - 1 : this.owner.queuedThrough(this);
  }

  get hasStaged(): boolean {
    return this.staged.length > 0;
  }

  get isAwaited(): boolean {
    return this.waiting !== null;
  }

  next(): Promise<ChangeBatch | null> {
    if (this.waiting !== null) {
      return Promise.reject(new TypeError('Wait for the previous next() of this watch first.'));
    }
    return new Promise((resolve, reject) => {
      this.waiting = { resolve, reject };
      this.deliver();
      this.owner.onDemand(this);
    });
  }

  close(): void {
    this.end(null, false);
  }

  matches(versions: Versions, slot: number, isDelete: boolean): boolean {
    const { request } = this;
    if (isDelete ? request.noDeletes : request.noPuts) return false;
    const order = versions.compareKey(slot, request.key);
    if (isSingleKey(request)) return order === 0;
    return order >= 0 && (isOpenEnded(request) || versions.compareKey(slot, request.end!) < 0);
  }

  stage(change: Change): void {
    if (this.state === 'ended') return;
    this.staged.push(change);
    this.grow(sizeOf(change));
  }

  /** Moves the staged changes to the queue, once their revision is complete. */
  commit(): void {
    if (this.queue.length === 0) {
      this.queue = this.staged;
    } else {
      for (const change of this.staged) this.queue.push(change);
    }
    this.staged = [];
    this.queueBytes = this.bytes;
  }

  /** Returns the size of the discarded changes. */
  discardStaged(): number {
    const stagedBytes = this.bytes - this.queueBytes;
    this.staged = [];
    this.grow(-stagedBytes);
    return stagedBytes;
  }

  /** Completes a waiting `next()`, if there is anything to report. */
  deliver(): void {
    const { waiting, queue } = this;
    if (waiting === null || (queue.length === 0 && this.state !== 'ended')) return;
    this.waiting = null;
    if (queue.length === 0) return this.error === null ? waiting.resolve(null) : waiting.reject(this.error);
    assert(queue[0]!.entry.modRevision > this.deliveredRevision, 'a watch delivers whole revisions, in order and once');
    this.deliveredRevision = queue.at(-1)!.entry.modRevision;
    this.dropQueue();
    waiting.resolve({ revision: this.owner.queuedThrough(this), changes: queue });
  }

  /** Cancels the watch unless its consumer reads the queue in time. */
  expectRead(): void {
    if (this.queue.length === 0) return;
    this.cancelStallTimer ??= this.owner.clock.wakeAfter(this.owner.stallTimeoutMs, () =>
      this.end(new WatchStalled(this.progress + 1), false),
    );
  }

  /** @param keepsQueue - Whether the consumer receives the queued changes before the error. */
  end(error: Error | null, keepsQueue: boolean): void {
    this.from = (keepsQueue ? this.owner.queuedThrough(this) : this.progress) + 1;
    this.owner.onEnded(this);
    this.state = 'ended';
    this.error = error;
    this.discardStaged();

    if (keepsQueue) {
      this.stopStallTimer();
    } else {
      this.dropQueue();
    }
    this.deliver();
  }

  private dropQueue(): void {
    this.grow(-this.queueBytes);
    this.queue = [];
    this.queueBytes = 0;
    this.stopStallTimer();
  }

  private stopStallTimer(): void {
    this.cancelStallTimer?.();
    this.cancelStallTimer = null;
  }

  private grow(bytes: number): void {
    this.bytes += bytes;
    this.owner.queuedBytes += bytes;
  }
}
