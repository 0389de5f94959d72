/**
 * Linearizable reads without an entry (ReadIndex; thesis §6.4). A read may take place once the state machine has all
 * entries that were committed when the read was asked for. A round finds out whether this leader knows them all:
 *
 *     asked ─► a round begins ─► a quorum still follows this leader ─► applied up to the index ─► readable
 *
 * The round must begin after the read was asked for (R8); many reads share one. A follower asks the leader, with its
 * boot and a number, and answers its own reads.
 */
import type { Ref } from '@dsys/core';
import type { NodeId } from '@dsys/transport';
import { isVoterHere } from './membership.js';
import type { ReadIndex, ReadIndexResult } from './message.js';
import { isToThisBoot, send } from './send.js';
import { dropFirst, type Outputs, type PendingRead, type Question, type RaftState } from './state.js';

/** A caller of this node asks for a read. */
export function onRead(s: RaftState, ref: Ref, now: number, out: Outputs): void {
  if (s.role === 'leader') awaitRound(s, readAfter(s, ref, null, now), now, out);
  else if (s.leader === null || s.doubt !== null)
    out.push({ type: 'answer', ref, answer: { outcome: 'not-leader', hint: s.leader } });
  else s.asked.push({ ref, number: ++s.readNumber, since: now });
}

/** Another node asks the leader about its reads. */
export function onReadIndex(s: RaftState, from: NodeId, message: ReadIndex, now: number, out: Outputs): void {
  if (s.role !== 'leader') return refuseReadIndex(s, from, message, out);
  const question = questionOf(from, message);
  if (!isAskedAlready(s.reads, question)) awaitRound(s, readAfter(s, null, question, now), now, out);
}

/** Answers that this node can't say. The sender asks again. */
export function refuseReadIndex(s: RaftState, from: NodeId, message: ReadIndex, out: Outputs): void {
  sayReadIndex(s, questionOf(from, message), null, out);
}

const questionOf = (from: NodeId, { incarnation, boot, number }: ReadIndex): Question => ({
  from,
  incarnation,
  boot,
  number,
});

/**
 * Whether the same question waits already, from the same disk and since the same start. An earlier start's question is
 * another one.
 */
function isAskedAlready(reads: readonly PendingRead[], { from, incarnation, boot, number }: Question): boolean {
  for (let i = 0; i < reads.length; i++) {
    const { asked } = reads[i]!;
    if (asked === null || asked.number !== number || asked.from !== from) continue;
    if (asked.boot === boot && asked.incarnation === incarnation) return true;
  }
  return false;
}

/** A read that waits for the next round. It is made field by field: a spread takes ten times as long. */
function readAfter(s: RaftState, ref: Ref | null, asked: Question | null, since: number): PendingRead {
  const index = hasCommittedOwn(s) ? s.commitIndex : null;
  return { ref, asked, round: s.round + 1, index, since };
}

function awaitRound(s: RaftState, read: PendingRead, now: number, out: Outputs): void {
  const { index } = read;
  if (index !== null && hasLease(s, now)) confirm(s, read, index, out);
  else s.leading!.reads.push(read);
}

/**
 * Whether an entry of this term is committed. Until then the leader may not know which entries earlier leaders
 * committed (R7, R9).
 */
const hasCommittedOwn = (s: RaftState): boolean => s.commitIndex >= s.termStartIndex;

/**
 * Whether no other node can lead yet (thesis §6.4.1). When the newest round that a quorum answered began, all nodes of
 * that quorum followed this leader. None of them votes for another within the least election timeout, by clocks that
 * differ by the drift. Both clocks are read in whole milliseconds, so two go off. The time of this step decides: after
 * a pause it is late enough.
 */
export function hasLease(s: RaftState, now: number): boolean {
  const { leaseReads, electionTimeoutMs } = s.settings;
  // Nodes vote at once for a peer that was told to stand. And a leader that has left the voters can't count on those
  // who stay.
  if (!isVoterHere(s)) return false;
  if (leaseReads === null || s.quorumSince === null || s.transfer !== null || s.hasHandedOver) return false;
  return now - s.quorumSince < electionTimeoutMs.min * (1 - leaseReads.maxDriftPpm / 1_000_000) - 2;
}

/**
 * The clock has stood still: answers that come from now on may be old too, so only rounds that begin later give a lease
 * (R11).
 */
export function endLease(s: RaftState): void {
  if (s.leading === null) return;
  s.leading.quorumSince = null;
  s.leading.rounds = [];
}

/** Leader: whether reads wait for a round that has not begun, and none is under way. */
export const wantsRound = (s: RaftState): boolean =>
  s.reads.length > 0 && s.reads[s.reads.length - 1]!.round > s.round && s.quorumRound === s.round;

/** Leader: lets go of the reads whose round a quorum has answered. */
export function confirmReads(s: RaftState, out: Outputs): void {
  let done = 0;
  while (done < s.reads.length && s.reads[done]!.round <= s.quorumRound) {
    const read = s.reads[done]!;
    if (read.index === null && !hasCommittedOwn(s)) break;
    confirm(s, read, read.index ?? s.commitIndex, out);
    done++;
  }
  if (done > 0) dropFirst(s.leading!.reads, done);
}

function confirm(s: RaftState, { ref, asked, since }: PendingRead, index: number, out: Outputs): void {
  if (ref === null) sayReadIndex(s, asked!, index, out);
  else awaitApplied(s, ref, index, since, out);
}

function awaitApplied(s: RaftState, ref: Ref, index: number, since: number, out: Outputs): void {
  if (s.appliedIndex >= index) out.push({ type: 'answer', ref, answer: { outcome: 'readable', index } });
  else s.ready.push({ ref, index, since });
}

/** The state machine has come further. */
export function answerReady(s: RaftState, out: Outputs): void {
  if (s.ready.length === 0) return;
  s.ready = s.ready.filter(({ ref, index }) => {
    if (index > s.appliedIndex) return true;
    out.push({ type: 'answer', ref, answer: { outcome: 'readable', index } });
    return false;
  });
}

/** Follower: asks for all reads that wait, unless it waits for an answer; then they share the next question. */
export function askLeader(s: RaftState, now: number, out: Outputs): void {
  if (s.leader === null || s.askedNumber !== 0) return;
  const { number } = s.asked[s.asked.length - 1]!;
  s.askedNumber = number;
  s.askedAt = now;
  const { term, boot } = s;
  send(out, s.leader, { type: 'readIndex', term, incarnation: s.identity.incarnation, boot, number });
}

/**
 * Follower: the leader has answered for all reads of this boot up to a number. The answer to a later question does for
 * them too, the answer to an earlier one never.
 */
export function onReadIndexResult(s: RaftState, message: ReadIndexResult, out: Outputs): void {
  const { number, index } = message;
  // With `index` null the leader can't say. It is asked again after a while, as after an answer that was lost.
  if (!isToThisBoot(s, message) || index === null || s.asked.length === 0) return;
  if (number >= s.askedNumber) s.askedNumber = 0;
  let done = 0;
  while (done < s.asked.length && s.asked[done]!.number <= number) {
    const { ref, since } = s.asked[done++]!;
    awaitApplied(s, ref, index, since, out);
  }
  if (done === s.asked.length) s.asked.length = 0;
  else if (done > 0) s.asked.splice(0, done);
}

/** Asks again after a heartbeat's time, and gives up reads that have waited for the longest election timeout. */
export function onReadTimeout(s: RaftState, now: number, out: Outputs): void {
  const since = now - s.settings.electionTimeoutMs.max;
  const isOver = (read: { readonly ref: Ref | null; readonly since: number }): boolean => {
    if (read.since > since) return false;
    if (read.ref !== null) out.push({ type: 'answer', ref: read.ref, answer: { outcome: 'unknown' } });
    return true;
  };
  if (s.leading !== null) s.leading.reads = s.reads.filter((read) => !isOver(read));
  if (s.ready.length > 0) s.ready = s.ready.filter((read) => !isOver(read));
  if (s.asked.length > 0) s.asked = s.asked.filter((read) => !isOver(read));
  if (now - s.askedAt < s.settings.heartbeatMs) return;
  s.askedNumber = 0;
  s.askedAt = now;
}

/** When `onReadTimeout` has something to do: some read waits. */
export function readDeadline(s: RaftState): number {
  const { reads, ready, asked } = s;
  const { electionTimeoutMs, heartbeatMs } = s.settings;
  let { since } = (reads[0] ?? ready[0] ?? asked[0])!;
  if (ready.length > 0) since = Math.min(since, ready[0]!.since);
  if (asked.length === 0) return since + electionTimeoutMs.max;
  since = Math.min(since, asked[0]!.since);
  return Math.min(since + electionTimeoutMs.max, s.askedAt + heartbeatMs);
}

function sayReadIndex(s: RaftState, question: Question, index: number | null, out: Outputs): void {
  const { term } = s;
  const { incarnation } = s.identity;
  const { from, incarnation: asker, boot, number } = question;
  send(out, from, { type: 'readIndexResult', term, incarnation, asker, boot, number, index });
}
