/**
 * Bounds the in-memory log: when to take a snapshot, and which of the covered entries to retain for lagging peers.
 *
 * An entry has two costs, and each has a limit. Its payload takes disk space and buffer memory, which the limits in bytes
 * bound. Its objects take heap space whatever the payload's size, which the limit in entries bounds.
 *
 * `docs/decisions/0098-log-limits.md` has the reasons for each limit.
 */
import type { PeerProgress } from './sending.ts';
import type { SnapshotHead } from './snapshot-head.ts';

/** Approximate heap size of an entry in 64-bit V8: its object, its `Uint8Array` and its slots in the log's arrays. */
export const ENTRY_HEAP_BYTES = 200;
/** @internal The default `snapshotAfterEntries` if the size of the heap is unknown. */
export const DEFAULT_SNAPSHOT_AFTER_ENTRIES = 250_000;
/** Factor by which a large state may raise `snapshotAfterEntries`. A state on disk can be far larger than the heap. */
const MAX_ENTRIES_FACTOR = 4;
/** Number of election timeouts after which a leader stops retaining entries for a silent peer. */
const RETENTION_TIMEOUTS = 20;

/** The log method that {@link retentionIndex} needs. */
export interface TrimmableLog {
  /** Returns the lowest index such that the entries after it, up to `upTo`, total at most `bytes`. */
  keepFrom(upTo: number, bytes: number): number;
}

/** Options of {@link retentionIndex}. */
export interface KeepOptions {
  /** Bytes of compacted entries that stay in memory for slightly lagging peers. */
  readonly keepBytes: number;
  /** Minimum bytes of log between two snapshots, or null if snapshots are taken only on request. */
  readonly snapshotAfterBytes: number | null;
  /**
   * Number of entries that triggers a snapshot, even below `snapshotAfterBytes`.
   *
   * @defaultValue No limit
   */
  readonly snapshotAfterEntries?: number;
}

const percentOf = (snapshot: Pick<SnapshotHead, 'bytes'> | null, percent: number): number =>
  ((snapshot?.bytes ?? 0) * percent) / 100;

/** Returns the number of entries that take as much memory as a state of this size, up to the limit. */
const equivalentEntries = (stateBytes: number, snapshotAfterEntries: number): number =>
  Math.min(Math.floor(stateBytes / ENTRY_HEAP_BYTES), MAX_ENTRIES_FACTOR * snapshotAfterEntries);

/** @internal Returns the log growth, in bytes, that triggers the next snapshot. */
export const snapshotThreshold = (
  latest: Pick<SnapshotHead, 'bytes'> | null,
  options: Pick<KeepOptions, 'snapshotAfterBytes'> & { readonly snapshotAfterPercent: number },
): number =>
  Math.max(options.snapshotAfterBytes ?? Number.POSITIVE_INFINITY, percentOf(latest, options.snapshotAfterPercent));

/**
 * Returns whether the log up to `index` has grown enough for the next snapshot. Both thresholds scale with the latest
 * snapshot, because fixed ones would rewrite a large state many times for each byte of log (Raft thesis §5.1.2).
 *
 * @internal
 */
export function isSnapshotDue(
  log: { bytesBetween(after: number, upTo: number): number },
  latest: SnapshotHead | null,
  index: number,
  options: Required<KeepOptions> & { readonly snapshotAfterPercent: number },
): boolean {
  const { snapshotAfterBytes, snapshotAfterEntries, snapshotAfterPercent } = options;
  if (snapshotAfterBytes === null) return false;
  const after = latest?.index ?? 0;
  const stateBytes = percentOf(latest, snapshotAfterPercent);
  return (
    log.bytesBetween(after, index) > snapshotThreshold(latest, options) ||
    index - after > Math.max(snapshotAfterEntries, equivalentEntries(stateBytes, snapshotAfterEntries))
  );
}

/**
 * Returns the index up to which the in-memory log may be trimmed after a snapshot.
 *
 * Entries that peers need next are retained, up to the snapshot thresholds plus the snapshot's size, which covers the log
 * between two snapshots. With less, a peer could need the next snapshot by the time it has received this one, and would
 * never catch up.
 */
export function retentionIndex(
  log: TrimmableLog,
  { index, bytes }: SnapshotHead,
  peers: Iterable<PeerProgress>,
  { keepBytes, snapshotAfterBytes, snapshotAfterEntries = Number.POSITIVE_INFINITY }: KeepOptions,
): number {
  const keepFrom = (maxBytes: number, maxEntries: number): number =>
    Math.max(log.keepFrom(index, maxBytes), index - maxEntries);
  const limit = keepFrom(
    Math.max(keepBytes, snapshotAfterBytes ?? keepBytes) + bytes,
    snapshotAfterEntries + equivalentEntries(bytes, snapshotAfterEntries),
  );
  let kept = keepFrom(keepBytes, Math.floor(snapshotAfterEntries / 2));

  for (const { sending, matchIndex } of peers) {
    kept = Math.min(kept, Math.max(limit, sending === null ? matchIndex : sending.point.index));
  }
  return kept;
}

/**
 * Returns the peers for which a leader retains entries. A member that is down would otherwise double the leader's log.
 *
 * @internal
 */
export const responsivePeers = <P extends { readonly heardAt: number }>(
  peers: Iterable<P>,
  now: number,
  electionTimeoutMs: number,
): P[] => [...peers].filter(({ heardAt }) => now - heardAt < RETENTION_TIMEOUTS * electionTimeoutMs);
