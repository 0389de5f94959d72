/**
 * The multi-version (MVCC) store: versions, their index, their history, and leases.
 *
 * Compaction has two steps. `compact` moves `compactRevision`, and is part of the replicated state. `reclaim` then frees
 * the memory a little at a time, and waits for readers that have pinned an older revision. Nothing that a request can
 * observe depends on how far `reclaim` has got, so members stay identical.
 *
 * `docs/decisions/0082-key-value-store.md` has the reasons for the store's design.
 */
import { assert } from '@dsys/codec';
import { compareBytes } from '../keys.ts';
import type { KeyRange } from '../model.ts';
import { History } from './history.ts';
import { KeyIndex, type Leaf } from './key-index.ts';
import { LEASE_BYTES, type Lease, LeaseTable } from './leases.ts';
import { NEVER, NO_SLOT, Versions } from './versions.ts';

/** A delete of more than one in this many slots scans all of them. */
const DENSE_DELETE_RATIO = 32;

/** While it is in `Store.pins`, the state at its revision and all later changes stay in memory. */
export interface Pin {
  revision: number;
}

export class Store {
  revision = 1;
  compactRevision = 0;
  keyCount = 0;
  /** Number of checkpoint commands that have taken effect. */
  checkpointSequence = 0;
  /** Whether it has applied a command of version 3, after which its snapshots need that version too. */
  needsVersion3 = false;
  readonly versions: Versions = new Versions();
  readonly history: History = new History(this.versions);
  readonly index: KeyIndex;
  readonly leases: LeaseTable = new LeaseTable();
  readonly metadata: Map<string, string> = new Map();
  readonly pins: Set<Pin> = new Set();
  private liveBytes = 0;
  /** The part of the history's obsolete bytes that is at or before `compactRevision`. */
  private compactedBytes = 0;
  /** The position up to which `reclaim` has freed the values that the changes made obsolete. */
  private reclaimedTo = 0;
  /** Whether the current request has already increased the revision. */
  private hasChanged = false;
  /** Whether the current request has detached a key from an implicit lease. */
  private hasDetached = false;

  /** @param leafSize - Maximum number of keys in a leaf of the index. */
  constructor(leafSize = 256) {
    this.index = new KeyIndex(this.versions, leafSize);
  }

  /** Size of the versions that a compaction of the latest revision would remove. */
  get historyBytes(): number {
    return this.history.obsoleteBytes - this.compactedBytes;
  }

  /** The size that the quota limits. It is the same on all members. */
  get usedBytes(): number {
    return this.liveBytes + this.historyBytes + this.leases.size * LEASE_BYTES;
  }

  /** Starts a request. All its changes share one new revision. */
  begin(): void {
    this.hasChanged = false;
    this.hasDetached = false;
  }

  /** Ends a request. Only now does a lease count as emptied, because a transaction may move it to another key. */
  end(quotaBytes: number): void {
    if (!this.hasDetached) return;

    const { history, versions, leases } = this;
    // The order of the history is the same on all members, unlike the order in which `retireSince` visits slots.
    for (let position = history.positionOf(this.revision); position < history.end; position++) {
      const slot = history.slot(position);
      if (history.isDelete(position)) {
        leases.noteDetached(versions.lease(slot), quotaBytes);
      } else if (versions.version(slot) > 1) {
        leases.noteDetached(versions.lease(versions.older(slot)), quotaBytes);
      }
    }
  }

  /** Returns the version of a key at a revision, or `NO_SLOT`. */
  get(key: Uint8Array, revision: number = this.revision): number {
    return this.versions.visibleAt(this.index.seek(key).slot, revision);
  }

  /** Writes a key, whose lease must exist. Returns the version that it overwrites, or `NO_SLOT`. */
  put(key: Uint8Array, value: Uint8Array, lease: bigint): number {
    const { versions } = this;
    const modRevision = this.nextRevision();
    const cursor = this.index.seek(key);
    const exists = cursor.slot !== NO_SLOT && versions.endRevision(cursor.slot) === NEVER;
    const createRevision = exists ? versions.createRevision(cursor.slot) : modRevision;
    const version = exists ? versions.version(cursor.slot) + 1 : 1;
    const obsoleteBytes = exists ? this.retire(cursor.slot) : 0;
    const slot = versions.add({ key, value, createRevision, modRevision, version, lease }, cursor.slot);
    this.index.set(cursor, slot, exists ? 0 : 1, modRevision);
    this.history.push(slot, false, obsoleteBytes);
    this.addLive(slot, lease);
    return exists ? cursor.slot : NO_SLOT;
  }

  /** Deletes a range, and returns the number of deleted keys. They are the last changes in the history. */
  delete(range: KeyRange): number {
    const { history } = this;
    const start = history.end;
    this.index.visit(range, (leaf, from, to) => this.deleteFrom(leaf, from, to));
    if (history.end > start) history.addObsoleteBytes(this.retireSince(start));
    return history.end - start;
  }

  /** Removes a lease, and deletes its keys in ascending order. */
  revoke(lease: Lease): void {
    for (const key of this.keysOf(lease)) this.delete({ key });
    this.leases.remove(lease);
  }

  /** Returns copies of a lease's keys, in ascending order. */
  keysOf(lease: Lease): Uint8Array[] {
    return lease.slots.map((slot) => this.versions.keyView(slot).slice()).sort(compareBytes);
  }

  /** Counts a key's current version, and attaches it to its lease. */
  addLive(slot: number, lease: bigint): void {
    this.keyCount++;
    this.liveBytes += this.versions.size(slot);
    if (lease !== 0n) this.leases.attach(lease, slot);
  }

  /** Makes the revisions before this one unavailable. */
  compact(revision: number): void {
    assert(revision >= this.compactRevision, 'compacted revisions never return');
    this.compactRevision = revision;
    this.compactedBytes = this.history.obsoleteBytesBefore(this.history.positionOf(revision + 1));
  }

  /** Returns the oldest revision whose compaction leaves at most this many bytes of history. */
  revisionKeeping(historyBytes: number): number {
    const { history } = this;
    const position = history.search(
      (at) => history.obsoleteBytes - history.obsoleteBytesBefore(at + 1) <= historyBytes,
    );
    return position === history.end ? this.revision : history.revision(position);
  }

  pin(revision: number): Pin {
    const pin = { revision };
    this.pins.add(pin);
    return pin;
  }

  /**
   * Frees the memory of up to `maxChanges` compacted changes, and returns whether more can be freed now. A watch may
   * start at `compactRevision` itself, so the changes of that revision stay, without the values that they replaced.
   */
  reclaim(maxChanges: number): boolean {
    const { history, versions } = this;
    let horizon = this.compactRevision;
    for (const { revision } of this.pins) horizon = Math.min(horizon, revision);

    for (let i = 0; i < maxChanges; i++) {
      const isDropped = history.start < history.end && history.revision(history.start) < horizon;
      const position = isDropped ? history.start : Math.max(history.start, this.reclaimedTo);
      if (position === history.end || history.revision(position) > horizon) return false;

      const slot = history.slot(position);
      if (!history.isDelete(position)) {
        this.removeOverwritten(slot);
      } else if (isDropped) {
        this.removeDeleted(slot);
      } else if (versions.modRevision(slot) < horizon) {
        versions.dropValue(slot);
      }

      if (isDropped) {
        history.shift();
      } else {
        this.reclaimedTo = position + 1;
      }
    }

    return true;
  }

  private removeOverwritten(successor: number): void {
    const { versions } = this;
    const slot = versions.older(successor);
    if (slot !== NO_SLOT && versions.version(successor) > 1) versions.remove(slot);
  }

  private removeDeleted(slot: number): void {
    const { versions, index } = this;
    if (versions.newer(slot) === NO_SLOT) index.remove(index.seek(versions.keyView(slot)));
    versions.remove(slot);
  }

  /** Records the deletion of a leaf's keys in the index and the history. */
  private deleteFrom(leaf: Leaf, from: number, to: number): boolean {
    const { slots, live, length } = leaf;
    for (let at = from; at < to && leaf.live > 0; at++) {
      if (live < length && this.versions.endRevision(slots[at]!) !== NEVER) continue;
      leaf.live--;
      this.history.push(slots[at]!, true, 0);
    }
    if (leaf.live < live) leaf.changedAt = this.nextRevision();
    return true;
  }

  /**
   * Ends the versions of the changes from a position on, and returns their size. A delete is atomic and cannot pause, so
   * a large one visits its versions in the order of their slots, which avoids two cache misses per key.
   */
  private retireSince(start: number): number {
    const { history, versions } = this;
    const marks =
      history.end - start > versions.slotLimit / DENSE_DELETE_RATIO ? new Uint8Array(versions.slotLimit) : null;
    let bytes = 0;
    for (let position = start; position < history.end; position++) {
      if (marks === null) {
        bytes += this.retire(history.slot(position));
      } else {
        marks[history.slot(position)] = 1;
      }
    }

    for (let slot = 1; marks !== null && slot < marks.length; slot++) if (marks[slot] === 1) bytes += this.retire(slot);
    return bytes;
  }

  /** Ends a key's current version at the current revision, and returns its size. */
  private retire(slot: number): number {
    const size = this.versions.size(slot);
    this.versions.setEndRevision(slot, this.revision);
    this.keyCount--;
    this.liveBytes -= size;
    if (this.leases.size === 0) return size;

    const id = this.versions.lease(slot);
    if (id === 0n) return size;

    const lease = this.leases.get(id)!;
    lease.detach(slot);
    this.hasDetached ||= lease.isImplicit;
    return size;
  }

  private nextRevision(): number {
    if (!this.hasChanged) this.revision++;
    this.hasChanged = true;
    return this.revision;
  }
}
