/**
 * Passes chosen, locally durable entries to the state machine in slot order.
 *
 * Timestamps can decrease between slots, because each slot is recovered independently. The state machine receives the
 * running maximum, so that sessions expire identically on every node.
 */
import type { Ref } from '@dsys/core';
import { isSameBallot, type LogState, type Outputs } from '../state.ts';
import type { SlotEntry } from './entry.ts';

/** The fields of a node's state for applying chosen commands. */
export interface ApplyFields {
  /** The last slot passed to the state machine. `applyingTimeMs` is the highest timestamp up to it. */
  applyingIndex: number;
  applyingTimeMs: number;
  /** False after corruption, until the log again has the slots that the state machine has applied. */
  isTimeKnown: boolean;
}

export function applyChosen(s: LogState, now: number, out: Outputs): void {
  const { log, applyingIndex } = s;
  const upTo = Math.min(s.chosenIndex, s.durableIndex);

  // If the log starts after a new snapshot, wait until that snapshot is installed.
  if (upTo <= applyingIndex || applyingIndex < log.baseIndex) return;

  // Filter the slice in place, which is cheaper than growing a new array.
  const entries = log.slice(applyingIndex + 1, upTo);
  let count = 0;
  const refs: (Ref | null)[] = [];
  if (!s.isTimeKnown) restoreTime(s);

  let { applyingTimeMs } = s;
  let answered = 0;
  for (let i = 0; i < entries.length; i++) {
    const entry = entries[i]!;
    const { index } = entry;
    const ref = s.pendingProposals[answered]?.index === index ? refOf(s, entry, answered++, out) : null;
    if (entry.timeMs > applyingTimeMs) applyingTimeMs = entry.timeMs;
    if (entry.kind !== 'command') continue;
    entries[count++] = entry.timeMs === applyingTimeMs ? entry : { ...entry, timeMs: applyingTimeMs };
    refs.push(ref);
  }

  if (count < entries.length) entries.length = count;
  if (answered > 0) s.pendingProposals.splice(0, answered);
  if (s.leading !== null && upTo === s.acceptedIndex) scheduleAnnouncement(s, now);
  s.applyingIndex = upTo;
  s.applyingTimeMs = applyingTimeMs;
  out.push({ type: 'apply', index: upTo, entries, refs });
}

/**
 * After log corruption, the state machine may be ahead of the log. Recomputes the latest timestamp once those slots
 * have been restored.
 */
function restoreTime(s: LogState): void {
  const { log, applyingIndex } = s;
  let timeMs = Math.max(s.applyingTimeMs, log.base.timeMs);
  for (let index = log.baseIndex + 1; index <= applyingIndex; index++) timeMs = Math.max(timeMs, log.at(index)!.timeMs);
  s.applyingTimeMs = timeMs;
  s.isTimeKnown = true;
}

/**
 * Returns the waiting caller if its command was chosen for this slot. `origin` distinguishes it from an identical
 * command that a later leader proposed.
 */
function refOf({ pendingProposals }: LogState, { origin }: SlotEntry, at: number, out: Outputs): Ref | null {
  const { ref, origin: own } = pendingProposals[at]!;
  if (isSameBallot(origin, own)) return ref;
  out.push({ type: 'answer', ref, answer: { outcome: 'superseded' } });
  return null;
}

/** Schedules an early heartbeat, so that followers learn the chosen index. The next proposal cancels it. */
function scheduleAnnouncement({ leading, settings }: LogState, now: number): void {
  const { commitAnnounceMs, heartbeatMs } = settings;
  if (leading!.peers.size > 0 && commitAnnounceMs < heartbeatMs) leading!.announceAt = now + commitAnnounceMs;
}
