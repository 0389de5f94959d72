/**
 * The leader's side of phase 2. It pipelines each follower's missing slots as `accept` messages in its own ballot.
 * Chosen slots are sent in the same way, so one message type serves both replication and catch-up.
 */
import { assert } from '@dsys/codec';
import { maxTransferMs } from '@dsys/core';
import * as snapshots from '@dsys/core/snapshots';
import type { NodeId } from '@dsys/transport';
import { MAX_SLOTS } from '../codec/limits.ts';
import { TERM } from '../codec/snapshot.ts';
import type { Peer } from '../election/leader-state.ts';
import { epochsAfter, type LogMember, type LogMembers, votersHave } from '../membership/configuration.ts';
import { diskOf } from '../membership/disk-generation.ts';
import type { LogMessage } from '../message.ts';
import { send } from '../send.ts';
import { isSameBallot, type LogState, type Outputs } from '../state.ts';
import { readableVersion } from '../upgrades/versions.ts';
import { settleLease, startRound } from './leases.ts';

type Accepted = Extract<LogMessage, { type: 'accepted' }>;

const NOTHING: readonly never[] = [];

/**
 * Sends each follower its missing slots, up to its flow-control window. Followers at the same position share a message.
 */
export function replicate(s: LogState, out: Outputs): void {
  const { log, settings } = s;
  assert(s.leading !== null, 'only a leader sends accept');
  const { peers } = s.leading;

  for (let isMore = true; isMore;) {
    isMore = false;
    let batch: { readonly first: number; readonly end: number; readonly to: NodeId[] } | null = null;
    for (const [id, peer] of peers) {
      const first = peer.nextIndex;
      if (first > s.acceptedIndex || first <= log.baseIndex || isWindowFull(s, peer)) continue;
      if (batch !== null && batch.first !== first) {
        isMore = true; // This follower is served in a later iteration.
        continue;
      }
      batch ??= { first, end: Math.min(s.acceptedIndex, log.batchEnd(first, settings.appendBytes, MAX_SLOTS)), to: [] };
      batch.to.push(id);
      peer.nextIndex = batch.end + 1;
      if (batch.end < s.acceptedIndex) isMore = true;
    }
    if (batch !== null) sendAccept(s, batch.to, batch.first, batch.end, out);
  }
}

function isWindowFull({ log, settings }: LogState, { matchIndex, fedFrom, nextIndex }: Peer): boolean {
  const from = Math.max(matchIndex, fedFrom - 1);
  return nextIndex > from + 1 && log.bytesBetween(from, nextIndex - 1) >= settings.windowBytes;
}

function sendAccept(s: LogState, to: readonly NodeId[], first: number, end: number, out: Outputs): void {
  const { promised, chosenIndex, log, epochs } = s;
  const entries = end < first ? NOTHING : log.slice(first, end);
  assert(first <= chosenIndex || entries.length > end - first, 'a leader proposes in every unchosen slot');
  const readable = readableVersion(s);
  const founders = first === 1 ? epochs[0]!.members : null;
  const { round } = s.leading!;
  send(s, to, { type: 'accept', ballot: promised!, round, chosenIndex, first, entries, founders, readable }, out);
}

/** Returns when the leader next sends heartbeats. */
export const nextHeartbeatAt = ({ heartbeatAt, leading }: LogState): number =>
  Math.min(heartbeatAt, leading!.announceAt ?? heartbeatAt);

/** Starts a heartbeat round. Followers learn the chosen index and report their progress. */
export function sendHeartbeats(s: LogState, now: number, out: Outputs): void {
  const leading = s.leading!;
  startRound(leading, now);
  s.heartbeatAt = now + s.settings.heartbeatMs;
  leading.announceAt = null;

  const byNext = new Map<number, NodeId[]>();
  for (const [id, peer] of leading.peers) {
    const same = byNext.get(peer.nextIndex);
    if (same === undefined) {
      byNext.set(peer.nextIndex, [id]);
    } else {
      same.push(id);
    }
    if (peer.nextIndex <= s.log.baseIndex) snapshots.retrySending(s, peer, s.snapshot, sendingOptions(s), now, out);
  }

  for (const [first, to] of byNext) sendAccept(s, to, first, 0, out);
  settleRound(s);
}

/** Handles a follower's phase 2b response, which covers all slots up to its `index`. */
export function onAccepted(s: LogState, from: NodeId, message: Accepted, now: number, out: Outputs): void {
  // Only votes in the leader's ballot count.
  const peer = s.leading?.peers.get(from);
  if (peer === undefined || !isSameBallot(message.ballot, s.promised)) return;

  // A follower that requests a slot that it already has wants to compare it. Its usual response follows.
  if (message.missing > 0 && message.missing <= message.index) {
    return resendForComparison(s, from, message.missing, out);
  }

  // Ignore an earlier disk generation, whose votes are lost.
  if (message.disk < peer.disk || isAheadOfLeader(s, message)) return;
  if (message.disk > peer.disk) resetProgress(s, peer, message.disk);

  recordProgress(s, peer, message, now);
  rewindToGap(s, peer, message, now);
  followSnapshot(s, peer, { index: message.snapshotIndex, term: TERM, offset: message.offset }, now, out);
  settleRound(s);

  // A slot is chosen once a quorum has voted in it.
  advanceChosen(s);
  replicate(s, out);
}

/**
 * Resends one slot for a follower's history check (`history-check.ts`). If the follower is beyond the end of this log, it
 * gets the last slot. A large value is not resent, because it would occupy a slow link after every election.
 */
function resendForComparison(s: LogState, to: NodeId, requested: number, out: Outputs): void {
  const index = Math.min(requested, s.acceptedIndex);
  const entry = s.log.at(index);
  if (entry !== null && maxTransferMs(entry.bytes.length) === 0) sendAccept(s, [to], index, index, out);
}

/**
 * Whether a response acknowledges unsent slots or a future round, which a genuine follower cannot do. The exception is
 * a leader that recovered only part of the log, whose followers may know more chosen slots.
 */
const isAheadOfLeader = ({ acceptedIndex, leading }: LogState, { index, round }: Accepted): boolean =>
  (index > acceptedIndex && leading!.stopIndex === null) || round > leading!.round;

/** Discards what a follower acknowledged before it reported this disk generation. */
function resetProgress(s: LogState, peer: Peer, diskGeneration: number): void {
  peer.disk = diskGeneration;
  peer.matchIndex = 0;
  peer.ackedRound = 0;
  peer.inForce = 0;
  s.leading!.isSettling = true;
}

/** Records what a follower has acknowledged. Responses can be reordered, so its progress only rises here. */
function recordProgress(s: LogState, peer: Peer, message: Accepted, now: number): void {
  const { round, inForce } = message;
  peer.heardAt = now;
  peer.reads = message.reads;

  const index = Math.min(message.index, s.acceptedIndex);
  if (inForce > peer.inForce) peer.inForce = inForce;
  if (round > peer.ackedRound) peer.ackedRound = round;
  if (index > peer.matchIndex) peer.matchIndex = index;
  if (index >= peer.nextIndex) peer.nextIndex = index + 1;
}

/**
 * Resumes replication at a gap that the follower reports. Either a message was lost, or the follower restarted and no
 * longer knows that these slots are chosen. They are resent once: further reports from earlier rounds are ignored.
 */
function rewindToGap(s: LogState, peer: Peer, { missing, round }: Accepted, now: number): void {
  if (missing > 0 && missing < peer.nextIndex && round >= peer.resentRound) {
    peer.matchIndex = Math.min(peer.matchIndex, missing - 1);
    peer.nextIndex = missing;
    peer.fedFrom = missing;
    startRound(s.leading!, now);
    peer.resentRound = s.leading!.round;
  }
}

/** Sends a snapshot if the follower needs compacted slots. */
function followSnapshot(
  s: LogState,
  peer: Peer,
  progress: { readonly index: number; readonly term: number; readonly offset: number },
  now: number,
  out: Outputs,
): void {
  const { sending } = peer;
  if (sending !== null && peer.matchIndex >= sending.point.index) {
    peer.sending = null;
    out.push({ type: 'event', event: { type: 'snapshot', what: 'sent', index: sending.point.index } });
  }

  if (peer.nextIndex > s.log.baseIndex) return;

  if (peer.sending === null) {
    snapshots.startSending(s, peer, s.snapshot, sendingOptions(s), now, out);
  } else {
    snapshots.continueSending(s, peer, progress, sendingOptions(s), now, out);
  }
}

const sendingOptions = ({ settings }: LogState): snapshots.SendingOptions => ({
  chunkBytes: settings.chunkBytes,
  maxChunkBytes: settings.maxChunkBytes,
  retryMs: settings.electionTimeoutMs.max,
});

/** Sends a chunk that was read from disk to the followers that need it. */
export function onSnapshotRead(
  s: LogState,
  read: { readonly name: string; readonly offset: number; readonly bytes: Uint8Array | null; readonly isLast: boolean },
  now: number,
  out: Outputs,
): void {
  const sent = snapshots.chunkRead(s, s.leading?.peers ?? [], read, now, s.leading?.round);
  const { offset, bytes } = read;
  if (sent === null || bytes === null) return;
  const { round } = s.leading!;
  send(s, sent.to, { type: 'chunk', ballot: s.promised!, round, snapshot: sent.point, offset, bytes }, out, 'bulk');
}

/**
 * Advances the chosen index. A slot is chosen once a quorum of that slot's configuration has persisted its vote. A
 * member's votes count only up to its first gap, since slots are applied in order anyway.
 */
export function advanceChosen(s: LogState): void {
  assert(s.leading !== null, 'only a leader counts votes');
  if (s.chosenIndex === s.acceptedIndex) return;

  const { id, durableIndex } = s;
  const epochs = epochsAfter(s.epochs, s.chosenIndex);
  for (let i = 0; i < epochs.length; i++) {
    const lastIndex = (epochs[i + 1]?.from ?? Number.POSITIVE_INFINITY) - 1;
    const index = (voter: LogMember): number =>
      Math.min(lastIndex, voter.id === id ? ownOf(s, voter, durableIndex) : (peerOf(s, voter)?.matchIndex ?? 0));
    const chosenIndex = highestWithQuorum(epochs[i]!.members, index, s.chosenIndex);
    if (chosenIndex > s.chosenIndex) s.leading.stuckSince = null;
    s.chosenIndex = chosenIndex;
    if (s.chosenIndex < lastIndex) return;
  }
}

const ownOf = ({ diskGeneration }: LogState, voter: LogMember, value: number): number =>
  diskOf(voter) === diskGeneration ? value : 0;

/**
 * Returns a voter's progress, or `null` if the peer's disk generation differs because its storage was replaced or
 * corrupted.
 */
function peerOf({ leading }: LogState, voter: LogMember): Peer | null {
  const peer = leading!.peers.get(voter.id);
  return peer?.disk === diskOf(voter) ? peer : null;
}

/**
 * Records the last heartbeat round acknowledged by quorums of all current and future configurations. No other
 * leader was elected before that round started.
 */
function settleRound(s: LogState): void {
  const leading = s.leading!;
  if (leading.quorumRound === leading.round) return;
  const answered = (voter: LogMember): number =>
    voter.id === s.id ? ownOf(s, voter, leading.round) : (peerOf(s, voter)?.ackedRound ?? 0);
  let settled = Number.POSITIVE_INFINITY;
  for (const { members } of epochsAfter(s.epochs, s.chosenIndex)) {
    settled = Math.min(settled, highestWithQuorum(members, answered, leading.quorumRound));
  }
  settleLease(leading, settled);
}

/** Returns the highest number that a phase 2 quorum has reached, but at least `min`. */
function highestWithQuorum(members: LogMembers, reached: (voter: LogMember) => number, min: number): number {
  const { voters, phase2 } = members;
  let highest = min;
  for (let i = 0; i < voters.length; i++) {
    const number = reached(voters[i]!);
    if (number > highest && votersHave(members, phase2, (voter) => reached(voter) >= number)) highest = number;
  }
  return highest;
}
