/**
 * The history of all written and committed entries, for the log monitors.
 *
 *     written     by index and term: the entry, and the term of the previous entry
 *     committed   by index: the entry's term, and the term in which it was first committed
 *
 * If entries with equal index and term are equal and have equal predecessors, then Log Matching holds (Raft §5.3).
 */

import type { PersistentArray } from '@dsys/scenario-kit/systems';
import type { LogEntry, RaftLog } from '../src/index.ts';

/** An entry that some node has written. */
export interface Written {
  readonly entry: LogEntry;
  /** The term of the previous entry, or null if the log started here when it was observed. */
  readonly prevTerm: number | null;
}

export interface Place {
  readonly index: number;
  readonly term: number;
}

/** All entries that were written at each index. */
export type WrittenEntries = PersistentArray<readonly Written[]>;

export const writtenAt = (entriesSeen: WrittenEntries, { index, term }: Place): Written | undefined =>
  entriesSeen.get(index)?.find(({ entry }) => entry.term === term);

/** Whether two entries are equal, perhaps as copies. */
export function isSame(a: LogEntry, b: LogEntry): boolean {
  if (a === b || a.bytes === b.bytes) return a.kind === b.kind && a.timeMs === b.timeMs;
  if (a.kind !== b.kind || a.timeMs !== b.timeMs || a.bytes.length !== b.bytes.length) return false;
  for (let i = 0; i < a.bytes.length; i++) if (a.bytes[i] !== b.bytes[i]) return false;
  return true;
}

/** Returns whether a log that ends with `last` contains the entry. True if the log was never observed that far back. */
export function hasBehind(entriesSeen: WrittenEntries, last: Place, { index, term }: Place): boolean {
  let at = last;
  while (at.index > index) {
    // A leader only appends, so all entries of one term are in one log.
    if (at.term === term) return true;
    const prevTerm = writtenAt(entriesSeen, at)?.prevTerm;
    if (prevTerm === undefined || prevTerm === null) return true;
    at = { index: at.index - 1, term: prevTerm };
  }
  return at.index === index && at.term === term;
}

/** Returns the entry at `index` in a log that ends with `last`, or null if it was never observed. */
export function placeBehind(entriesSeen: WrittenEntries, last: Place, index: number): Place | null {
  let at = last;
  while (at.index > index) {
    const prevTerm = writtenAt(entriesSeen, at)?.prevTerm ?? null;
    if (prevTerm === null) return null;
    at = { index: at.index - 1, term: prevTerm };
  }
  return at;
}

/** Returns the term of the entry or base at `index`, or null if it is outside the log. */
export function termIn(log: RaftLog, index: number): number | null {
  return index < log.baseIndex || index > log.lastIndex ? null : log.termAt(index);
}
