/**
 * A node: hands each input to the part that deals with it. Each part is in a file of its own, here with its section of
 * the paper:
 *
 *     election.ts      votes and the asking for them            §5.2, §5.4.1, thesis §9.6
 *     leader.ts       what a leader begins, takes and gives up
 *     replication.ts   the leader's half, append-entries.ts the follower's          §5.3
 *     progress.ts      what the leader knows of a peer
 *     catch-up-throttle.ts        how fast the leader feeds a peer that was away
 *     commit.ts        what is committed and applied            §5.3, §5.4.2
 *     membership-change.ts      the members: membership-plan.ts has the way there, membership.ts the configuration in force   §6, thesis §4
 *     leadership-transfer.ts  leadership handed over                   thesis §3.10
 *     upgrading.ts     which version is spoken: version.ts has the way there
 *     reads.ts         reads without an entry                   thesis §6.4
 *     compaction.ts    snapshots taken, snapshots.ts sent, install-snapshot.ts received     §7
 *     durability.ts    what is on disk, and on its way there
 *     corruption-recovery.ts         what a damaged disk has lost, follower-repair.ts the leader's help
 *     after-persist.ts         the messages that wait for the disk
 *
 * A step changes the state. At its end it writes the changes that the disk was not yet asked to hold.
 *
 * Comments cite pitfalls of Raft by number, such as (R8): `docs/raft-mutation-report.md` lists them.
 */
import { unreachable } from '@dsys/codec';
import type { CoreOf, Input, Output, Rename } from '@dsys/core';
import type { NodeId } from '@dsys/transport';
import { speak } from './after-persist.js';
import { onAppendEntries } from './append-entries.js';
import { isOfOtherCluster } from './cluster-uid.js';
import { answerUnknown, applyCommitted, heldBackIn, learnCommit } from './commit.js';
import { onSnapshotted, removeOutdated, takeSnapshot } from './compaction.js';
import { maybeEndDoubt, onDoubtResult } from './corruption-recovery.js';
import { onPersisted, onRefused, persistChanges, retryRefused } from './durability.js';
import {
  isDisturbing,
  onElectionTimeout,
  onPreVote,
  onPreVoteResult,
  onRequestVote,
  onTimeoutNow,
  onVote,
} from './election.js';
import { hearCapacity } from './entry-size-limit.js';
import { fingerprintState } from './fingerprint.js';
import { becomeFollower } from './follower.js';
import { onInDoubt } from './follower-repair.js';
import { onInstallSnapshot, onSnapshotWritten } from './install-snapshot.js';
import { giveNumber, onLeaderTimeout, propose } from './leader.js';
import { stateWith } from './leader-state.js';
import { followTransfer, transfer } from './leadership-transfer.js';
import { cancelChange, changeMembers, settleMembership } from './membership-change.js';
import type {
  AppendEntries,
  AppendEntriesResult,
  InDoubt,
  InstallSnapshot,
  InstallSnapshotResult,
  RaftMessage,
  TimeoutNow,
} from './message.js';
import { becomeSound, type Progress } from './progress.js';
import { memberOf } from './quorum.js';
import {
  answerReady,
  askLeader,
  confirmReads,
  endLease,
  onRead,
  onReadIndex,
  onReadIndexResult,
  onReadTimeout,
  readDeadline,
  refuseReadIndex,
  wantsRound,
} from './reads.js';
import { hearPeer, onAppendResult, replicate, sendHeartbeats } from './replication.js';
import { send, tellMatch } from './send.js';
import { onInstallSnapshotResult, onSnapshotRead } from './snapshots.js';
import { cloneState, type Outputs, type RaftState } from './state.js';
import type { RaftTypes } from './types.js';
import { hearVersion, settleVersion } from './upgrading.js';
import { speakInVersion } from './version.js';

/** See the top of `core.ts`. Made by the protocol's `recover`. */
export class RaftCore implements CoreOf<RaftTypes> {
  private readonly s: RaftState;

  constructor(state: RaftState) {
    this.s = stateWith(state); // A copy by `{ ...state }` lacks the leader's fields.
  }

  step(input: Input<RaftTypes>, now: number): Output<RaftTypes>[] {
    const { s } = this;
    const out: Outputs = [];
    take(s, input, now, out);
    if (s.role === 'leader') {
      if (s.isSettling) settleMembership(s, now, out);
      if (s.reads.length > 0) serveReads(s, now, out);
    } else if (s.asked.length > 0) askLeader(s, now, out);
    if (s.transfer !== null) followTransfer(s, now, out);
    if (s.doubt !== null && maybeEndDoubt(s, out) && s.leader !== null) tellMatch(s, out);
    if (s.outdated.length > 0) removeOutdated(s, out);
    persistChanges(s, now, out);
    speakInVersion(s, input, out);
    return out;
  }

  deadline(): number {
    const { s } = this;
    let at: number;
    if (s.role === 'leader') {
      at = s.heartbeatAt;
      if (s.inFlight.length > 0) at = Math.min(at, s.inFlight[0]!.since + s.settings.hungDiskMs);
    } else at = s.electionAt;
    if (s.retryAt !== null) at = Math.min(at, s.retryAt);
    if (s.transfer !== null) at = Math.min(at, s.transfer.until);
    if (s.orphans.length > 0) at = Math.min(at, s.orphans[0]!.until);
    if (s.reads.length > 0 || s.ready.length > 0 || s.asked.length > 0) at = Math.min(at, readDeadline(s));
    return at;
  }

  heldBack(): { readonly entries: number; readonly bytes: number } | null {
    return heldBackIn(this.s);
  }

  /** The whole state, for monitors and drawings. Never change it. */
  get state(): Readonly<RaftState> {
    return this.s;
  }

  clone(): this {
    return new RaftCore(cloneState(this.s)) as this;
  }

  fingerprint(now: number, rename?: Rename): string {
    return fingerprintState(this.s, now, rename);
  }
}

function take(s: RaftState, input: Input<RaftTypes>, now: number, out: Outputs): void {
  switch (input.type) {
    case 'receive':
      return receive(s, input.from, input.message, now, out);
    case 'propose':
      return propose(s, input.commands, now, out);
    case 'timeout':
      return onTimeout(s, now, out);
    case 'persisted': {
      const before = onPersisted(s, input.id, input.position);
      if (before !== null) speak(s, before, now, out);
      return;
    }
    case 'refused':
      return onRefused(s, input.id, now);
    case 'applied':
      if (input.index > s.appliedIndex) s.appliedIndex = input.index;
      applyCommitted(s, now, out);
      return answerReady(s, out);
    case 'read':
      return onRead(s, input.ref, now, out);
    case 'changeMembers':
      return changeMembers(s, input.ref, input.target, out);
    case 'cancelChange':
      return cancelChange(s, input.ref, out);
    case 'transfer':
      return transfer(s, input.ref, input.to, now, out);
    case 'endLease':
      return endLease(s);
    case 'takeSnapshot':
      return takeSnapshot(s, out);
    case 'snapshotted':
      return onSnapshotted(s, input.name, input.info, now, out);
    case 'snapshotRead':
      return onSnapshotRead(s, input, now, out);
    case 'snapshotWritten':
      return onSnapshotWritten(s, input, out);
    default:
      unreachable(input);
  }
}

function onTimeout(s: RaftState, now: number, out: Outputs): void {
  if (s.role === 'leader') {
    onLeaderTimeout(s, now, out);
    if (s.role === 'leader') settleVersion(s, now, out);
    if (s.role === 'leader') giveNumber(s, now, out);
  } else if (now >= s.electionAt) onElectionTimeout(s, now, out);
  if (s.retryAt !== null && now >= s.retryAt) {
    // The disk may be full of this very log: nothing is applied any more, so the policy would never ask for a snapshot.
    if (s.settings.snapshotAfterBytes !== null && now >= s.takeAgainAt) takeSnapshot(s, out);
    retryRefused(s);
  }
  if (s.orphans.length > 0) answerUnknown(s, ({ until }) => now >= until, out);
  if (s.reads.length > 0 || s.ready.length > 0 || s.asked.length > 0) onReadTimeout(s, now, out);
}

/**
 * A message of an earlier term gets a refusal, one of a later term makes a follower (Raft §5.1). The exceptions are a
 * pre-vote and the answer that grants it, which speak of a term that may never be, and a request for votes that would
 * disturb a leader.
 */
function receive(s: RaftState, from: NodeId, message: RaftMessage, now: number, out: Outputs): void {
  if (isOfFormerDisk(s, from, message) || isOfOutsider(s, from, message)) return;
  if (isLeaders(message) && isOfOtherCluster(s, from, message, now, out)) return;
  const { term } = message;
  if (message.type === 'preVote') return onPreVote(s, from, message, now, out);
  if (message.type === 'preVoteResult' && message.granted) return onPreVoteResult(s, from, message, out);
  if (term < s.term) return refuseStale(s, from, message, now, out);
  // This holds in the node's own term too, which it may have learned from another node: a lease may rest on its silence
  // (R11).
  if (message.type === 'requestVote' && isDisturbing(s, from, message, now)) return;
  if (term > s.term) {
    // A leader of the later term names itself. Then term and leader are one change, and callers that waited here learn
    // where to go.
    const leader = isLeaders(message) && message.type !== 'timeoutNow' ? from : null;
    becomeFollower(s, term, leader, leader === null ? 'higher term' : 'heard a leader', now, out);
  }
  switch (message.type) {
    case 'appendEntries':
      return isImpostor(s, from) ? undefined : onAppendEntries(s, from, message, now, out);
    case 'appendEntriesResult':
    case 'installSnapshotResult':
    case 'inDoubt':
      return onResult(s, from, message, now, out);
    case 'requestVote':
      return onRequestVote(s, from, message, now, out);
    case 'vote':
      return onVote(s, from, message, now, out);
    case 'preVoteResult':
      return; // A refusal. Its term was all that it had to say.
    case 'installSnapshot':
      return isImpostor(s, from) ? undefined : onInstallSnapshot(s, from, message, now, out);
    case 'readIndex':
      return onReadIndex(s, from, message, now, out);
    case 'readIndexResult':
      if (from !== s.leader) return;
      if (message.index !== null) learnCommit(s, message.index, now, out);
      return onReadIndexResult(s, message, out);
    case 'timeoutNow':
      return onTimeoutNow(s, from, message, now, out);
    case 'doubtResult':
      return onDoubtResult(s, from, message, out);
    default:
      unreachable(message);
  }
}

/** Messages that only the leader of a term sends, with its round. */
const isLeaders = (message: RaftMessage): message is AppendEntries | InstallSnapshot | TimeoutNow =>
  message.type === 'appendEntries' || message.type === 'installSnapshot' || message.type === 'timeoutNow';

/** Whether the message is from before its sender's disk was replaced: then it counts for nothing (R43). */
function isOfFormerDisk(s: RaftState, from: NodeId, { incarnation }: RaftMessage): boolean {
  const member = memberOf(s.configuration, from);
  return member !== null && incarnation < member.incarnation;
}

/**
 * Whether a node outside the leader's configuration sends an answer, or a question about a read, of a later term. That
 * does not raise the leader's term (R29).
 */
function isOfOutsider(s: RaftState, from: NodeId, { type, term }: RaftMessage): boolean {
  if (s.role !== 'leader' || term <= s.term || memberOf(s.configuration, from) !== null) return false;
  return type !== 'appendEntries' && type !== 'installSnapshot' && type !== 'requestVote' && type !== 'preVote';
}

/**
 * Whether a node that is no member speaks as the leader of a term that this node leads. From a member that would be a
 * breach of the protocol.
 */
const isImpostor = (s: RaftState, from: NodeId): boolean =>
  s.role === 'leader' && memberOf(s.configuration, from) === null;

/**
 * Refuses a request of an earlier term. The sender learns this term, and stands back; the refusal claims nothing else.
 */
function refuseStale(s: RaftState, from: NodeId, message: RaftMessage, now: number, out: Outputs): void {
  const { term } = s;
  const { incarnation } = s.identity;
  switch (message.type) {
    case 'requestVote':
      return onRequestVote(s, from, message, now, out);
    case 'appendEntries':
    case 'installSnapshot': {
      const result = { matched: false, rejectedIndex: 0, conflictTerm: 0, conflictIndex: 0 } as const;
      // The sender may lead this term by now. Without a start, the refusal ends no doubt.
      const nothing = { boot: 0, round: 0, speaks: s.speaks, result } as const;
      return send(out, from, { type: 'appendEntriesResult', term, incarnation, ...nothing });
    }
    case 'readIndex':
      return refuseReadIndex(s, from, message, out);
    default: // Answers that come late.
  }
}

function onResult(
  s: RaftState,
  from: NodeId,
  message: AppendEntriesResult | InstallSnapshotResult | InDoubt,
  now: number,
  out: Outputs,
): void {
  const progress = s.progress.get(from);
  if (progress === undefined || progress.incarnation !== message.incarnation) return;
  if (message.type === 'inDoubt') return onInDoubt(s, from, progress, message, now, out);
  if (message.type === 'appendEntriesResult' && hearCapacity(progress, message)) return;
  if (message.type === 'appendEntriesResult' && isOfBeforeDamage(progress, message)) return;
  if (message.type === 'appendEntriesResult') hearVersion(progress, message);
  hearPeer(s, progress, message.round, now);
  if (message.type === 'appendEntriesResult') onAppendResult(s, from, progress, message.result, now, out);
  else if (onInstallSnapshotResult(s, progress, message, now, out)) replicate(s, now, out);
}

/**
 * Whether a member in doubt sent this answer before the damage. An answer from the start in doubt, or from a later one,
 * says that the member is whole.
 */
function isOfBeforeDamage(progress: Progress, { boot }: AppendEntriesResult): boolean {
  if (progress.doubt === null) return false;
  if (boot < progress.doubt.boot) return true;
  becomeSound(progress, boot);
  return false;
}

/** Leader: answers the reads that a quorum has confirmed, and begins the round that other reads wait for. */
function serveReads(s: RaftState, now: number, out: Outputs): void {
  confirmReads(s, out);
  if (!wantsRound(s)) return;
  sendHeartbeats(s, now, out);
  settleVersion(s, now, out);
  confirmReads(s, out); // Needed where this node is its own quorum.
}
