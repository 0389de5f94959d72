/**
 * The votes of this node in memory, by slot, behind a base that a snapshot covers. A slot without a vote is a hole:
 *
 *     slot     7      8  9  10  11
 *            base     v  –  v   v        lastIndex 11
 *
 * Beside each vote stands the write that puts it on disk. So the log knows for each slot by itself whether its vote is
 * durable: the durable votes are no prefix.
 */
import { assert } from '@dsys/codec';
import { type SlotEntry, sizeOf } from './entry.js';

/**
 * The end of the part that was let go of. `timeMs` is the latest time in it.
 *
 * @internal
 */
export interface LogBase {
  readonly index: number;
  readonly timeMs: number;
}

/** The vote was not yet written, or its write was refused. */
const UNASKED = Number.POSITIVE_INFINITY;

/**
 * See the top of `slot-log.ts`.
 *
 * @internal
 */
export class SlotLog {
  base: LogBase;
  /** No vote below this slot waits to be written. */
  unaskedFrom: number = Number.POSITIVE_INFINITY;
  private votes: (SlotEntry | null)[] = [];
  /** The persist that has each vote: 0 for one that was there at the start. */
  private writes: number[] = [];
  /** Running sums of sizes, for as many slots as were asked for. A vote that is replaced cuts them off. */
  private sums: number[] = [];
  private baseSum = 0;

  constructor(base: LogBase = { index: 0, timeMs: 0 }) {
    this.base = base;
  }

  /** The last slot that was let go of, 0 at first. */
  get baseIndex(): number {
    return this.base.index;
  }

  /** The last slot with a vote, or the base. */
  get lastIndex(): number {
    return this.base.index + this.votes.length;
  }

  /** The vote in this slot; null for a hole, and behind the last one. */
  at(index: number): SlotEntry | null {
    return this.votes[index - this.base.index - 1] ?? null;
  }

  /** The votes in the slots `from..to`, without holes. */
  slice(from: number, to: number): SlotEntry[] {
    const first = this.base.index + 1;
    const votes = this.votes.slice(from - first, to - first + 1);
    return (votes.includes(null) ? votes.filter((vote) => vote !== null) : votes) as SlotEntry[];
  }

  /** Puts a vote into its slot, in the place of an older one. The votes behind it stay (P20). */
  put(vote: SlotEntry, write: number = UNASKED): void {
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
    if (write === UNASKED && vote.index < this.unaskedFrom) this.unaskedFrom = vote.index;
  }

  /** Whether the vote in this slot is durable, if all persists up to `persistedId` are. */
  isDurable(index: number, persistedId: number): boolean {
    const i = index - this.base.index - 1;
    return i < this.votes.length && this.votes[i] !== null && this.writes[i]! <= persistedId;
  }

  /**
   * Takes out votes of one ballot, in slots that follow each other, that were not yet written, as the write `id`. At most so many
   * bytes; one vote alone may exceed them. None where nothing is left.
   */
  takeUnasked(id: number, maxBytes: number): SlotEntry[] {
    const { votes, writes, base } = this;
    let first = Math.max(0, this.unaskedFrom - base.index - 1);
    while (first < votes.length && writes[first] !== UNASKED) first++;
    let i = first;
    for (let bytes = 0; i < votes.length && writes[i] === UNASKED; i++) {
      const vote = votes[i]!;
      bytes += sizeOf(vote);
      if (i > first && (bytes > maxBytes || vote.ballot !== votes[first]!.ballot)) break;
      writes[i] = id;
    }
    this.unaskedFrom = i < votes.length ? base.index + 1 + i : Number.POSITIVE_INFINITY;
    return votes.slice(first, i) as SlotEntry[];
  }

  /** The writes from this one on were refused: their votes wait to be written again. */
  refuse(id: number): void {
    const { writes, base } = this;
    for (let i = writes.length - 1; i >= 0; i--) {
      if (writes[i]! < id) continue;
      writes[i] = UNASKED;
      this.unaskedFrom = Math.min(this.unaskedFrom, base.index + 1 + i);
    }
  }

  /** The last slot of a batch that begins at `from` and holds at most so much; one slot alone may exceed the bytes. */
  batchEnd(from: number, maxBytes: number, maxSlots: number): number {
    const most = Math.min(this.lastIndex, from + maxSlots - 1);
    const limit = this.sumAt(from - 1) + maxBytes;
    if (this.sumAt(most) <= limit) return most;
    let end = from;
    while (end < most && this.sumAt(end + 1) <= limit) end++;
    return end;
  }

  /** Bytes of the slots `after + 1..upTo`. */
  bytesBetween(after: number, upTo: number): number {
    return this.sumAt(upTo) - this.sumAt(after);
  }

  /** The lowest index such that the slots behind it, up to `upTo`, have at most so many bytes. */
  keepFrom(upTo: number, bytes: number): number {
    let low = this.base.index;
    let high = upTo;
    while (low < high) {
      const middle = Math.floor((low + high) / 2);
      if (this.bytesBetween(middle, upTo) <= bytes) high = middle;
      else low = middle + 1;
    }
    return low;
  }

  /** Lets go of everything up to `index`, which is at most the last slot. */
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

  /** Empties the log, which goes on behind `base`. */
  restart({ index, timeMs }: LogBase): void {
    this.baseSum = this.sumAt(this.lastIndex);
    this.base = { index, timeMs };
    this.votes = [];
    this.writes = [];
    this.sums = [];
    this.unaskedFrom = Number.POSITIVE_INFINITY;
  }

  /** The same log, to be changed apart; votes are shared. */
  clone(): SlotLog {
    const copy = new SlotLog(this.base);
    copy.unaskedFrom = this.unaskedFrom;
    copy.votes = this.votes.slice();
    copy.writes = this.writes.slice();
    copy.sums = this.sums.slice();
    copy.baseSum = this.baseSum;
    return copy;
  }

  /** For each slot behind the base: its vote, and the write that has it, as 0 where that is durable. */
  *shown(persistedId: number): Generator<readonly [vote: SlotEntry | null, write: number]> {
    for (const [i, vote] of this.votes.entries()) yield [vote, this.writes[i]! <= persistedId ? 0 : this.writes[i]!];
  }

  /** Bytes of everything up to `index` since the log was made. */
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
