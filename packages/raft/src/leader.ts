/** Being a leader: beginning, taking proposals, and giving up when that can't go on. */
import { assert } from '@dsys/codec';
import type { Command } from '@dsys/core';
import { giveUpReceiving } from '@dsys/core/snapshots';
import { isOutOfRounds, leapOf, roundBefore, takeNumber } from './cluster-uid.js';
import { encodeVersion } from './codec/version.js';
import { isDiskHung } from './durability.js';
import type { EntryKind } from './entry.js';
import { withinCapacity } from './entry-size-limit.js';
import { becomeFollower } from './follower.js';
import { leadingFrom } from './leader-state.js';
import { endInVain, giveWay } from './leadership-transfer.js';
import { ENTRY_OVERHEAD_BYTES } from './log.js';
import { appendEntry } from './membership.js';
import { beginRound, fitProgress, hearsQuorum, replicate, sendHeartbeats } from './replication.js';
import { sayRole } from './send.js';
import type { Outputs, RaftState } from './state.js';
import type { RaftAnswer } from './types.js';

const NO_BYTES: Uint8Array = new Uint8Array(0);

/**
 * A quorum voted for this node. Entries of earlier leaders are committed only with an entry of this term behind them,
 * so the first entry is one that does nothing (Raft §8; R2, R7).
 */
export function becomeLeader(s: RaftState, reason: string, now: number, out: Outputs): void {
  assert(s.role === 'candidate' && s.votedFor === s.id, 'a leader voted for itself');
  assert(s.durable.term === s.term && s.durable.votedFor === s.id, 'a leader leads once its own vote is durable');
  s.role = 'leader';
  s.leader = s.id;
  s.votes = [];
  s.missedVersion = 0; // That version was not committed, or another node would lead.
  const leading = leadingFrom(s.log, s.commitIndex, now);
  s.leading = leading;
  fitProgress(s, s.log.lastIndex + 1, now);
  if (s.transfer !== null) endInVain(s, now, out); // This node leads again.
  giveUpReceiving(s, out);
  sayRole(s, reason, out);
  appendFirst(s, now, out);
  leading.round = roundBefore(s.version.clusterNumber);
  leading.quorumRound = leading.round;
  adoptReads(s);
  beginRound(s, now);
  replicate(s, now, out); // The first entry is the first heartbeat.
}

/**
 * Appends the entry that does nothing; in a new log, the entry that gives the cluster its number (`cluster-uid.ts`).
 */
function appendFirst(s: RaftState, now: number, out: Outputs): void {
  const { drawnNumber } = s.settings;
  if (drawnNumber !== null && s.log.lastIndex === 1) appendNumber(s, drawnNumber, now, out);
  else appendNoop(s, now, out);
}

function appendNumber(s: RaftState, drawnNumber: number, now: number, out: Outputs): void {
  s.leading!.clock = { ...s.clock, timeMs: s.clock.timeMs + leapOf(drawnNumber, s.log.lastIndex === 1) };
  appendOwn(s, 'version', encodeVersion(s.version), now, out);
}

/**
 * Leader of a log that is not new and has no number: takes the number of a member that knows one, or gives a new one
 * when all members have said that they know none. Members of the first release don't say, and their snapshots would
 * forget it.
 */
export function giveNumber(s: RaftState, now: number, out: Outputs): void {
  const { drawnNumber } = s.settings;
  if (s.version.clusterNumber !== 0 || drawnNumber === null) return;
  if (s.commitIndex < s.termStartIndex || s.transfer !== null || s.isFull) return;
  const said = Array.from(s.progress.values(), ({ clusterNumber }) => clusterNumber);
  const known = said.find((number) => number !== null && number !== 0);
  if (known != null) takeNumber(s, known);
  else if (said.includes(null)) return;
  else appendNumber(s, drawnNumber, now, out);
  s.leading!.round = roundBefore(s.version.clusterNumber);
  beginRound(s, now);
  replicate(s, now, out);
}

/** Takes over the reads of this node that waited for another leader's word. */
function adoptReads(s: RaftState): void {
  for (const { ref, since } of s.asked)
    s.leading!.reads.push({ ref, asked: null, round: s.round + 1, index: null, since });
  s.asked = [];
  s.askedNumber = 0;
}

/** Appends an entry of this leader. Its time goes on from that of the last entry before the leadership. */
export function appendOwn(s: RaftState, kind: EntryKind, bytes: Uint8Array, now: number, out: Outputs): void {
  const timeMs = s.clock.timeMs + (now - s.clock.at);
  s.leading!.stuckSince ??= now;
  appendEntry(s, { index: s.log.lastIndex + 1, term: s.term, kind, timeMs, bytes }, out);
}

/** Appends an entry that does nothing: once it is committed, so are the entries before it. */
export const appendNoop = (s: RaftState, now: number, out: Outputs): void => appendOwn(s, 'noop', NO_BYTES, now, out);

/** Appends the commands that fit, and sends them off; the leader's own disk works at the same time. */
export function propose(s: RaftState, commands: readonly Command[], now: number, out: Outputs): void {
  const before = s.log.lastIndex;
  const commandBytes = withinCapacity(s, s.settings.commandBytes);
  for (const { ref, bytes } of commands) {
    const refusal = refusalOf(s, bytes, commandBytes);
    if (refusal !== null) out.push({ type: 'answer', ref, answer: refusal });
    else {
      appendOwn(s, 'command', bytes, now, out);
      s.leading!.waiting.push({ index: s.log.lastIndex, term: s.term, ref });
    }
  }
  if (s.log.lastIndex > before) replicate(s, now, out);
}

/** The reason to refuse a command; null where it can be appended. */
function refusalOf(s: RaftState, bytes: Uint8Array, commandBytes: number): RaftAnswer | null {
  if (s.role !== 'leader') return { outcome: 'not-leader', hint: s.leader };
  const { uncommittedBytes } = s.settings;
  if (bytes.length > commandBytes) return { outcome: 'too-large', commandBytes };
  if (s.transfer !== null) return { outcome: 'transferring', to: s.transfer.to };
  if (s.isFull) return { outcome: 'busy' };
  const uncommitted = s.log.bytesBetween(s.commitIndex, s.log.lastIndex);
  const isTooMuch = uncommitted > 0 && uncommitted + bytes.length + ENTRY_OVERHEAD_BYTES > uncommittedBytes;
  return isTooMuch ? { outcome: 'busy' } : null;
}

/** Whether half of the room for uncommitted entries is free. */
export function hasRoom({ role, isFull, log, commitIndex, settings }: RaftState): boolean {
  return (
    role !== 'leader' || (!isFull && log.bytesBetween(commitIndex, log.lastIndex) * 2 <= settings.uncommittedBytes)
  );
}

/** A leader that can't write, or that nobody hears, stands back: its heartbeats would keep others from leading (R27, R28). */
export function onLeaderTimeout(s: RaftState, now: number, out: Outputs): void {
  if (isDiskHung(s, now)) return becomeFollower(s, s.term, null, 'disk hangs', now, out);
  // Reads put off the next heartbeat, and nothing else that is due.
  if (s.isFull && s.transfer === null) giveWay(s, now, out);
  if (now < s.heartbeatAt) return;
  if (isOutOfRounds(s.round)) return becomeFollower(s, s.term, null, 'no rounds left', now, out);
  if (s.settings.checkQuorum && !hearsQuorum(s, now)) return becomeFollower(s, s.term, null, 'no quorum', now, out);
  sendHeartbeats(s, now, out);
  replicate(s, now, out);
}
