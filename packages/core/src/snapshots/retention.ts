/**
 * Snapshots that a node takes itself, and the part of the log that they replace (Raft §7).
 *
 *     takeSnapshot ─► it is on disk: snapshotTaken ─► the record that names it, and with it the log is compacted
 *                                                       ─► durable: removeOutdated
 *
 * In memory some of the log stays behind the snapshot, for peers that are a little late or that are being fed (R37).
 *
 * Numbers such as R37 are pitfalls of Raft: `docs/raft-mutation-report.md` lists them.
 */
import type { SnapshotInfo } from '@dsys/wal';
import type { PeerProgress } from './sending.js';
import type { SnapshotHead, SnapshotOutputs } from './snapshot-head.js';

/** The protocol's state of its own snapshots. */
export interface SnapshotState<S extends SnapshotHead = SnapshotHead> {
  /** The newest snapshot; the log begins at or before its end. */
  snapshot: S | null;
  /** Snapshots that are to be removed: once the record of their successor is durable, and no peer is fed from them. */
  outdated: readonly string[];
  /** The snapshot that the state machine was asked for. */
  taking: Omit<S, 'bytes' | 'checksum' | 'digest'> | null;
}

/**
 * A name that this disk has not seen and that no peer sends: `boot` counts the starts on it, `number` the names given
 * in this one. `what` tells snapshots that were taken here from received ones.
 */
export const snapshotName = (what: 'taken' | 'received', index: number, boot: number, number: number): string =>
  `${what}-${index}-${boot}-${number}`;

/** Asks the state machine for a snapshot, at the point where it has everything up to `point.index`. */
export function takeSnapshot<S extends SnapshotHead>(
  keeper: SnapshotState<S>,
  point: NonNullable<SnapshotState<S>['taking']>,
  out: SnapshotOutputs,
): void {
  const { name, index } = point;
  keeper.taking = point;
  out.push({ type: 'snapshot', index, name });
}

/**
 * The snapshot that was asked for is on the disk, or came to nothing (`info` is null). After `taken` it is the newest
 * one: the log may be trimmed, and a record must name it.
 */
export function snapshotTaken<S extends SnapshotHead>(
  keeper: SnapshotState<S>,
  { name, info }: { readonly name: string; readonly info: SnapshotInfo | null },
  out: SnapshotOutputs,
): 'taken' | 'failed' | 'overtaken' {
  const { taking } = keeper;
  if (taking?.name !== name) return 'overtaken';
  keeper.taking = null;
  if (info === null) return 'failed';
  if (taking.index <= (keeper.snapshot?.index ?? 0)) {
    out.push({ type: 'removeSnapshot', name }); // A snapshot that was received meanwhile is newer.
    return 'overtaken';
  }
  replaceSnapshot(keeper, { ...taking, bytes: info.bytes, checksum: info.checksum } as S);
  return 'taken';
}

/** The calls of a log that `compactLog` needs. */
export interface CoverableLog<S extends SnapshotHead = SnapshotHead> {
  /** Whether it has, or had, an entry of this index and term. */
  matches(index: number, term: number): boolean;
  /** Lets go of everything up to `index`, which is in the log. */
  trimTo(index: number): void;
  /** Empties the log, which goes on behind the snapshot. */
  restart(snapshot: S): void;
}

/**
 * A received snapshot takes the place of the log up to its end. Later entries stay only if the log has the same entry
 * at that end. Otherwise they are of another history and go too, or log and snapshot would contradict each other for
 * ever (Raft Figure 13, 6 and 7; R34). Returns whether they stay: if not, none of their writes may be counted any more.
 */
export function compactLog<S extends SnapshotHead>(
  keeper: SnapshotState<S>,
  log: CoverableLog<NoInfer<S>>,
  snapshot: S,
): boolean {
  const { index, term } = snapshot;
  const isSuffixKept = log.matches(index, term);
  if (isSuffixKept) log.trimTo(index);
  else log.restart(snapshot);
  replaceSnapshot(keeper, snapshot);
  return isSuffixKept;
}

function replaceSnapshot<S extends SnapshotHead>(keeper: SnapshotState<S>, snapshot: S): void {
  if (keeper.snapshot !== null) keeper.outdated = [...keeper.outdated, keeper.snapshot.name];
  keeper.snapshot = snapshot;
}

/**
 * Removes the snapshots before the newest, but for those that a peer is being fed from. Call it only once the record
 * that names the newest is durable.
 */
export function removeOutdated(keeper: SnapshotState, peers: Iterable<PeerProgress>, out: SnapshotOutputs): void {
  const fed = new Set<string>();
  for (const { sending } of peers) if (sending !== null) fed.add(sending.point.name);
  for (const name of keeper.outdated) if (!fed.has(name)) out.push({ type: 'removeSnapshot', name });
  keeper.outdated = keeper.outdated.filter((name) => fed.has(name));
}

/** The call of a log that `retentionIndex` needs. */
export interface TrimmableLog {
  /** The lowest index such that the entries behind it, up to `upTo`, have at most so many bytes. */
  keepFrom(upTo: number, bytes: number): number;
}

/** How much of the log stays in memory behind a snapshot. */
export interface KeepOptions {
  /** Bytes of the log that stay for peers that are a little late. */
  readonly keepBytes: number;
  /** Bytes of the log between two snapshots; null where snapshots are taken only on request. */
  readonly snapshotAfterBytes: number | null;
}

/**
 * The index up to which the log may be trimmed for the newest snapshot. The entries that peers need next stay, as long
 * as they are no more than come while a peer is sent a snapshot: the bytes between two snapshots, and as many as the
 * snapshot has. With less, a peer that is fed would need the next snapshot by the end of this one, and so on for ever
 * (R37).
 */
export function retentionIndex(
  log: TrimmableLog,
  { index, bytes }: SnapshotHead,
  peers: Iterable<PeerProgress>,
  { keepBytes, snapshotAfterBytes }: KeepOptions,
): number {
  const most = log.keepFrom(index, Math.max(keepBytes, snapshotAfterBytes ?? keepBytes) + bytes);
  let kept = log.keepFrom(index, keepBytes);
  for (const { sending, matchIndex } of peers)
    kept = Math.min(kept, Math.max(most, sending === null ? matchIndex : sending.point.index));
  return kept;
}
