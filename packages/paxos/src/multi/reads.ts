/**
 * Linearizable reads without a slot. A read may take place once the state machine has everything that was chosen when the read was
 * asked for. Only a round finds out whether this leader knows all of it (P7):
 *
 *     asked ─► a round begins ─► a quorum still takes part in this ballot ─► applied up to the index ─► readable
 *
 * Each node has one question under way, for all its reads up to a number; the leader asks itself in the same way.
 */
import type { Ref } from '@dsys/core';
import type { NodeId } from '@dsys/transport';
import { learnChosen } from './acceptor.js';
import { hasLease } from './leases.js';
import type { LogMessage } from './message.js';
import { sendHeartbeats } from './replication.js';
import { send } from './send.js';
import { isSameBallot, type LogState, type Outputs, type Question } from './state.js';

/** A caller of this node asks for a read. */
export function onRead(s: LogState, ref: Ref, now: number, out: Outputs): void {
  if (s.leader === null) out.push({ type: 'answer', ref, answer: { outcome: 'not-leader', hint: null } });
  else s.reads.push({ ref, number: ++s.readNumber, since: now, index: null });
}

/** Ends each step: asks for the reads that wait, and answers those that may take place. */
export function serveReads(s: LogState, now: number, out: Outputs): void {
  if (s.leading !== null) answerQuestions(s, now, out);
  if (s.reads.length === 0) return;
  askLeader(s, now, out);
  answerReads(s, out);
}

function askLeader(s: LogState, now: number, out: Outputs): void {
  const { reads, leader, boot, settings } = s;
  const last = reads[reads.length - 1]!;
  if (leader === null || s.askedNumber !== 0 || last.index !== null) return;
  s.askedNumber = last.number;
  s.askedAt = now;
  const question = { incarnation: settings.incarnation, boot, number: last.number };
  if (leader !== s.id) send(s, leader, { type: 'readIndex', boot, number: last.number }, out);
  else {
    hearQuestion(s, s.id, question, now);
    answerQuestions(s, now, out);
  }
}

/** The leader hears a question: a round that begins later must be answered. */
export function hearQuestion(
  s: LogState,
  from: NodeId,
  { incarnation, boot, number }: Pick<Question, 'incarnation' | 'boot' | 'number'>,
  now: number,
): void {
  const { leading, chosenIndex } = s;
  // A leader that has yet to stand anew doesn't know all leaders that there may be (P17).
  if (leading === null || leading.stopIndex !== null) return;
  const known = leading.questions.get(from);
  // The round for an earlier question of this start goes on: a node that asks all the time would else never be answered.
  if (
    known?.incarnation === incarnation &&
    known.boot === boot &&
    (known.number === number || known.round <= leading.round)
  )
    return;
  // Earlier leaders may have chosen anything up to `recoveredIndex` (P12).
  const index = Math.max(chosenIndex, leading.recoveredIndex);
  leading.questions = new Map(leading.questions).set(from, {
    incarnation,
    boot,
    number,
    round: hasLease(s, now) ? 0 : leading.round + 1,
    index,
  });
}

function answerQuestions(s: LogState, now: number, out: Outputs): void {
  const leading = s.leading!;
  if (leading.questions.size === 0) return;
  const isWaiting = ({ round }: Question) => round > leading.round;
  if (leading.quorumRound === leading.round && [...leading.questions.values()].some(isWaiting))
    sendHeartbeats(s, now, out);
  const left = new Map(leading.questions);
  for (const [from, { round, index, ...question }] of left) {
    if (round > leading.quorumRound || index > s.chosenIndex) continue;
    left.delete(from);
    if (from === s.id) settleReads(s, question.number, index);
    else send(s, from, { type: 'readable', ballot: s.promised!, ...question, index }, out);
  }
  if (left.size < leading.questions.size) leading.questions = left;
}

/** The leader has answered for all reads of this boot up to a number. */
export function onReadable(s: LogState, message: Extract<LogMessage, { type: 'readable' }>): void {
  const { ballot, incarnation, boot, number, index } = message;
  // A new disk counts its starts anew (P14).
  if (boot !== s.boot || incarnation !== s.settings.incarnation) return;
  if (isSameBallot(ballot, s.promised)) learnChosen(s, index);
  settleReads(s, number, index);
}

function settleReads(s: LogState, number: number, index: number): void {
  if (number >= s.askedNumber) s.askedNumber = 0;
  const { reads } = s;
  // The reads without an index are the last ones.
  for (let i = reads.length - 1; i >= 0 && reads[i]!.index === null; i--)
    if (reads[i]!.number <= number) reads[i] = { ...reads[i]!, index };
}

/** Answers reads in the order in which they came. Each step ends here, so it must not look at all that wait. */
function answerReads({ reads, appliedIndex }: LogState, out: Outputs): void {
  let count = 0;
  for (const { ref, index } of reads) {
    if (index === null || index > appliedIndex) break;
    out.push({ type: 'answer', ref, answer: { outcome: 'readable', index } });
    count++;
  }
  if (count > 0) reads.splice(0, count);
}

/** Asks again after a heartbeat's time, and gives up reads that have waited for the longest election timeout. */
export function onReadTimeout(s: LogState, now: number, out: Outputs): void {
  const since = now - s.settings.electionTimeoutMs.max;
  for (const read of s.reads)
    if (read.since <= since) out.push({ type: 'answer', ref: read.ref, answer: { outcome: 'unknown' } });
  s.reads = s.reads.filter((read) => read.since > since);
  if (now - s.askedAt >= s.settings.heartbeatMs) s.askedNumber = 0;
}

/** When `onReadTimeout` has something to do; null where nobody reads. */
export function readDeadline({ reads, askedNumber, askedAt, settings }: LogState): number | null {
  if (reads.length === 0) return null;
  const giveUpAt = reads[0]!.since + settings.electionTimeoutMs.max;
  return askedNumber === 0 ? giveUpAt : Math.min(giveUpAt, askedAt + settings.heartbeatMs);
}
