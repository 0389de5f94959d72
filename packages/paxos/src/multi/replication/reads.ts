/**
 * Linearizable reads without a log entry, like ReadIndex in Raft. A read may proceed once the state machine has applied
 * everything that was chosen when the read was requested. A heartbeat round confirms that the leader has not been
 * deposed:
 *
 *     request ─► a round starts ─► a quorum acknowledges the ballot ─► applied up to the index ─► readable
 *
 * Each node has one read-index request in flight, which covers all its reads up to a number. The leader handles its own
 * reads in the same way.
 */
import { electionTimeoutOf, type Ref } from '@dsys/core';
import type { NodeId } from '@dsys/transport';
import { learnChosen } from '../acceptor.js';
import type { LogMessage } from '../message.js';
import { send } from '../send.js';
import { isSameBallot, type LogState, type Outputs } from '../state.js';
import { hasLease } from './leases.js';
import { sendHeartbeats } from './replication.js';

/** The fields of a node's state for linearizable reads. */
export interface ReadFields {
  /** Pending local reads. */
  pendingReads: PendingRead[];
  /** Number of reads requested since the start. */
  readNumber: number;
  /** The number in the in-flight read-index request, or 0 if there is none. */
  requestedReadNumber: number;
  readRequestedAt: number;
  /** This acceptor makes no promises before this time (see `leases.ts`). */
  readonly noPromisesUntil: number;
}

/**
 * A pending read. `index` is `null` until the leader provides the read index.
 *
 * @internal
 */
export interface PendingRead {
  readonly ref: Ref;
  readonly number: number;
  readonly since: number;
  readonly index: number | null;
}

/**
 * A node's read-index request, and the heartbeat round that must be acknowledged first.
 *
 * @internal
 */
export interface Question {
  readonly incarnation: number;
  readonly boot: number;
  readonly number: number;
  readonly round: number;
  readonly index: number;
}

/** Queues a local read. */
export function onRead(s: LogState, ref: Ref, now: number, out: Outputs): void {
  if (s.leader === null) {
    out.push({ type: 'answer', ref, answer: { outcome: 'not-leader', hint: null } });
  } else {
    s.pendingReads.push({ ref, number: ++s.readNumber, since: now, index: null });
  }
}

/** Requests a read index for pending reads and completes the ones that are ready. Called at the end of each step. */
export function serveReads(s: LogState, now: number, out: Outputs): void {
  if (s.leading !== null) answerReadIndexes(s, now, out);
  if (s.pendingReads.length === 0) return;
  requestReadIndex(s, now, out);
  answerReads(s, out);
}

function requestReadIndex(s: LogState, now: number, out: Outputs): void {
  const { pendingReads, leader, boot, settings } = s;
  const last = pendingReads[pendingReads.length - 1]!;
  if (leader === null || s.requestedReadNumber !== 0 || last.index !== null) return;

  s.requestedReadNumber = last.number;
  s.readRequestedAt = now;
  const request = { incarnation: settings.incarnation, boot, number: last.number };
  if (leader !== s.id) {
    send(s, leader, { type: 'readIndex', boot, number: last.number }, out);
  } else {
    onReadIndex(s, s.id, request, now);
    answerReadIndexes(s, now, out);
  }
}

/** Leader: queues a read-index request. Without a lease, it waits for a round that starts later. */
export function onReadIndex(
  s: LogState,
  from: NodeId,
  { incarnation, boot, number }: Pick<Question, 'incarnation' | 'boot' | 'number'>,
  now: number,
): void {
  const { leading, chosenIndex } = s;
  // A leader that must rerun phase 1 cannot rule out another leader in the new configuration.
  if (leading === null || leading.stopIndex !== null) return;

  const known = leading.questions.get(from);
  // Keep an earlier request whose round has started. Otherwise a node that reads continuously would starve.
  if (
    known?.incarnation === incarnation &&
    known.boot === boot &&
    (known.number === number || known.round <= leading.round)
  ) {
    return;
  }

  // Earlier leaders may have chosen any slot up to `recoveredIndex`.
  const index = Math.max(chosenIndex, leading.recoveredIndex);
  leading.questions = new Map(leading.questions).set(from, {
    incarnation,
    boot,
    number,
    round: hasLease(s, now) ? 0 : leading.round + 1,
    index,
  });
}

function answerReadIndexes(s: LogState, now: number, out: Outputs): void {
  const leading = s.leading!;
  if (leading.questions.size === 0) return;

  const isWaiting = ({ round }: Question) => round > leading.round;
  if (leading.quorumRound === leading.round && [...leading.questions.values()].some(isWaiting)) {
    sendHeartbeats(s, now, out);
  }

  const left = new Map(leading.questions);
  for (const [from, { round, index, ...question }] of left) {
    if (round > leading.quorumRound || index > s.chosenIndex) continue;
    left.delete(from);
    if (from === s.id) {
      settleReads(s, question.number, index);
    } else {
      send(s, from, { type: 'readable', ballot: s.promised!, ...question, index }, out);
    }
  }

  if (left.size < leading.questions.size) leading.questions = left;
}

/** Handles the leader's read index for all reads of this boot up to `number`. */
export function onReadable(s: LogState, message: Extract<LogMessage, { type: 'readable' }>): void {
  const { ballot, incarnation, boot, number, index } = message;
  // Boot numbers restart on a new disk, so check the incarnation too.
  if (boot !== s.boot || incarnation !== s.settings.incarnation) return;
  if (isSameBallot(ballot, s.promised)) learnChosen(s, index);
  settleReads(s, number, index);
}

function settleReads(s: LogState, number: number, index: number): void {
  if (number >= s.requestedReadNumber) s.requestedReadNumber = 0;
  const { pendingReads } = s;
  // Reads without an index are at the end of the queue.
  for (let i = pendingReads.length - 1; i >= 0 && pendingReads[i]!.index === null; i--) {
    if (pendingReads[i]!.number <= number) pendingReads[i] = { ...pendingReads[i]!, index };
  }
}

/** Completes reads in arrival order. Runs on every step, so it must not scan the entire queue. */
function answerReads({ pendingReads, appliedIndex }: LogState, out: Outputs): void {
  let count = 0;
  for (const { ref, index } of pendingReads) {
    if (index === null || index > appliedIndex) break;
    out.push({ type: 'answer', ref, answer: { outcome: 'readable', index } });
    count++;
  }
  if (count > 0) pendingReads.splice(0, count);
}

/** Resends the request after one heartbeat interval, and fails reads older than the maximum election timeout. */
export function onReadTimeout(s: LogState, now: number, out: Outputs): void {
  const since = now - electionTimeoutOf(s).max;
  for (const read of s.pendingReads) {
    if (read.since <= since) out.push({ type: 'answer', ref: read.ref, answer: { outcome: 'unknown' } });
  }
  s.pendingReads = s.pendingReads.filter((read) => read.since > since);
  if (now - s.readRequestedAt >= s.settings.heartbeatMs) s.requestedReadNumber = 0;
}

/** Returns when `onReadTimeout` is next due, or `null` if no reads are pending. */
export function readDeadline(s: LogState): number | null {
  const { pendingReads, requestedReadNumber, readRequestedAt, settings } = s;
  if (pendingReads.length === 0) return null;
  const giveUpAt = pendingReads[0]!.since + electionTimeoutOf(s).max;
  return requestedReadNumber === 0 ? giveUpAt : Math.min(giveUpAt, readRequestedAt + settings.heartbeatMs);
}
