/** The leader: accepts proposals, sends heartbeats, and steps down when it cannot make progress. */
import { assert } from '@dsys/codec';
import { type Command, lastContactAt, maxTransferMs, type Ref } from '@dsys/core';
import type { NodeId } from '@dsys/transport';
import { epochsAfter, type LogMember, votersHave } from '../membership/configuration.ts';
import { diskOf } from '../membership/disk-generation.ts';
import { possibleMembers } from '../membership/membership.ts';
import { SLOT_OVERHEAD_BYTES, type SlotEntry } from '../replication/entry.ts';
import { nextHeartbeatAt, replicate, sendHeartbeats } from '../replication/replication.ts';
import { isPromiseDurable, type LogState, type Outputs } from '../state.ts';
import { isDiskHung } from '../storage/durability.ts';
import type { MultiPaxosAnswer } from '../types.ts';
import { becomeFollower, emitRole } from './follower.ts';
import { forgetPages } from './large-pages.ts';
import type { Peer } from './leader-state.ts';
import type { Attempt } from './phase1.ts';

/** Maximum number of unchosen slots. Must stay below what a candidate accepts from a promise (`MAX_RECOVERED_SLOTS`). */
const MAX_UNCHOSEN_SLOTS = 1 << 21;

/**
 * Becomes leader after phase 1. The log must already hold the recovered slots as votes in this ballot: all of them, or
 * only up to `stopIndex`.
 */
export function startLeading(
  s: LogState,
  { chosen }: Attempt,
  stopIndex: number | null,
  now: number,
  out: Outputs,
): void {
  assert(isPromiseDurable(s), 'a leader leads once its own promise is durable');
  const { log, id } = s;
  s.role = 'leader';
  s.leader = id;
  s.attempt = null;
  s.acceptedIndex = stopIndex ?? log.lastIndex;
  s.proposalTimeoutAt = null; // Pending commands from an earlier ballot are in the log, so their results will be known.
  forgetPages(s);

  const peers = new Map<NodeId, Peer>();
  for (const member of possibleMembers(s).values()) {
    // A member that has not promised reports its missing slots after the first message.
    const nextIndex = Math.min(Math.max(chosen.get(member.id) ?? s.chosenIndex, s.chosenIndex), s.acceptedIndex) + 1;
    if (member.id !== id) peers.set(member.id, newPeer(member, nextIndex, now));
  }

  s.havePeersChanged = true;
  const clock = { timeMs: latestTime(s), at: now };
  const recoveredIndex = log.lastIndex;
  s.leading = {
    peers,
    recoveredIndex,
    clock,
    electedBackoffMs: s.diskBackoffMs,
    announceAt: null,
    stuckSince: null,
    round: 0,
    quorumRound: 0,
    rounds: [],
    leaseSince: null,
    questions: new Map(),
    stopIndex,
    proposed: null,
    change: null,
    isSettling: true,
  };

  emitRole(s, 'promised by a quorum', out);

  // Followers wait for a large frame only if they know that its sender leads.
  if (maxTransferMs(log.bytesBetween(s.chosenIndex, s.acceptedIndex)) > 0) sendHeartbeats(s, now, out);
  replicate(s, out);
  sendHeartbeats(s, now, out);
}

export const newPeer = ({ address }: LogMember, nextIndex: number, now: number): Peer => ({
  nextIndex,
  fedFrom: nextIndex,
  matchIndex: 0,
  disk: 0,
  reads: 0,
  address,
  inForce: 0,
  leavingSince: null,
  ackedRound: 0,
  heardAt: now,
  resentRound: 0,
  sending: null,
});

/** Returns the highest timestamp in the log, from which the leader's clock continues. */
function latestTime({ log, applyingTimeMs }: LogState): number {
  let timeMs = Math.max(applyingTimeMs, log.base.timeMs);
  for (let index = log.baseIndex + 1; index <= log.lastIndex; index++) {
    timeMs = Math.max(timeMs, log.at(index)?.timeMs ?? 0);
  }
  return timeMs;
}

/** Phase 2a: proposes each admitted command in the next free slot, in parallel with the leader's own disk write. */
export function propose(s: LogState, commands: readonly Command[], now: number, out: Outputs): void {
  const { log, promised: ballot } = s;
  const before = log.lastIndex;
  for (const { ref, bytes } of commands) {
    const refusal = refusalOf(s, bytes);
    if (refusal !== null) {
      out.push({ type: 'answer', ref, answer: refusal });
      continue;
    }
    const index = put(s, 'command', bytes, now);
    s.pendingProposals.push({ index, origin: ballot!, ref });
  }

  if (log.lastIndex === before) return;

  s.acceptedIndex = log.lastIndex;
  replicate(s, out);
}

/** Appends a new entry and returns its slot. */
export function put(s: LogState, kind: SlotEntry['kind'], bytes: Uint8Array, now: number): number {
  const { log, leading } = s;
  assert(leading !== null, 'only a leader proposes in new slots');
  const ballot = s.promised!;
  const index = log.lastIndex + 1;
  const isKnownEpoch = leading.proposed === null || index <= leading.proposed.lastIndex;
  assert(kind !== 'command' || isKnownEpoch, 'a command uses a slot whose members are known');

  const timeMs = leading.clock.timeMs + now - leading.clock.at;
  leading.announceAt = null;
  log.put({ index, ballot, origin: ballot, kind, timeMs, bytes });
  return index;
}

function refusalOf(s: LogState, bytes: Uint8Array): MultiPaxosAnswer | null {
  const { log, settings, chosenIndex } = s;
  const { commandBytes, maxUnchosenBytes } = settings;
  if (s.role !== 'leader') return { outcome: 'not-leader', hint: s.leader };
  if (s.transfer !== null) return { outcome: 'transferring', to: s.transfer.to };
  if (bytes.length > commandBytes) return { outcome: 'too-large', commandBytes };
  const waiting = log.bytesBetween(chosenIndex, log.lastIndex);
  // Always admit one command, even if it exceeds the limit.
  const exceedsBytes = waiting > 0 && waiting + bytes.length + SLOT_OVERHEAD_BYTES > maxUnchosenBytes;
  const exceedsSlots = log.lastIndex - chosenIndex >= MAX_UNCHOSEN_SLOTS;
  return s.isDiskFull || exceedsBytes || exceedsSlots || isStopped(s) ? { outcome: 'busy' } : null;
}

/** Whether the next slot may belong to a configuration that this leader does not know yet. */
const isStopped = ({ leading, log }: LogState): boolean =>
  leading!.stopIndex !== null || (leading!.proposed !== null && log.lastIndex >= leading!.proposed.lastIndex);

/** Whether at most half of the limits on unchosen bytes and slots is in use. */
export function hasCapacity(s: Readonly<LogState>): boolean {
  const { role, log, chosenIndex, settings, isDiskFull } = s;
  if (role !== 'leader') return true;
  const isHalfFree =
    log.bytesBetween(chosenIndex, log.lastIndex) * 2 <= settings.maxUnchosenBytes &&
    (log.lastIndex - chosenIndex) * 2 <= MAX_UNCHOSEN_SLOTS;
  return !isDiskFull && isHalfFree && !isStopped(s);
}

/** Starts or ends the wait for the next chosen slot, which the health check reports. `advanceChosen` restarts it. */
export function trackPendingSlots({ leading, chosenIndex, acceptedIndex }: LogState, now: number): void {
  leading!.stuckSince = chosenIndex < acceptedIndex ? (leading!.stuckSince ?? now) : null;
}

/** Steps down if necessary, and otherwise sends any heartbeats that are due. */
export function onLeaderTimeout(s: LogState, now: number, out: Outputs): void {
  const reason = reasonToStepDown(s, now);
  if (reason !== null) {
    becomeFollower(s, null, reason, now, out);
  } else if (now >= nextHeartbeatAt(s)) {
    sendHeartbeats(s, now, out);
  }
}

/** A leader with a full disk or an unreadable snapshot can still serve reads, so it stays unless the others have a quorum. */
function reasonToStepDown(s: LogState, now: number): string | null {
  const since = now - s.settings.electionTimeoutMs.max;
  const isRecent = (peer: Peer): boolean => lastContactAt(peer) > since;
  if (isDiskHung(s, now)) return 'disk hangs';
  if (!canChooseNext(s, isRecent, true)) return 'no quorum';
  if (s.isDiskFull && hasPersistedWithoutLeader(s)) return 'disk full';
  const isBlocked = !canChooseNext(s, (peer) => isRecent(peer) && canCatchUp(s, peer), true);
  return isBlocked && canChooseNext(s, isRecent, false) ? 'snapshot unreadable' : null;
}

/**
 * False if the peer needs compacted slots, and the snapshot could not be read. All followers can need them at once,
 * because a restart loses the latest chosen index. They still have their votes, from which another leader recovers.
 */
const canCatchUp = ({ log }: LogState, { nextIndex, sending }: Peer): boolean =>
  nextIndex > log.baseIndex || sending !== null;

/**
 * Whether the voters that satisfy `is` contain a phase 2 quorum for the next slot. `own` is the value for this node.
 */
function canChooseNext(s: LogState, is: (peer: Peer) => boolean, own: boolean): boolean {
  const { members } = epochsAfter(s.epochs, s.chosenIndex)[0]!;
  return votersHave(members, members.phase2, (voter) => {
    const disk = diskOf(voter);
    if (voter.id === s.id) return own && disk === s.diskGeneration;
    const peer = s.leading!.peers.get(voter.id);
    // A peer's disk generation is unknown (0) until it responds, so assume that it matches.
    return peer !== undefined && (peer.disk === disk || peer.disk === 0) && is(peer);
  });
}

/** Whether a quorum without this node has persisted all slots. */
const hasPersistedWithoutLeader = (s: LogState): boolean =>
  canChooseNext(s, ({ matchIndex }) => matchIndex === s.acceptedIndex, false);

/** Resolves pending commands with `unknown`. Another leader may still choose them. */
export function answerUnknown(s: LogState, isOver: (index: number) => boolean, out: Outputs): void {
  const refs: Ref[] = [];
  s.pendingProposals = s.pendingProposals.filter(({ index, ref }) => {
    if (isOver(index)) refs.push(ref);
    return !isOver(index);
  });
  for (const ref of refs) out.push({ type: 'answer', ref, answer: { outcome: 'unknown' } });
}
