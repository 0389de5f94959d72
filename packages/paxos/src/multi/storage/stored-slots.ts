import type { StoredRecord } from '@dsys/wal';
import type { LogSnapshot, SlotEntry } from '../replication/entry.ts';
import { type ReplayedState, replay } from './replay.ts';

/** Returns a disk's snapshot and the slots after it, up to the first hole. The last slots may not be chosen. */
export function storedSlots(records: readonly StoredRecord[]): { snapshot: LogSnapshot | null; entries: SlotEntry[] } {
  const stored = replay(records);
  return { snapshot: stored.snapshot, entries: consecutiveSlots(stored) };
}

/** Returns the votes after the snapshot, up to the first hole. */
export function consecutiveSlots({ snapshot, votes }: ReplayedState): SlotEntry[] {
  const entries: SlotEntry[] = [];
  let timeMs = snapshot?.timeMs ?? 0;
  for (let index = (snapshot?.index ?? 0) + 1; votes.has(index); index++) {
    const vote = votes.get(index)!;
    // As in `replication/apply.ts`, the time that a state machine sees never decreases.
    timeMs = Math.max(timeMs, vote.timeMs);
    entries.push({ ...vote, timeMs });
  }
  return entries;
}
