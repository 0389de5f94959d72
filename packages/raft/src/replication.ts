/**
 * The leader's half of replication (Raft §5.3): the entries that each follower is sent, and the meaning of its answers.
 *
 * While a follower keeps up, appends go out without waiting for answers, up to a window in bytes. `nextIndex` is a
 * belief; each heartbeat claims it by its previous entry, so a follower that lost an append refuses the next heartbeat
 * and says where it is. So lost messages need no timers, and a disk that is only slow gets nothing twice.
 */
import { assert } from '@dsys/codec';
import type { NodeId } from '@dsys/transport';
import { keepPace, maybeSetPace } from './catch-up-throttle.js';
import { maybeCommit } from './commit.js';
import type { LogEntry } from './entry.js';
import { withinCapacity } from './entry-size-limit.js';
import { possibleMembers, sayPeers } from './membership.js';
import type { AppendEntries, AppendEntriesResult } from './message.js';
import {
  becomeProbe,
  becomeReplicate,
  noteHeard,
  noteSent,
  type Progress,
  raiseMatch,
  setLeaving,
  unknownProgress,
} from './progress.js';
import { hasQuorum, memberOf, quorumIndex } from './quorum.js';
import { retrySending, startSending } from './snapshots.js';
import { dropFirst, type Outputs, type RaftState } from './state.js';
import { doubtfulVersion } from './version.js';

/** Most entries in one message. */
const MOST_ENTRIES = 4096;
/** Most rounds without an answer whose beginning is kept: a lease begins with the newest that was answered. */
const MOST_ROUNDS = 64;
/** Most entries that one step sends a follower, give or take a message: its next answer asks for more. A window of small ones would keep both busy for long. */
const MOST_AT_ONCE = 16_384;
const NO_ENTRIES: readonly LogEntry[] = [];

/** An unanswered farewell is given up after so many election timeouts. */
const FAREWELL_TIMEOUTS = 10;

/**
 * Leader: keeps the progress of each other member, and of each removed member that may not know it yet. Nothing is
 * known of a new member: the leader probes its log from `nextIndex` on, the end of the leader's own log (Figure 2).
 */
export function fitProgress(s: RaftState, nextIndex: number, now: number): void {
  const before = s.progress;
  const progressOf = new Map<NodeId, Progress>();
  const { index } = s.configurations.at(-1)!;
  const members = new Map(possibleMembers(s).map((member) => [member.id, member]));
  for (const id of [...new Set([...members.keys(), ...before.keys()])].sort()) {
    if (id === s.id) continue;
    const member = memberOf(s.configuration, id) ?? members.get(id);
    const known = before.get(id);
    const isKnown = known !== undefined && (member === undefined || member.incarnation === known.incarnation);
    const progress = isKnown ? known : unknownProgress(member!.incarnation, nextIndex, now);
    if (memberOf(s.configuration, id) !== null) setLeaving(progress, null);
    else if (progress.leaving === null)
      setLeaving(progress, { address: member!.address, index, round: null, until: 0 });
    progressOf.set(id, progress);
  }
  s.leading!.progress = progressOf;
}

/**
 * Leader, when the last configuration is committed: a removed member hears of that in the next round, and is forgotten
 * (R29). Returns whether no removed member is left to be told.
 */
export function takeLeave(s: RaftState, now: number, out: Outputs): boolean {
  let isTold = true;
  let isChange = false;
  for (const [id, progress] of s.progress) {
    const { leaving } = progress;
    if (leaving === null) continue;
    if (leaving.round === null) {
      const until = now + FAREWELL_TIMEOUTS * s.settings.electionTimeoutMs.max;
      setLeaving(progress, { ...leaving, round: s.round + 1, until });
      isTold = false;
    } else if (now < leaving.until && (progress.ackedRound < leaving.round || progress.matchIndex < leaving.index))
      isTold = false;
    else {
      s.leading!.progress.delete(id);
      isChange = true;
    }
  }
  if (isChange) sayPeers(s, out);
  return isTold;
}

/** Sends each ready follower its missing entries. Followers with the same `nextIndex` share one message. */
export function replicate(s: RaftState, now: number, out: Outputs): void {
  let nextIndex = 0;
  let to: NodeId[] | null = null;
  for (const [id, progress] of s.progress) {
    if (!maySend(s, progress)) continue;
    if (progress.nextIndex <= s.log.baseIndex) startSending(s, progress, now, out);
    else if (to === null) {
      nextIndex = progress.nextIndex;
      to = [id];
    } else if (progress.nextIndex === nextIndex) to.push(id);
    else replicateTo(s, id, progress, now, out);
  }
  if (to === null) return;
  const end = batchEnd(s, nextIndex);
  out.push({ type: 'send', to, message: appendEntries(s, nextIndex, end) });
  for (const id of to) {
    const progress = s.progress.get(id)!;
    noteSent(progress, end);
    if (end < s.log.lastIndex) replicateTo(s, id, progress, now, out);
  }
}

/** Sends one follower as many entries as its window takes, and one step may send. */
function replicateTo(s: RaftState, id: NodeId, progress: Progress, now: number, out: Outputs): void {
  const most = progress.nextIndex + MOST_AT_ONCE;
  while (progress.nextIndex < most && maySend(s, progress)) {
    if (progress.nextIndex <= s.log.baseIndex) return startSending(s, progress, now, out);
    const end = batchEnd(s, progress.nextIndex);
    out.push({ type: 'send', to: id, message: appendEntries(s, progress.nextIndex, end) });
    noteSent(progress, end);
  }
}

function maySend(s: RaftState, progress: Progress): boolean {
  const { mode, nextIndex, matchIndex, probeEnd, paceEnd } = progress;
  if (nextIndex > s.log.lastIndex || mode === 'snapshot' || nextIndex > doubtfulVersion(s, progress)) return false;
  if (mode === 'probe') return probeEnd === 0;
  return nextIndex <= paceEnd && s.log.bytesBetween(matchIndex, nextIndex - 1) < s.settings.windowBytes;
}

/**
 * The last entry of a message that begins at `from`. An entry that says a version ends its message: some nodes may not
 * take the entries behind it.
 */
function batchEnd(s: RaftState, from: number): number {
  const end = s.log.batchEnd(from, withinCapacity(s, s.settings.appendBytes), MOST_ENTRIES);
  for (const { index } of s.versions) if (index >= from && index < end) return index;
  return end;
}

/** The entries `from..end`; none where `end` is before `from`. */
function appendEntries(s: RaftState, from: number, end: number): AppendEntries {
  const { log } = s;
  return {
    type: 'appendEntries',
    term: s.term,
    incarnation: s.identity.incarnation,
    prevLogIndex: from - 1,
    prevLogTerm: from === 1 ? 0 : log.termAt(from - 1),
    entries: end < from ? NO_ENTRIES : log.slice(from, end),
    commitIndex: s.commitIndex,
    round: s.round,
  };
}

/** Begins a round. A follower that answers a message of this round still followed the leader when the round began. */
export function beginRound(s: RaftState, now: number): void {
  const leading = s.leading!;
  leading.heartbeatAt = now + s.settings.heartbeatMs;
  leading.round++;
  leading.rounds.push({ number: leading.round, since: now });
  if (leading.rounds.length > MOST_ROUNDS) leading.rounds.shift();
  advanceRounds(s);
}

/** Peers that are sent the same message. */
interface Group {
  readonly nextIndex: number;
  readonly to: NodeId[];
}

function addTo(groups: Group[], nextIndex: number, id: NodeId): void {
  for (let i = 0; i < groups.length; i++)
    if (groups[i]!.nextIndex === nextIndex) {
      groups[i]!.to.push(id);
      return;
    }
  groups.push({ nextIndex, to: [id] });
}

/** Sends all peers a heartbeat, with a new round. */
export function sendHeartbeats(s: RaftState, now: number, out: Outputs): void {
  beginRound(s, now);
  maybeSetPace(s, now);
  const groups: Group[] = [];
  for (const [id, progress] of s.progress) {
    if (progress.mode === 'snapshot') retrySending(s, progress, now, out);
    else if (progress.nextIndex <= s.log.baseIndex) startSending(s, progress, now, out);
    // The heartbeat claims nothing of a peer that is fed a snapshot: all logs agree before the first entry.
    const nextIndex = progress.mode === 'snapshot' ? 1 : progress.nextIndex;
    addTo(groups, nextIndex, id);
  }
  for (const { nextIndex, to } of groups)
    out.push({ type: 'send', to, message: appendEntries(s, nextIndex, nextIndex - 1) });
}

/** Whether a quorum has answered within the longest election timeout. */
export function hearsQuorum(s: RaftState, now: number): boolean {
  const { max } = s.settings.electionTimeoutMs;
  return hasQuorum(s.configuration, (id) => {
    if (id === s.id) return true;
    const progress = s.progress.get(id);
    return progress !== undefined && progress.doubt === null && now - progress.heardAt < max;
  });
}

/** A peer has answered a message of this term. */
export function hearPeer(s: RaftState, progress: Progress, round: number, now: number): void {
  // No follower of this leader answers a round that has not begun.
  const isNews = noteHeard(progress, round > s.round ? 0 : round, now);
  if (isNews && round > s.quorumRound) advanceRounds(s);
}

function advanceRounds(s: RaftState): void {
  const { id: self } = s;
  const leading = s.leading!;
  const { progress, round, rounds } = leading;
  const newest = quorumIndex(s.configuration, (id) => (id === self ? round : (progress.get(id)?.ackedRound ?? 0)));
  if (newest <= leading.quorumRound) return;
  leading.quorumRound = newest;
  let done = 0;
  while (done < rounds.length && rounds[done]!.number <= newest) leading.quorumSince = rounds[done++]!.since;
  if (done > 0) dropFirst(rounds, done);
}

/**
 * A peer says up to where its log agrees, or where it doesn't. A member in doubt says so too, though it doesn't count.
 */
export function onAppendResult(
  s: RaftState,
  from: NodeId,
  progress: Progress,
  result: AppendEntriesResult['result'],
  now: number,
  out: Outputs,
): void {
  if (result.matched) onMatch(s, progress, result.matchIndex, now, out);
  else if (progress.mode !== 'snapshot') onConflict(s, progress, result);
  replicateTo(s, from, progress, now, out);
}

/** The logs agree up to `matchIndex`. */
function onMatch(s: RaftState, progress: Progress, matchIndex: number, now: number, out: Outputs): void {
  if (matchIndex > s.log.lastIndex) return; // No follower of this log can say so.
  if (progress.mode === 'probe') {
    becomeReplicate(progress);
    keepPace(s, progress);
  }
  raiseMatch(progress, matchIndex);
  if (progress.mode === 'snapshot' && progress.matchIndex >= s.log.baseIndex)
    becomeProbe(progress, progress.matchIndex + 1);
  // A member that was in doubt may have nothing new, and yet it counts from now on.
  if (matchIndex > s.commitIndex) maybeCommit(s, now, out);
}

/**
 * The follower's log lacks the entry before those of the append. It says the highest index at which it could agree, and
 * its term there; the leader narrows that in the same way. Each side skips whole terms, so a long divergent tail takes
 * one or two round trips (Raft §5.3; R40).
 *
 *     index      1  2  3  4  5  6  7  8
 *     leader     1  1  1  3  3  3  3  3      sends what follows 7, of term 3
 *     follower   1  1  1  1  2  2  2         could agree at 7, of term 2     ► the leader at 3, of term 1: next is 4
 */
function onConflict(
  s: RaftState,
  progress: Progress,
  { rejectedIndex, conflictTerm, conflictIndex }: Extract<AppendEntriesResult['result'], { matched: false }>,
): void {
  // This answers an older append: the entry has matched since, or the leader has stepped back already.
  if (rejectedIndex <= progress.matchIndex || rejectedIndex >= progress.nextIndex) return;
  if (progress.mode === 'probe' && rejectedIndex !== progress.nextIndex - 1) return;
  const { log } = s;
  const highest = Math.min(conflictIndex, rejectedIndex - 1);
  // Below the base of the log nothing is known to agree: with `nextIndex` there a snapshot is due.
  const agreeing =
    highest < log.baseIndex ? Math.min(log.baseIndex, rejectedIndex) - 1 : log.findTermAtMost(highest, conflictTerm);
  becomeProbe(progress, Math.max(agreeing, progress.matchIndex) + 1);
  assert(progress.nextIndex <= rejectedIndex, 'a refused append is followed by one that begins earlier');
}
