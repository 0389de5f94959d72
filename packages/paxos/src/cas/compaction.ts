/**
 * Log compaction. The log cannot simply be truncated, because an idle key's latest record may be the oldest on disk.
 * Compaction rewrites the keys whose latest records are in the prefix, oldest first, and then frees the prefix.
 *
 *     a₁ b₁ c₁ b₂ b₃ c₂ b₄      ──►      c₂ b₄ a₁      a is rewritten; the other keys have newer records
 */
import { UNWRITTEN } from './acceptor.js';
import { Batch, identityRecords, write } from './durability.js';
import type { CasState, CasWrite, Turn } from './state.js';

/**
 * Continues a compaction with one write at a time. Starts one if this step changed a key and obsolete records exceed
 * the limit.
 */
export function maybeCompact(s: CasState, t: Turn): void {
  const { wordCount, freedWords, slots, settings, inFlight } = s;
  if (s.writeAgainAtMs !== null || inFlight.some(({ compactTo }) => compactTo !== null)) return;
  if (s.compactingTo === null) {
    // A key needs at most a vote and a promise.
    if (t.changed.length === 0 || wordCount - freedWords <= 3 * slots.size + settings.maxObsoleteRecords) return;
    s.compactingTo = wordCount - Math.floor((slots.size + settings.maxObsoleteRecords) / 2);
  }
  const batch = new Batch(identityRecords(s));
  const next = carry(s, batch, s.compactingTo);
  if (next.wordsBefore >= s.compactingTo) s.compactingTo = null;
  write(s, t, batch, { compactTo: next });
}

/** Adds the oldest keys until the batch is full, and returns the first write that must be kept. */
function carry(s: CasState, batch: Batch, compactingTo: number): NonNullable<CasWrite['compactTo']> {
  for (const written of s.written) {
    if (written.wordsBefore >= compactingTo) return written;
    for (const key of written.keys) {
      const slot = s.slots.get(key);
      if (slot?.written !== written) continue; // The key has a newer record or was collected.
      if (!batch.maybeAdd(key, slot.saved, UNWRITTEN, s.settings.batchBytes)) return written;
    }
  }
  return { position: s.position + 1, wordsBefore: s.wordCount };
}
