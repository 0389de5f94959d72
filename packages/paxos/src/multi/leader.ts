/** Being a leader: taking commands, heartbeats, and giving up when it can't go on. */
import type { Command, Ref } from '@dsys/core';
import type { NodeId } from '@dsys/transport';
import { isDiskHung } from './durability.js';
import { SLOT_OVERHEAD_BYTES, type SlotEntry } from './entry.js';
import { becomeFollower, sayRole } from './follower.js';
import { diskOf, erasBehind, type LogMember, votersHave } from './members.js';
import { possibleMembers } from './membership.js';
import { feed, sendHeartbeats } from './replication.js';
import type { Attempt, LogState, Outputs, Peer } from './state.js';
import type { MultiPaxosAnswer } from './types.js';

/** Most slots that are proposed and not chosen: far fewer than a candidate takes from a promise (`MOST_UNCHOSEN`). */
const MOST_UNDER_WAY = 1 << 21;

/**
 * A quorum has promised, and the slots that may have been chosen are in the log, as votes of this ballot: all, or those up to
 * `stopIndex`.
 */
export function startLeading(
  s: LogState,
  { chosen }: Attempt,
  stopIndex: number | null,
  now: number,
  out: Outputs,
): void {
  const { log, id } = s;
  s.role = 'leader';
  s.leader = id;
  s.attempt = null;
  s.agreedIndex = stopIndex ?? log.lastIndex;
  s.giveUpAt = null; // Its commands are in the log, and it learns what becomes of them.
  const peers = new Map<NodeId, Peer>();
  for (const member of possibleMembers(s).values()) {
    // A member that has not promised says what it lacks when it hears from this leader.
    const nextIndex = Math.min(Math.max(chosen.get(member.id) ?? s.chosenIndex, s.chosenIndex), s.agreedIndex) + 1;
    if (member.id !== id) peers.set(member.id, newPeer(member, nextIndex, now));
  }
  s.arePeersNew = true;
  const clock = { timeMs: latestTime(s), at: now };
  const recoveredIndex = log.lastIndex;
  s.leading = {
    peers,
    recoveredIndex,
    clock,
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
  sayRole(s, 'promised by a quorum', out);
  feed(s, out);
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

/** The time of this log goes on behind the latest that is in it. */
function latestTime({ log, handedTimeMs }: LogState): number {
  let timeMs = Math.max(handedTimeMs, log.base.timeMs);
  for (let index = log.baseIndex + 1; index <= log.lastIndex; index++)
    timeMs = Math.max(timeMs, log.at(index)?.timeMs ?? 0);
  return timeMs;
}

/** Gives each command that fits the next slot, and sends them off; the leader's own disk works at the same time. */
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
    s.waiting.push({ index, origin: ballot!, ref });
  }
  if (log.lastIndex === before) return;
  s.agreedIndex = log.lastIndex;
  feed(s, out);
}

/** Gives a value of this leader's own the next slot, and returns that. */
export function put(s: LogState, kind: SlotEntry['kind'], bytes: Uint8Array, now: number): number {
  const { log, leading } = s;
  const ballot = s.promised!;
  const index = log.lastIndex + 1;
  const timeMs = leading!.clock.timeMs + now - leading!.clock.at;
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
  // One command is taken in any case.
  const isTooMuch = waiting > 0 && waiting + bytes.length + SLOT_OVERHEAD_BYTES > maxUnchosenBytes;
  const areTooMany = log.lastIndex - chosenIndex >= MOST_UNDER_WAY;
  return s.isFull || isTooMuch || areTooMany || isStopped(s) ? { outcome: 'busy' } : null;
}

/** Whether the next slot may have other members than this leader knows (P17). */
const isStopped = ({ leading, log }: LogState): boolean =>
  leading!.stopIndex !== null || (leading!.proposed !== null && log.lastIndex >= leading!.proposed.lastIndex);

/** Whether half of the bytes and slots that may wait to be chosen are free. */
export function hasRoom(s: Readonly<LogState>): boolean {
  const { role, log, chosenIndex, settings, isFull } = s;
  if (role !== 'leader') return true;
  const isHalfFree =
    log.bytesBetween(chosenIndex, log.lastIndex) * 2 <= settings.maxUnchosenBytes &&
    (log.lastIndex - chosenIndex) * 2 <= MOST_UNDER_WAY;
  return !isFull && isHalfFree && !isStopped(s);
}

/**
 * A leader that no quorum answers chooses nothing, and neither does one whose disk hangs: others may do better. So may they where only
 * this disk is full; where theirs are too, this node leads on, and answers reads.
 */
export function onLeaderTimeout(s: LogState, now: number, out: Outputs): void {
  const reason = isDiskHung(s, now)
    ? 'disk hangs'
    : !hearsQuorum(s, now)
      ? 'no quorum'
      : s.isFull && haveOthersRoom(s)
        ? 'disk full'
        : null;
  if (reason !== null) becomeFollower(s, null, reason, now, out);
  else if (now >= s.speakAt) sendHeartbeats(s, now, out);
}

function hearsQuorum(s: LogState, now: number): boolean {
  const since = now - s.settings.electionTimeoutMs.max;
  return canChooseNext(s, (peer) => peer.heardAt > since, true);
}

/** Whether a quorum for the next slot is among the voters of which this is true; `own` says it of this node. */
function canChooseNext(s: LogState, is: (peer: Peer) => boolean, own: boolean): boolean {
  const { members } = erasBehind(s.eras, s.chosenIndex)[0]!;
  return votersHave(members, members.phase2, (voter) => {
    const disk = diskOf(voter);
    if (voter.id === s.id) return own && disk === s.disk;
    const peer = s.leading!.peers.get(voter.id);
    // A disk that has not answered yet may be the right one.
    return peer !== undefined && (peer.disk === disk || peer.disk === 0) && is(peer);
  });
}

/** Whether enough others have all slots on disk, so that they can choose without this node. */
const haveOthersRoom = (s: LogState): boolean =>
  canChooseNext(s, ({ matchIndex }) => matchIndex === s.agreedIndex, false);

/** Callers whose command may be chosen yet, by a leader that this node doesn't hear. */
export function answerUnknown(s: LogState, isOver: (index: number) => boolean, out: Outputs): void {
  const refs: Ref[] = [];
  s.waiting = s.waiting.filter(({ index, ref }) => {
    if (isOver(index)) refs.push(ref);
    return !isOver(index);
  });
  for (const ref of refs) out.push({ type: 'answer', ref, answer: { outcome: 'unknown' } });
}
