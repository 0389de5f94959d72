/**
 * The follower's half of replication (Figure 2, AppendEntries): it checks the leader's entry before the new ones, drops
 * entries of its own that conflict, and acknowledges those that are durable.
 */
import { assert } from '@dsys/codec';
import { giveUpReceiving } from '@dsys/core/snapshots';
import type { NodeId } from '@dsys/transport';
import { foundedOtherwise, isFirstUnproven, isOtherFirst, relearnNumber } from './cluster-uid.js';
import { decodeVersion } from './codec/version.js';
import { learnCommit } from './commit.js';
import { truncateLog } from './durability.js';
import { sayCapacity } from './entry-size-limit.js';
import { hearLeader } from './follower.js';
import { appendEntry } from './membership.js';
import type { AppendEntries } from './message.js';
import { matchIndexHere, sayInDoubt, send, tellMatch } from './send.js';
import type { Outputs, RaftState } from './state.js';
import { isTooNew } from './version.js';

/** An append of this term's leader. Heartbeats are checked like all others (R15). */
export function onAppendEntries(s: RaftState, from: NodeId, message: AppendEntries, now: number, out: Outputs): void {
  hearLeader(s, from, message.round, now, out);
  const foreignIndex = foundedOtherwise(s);
  if (foreignIndex !== null) truncateLog(s, foreignIndex, out);
  const { log } = s;
  const { prevLogIndex, prevLogTerm } = message;
  // Entries up to the base are committed, and so in every leader's log (Raft §5.4.3): they need no comparison.
  const fits = prevLogIndex < log.baseIndex || log.matches(prevLogIndex, prevLogTerm);
  if (!fits || (prevLogIndex === 1 && isFirstUnproven(s))) return refuse(s, from, message, out);
  const end = prevLogIndex + takeEntries(s, message, out);
  if (end > s.agreedIndex) s.agreedIndex = end;
  if (s.commitIndex > s.agreedIndex) s.agreedIndex = s.commitIndex;
  learnCommit(s, message.commitIndex, now, out);
  relearnNumber(s);
  // A snapshot that another leader began to send is not needed any more, and its part on the disk is removed.
  if (s.receiving !== null && s.receiving.point.index <= s.commitIndex) giveUpReceiving(s, out);
  // The answer leaves at once if nothing waits for the disk, or if the leader asks whether it is still heard. Otherwise
  // `persisted` sends it.
  if (s.durable.term !== s.term) return;
  sayCapacity(s, now, out);
  if (s.heardRound > s.answeredRound || matchIndexHere(s) === s.agreedIndex) tellMatch(s, out);
}

/**
 * Takes the new entries. An append that comes late or twice has entries that the log has already, perhaps with newer
 * ones behind them: so entries fall only by a real conflict (R14). Returns how many entries of the append are in the
 * log now. An entry with a version that this software doesn't read is not taken, nor is any entry behind it.
 */
function takeEntries(s: RaftState, { entries }: AppendEntries, out: Outputs): number {
  const { log } = s;
  let i = 0;
  for (; i < entries.length; i++) {
    const entry = entries[i]!;
    const { index, term } = entry;
    if (index > log.lastIndex) break;
    if (index <= log.baseIndex || (log.termAt(index) === term && !isOtherFirst(s, entry))) continue;
    truncateLog(s, index, out);
    break;
  }
  for (; i < entries.length; i++) {
    const entry = entries[i]!;
    if (entry.kind === 'version' && isTooNew(s, decodeVersion(entry.bytes), entry.index, out)) break;
    appendEntry(s, entry, out);
  }
  if (i > 0 && i === entries.length) s.missedVersion = 0;
  return i;
}

/**
 * A refusal claims only that the round was heard, so it leaves at once. It says where the logs may agree: see
 * `onConflict` in `replication.ts`.
 */
function refuse(s: RaftState, from: NodeId, { prevLogIndex, prevLogTerm }: AppendEntries, out: Outputs): void {
  assert(prevLogIndex > s.commitIndex, 'a leader has everything that is committed');
  const conflictIndex = prevLogIndex === 1 ? 0 : s.log.findTermAtMost(prevLogIndex, prevLogTerm);
  s.answeredRound = s.heardRound;
  const conflictTerm = s.log.termAt(conflictIndex);
  const result = { matched: false, rejectedIndex: prevLogIndex, conflictTerm, conflictIndex } as const;
  if (s.doubt !== null) return sayInDoubt(s, result, out);
  send(out, from, {
    type: 'appendEntriesResult',
    term: s.term,
    incarnation: s.identity.incarnation,
    boot: s.boot,
    round: s.heardRound,
    speaks: s.speaks,
    result,
  });
}
