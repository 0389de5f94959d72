/**
 * Detects a leader that contradicts the slots that this node knows to be chosen, and stops the node. Paxos rules that
 * out, unless members have forgotten votes, for example by starting from old copies of their disks.
 *
 * Unlike Raft's AppendEntries, an `accept` does not identify the slots before it. So after a start, and in each new
 * ballot, a follower requests its last chosen slot from the leader, and compares the two values:
 *
 *     follower ── accepted {index: 7, missing: 7} ──► leader ── accept {slot 7} ──► follower
 *
 * The request is sent in addition to the usual response, and nothing waits for it.
 *
 * The stop outlasts restarts, so each sign must be a proof, and its function gives the argument. Only messages in the
 * promised ballot are checked, because a deposed leader may have proposed anything. A low `first` or `chosenIndex` proves
 * nothing, because both can lag in a correct cluster. A wiped or restored node merely knows fewer chosen slots.
 *
 * `docs/decisions/0165-old-copies.md` has the reasons, and the cases that remain undetected.
 */
import { contradictedHistory, type SafetyViolation } from '@dsys/core';
import { type Ballot, compareBallots } from '../ballot.ts';
import { partsOf } from './membership/disk-generation.ts';
import type { SlotEntry } from './replication/entry.ts';
import { isSameBallot, type LogState } from './state.ts';

/**
 * A node's knowledge when it started or joined the current ballot, and the progress of the comparison. Immutable.
 *
 * @internal
 */
export interface HistoryCheck {
  /** The last slot that the node knew to be chosen. */
  readonly index: number;
  /** An upper bound on the `origin` of that slot's value, or `null` if none is known. */
  readonly maxOrigin: Ballot | null;
  /** Number of reads that had been requested. */
  readonly readNumber: number;
  /** Number of times that the slot may still be requested. It is 0 once the slot has been compared. */
  readonly requestsLeft: number;
  /** The heartbeat round of the latest request, or `null` before the first. */
  readonly requestedRound: number | null;
}

/** Messages can be lost, so a request is repeated. The leader may have compacted the slot, so the repetitions end. */
const MAX_REQUESTS = 5;

/** Starts a comparison with the next leader. Call it at a start, and before the promise rises. */
export function startHistoryCheck(s: LogState): void {
  const { chosenIndex: index, historyCheck: previous, readNumber } = s;
  if (index === 0) return;

  const maxOrigin = previous?.index === index ? previous.maxOrigin : maxOriginOfLastChosen(s);
  s.historyCheck = { index, maxOrigin, readNumber, requestsLeft: MAX_REQUESTS, requestedRound: null };
}

/**
 * If this node took the snapshot that ends with the slot, it has voted for the value. A vote's origin is at most its
 * ballot, which is at most the promise, unless corruption has erased the promise.
 */
function maxOriginOfLastChosen({ log, chosenIndex, snapshot, diskGeneration, promised }: LogState): Ballot | null {
  const vote = log.at(chosenIndex);
  if (vote !== null) return vote.origin;

  return snapshot?.name.startsWith('taken-') && partsOf(diskGeneration).since === 0 ? promised : null;
}

/** Returns the slot to request from the leader now, or `null`. There is at most one request per heartbeat round. */
export function takeSlotToCompare(s: LogState): number | null {
  const { historyCheck: check, receivedRound } = s;
  if (check === undefined || check.requestsLeft === 0 || check.requestedRound === receivedRound) return null;

  // The leader distinguishes the request from a gap because the same message acknowledges the slot.
  if (s.durableIndex < check.index) return null;

  // A leader with a shorter history may reach the slot much later, so requests count only from then on.
  const requestsLeft = s.leaderChosenIndex < check.index ? check.requestsLeft : check.requestsLeft - 1;
  s.historyCheck = { ...check, requestsLeft, requestedRound: receivedRound };
  return check.index;
}

/**
 * Throws if the current leader proposes another value for a slot that this node knows to be chosen.
 *
 * This node learned the slot from a vote in a ballot up to its promise, whose leader reported it as chosen. So it was
 * chosen in that ballot or an earlier one, and all proposals since have the same value (Paxos Made Simple §2.2, P2b),
 * however long they were delayed. Phase 1 changes only a vote's ballot, so the value includes its origin and timestamp.
 */
export function compareChosenSlots(s: LogState, proposals: readonly SlotEntry[]): void {
  for (let i = 0; i < proposals.length && proposals[i]!.index <= s.chosenIndex; i++) {
    const proposal = proposals[i]!;
    const own = s.log.at(proposal.index);
    if (own !== null && !hasSameValue(own, proposal)) throw leaderLacksSlot(s, proposal.index);

    const check = s.historyCheck;
    if (check?.index !== proposal.index) continue;

    // If the slot is compacted, only the bound on its origin is left to compare.
    const isTooNew = check.maxOrigin !== null && compareBallots(proposal.origin, check.maxOrigin) > 0;
    if (isTooNew) throw leaderLacksSlot(s, proposal.index);
    s.historyCheck = { ...check, requestsLeft: 0 };
  }
}

/**
 * Throws if the read index for this boot's read `number` is below a slot that was chosen before the read was requested.
 * That is the definition of a stale read, which a correct cluster never serves.
 *
 * It deliberately ignores slots learned since the check started. A node that starts from an old copy repeats boot
 * numbers, so a delayed response may be meant for an earlier process, which knew only what is in the copy.
 */
export function checkReadIndex(s: LogState, number: number, index: number): void {
  const check = s.historyCheck;
  if (check !== undefined && number > check.readNumber && index < check.index) throw leaderLacksSlot(s, check.index);
}

const hasSameValue = (a: SlotEntry, b: SlotEntry): boolean =>
  isSameBallot(a.origin, b.origin) &&
  a.timeMs === b.timeMs &&
  a.bytes.length === b.bytes.length &&
  a.bytes.every((byte, i) => byte === b.bytes[i]);

const leaderLacksSlot = ({ id, promised }: LogState, index: number): SafetyViolation =>
  contradictedHistory(
    'paxos',
    id,
    `The leader ${promised!.id} lacks the value of slot ${index}, which ${id} knows to be chosen`,
  );
