/**
 * Frees records that are of no use any more. There is no log to cut off: the newest record of a key may be the oldest of the
 * disk, if nobody has changed the key for long. So a compaction writes the keys anew whose records would go, the oldest
 * first, and frees all before the next.
 *
 *     a₁ b₁ c₁ b₂ b₃ c₂ b₄      ──►      c₂ b₄ a₁      a is written again, the others have newer records
 */
import { UNWRITTEN } from './acceptor.js';
import { Batch, identityRecords, write } from './durability.js';
import type { CasState, CasWrite, Turn } from './state.js';

/**
 * Goes on with a compaction, one write after the other, or begins one: when this step has changed a key, and the disk has more records to
 * spare than the settings allow.
 */
export function maybeCompact(s: CasState, t: Turn): void {
  const { wordCount, freedWords, slots, settings, inFlight } = s;
  if (s.writeAgainAtMs !== null || inFlight.some(({ compactTo }) => compactTo !== null)) return;
  if (s.compactingTo === null) {
    // A key has a vote and a promise at most.
    if (t.changed.length === 0 || wordCount - freedWords <= 3 * slots.size + settings.maxObsoleteRecords) return;
    s.compactingTo = wordCount - Math.floor((slots.size + settings.maxObsoleteRecords) / 2);
  }
  const batch = new Batch(identityRecords(s));
  const next = carry(s, batch, s.compactingTo);
  if (next.wordsBefore >= s.compactingTo) s.compactingTo = null;
  write(s, t, batch, { compactTo: next });
}

/** Adds the oldest keys, as many as find room, and returns the first write that can't go yet. */
function carry(s: CasState, batch: Batch, compactingTo: number): NonNullable<CasWrite['compactTo']> {
  for (const written of s.written) {
    if (written.wordsBefore >= compactingTo) return written;
    for (const key of written.keys) {
      const slot = s.slots.get(key);
      if (slot?.written !== written) continue; // a later one has it, or it was dropped
      if (!batch.maybeAdd(key, slot.saved, UNWRITTEN, s.settings.batchBytes)) return written;
    }
  }
  return { position: s.position + 1, wordsBefore: s.wordCount };
}
