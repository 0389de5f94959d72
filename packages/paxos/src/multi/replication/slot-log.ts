/**
 * The in-memory log: this node's votes by slot, after a base that a snapshot covers. The log can have gaps:
 *
 *     slot     7      8  9  10  11
 *            base     v  –  v   v        lastIndex 11
 *
 * Each vote is tagged with the ID of the write that persists it. Durability is tracked per slot, because the durable
 * votes need not form a prefix.
 */
import { assert } from '@dsys/codec';
import { type SlotEntry, sizeOf } from './entry.ts';

/**
 * The last compacted slot. `timeMs` is the highest timestamp up to it.
 *
 * @internal
 */
export interface LogBase {
  readonly index: number;
  readonly timeMs: number;
}

/** Write ID of a vote that has not been written yet, or whose write failed. */
const UNWRITTEN = Number.POSITIVE_INFINITY;

/**
 * The in-memory log of votes by slot, with per-slot durability.
 *
 * @internal
 */
export class SlotLog {
  base: LogBase;
  /** Lower bound on the slots that wait to be written. */
  unaskedFrom: number = Number.POSITIVE_INFINITY;
  private votes: (SlotEntry | null)[] = [];
  /** The write ID of each vote, or 0 for a recovered vote. */
  private writes: number[] = [];
  /** Prefix sums of entry sizes, computed lazily and truncated when a vote is replaced. */
  private sums: number[] = [];
  private baseSum = 0;

  constructor(base: LogBase = { index: 0, timeMs: 0 }) {
    this.base = base;
  }

  /** The last compacted slot, initially 0. */
  get baseIndex(): number {
    return this.base.index;
  }

  /** The last slot with a vote, or the base. */
  get lastIndex(): number {
    return this.base.index + this.votes.length;
  }

  /** Returns the vote in this slot, or `null` if there is none. */
  at(index: number): SlotEntry | null {
    return this.votes[index - this.base.index - 1] ?? null;
  }

  /** Returns the votes in the slots `from..to`, skipping gaps. */
  slice(from: number, to: number): SlotEntry[] {
    const first = this.base.index + 1;
    const votes = this.votes.slice(from - first, to - first + 1);
    return (votes.includes(null) ? votes.filter((vote) => vote !== null) : votes) as SlotEntry[];
  }

  /** Stores a vote, replacing any older one in its slot. Unlike in Raft, later slots are not truncated. */
  put(vote: SlotEntry, write: number = UNWRITTEN): void {
    const { votes, writes, sums } = this;
    const i = vote.index - this.base.index - 1;
    assert(i >= 0, 'a slot that a snapshot covers takes no vote');

    while (votes.length < i) {
      votes.push(null);
      writes.push(0);
    }

    votes[i] = vote;
    writes[i] = write;
    if (sums.length > i) sums.length = i;
    if (write === UNWRITTEN && vote.index < this.unaskedFrom) this.unaskedFrom = vote.index;
  }

  /** Whether this slot's vote is durable, given that all writes up to `persistedId` are. */
  isDurable(index: number, persistedId: number): boolean {
    const i = index - this.base.index - 1;
    return i < this.votes.length && this.votes[i] !== null && this.writes[i]! <= persistedId;
  }

  /**
   * Assigns the next run of unwritten votes (consecutive slots in one ballot) to write `id`, and returns it. The run
   * has at most `maxBytes`, unless it is a single vote. It is empty if nothing is left.
   */
  takeUnasked(id: number, maxBytes: number): SlotEntry[] {
    const { votes, writes, base } = this;
    let first = Math.max(0, this.unaskedFrom - base.index - 1);
    while (first < votes.length && writes[first] !== UNWRITTEN) first++;

    let i = first;
    for (let bytes = 0; i < votes.length && writes[i] === UNWRITTEN; i++) {
      const vote = votes[i]!;
      bytes += sizeOf(vote);
      if (i > first && (bytes > maxBytes || vote.ballot !== votes[first]!.ballot)) break;
      writes[i] = id;
    }

    this.unaskedFrom = i < votes.length ? base.index + 1 + i : Number.POSITIVE_INFINITY;
    return votes.slice(first, i) as SlotEntry[];
  }

  /** Marks the votes of write `id` and all later writes as unwritten. */
  refuse(id: number): void {
    const { writes, base } = this;
    for (let i = writes.length - 1; i >= 0; i--) {
      if (writes[i]! < id) continue;
      writes[i] = UNWRITTEN;
      this.unaskedFrom = Math.min(this.unaskedFrom, base.index + 1 + i);
    }
  }

  /**
   * Returns the last slot of a batch that starts at `from` and fits the limits. A single slot may exceed `maxBytes`.
   */
  batchEnd(from: number, maxBytes: number, maxSlots: number): number {
    const maxIndex = Math.min(this.lastIndex, from + maxSlots - 1);
    const limit = this.sumAt(from - 1) + maxBytes;
    if (this.sumAt(maxIndex) <= limit) return maxIndex;
    let end = from;
    while (end < maxIndex && this.sumAt(end + 1) <= limit) end++;
    return end;
  }

  /** Bytes of the slots `after + 1..upTo`. */
  bytesBetween(after: number, upTo: number): number {
    return this.sumAt(upTo) - this.sumAt(after);
  }

  /** Returns the lowest index such that the slots after it, up to `upTo`, total at most `bytes`. */
  keepFrom(upTo: number, bytes: number): number {
    let low = this.base.index;
    let high = upTo;
    while (low < high) {
      const middle = Math.floor((low + high) / 2);
      if (this.bytesBetween(middle, upTo) <= bytes) {
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    return low;
  }

  /** Discards all slots up to `index`, which must not exceed `lastIndex`. */
  trimTo(index: number): void {
    const count = index - this.base.index;
    if (count <= 0) return;
    let { timeMs } = this.base;
    for (let i = 0; i < count; i++) timeMs = Math.max(timeMs, this.votes[i]?.timeMs ?? 0);
    this.baseSum = this.sumAt(index);
    this.votes.splice(0, count);
    this.writes.splice(0, count);
    this.sums.splice(0, count);
    this.base = { index, timeMs };
  }

  /** Empties the log and sets a new base. */
  restart({ index, timeMs }: LogBase): void {
    this.baseSum = this.sumAt(this.lastIndex);
    this.base = { index, timeMs };
    this.votes = [];
    this.writes = [];
    this.sums = [];
    this.unaskedFrom = Number.POSITIVE_INFINITY;
  }

  /** Returns an independent copy that shares the immutable votes. */
  clone(): SlotLog {
    const copy = new SlotLog(this.base);
    copy.unaskedFrom = this.unaskedFrom;
    copy.votes = this.votes.slice();
    copy.writes = this.writes.slice();
    copy.sums = this.sums.slice();
    copy.baseSum = this.baseSum;
    return copy;
  }

  /** Yields each slot's vote and write ID. The ID is 0 for a durable vote. */
  *shown(persistedId: number): Generator<readonly [vote: SlotEntry | null, write: number]> {
    for (const [i, vote] of this.votes.entries()) yield [vote, this.writes[i]! <= persistedId ? 0 : this.writes[i]!];
  }

  /** Returns the cumulative size of all slots up to `index`. */
  private sumAt(index: number): number {
    const { sums, votes } = this;
    const i = Math.min(index - this.base.index, votes.length) - 1;
    if (i < 0) return this.baseSum;
    for (let at = sums.length; at <= i; at++) {
      const vote = votes[at]!;
      sums.push((at === 0 ? this.baseSum : sums[at - 1]!) + (vote === null ? 0 : sizeOf(vote)));
    }
    return sums[i]!;
  }
}
