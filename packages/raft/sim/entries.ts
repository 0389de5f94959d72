/**
 * All entries that were ever written, and those that were committed. The monitors of logs go by them.
 *
 *     written     by index and term: what it says, and the term of the entry before it
 *     committed   by index: of which term, and in which term that was first known
 *
 * If entries of equal index and term are equal, and so are those before them, then whole logs are (Raft §5.3).
 */
import type { LogEntry, RaftLog } from '../src/index.js';
import type { Shelf } from './persistent-array.js';

/** An entry that some node has written. */
export interface Written {
  readonly entry: LogEntry;
  /** The term of the entry before; null where the log began here when it was seen. */
  readonly prevTerm: number | null;
}

export interface Place {
  readonly index: number;
  readonly term: number;
}

/** All entries that were written at each index. */
export type WrittenShelf = Shelf<readonly Written[]>;

export const writtenAt = (shelf: WrittenShelf, { index, term }: Place): Written | undefined =>
  shelf.get(index)?.find(({ entry }) => entry.term === term);

/** Whether two entries are equal, perhaps as copies. */
export function isSame(a: LogEntry, b: LogEntry): boolean {
  if (a === b || a.bytes === b.bytes) return a.kind === b.kind && a.timeMs === b.timeMs;
  if (a.kind !== b.kind || a.timeMs !== b.timeMs || a.bytes.length !== b.bytes.length) return false;
  for (let i = 0; i < a.bytes.length; i++) if (a.bytes[i] !== b.bytes[i]) return false;
  return true;
}

/** Whether a log that ends with `last` has that entry. True where nobody has seen the log that far back. */
export function hasBehind(shelf: WrittenShelf, last: Place, { index, term }: Place): boolean {
  let at = last;
  while (at.index > index) {
    // A leader appends to what it has: entries of one term are all in one log.
    if (at.term === term) return true;
    const prevTerm = writtenAt(shelf, at)?.prevTerm;
    if (prevTerm === undefined || prevTerm === null) return true;
    at = { index: at.index - 1, term: prevTerm };
  }
  return at.index === index && at.term === term;
}

/** The place at `index` in a log that ends with `last`, behind it; null where nobody has seen it. */
export function placeBehind(shelf: WrittenShelf, last: Place, index: number): Place | null {
  let at = last;
  while (at.index > index) {
    const prevTerm = writtenAt(shelf, at)?.prevTerm ?? null;
    if (prevTerm === null) return null;
    at = { index: at.index - 1, term: prevTerm };
  }
  return at;
}

/** The term of this log's entry, or base; null where the log does not tell. */
export function termIn(log: RaftLog, index: number): number | null {
  return index < log.baseIndex || index > log.lastIndex ? null : log.termAt(index);
}
