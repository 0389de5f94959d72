/**
 * Detects a follower whose disk was rolled back to an older copy. A leader never sends entries that a follower has
 * acknowledged again, because a rejection may only be late. So it keeps probing at the same index, beyond the end of the
 * follower's log. The follower only reports this: it may also have forgotten votes, which no leader can repair.
 */
import type { RaftState } from '../state.ts';

/** A leader that receives a rejection backs up within one round trip. This many election timeouts are far longer. */
const GAP_TIMEOUTS = 10;

/** Records where an AppendEntries message starts. */
export function noteLogGap(s: RaftState, prevLogIndex: number, now: number): void {
  const { logGap: gap, term } = s;
  if (prevLogIndex <= s.log.lastIndex) {
    s.logGap = null;
    return;
  }

  // The cap keeps a pause of this process from counting.
  const isRepeated = gap?.term === term && gap.prevLogIndex === prevLogIndex;
  const durationMs = isRepeated ? gap.durationMs + Math.min(now - gap.rejectedAt, s.settings.electionTimeoutMs.max) : 0;
  s.logGap = { term, prevLogIndex, rejectedAt: now, durationMs };
}

/** Returns the problem and its remedy if the gap has lasted, or null. */
export function describeLogGap({ logGap: gap, term, leader, log, settings }: Readonly<RaftState>): string | null {
  if (gap?.term !== term || leader === null) return null;
  if (gap.durationMs < GAP_TIMEOUTS * settings.electionTimeoutMs.max) return null;
  return `this log ends at index ${log.lastIndex}, but the leader sends only entries after ${gap.prevLogIndex}. If the disk was rolled back to an older copy, it has lost acknowledged writes: replace it with an empty one. Otherwise, check that this node's responses reach ${leader}`;
}
