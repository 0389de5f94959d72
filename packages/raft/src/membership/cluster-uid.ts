/**
 * The cluster UID (`clusterNumber` in the state) distinguishes two clusters with the same name. Their logs start with
 * the same index and term, so without it the Log Matching property (Raft §5.3) would wrongly equate their entries.
 *
 *     index    1                2                       3
 *              configuration    version 1/1, repeated   command …      the time of entry 2 encodes the UID
 *                               └ by the first leader
 *
 * A leader encodes the UID in every round number. Once a node knows that the UID's entry is committed, the UID is
 * *settled*, and the node rejects leaders with a different one. The UID travels in fields that the first release, which
 * has no UIDs, can also read. `docs/decisions/0050-raft-cluster-uid.md` has the safety argument.
 */
import type { NodeId } from '@dsys/transport';
import type { AppendEntries, InstallSnapshot, TimeoutNow } from '../message.ts';
import type { LogEntry } from '../replication/entry.ts';
import type { Outputs, RaftState } from '../state.ts';

/** The highest UID. UIDs start at 1, and 0 means none. */
export const MAX_CLUSTER_UID: number = 2 ** 20 - 1;
/** Rounds from this value on encode a UID. A leader without a UID would need centuries to reach it. */
const FIRST_UID_ROUND = 2 ** 52;
/** Number of rounds available to a leader in one term. */
const ROUNDS = 2 ** 32;
/** Maximum jump of the log time, in ms, when an existing log gets a UID. Client sessions age by this much. */
const MAX_TIME_JUMP_MS = 2 ** 16;

/**
 * Derives the UID from the timestamp of the entry that assigns it: a version entry that leaves the format version
 * unchanged. In a new cluster, that time is random.
 */
export const uidFromTime = (timeMs: number): number => 1 + ((timeMs - 1) % MAX_CLUSTER_UID);

/** Returns how far the leader advances the log time so that its next entry encodes a random UID. */
export const timeJumpOf = (random: number, isNew: boolean): number =>
  isNew ? random : 1 + (random % MAX_TIME_JUMP_MS);

/** Returns the round number that precedes a leader's first round. */
export const roundBefore = (clusterNumber: number): number =>
  clusterNumber === 0 ? 0 : FIRST_UID_ROUND + clusterNumber * ROUNDS;

/** Returns the UID that a round number encodes, or 0 if it has none. */
export const uidInRound = (round: number): number =>
  round < FIRST_UID_ROUND ? 0 : Math.floor((round - FIRST_UID_ROUND) / ROUNDS);

/** Returns whether a leader has almost run out of round numbers. A new term resets them. */
export const isOutOfRounds = (round: number): boolean => round >= FIRST_UID_ROUND && round % ROUNDS > ROUNDS - 2 ** 24;

/** Returns the suffix that stores the UID in a snapshot name. */
export const uidSuffix = (clusterNumber: number): string => (clusterNumber === 0 ? '' : `-c${clusterNumber}`);

/** Returns the UID in a snapshot name, or 0. */
export function uidInName(name: string): number {
  const number = Number(/-c([1-9]\d{0,6})$/.exec(name)?.[1] ?? 0);
  return number <= MAX_CLUSTER_UID ? number : 0;
}

/** Returns the UID in effect at index `at`, from the log entries or the snapshot. */
export const uidAt = (s: RaftState, at: number): number =>
  s.versions.findLast(({ index }) => index <= at)?.clusterNumber ?? 0;

/** Settles the UID if its entry is committed. Called when the commit index advances. */
export function settleUid(s: RaftState): void {
  if (s.settledUid === s.version.clusterNumber) return;
  const number = uidAt(s, s.commitIndex);
  if (number !== 0) s.settledUid = number;
}

/**
 * Returns whether a leader's message comes from another cluster. If so, the node ignores all of it, including its term.
 * A node without a settled UID follows any leader, but within one term only the first leader that contacts it.
 */
export function isFromOtherCluster(
  s: RaftState,
  from: NodeId,
  message: AppendEntries | InstallSnapshot | TimeoutNow,
  now: number,
  out: Outputs,
): boolean {
  const number = uidInRound(message.round);
  if (number === s.version.clusterNumber) return false;
  const isSettled = s.settledUid !== 0;
  const isOther =
    number === 0
      ? isSettled && message.type === 'appendEntries' && contradictsCommitted(s, message)
      : isSettled || (message.term === s.term && hasLeaderWithOtherUid(s, number));
  if (isOther) refuseLeader(s, from, number, now, out);
  return isOther;
}

/** Returns whether this term already has a leader with a different UID: this node, or the leader that it follows. */
function hasLeaderWithOtherUid({ role, version, receivedRound }: RaftState, number: number): boolean {
  const leaderUid = role === 'leader' ? version.clusterNumber : uidInRound(receivedRound);
  return leaderUid !== 0 && leaderUid !== number;
}

/**
 * Detects a foreign leader that sends no UID, as in the first release. A leader whose log conflicts with an entry that
 * is committed here cannot belong to this cluster (Raft §5.4.3).
 */
function contradictsCommitted({ log, commitIndex, term }: RaftState, message: AppendEntries): boolean {
  const { prevLogIndex, prevLogTerm, entries } = message;
  if (message.term < term) return false; // The sender may have been deposed.
  const isOther = (index: number, of: number): boolean =>
    index >= log.baseIndex && index <= commitIndex && log.termAt(index) !== of;
  if (isOther(prevLogIndex, prevLogTerm)) return true;
  return prevLogIndex < commitIndex && entries.some((entry) => isOther(entry.index, entry.term));
}

/** Records a rejected leader, and emits an event unless it is the same leader as last time. */
function refuseLeader(s: RaftState, id: NodeId, clusterNumber: number, now: number, out: Outputs): void {
  const { foreignLeader } = s;
  if (foreignLeader === null || foreignLeader.id !== id || foreignLeader.clusterNumber !== clusterNumber) {
    out.push({ type: 'event', event: { type: 'otherCluster', id, clusterNumber, own: s.version.clusterNumber } });
  }
  s.foreignLeader = { id, clusterNumber, at: now };
}

/**
 * On a follower whose UID differs from the leader's, returns the index of the entry that assigned the UID. The leader
 * has neither that entry nor any later one. Returns null if there is no mismatch.
 */
export function foreignUidIndex(s: RaftState): number | null {
  const number = uidInRound(s.receivedRound);
  const { clusterNumber } = s.version;
  if (number === 0 || clusterNumber === 0 || number === clusterNumber) return null;
  return s.versions.find((each) => each.clusterNumber === clusterNumber)!.index;
}

/**
 * Returns whether a follower still has to compare entry 1 with the leader's. Each initial member creates that entry
 * from its own `members` option, so a matching index and term prove nothing. Until a later entry is committed, the
 * follower asks the leader to send entry 1 so that it can compare the contents.
 */
export const isFirstUnproven = (s: RaftState): boolean =>
  uidInRound(s.receivedRound) !== 0 && s.matchedIndex === 0 && s.commitIndex === 0;

/** Returns whether the leader's first entry lists different members than this node's first entry. */
export function isOtherFirst(s: RaftState, { index, bytes }: LogEntry): boolean {
  if (index !== 1 || !isFirstUnproven(s)) return false;
  const own = s.log.at(1).bytes;
  return bytes.length !== own.length || bytes.some((byte, i) => byte !== own[i]);
}

/**
 * Learns the UID from the leader if it was lost in a snapshot written by the first release, which does not store UIDs.
 * Committing an entry of the leader's term also commits all earlier entries, including the one that assigned the UID.
 */
export function relearnUid(s: RaftState): void {
  const clusterNumber = uidInRound(s.receivedRound);
  if (clusterNumber === 0 || s.version.clusterNumber !== 0) return;
  if (s.log.termAt(s.commitIndex) === s.term) adoptUid(s, clusterNumber);
}

/** Adopts a UID whose entry has already been compacted. */
export function adoptUid(s: RaftState, clusterNumber: number): void {
  s.versions = s.versions.map((each) => ({ ...each, clusterNumber }));
  s.version = s.versions.at(-1)!;
  s.settledUid = clusterNumber;
}
