/**
 * The follower's side of log replication (Figure 2, AppendEntries): it runs the consistency check, truncates
 * conflicting entries, and acknowledges entries once they are durable.
 */

import { assert } from '@dsys/codec';
import type { NodeId } from '@dsys/transport';
import { decodeVersion } from '../codec/version.ts';
import { onLeaderContact } from '../election/follower.ts';
import { foreignUidIndex, isFirstUnproven, isOtherFirst, relearnUid } from '../membership/cluster-uid.ts';
import { appendEntry } from '../membership/membership.ts';
import type { AppendEntries } from '../message.ts';
import { checkLeaderCommand, checkLeaderEntry, leaderLacksEntry } from '../safety-violations.ts';
import { acknowledge, matchIndexHere, send, sendRecoveringResult } from '../send.ts';
import { discardObsoleteSnapshot } from '../snapshots/install-snapshot.ts';
import type { Outputs, RaftState } from '../state.ts';
import { truncateLog } from '../storage/durability.ts';
import { isTooNew } from '../upgrades/version.ts';
import { learnCommit } from './commit.ts';
import { reportSizeLimit } from './entry-size-limit.ts';
import { noteLogGap } from './log-gap.ts';

/** Handles AppendEntries, including heartbeats, on a follower. `receive` has rejected earlier terms (rule 1). */
export function onAppendEntries(s: RaftState, from: NodeId, message: AppendEntries, now: number, out: Outputs): void {
  assert(message.term === s.term, 'the term was checked on arrival');
  onLeaderContact(s, from, message.round, now, out);
  checkLeaderEntry(s, message.prevLogIndex, message.prevLogTerm);
  truncateForeignUid(s, out);
  noteLogGap(s, message.prevLogIndex, now);

  // Rule 2: the logs must match just before the new entries.
  if (!hasPreviousEntry(s, message)) return rejectWithHint(s, from, message, out);

  // Rule 3: delete the first conflicting entry, and all entries after it.
  const knownCount = truncateAtConflict(s, message, out);

  // Rule 4: append the entries that are not in the log yet.
  const lastNewIndex = appendNewEntries(s, message, knownCount, out);

  // Rule 5: commit as far as the leader has, but only entries that are known to match its log.
  s.matchedIndex = Math.max(s.matchedIndex, lastNewIndex, s.commitIndex);
  learnCommit(s, message.commitIndex, now, out);

  relearnUid(s);
  discardObsoleteSnapshot(s, out);
  acknowledgeIfDue(s, now, out);
}

/** The consistency check (Raft §5.3). */
function hasPreviousEntry(s: RaftState, message: AppendEntries): boolean {
  const { log } = s;
  const { prevLogIndex, prevLogTerm } = message;
  if (prevLogIndex === 1 && isFirstUnproven(s)) return false;

  // Entries up to the log's base are committed, so every leader has them (Raft §5.4.3) and they need no check.
  return prevLogIndex < log.baseIndex || log.matches(prevLogIndex, prevLogTerm);
}

/**
 * Truncates the log at the first entry that conflicts with the message, and returns how many of the message's entries
 * the log already has. Without a conflict, nothing is removed, because a delayed or duplicated message can carry
 * entries that already have newer entries after them.
 */
function truncateAtConflict(s: RaftState, { entries }: AppendEntries, out: Outputs): number {
  const { log } = s;
  for (let i = 0; i < entries.length; i++) {
    const entry = entries[i]!;
    const { index, term } = entry;
    if (index > log.lastIndex) return i;

    checkLeaderEntry(s, index, term);
    checkLeaderCommand(s, entry);
    if (index < log.baseIndex || (log.termAt(index) === term && !isOtherFirst(s, entry))) continue;
    if (index <= s.commitIndex) throw leaderLacksEntry(s, index);

    truncateLog(s, index, out);
    return i;
  }
  return entries.length;
}

/**
 * Appends the message's entries after the first `knownCount`, and returns the index up to which the log now matches
 * the message. It stops before an entry that requires an unsupported format version.
 */
function appendNewEntries(s: RaftState, message: AppendEntries, knownCount: number, out: Outputs): number {
  const { prevLogIndex, entries } = message;
  let count = knownCount;
  for (; count < entries.length; count++) {
    const entry = entries[count]!;
    if (entry.kind === 'version' && isTooNew(s, decodeVersion(entry.bytes), entry.index, out)) break;
    appendEntry(s, entry, out);
  }

  if (count > 0 && count === entries.length) s.unsupportedVersion = 0;
  return prevLogIndex + count;
}

/** Deletes an entry that assigned another cluster UID than the leader's, and all entries after it. */
function truncateForeignUid(s: RaftState, out: Outputs): void {
  const foreignIndex = foreignUidIndex(s);
  if (foreignIndex !== null) truncateLog(s, foreignIndex, out);
}

/**
 * Responds immediately if no write is pending, or if the leader started a new heartbeat round. Otherwise
 * `sendAfterPersist` responds once the write is durable.
 */
function acknowledgeIfDue(s: RaftState, now: number, out: Outputs): void {
  if (s.durable.term !== s.term) return;

  reportSizeLimit(s, now, out);
  if (s.receivedRound > s.ackedRound || matchIndexHere(s) === s.matchedIndex) acknowledge(s, out);
}

/**
 * Rejects the message, with a hint about where the logs may match (see `onConflict` in `replication.ts`). A rejection
 * acknowledges only the round, so it does not wait for the disk.
 */
function rejectWithHint(s: RaftState, from: NodeId, { prevLogIndex, prevLogTerm }: AppendEntries, out: Outputs): void {
  if (prevLogIndex <= s.commitIndex) throw leaderLacksEntry(s, prevLogIndex);

  const conflictIndex = prevLogIndex === 1 ? 0 : s.log.findTermAtMost(prevLogIndex, prevLogTerm);
  s.ackedRound = s.receivedRound;

  const conflictTerm = s.log.termAt(conflictIndex);
  const result = { matched: false, rejectedIndex: prevLogIndex, conflictTerm, conflictIndex } as const;
  if (s.recovery !== null) return sendRecoveringResult(s, result, out);

  send(out, from, {
    type: 'appendEntriesResult',
    term: s.term,
    incarnation: s.identity.incarnation,
    boot: s.boot,
    round: s.receivedRound,
    speaks: s.announcedVersion,
    result,
  });
}
