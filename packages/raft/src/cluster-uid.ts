/**
 * The number of a cluster: it tells two clusters of one name apart. Their logs begin with the same index and term, so that
 * equal index and term would be taken for equal entries (Raft §5.3 holds within one cluster).
 *
 *     index    1                2                       3
 *              configuration    version 1/1, repeated   command …      the time of entry 2 says the number: 48392
 *                               └ by the first leader
 *
 * A leader says the number with each round. A node that knows it to be committed has *settled* on it, and refuses
 * leaders with another one. The number travels in fields that the first release reads too. Why that is enough is in
 * `docs/decisions/0050-raft-cluster-uid.md`.
 */
import type { NodeId } from '@dsys/transport';
import type { LogEntry } from './entry.js';
import type { AppendEntries, InstallSnapshot, TimeoutNow } from './message.js';
import type { Outputs, RaftState } from './state.js';

/** Numbers are `1..MOST_NUMBERS`; 0 stands for none. */
export const MOST_NUMBERS: number = 2 ** 20 - 1;
/** Rounds from here on say a number. A leader without one would need centuries to count so far. */
const NUMBERED = 2 ** 52;
/** Rounds that a leader has in a term. */
const ROUNDS = 2 ** 32;
/**
 * Longest leap of a log's time, ms, where the log has more than its first entry: its client sessions age by that much.
 */
const MOST_AGEING_MS = 2 ** 16;

/**
 * The number that follows from the time of the entry which repeats the version in force. In a new cluster that time was
 * drawn.
 */
export const numberOf = (timeMs: number): number => 1 + ((timeMs - 1) % MOST_NUMBERS);

/** By how much the first leader moves the log's time on, so that the entry that it appends says a number that was drawn. */
export const leapOf = (drawn: number, isNew: boolean): number => (isNew ? drawn : 1 + (drawn % MOST_AGEING_MS));

/** The round before a leader's first. */
export const roundBefore = (clusterNumber: number): number =>
  clusterNumber === 0 ? 0 : NUMBERED + clusterNumber * ROUNDS;

/** The number that a leader says with this round: 0 for none, as in the first release. */
export const numberIn = (round: number): number => (round < NUMBERED ? 0 : Math.floor((round - NUMBERED) / ROUNDS));

/** Whether a leader has used up most of its rounds: one more term gives it new ones. */
export const isOutOfRounds = (round: number): boolean => round >= NUMBERED && round % ROUNDS > ROUNDS - 2 ** 24;

/** The end of a snapshot's name. */
export const endOfName = (clusterNumber: number): string => (clusterNumber === 0 ? '' : `-c${clusterNumber}`);

/** The number that a snapshot's name ends with, or 0. */
export function numberInName(name: string): number {
  const number = Number(/-c([1-9]\d{0,6})$/.exec(name)?.[1] ?? 0);
  return number <= MOST_NUMBERS ? number : 0;
}

/** The number in the log up to `at`: from its entries, or from the snapshot that stands for them. */
export const numberAt = (s: RaftState, at: number): number =>
  s.versions.findLast(({ index }) => index <= at)?.clusterNumber ?? 0;

/** The commit index has risen. Settles on the number if its entry is committed. */
export function settleNumber(s: RaftState): void {
  if (s.settledNumber === s.version.clusterNumber) return;
  const number = numberAt(s, s.commitIndex);
  if (number !== 0) s.settledNumber = number;
}

/**
 * Whether a leader's message is of another cluster: then the node believes nothing in it, not even its term. A node
 * that has not settled follows any leader, and within a term only the leader that it heard first.
 */
export function isOfOtherCluster(
  s: RaftState,
  from: NodeId,
  message: AppendEntries | InstallSnapshot | TimeoutNow,
  now: number,
  out: Outputs,
): boolean {
  const number = numberIn(message.round);
  if (number === s.version.clusterNumber) return false;
  const isSettled = s.settledNumber !== 0;
  const isOther =
    number === 0
      ? isSettled && message.type === 'appendEntries' && deniesCommitted(s, message)
      : isSettled || (message.term === s.term && isHeardOtherwise(s, number));
  if (isOther) refuseLeader(s, from, number, now, out);
  return isOther;
}

/** Whether this term has a leader with another number: this node, or one that it has heard. */
function isHeardOtherwise({ role, version, heardRound }: RaftState, number: number): boolean {
  const heard = role === 'leader' ? version.clusterNumber : numberIn(heardRound);
  return heard !== 0 && heard !== number;
}

/**
 * A leader of the first release says no number. A leader whose log lacks entries that are committed here can't be of
 * this cluster (Raft §5.4.3).
 */
function deniesCommitted({ log, commitIndex, term }: RaftState, message: AppendEntries): boolean {
  const { prevLogIndex, prevLogTerm, entries } = message;
  if (message.term < term) return false; // The sender may have been deposed.
  const isOther = (index: number, of: number): boolean =>
    index >= log.baseIndex && index <= commitIndex && log.termAt(index) !== of;
  if (isOther(prevLogIndex, prevLogTerm)) return true;
  return prevLogIndex < commitIndex && entries.some((entry) => isOther(entry.index, entry.term));
}

/** Notes a leader that was refused, and emits an event once for each. */
function refuseLeader(s: RaftState, id: NodeId, clusterNumber: number, now: number, out: Outputs): void {
  const { stranger } = s;
  if (stranger === null || stranger.id !== id || stranger.clusterNumber !== clusterNumber)
    out.push({ type: 'event', event: { type: 'otherCluster', id, clusterNumber, own: s.version.clusterNumber } });
  s.stranger = { id, clusterNumber, at: now };
}

/**
 * Follower: where this log has another number than the leader, the leader's log lacks the entry that says it, and all
 * entries behind that. Returns the index of that entry, or null.
 */
export function foundedOtherwise(s: RaftState): number | null {
  const number = numberIn(s.heardRound);
  const { clusterNumber } = s.version;
  if (number === 0 || clusterNumber === 0 || number === clusterNumber) return null;
  return s.versions.find((each) => each.clusterNumber === clusterNumber)!.index;
}

/**
 * Follower: each first member made entry 1 by itself, from the members that it was told. So its index and term prove
 * nothing, and the leader is asked for the entry itself, until an entry behind it is committed.
 */
export const isFirstUnproven = (s: RaftState): boolean =>
  numberIn(s.heardRound) !== 0 && s.agreedIndex === 0 && s.commitIndex === 0;

/** Whether the leader's first entry has other members than this node was told. */
export function isOtherFirst(s: RaftState, { index, bytes }: LogEntry): boolean {
  if (index !== 1 || !isFirstUnproven(s)) return false;
  const own = s.log.at(1).bytes;
  return bytes.length !== own.length || bytes.some((byte, i) => byte !== own[i]);
}

/**
 * Follower: the first release takes snapshots that forget the number. Once an entry of the leader's own term is
 * committed, the entry that says the number is too.
 */
export function relearnNumber(s: RaftState): void {
  const clusterNumber = numberIn(s.heardRound);
  if (clusterNumber === 0 || s.version.clusterNumber !== 0) return;
  if (s.log.termAt(s.commitIndex) === s.term) takeNumber(s, clusterNumber);
}

/** Takes over the number of this cluster. Its entry is in front of those that the log still has. */
export function takeNumber(s: RaftState, clusterNumber: number): void {
  s.versions = s.versions.map((each) => ({ ...each, clusterNumber }));
  s.version = s.versions.at(-1)!;
  s.settledNumber = clusterNumber;
}
