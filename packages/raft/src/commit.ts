/**
 * Commits entries, hands them to the state machine, and answers callers whose entries came to nothing.
 *
 *     applied ≤ handed ≤ min(committed, durable here) ≤ last
 */
import { assert } from '@dsys/codec';
import type { Ref } from '@dsys/core';
import { numberIn, settleNumber } from './cluster-uid.js';
import { maybeTakeSnapshot } from './compaction.js';
import type { LogEntry } from './entry.js';
import { configurationsCommitted } from './membership.js';
import type { Progress } from './progress.js';
import { quorumIndex } from './quorum.js';
import { dropFirst, type Outputs, type RaftState } from './state.js';

/**
 * Leader: commits the entries that a quorum has on disk, this node's own disk included. Counting replicas is sound only
 * for entries of the leader's own term: an older entry on a majority can still be overwritten by a later leader (Raft
 * §5.4.2, Figure 8). With an entry of the term everything before it is committed.
 */
export function maybeCommit(s: RaftState, now: number, out: Outputs): void {
  const { progress, id: self, durable } = s;
  const index = quorumIndex(s.configuration, (id) =>
    id === self ? durable.lastIndex : countedMatch(progress.get(id)),
  );
  if (index > s.commitIndex && s.log.termAt(index) === s.term) commitUpTo(s, index, now, out);
}

/** The last entry that a peer has on disk; 0 while its word can't be relied on. */
const countedMatch = (progress: Progress | undefined): number =>
  progress === undefined || progress.doubt !== null ? 0 : progress.matchIndex;

/**
 * Follower: the leader says up to where entries are committed. As far as they are known to be in this log, they are
 * committed here too.
 */
export function learnCommit(s: RaftState, commitIndex: number, now: number, out: Outputs): void {
  const index = Math.min(commitIndex, s.agreedIndex);
  // The first entry alone doesn't tell of which cluster it is, so it is committed with the next.
  if (index === 1 && numberIn(s.heardRound) !== 0) return;
  if (index > s.commitIndex) commitUpTo(s, index, now, out);
}

function commitUpTo(s: RaftState, index: number, now: number, out: Outputs): void {
  assert(index > s.commitIndex, 'the commit index never falls');
  assert(index <= s.log.lastIndex, 'only stored entries are committed');
  const before = s.commitIndex;
  s.commitIndex = index;
  settleNumber(s);
  if (s.leading !== null) s.leading.stuckSince = index < s.log.lastIndex ? now : null;
  configurationsCommitted(s, before, out);
  if (s.orphans.length > 0) answerSuperseded(s, out);
  applyCommitted(s, now, out);
}

/** Most entries that one step hands out. After a restart a long log is committed at once, and the rest follows with each `applied`. */
const MOST_HANDED = 4096;

/**
 * Hands the state machine the entries that are committed and durable here, each once and in order (R21). With an entry
 * that is not durable, it would be ahead of its own log after a crash.
 */
export function applyCommitted(s: RaftState, now: number, out: Outputs): void {
  const { log } = s;
  const upTo = Math.min(s.commitIndex, s.durable.lastIndex);
  // While a snapshot waits to be installed, the log has no entries in front of it any more.
  if (upTo <= s.handedIndex || s.handedIndex < log.baseIndex) return;
  const entries: LogEntry[] = [];
  const refs: (Ref | null)[] = [];
  const end = Math.min(upTo, s.handedIndex + MOST_HANDED);
  let met = 0;
  for (let index = s.handedIndex + 1; index <= end; index++) {
    const entry = log.at(index);
    const waiting = s.waiting[met];
    const isAwaited = waiting !== undefined && waiting.index === index;
    if (isAwaited) met++;
    if (entry.kind !== 'command') continue;
    entries.push(entry);
    refs.push(isAwaited ? waiting.ref : s.orphans.length > 0 ? takeOrphan(s, entry) : null);
  }
  if (met > 0) dropFirst(s.leading!.waiting, met);
  s.handedIndex = end;
  out.push({ type: 'apply', index: end, entries, refs });
  maybeTakeSnapshot(s, now, out);
}

/** The entries that `applyCommitted` has left for later steps, and their bytes. */
export function heldBackIn({ log, commitIndex, durable, handedIndex }: RaftState): {
  readonly entries: number;
  readonly bytes: number;
} | null {
  const upTo = Math.min(commitIndex, durable.lastIndex);
  if (upTo <= handedIndex || handedIndex < log.baseIndex) return null;
  return { entries: upTo - handedIndex, bytes: log.bytesBetween(handedIndex, upTo) };
}

/** The ref of an entry from a former leadership that is committed after all, or null. */
function takeOrphan(s: RaftState, { index, term }: LogEntry): Ref | null {
  const at = s.orphans.findIndex((orphan) => orphan.index === index && orphan.term === term);
  return at === -1 ? null : s.orphans.splice(at, 1)[0]!.ref;
}

/**
 * Answers callers whose entry lost its place to one that is committed: their command was not applied, and never will
 * be.
 */
function answerSuperseded(s: RaftState, out: Outputs): void {
  const { log, commitIndex } = s;
  s.orphans = s.orphans.filter(({ index, term, ref }) => {
    if (index > commitIndex || index <= log.baseIndex || log.termAt(index) === term) return true;
    out.push({ type: 'answer', ref, answer: { outcome: 'superseded' } });
    return false;
  });
}

/** Answers callers whose entry has an unknown fate: a snapshot took its place, or it has taken too long. */
export function answerUnknown(
  s: RaftState,
  which: (orphan: RaftState['orphans'][number]) => boolean,
  out: Outputs,
): void {
  s.orphans = s.orphans.filter((orphan) => {
    if (!which(orphan)) return true;
    out.push({ type: 'answer', ref: orphan.ref, answer: { outcome: 'unknown' } });
    return false;
  });
}
