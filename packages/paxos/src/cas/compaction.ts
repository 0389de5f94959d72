/**
 * Log compaction. The log cannot simply be truncated, because an idle key's latest record may be the oldest on disk.
 * Compaction rewrites the keys whose latest records are in the prefix, oldest first, and then frees the prefix.
 *
 *     a₁ b₁ c₁ b₂ b₃ c₂ b₄      ──►      c₂ b₄ a₁      a is rewritten; the other keys have newer records
 *
 * Each write of a compaction needs its own flushes, and requests wait for them. Old keys are therefore rewritten ahead of
 * time, a few in each flush of votes, so that a compaction usually takes one write and has nothing left to rewrite.
 */
import type { Position } from '@dsys/wal';
import { UNWRITTEN } from './acceptor.ts';
import type { CasWrite } from './durability.ts';
import { Batch, identityRecords, write } from './durability.ts';
import type { CasState, Turn } from './state.ts';

/** The fields of a node's state for compaction. */
export interface CompactionFields {
  /** The durable writes, in order. */
  written: CasWritten[];
  /** Number of protocol records replayed or written since the start. */
  recordCount: number;
  /** Number of those records that compaction has freed. */
  freedRecordCount: number;
  /** Size of the votes replayed or written since the start. */
  byteCount: number;
  /** Size of the durable votes in `slots`. */
  liveBytes: number;
  /** The value of `freedRecordCount` at which the current compaction ends, or `null` if none is in progress. */
  compactingTo: number | null;
  /** Number of writes at the start of `written` whose keys have been rewritten ahead of compaction. */
  rewrittenCount: number;
}

/**
 * A durable write, stored as one log record.
 *
 * @internal
 */
export interface CasWritten {
  readonly position: Position;
  /** Number of protocol records (votes, promises and others) that precede it. */
  readonly wordsBefore: number;
  /** Size of the votes that precede it. */
  readonly bytesBefore: number;
  /** The keys whose complete state it contains. */
  readonly keys: readonly string[];
}

/** Number of old keys after which a step stops rewriting, for each key that it has changed. */
const REWRITES_PER_CHANGE = 2;

/**
 * Number of recent records that a compaction keeps. The older the prefix, the fewer of its keys need rewriting. It is
 * more than two per key, or idle keys with a vote and a promise would be rewritten continuously.
 */
const keptRecords = ({ slots, settings }: CasState): number =>
  Math.floor(2.25 * slots.size + settings.maxObsoleteRecords / 2);

/** The same in bytes. One large value, which even a read rewrites, would otherwise be stored thousands of times. */
const keptBytes = ({ liveBytes, settings }: CasState): number => 2.25 * liveBytes + settings.maxObsoleteBytes / 2;

/** Returns the number of records that should precede the log after a compaction, or null if it is within both limits. */
function compactionTarget(s: CasState): number | null {
  const { recordCount, freedRecordCount, byteCount, liveBytes, written, slots, settings } = s;
  // A key needs at most a vote and a promise.
  if (recordCount - freedRecordCount > 3 * slots.size + settings.maxObsoleteRecords) {
    return recordCount - keptRecords(s);
  }
  const freedBytes = written[0]?.bytesBefore ?? byteCount;
  if (byteCount - freedBytes <= 3 * liveBytes + settings.maxObsoleteBytes) return null;
  return written.find(({ bytesBefore }) => byteCount - bytesBefore <= keptBytes(s))?.wordsBefore ?? recordCount;
}

/**
 * Continues a compaction with one write at a time. Starts one if this step changed a key and obsolete records exceed
 * a limit.
 */
export function maybeCompact(s: CasState, t: Turn): void {
  if (s.writeRetryAtMs !== null || s.inFlight.some(({ compactTo }) => compactTo !== null)) return;
  if (s.compactingTo === null) {
    if (t.changed.length === 0) return;
    s.compactingTo = compactionTarget(s);
    if (s.compactingTo === null) return rewriteAhead(s, t);
  }
  const batch = new Batch(identityRecords(s));
  const next = carry(s, batch, s.compactingTo);
  if (next.wordsBefore >= s.compactingTo) s.compactingTo = null;
  write(s, t, batch, { compactTo: next });
}

/**
 * Rewrites keys shortly before a compaction would have to. It frees nothing, and a compaction does not rely on it, so
 * it may skip keys and its write may fail.
 */
function rewriteAhead(s: CasState, t: Turn): void {
  // Only a write that is not essential shares the flush of the votes.
  if (s.inFlight.at(-1)?.isEssential !== false) return;

  const oldBefore = s.recordCount - keptRecords(s) + Math.floor(s.settings.maxObsoleteRecords / 4);
  const oldBytesBefore = s.byteCount - keptBytes(s) + s.settings.maxObsoleteBytes / 4;
  const batch = new Batch([]);
  while (batch.cells.length < REWRITES_PER_CHANGE * t.changed.length) {
    const written = s.written[s.rewrittenCount];
    if (written === undefined || (written.wordsBefore >= oldBefore && written.bytesBefore >= oldBytesBefore)) break;
    if (!addKeys(s, batch, written)) break;
    s.rewrittenCount++;
  }

  if (batch.cells.length > 0) write(s, t, batch);
}

/** Adds the oldest keys until the batch is full, and returns the first write that must be kept. */
function carry(s: CasState, batch: Batch, compactingTo: number): NonNullable<CasWrite['compactTo']> {
  for (const written of s.written) {
    if (written.wordsBefore >= compactingTo || !addKeys(s, batch, written)) return written;
  }
  return { position: s.position + 1, wordsBefore: s.recordCount };
}

/** Adds the keys whose latest records are in this write. Returns false if they do not all fit. */
function addKeys(s: CasState, batch: Batch, written: CasWritten): boolean {
  for (const key of written.keys) {
    const slot = s.slots.get(key);
    if (slot?.written !== written) continue; // The key has a newer record or was collected.
    if (!batch.maybeAdd(key, slot.saved, UNWRITTEN, s.settings.batchBytes)) return false;
  }
  return true;
}
