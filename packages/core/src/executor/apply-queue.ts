/**
 * The queue in front of the state machine. It holds committed entries, snapshots to install and snapshots to take, in
 * order. The state machine processes one item at a time, and consecutive entries are merged into one batch.
 */
import { assert } from '@dsys/codec';
import type { Ref } from '../protocol/input.ts';
import type { Entry } from '../protocol/output.ts';

/** One unit of work for the state machine: apply entries, install a snapshot, or take a snapshot. */
export type ApplyWork =
  | {
      readonly type: 'entries';
      readonly index: number;
      readonly entries: readonly Entry[];
      readonly refs: readonly (Ref | null)[];
    }
  | { readonly type: 'install'; readonly index: number; readonly name: string }
  | { readonly type: 'snapshot'; readonly index: number; readonly name: string };

type Entries = Extract<ApplyWork, { type: 'entries' }>;

/** Maximum size of a batch. A single entry may exceed `maxBytes`. */
export interface BatchLimits {
  readonly maxEntries: number;
  readonly maxBytes: number;
}

/** Queued work that an installed snapshot has made obsolete. */
export interface Dropped {
  readonly refs: readonly Ref[];
  readonly snapshots: readonly { readonly name: string; readonly index: number }[];
  /** Names of older snapshots that were waiting to be installed. */
  readonly installs: readonly string[];
}

/** The queue of work for the state machine. Items are immutable, so clones share them. */
export class ApplyQueue {
  private waiting: ApplyWork[] = [];
  private inFlight: ApplyWork | null = null;
  /** `lastIndex` is the last index queued, and `applyingIndex` is the last index passed to the state machine. */
  private lastIndex: number;
  private applyingIndex: number;
  /** The index of the last snapshot that was, or will be, installed; −1 before the first. */
  private installedIndex = -1;
  /** The latest snapshot that was requested since that installation was queued. */
  private requestedName: string | null = null;
  /** Number and total size of the entries that are queued or in flight. */
  private lagEntries = 0;
  private lagBytes = 0;
  private readonly limits: BatchLimits;

  /** `appliedIndex` is the last index that the state machine has already applied. */
  constructor(limits: BatchLimits, appliedIndex: number) {
    this.limits = limits;
    this.lastIndex = appliedIndex;
    this.applyingIndex = appliedIndex;
  }

  push(work: Exclude<ApplyWork, { type: 'install' }>): void {
    if (work.type === 'entries') {
      assert(work.refs.length === work.entries.length, 'refs must have one item, a ref or null, per entry');
      assert(work.index > this.lastIndex, 'the index of an apply output must increase');
      assertRising(work, this.lastIndex);
      this.lastIndex = work.index;
      this.lagEntries += work.entries.length;
      this.lagBytes += byteCount(work.entries);
      this.waiting.push(...splitWork(work, this.limits.maxEntries));
    } else {
      assert(work.index === this.lastIndex, 'a snapshot must be taken at the index of the last apply output');
      this.requestedName = work.name;
      this.waiting.push(work);
    }
  }

  /** Whether a snapshot is covered by one whose installation was queued after it. */
  isSuperseded(index: number, name: string): boolean {
    return index <= this.installedIndex && name !== this.requestedName;
  }

  /** Queues a snapshot for installation, and drops the queued work that it covers. */
  install(index: number, name: string): Dropped {
    assert(index > this.installedIndex, 'an installed snapshot must be newer than the previous one');
    assert(index >= this.applyingIndex, 'an installed snapshot must not roll back the state machine');
    const refs: Ref[] = [];
    const snapshots: { name: string; index: number }[] = [];
    const installs: string[] = [];
    const kept: ApplyWork[] = [];

    for (const work of this.waiting) {
      if (work.type === 'entries') {
        const above = entriesAbove(work, index);
        const droppedCount = work.entries.length - above.entries.length;
        for (const ref of work.refs.slice(0, droppedCount)) if (ref !== null) refs.push(ref);
        this.lagEntries -= droppedCount;
        this.lagBytes -= byteCount(work.entries.slice(0, droppedCount));
        if (work.index > index) kept.push(above);
      } else if (work.index > index) {
        kept.push(work);
      } else if (work.type === 'install') {
        installs.push(work.name);
      } else {
        snapshots.push({ name: work.name, index: work.index });
      }
    }

    this.waiting = [{ type: 'install', index, name }, ...kept];
    this.lastIndex = Math.max(this.lastIndex, index);
    this.installedIndex = index;
    this.requestedName = null;
    return { refs, snapshots, installs };
  }

  /** Dequeues the next item. Returns null if another item is in flight, the queue is empty or the limit is 0. */
  next(maxEntries: number = this.limits.maxEntries): ApplyWork | null {
    if (maxEntries === 0) return null;
    if (this.inFlight !== null || this.waiting.length === 0) return null;
    this.inFlight = this.waiting[0]!.type === 'entries' ? this.batch(maxEntries) : this.waiting.shift()!;
    this.applyingIndex = this.inFlight.index;
    return this.inFlight;
  }

  /** Completes and returns the item in flight. */
  done(): ApplyWork {
    const work = this.inFlight;
    assert(work !== null, 'completed work must have been in flight');
    this.inFlight = null;
    if (work.type === 'entries') {
      this.lagEntries -= work.entries.length;
      this.lagBytes -= byteCount(work.entries);
    }
    return work;
  }

  get isIdle(): boolean {
    return this.inFlight === null && this.waiting.length === 0;
  }

  lag(): { entries: number; bytes: number } {
    return { entries: this.lagEntries, bytes: this.lagBytes };
  }

  clone(): ApplyQueue {
    const copy = new ApplyQueue(this.limits, this.applyingIndex);
    copy.waiting = [...this.waiting];
    copy.inFlight = this.inFlight;
    copy.lastIndex = this.lastIndex;
    copy.installedIndex = this.installedIndex;
    copy.requestedName = this.requestedName;
    copy.lagEntries = this.lagEntries;
    copy.lagBytes = this.lagBytes;
    return copy;
  }

  /** Includes the entries' bytes, because the core may already have discarded a queued entry. */
  fingerprint(): string {
    const inFlight = this.inFlight === null ? '' : describe(this.inFlight);
    return `${inFlight}<${this.waiting.map(describe).join()}<${this.lastIndex},${this.applyingIndex},${this.installedIndex}`;
  }

  /** Dequeues as many entries as fit in one batch. */
  private batch(limit: number): Entries {
    const { maxBytes } = this.limits;
    const maxEntries = Math.min(limit, this.limits.maxEntries);
    const first = this.waiting[0] as Entries;

    // In the common case a single item waits and fits into one batch.
    if (this.waiting.length === 1 && this.lagBytes <= maxBytes && this.lagEntries <= maxEntries) {
      this.waiting.pop();
      return first;
    }

    const entries: Entry[] = [];
    const refs: (Ref | null)[] = [];
    let bytes = 0;
    let index = 0;
    while (this.waiting[0]?.type === 'entries') {
      const work = this.waiting[0];
      let taken = 0;
      for (; taken < work.entries.length; taken++) {
        const more = work.entries[taken]!.bytes.length;
        if (entries.length === maxEntries || (entries.length > 0 && bytes + more > maxBytes)) break;
        bytes += more;
        entries.push(work.entries[taken]!);
        refs.push(work.refs[taken]!);
      }

      if (taken < work.entries.length) {
        if (taken > 0) this.waiting[0] = entriesAbove(work, work.entries[taken - 1]!.index);
        return { type: 'entries', index: Math.max(index, entries.at(-1)!.index), entries, refs };
      }

      index = work.index;
      this.waiting.shift();
    }

    return { type: 'entries', index, entries, refs };
  }
}

/**
 * Splits a large item, such as the whole log after a restart. Otherwise each batch would copy all remaining entries.
 */
function splitWork(work: Entries, maxEntries: number): readonly Entries[] {
  const { entries, refs, index } = work;
  if (entries.length <= maxEntries) return [work];
  const parts: Entries[] = [];
  for (let from = 0; from < entries.length; from += maxEntries) {
    const part = entries.slice(from, from + maxEntries);
    const isLast = from + maxEntries >= entries.length;
    const reached = isLast ? index : part.at(-1)!.index;
    parts.push({ type: 'entries', index: reached, entries: part, refs: refs.slice(from, from + maxEntries) });
  }
  return parts;
}

function entriesAbove(work: Entries, index: number): Entries {
  const from = work.entries.findIndex((entry) => entry.index > index);
  if (from === -1) return { ...work, entries: [], refs: [] };
  return { ...work, entries: work.entries.slice(from), refs: work.refs.slice(from) };
}

function describe(work: ApplyWork): string {
  if (work.type !== 'entries') return `${work.type}${work.index}:${work.name}`;
  const entries = work.entries.map(({ index, bytes }, i) => `${index}@${work.refs[i] ?? ''}=${bytes.join('.')}`);
  return `${work.index}:${entries.join(' ')}`;
}

function assertRising({ entries, index }: Entries, above: number): void {
  let last = above;
  for (const entry of entries) {
    assert(entry.index > last, 'entry indexes must increase');
    last = entry.index;
  }
  assert(last <= index, 'entry indexes must not exceed the index of their apply output');
}

function byteCount(entries: readonly Entry[]): number {
  let bytes = 0;
  for (const entry of entries) bytes += entry.bytes.length;
  return bytes;
}
