/**
 * Local snapshots and log compaction (Raft §7).
 *
 *     takeSnapshot ─► on disk: snapshotTaken ─► write the record that names it, which compacts the log
 *                                                 ─► durable: removeOutdated
 *
 * `log-limits.ts` decides when to take a snapshot, and which of the entries that it covers stay in memory.
 */
import type { SnapshotInfo } from '@dsys/wal';
import type { PeerProgress } from './sending.ts';
import type { SnapshotHead, SnapshotOutputs } from './snapshot-head.ts';

/** The state that a core needs in order to manage its snapshots. */
export interface SnapshotState<S extends SnapshotHead = SnapshotHead> {
  /** The newest snapshot. There is no gap between it and the log. */
  snapshot: S | null;
  /** Superseded snapshots. Each is removed once its successor's record is durable and no peer is receiving it. */
  outdated: readonly string[];
  /** The snapshot that is being taken. */
  taking: Omit<S, 'bytes' | 'checksum' | 'digest'> | null;
  /** @internal The latest attempt to replace an unreadable snapshot, which `name` identifies. See `rewrite.ts`. */
  rewrite?: { readonly name: string; readonly attemptedAt: number; readonly backoffMs: number };
}

/**
 * Returns whether a snapshot at `index` would supersede the newest one. At the same index, that must be unreadable.
 *
 * @internal
 */
export const supersedesSnapshot = ({ snapshot, rewrite }: SnapshotState, index: number): boolean =>
  index === snapshot?.index ? rewrite?.name === snapshot.name : index > (snapshot?.index ?? 0);

/**
 * Returns a snapshot name that is unique on this disk.
 *
 * @param what - Distinguishes local snapshots from received ones.
 * @param boot - Number of starts on this disk.
 * @param number - A counter of the names created since this start.
 */
export const snapshotName = (what: 'taken' | 'received', index: number, boot: number, number: number): string =>
  `${what}-${index}-${boot}-${number}`;

/**
 * Requests a snapshot of the state machine at `point.index`.
 *
 * @example
 * ```ts
 * import type { Output, ProtocolTypes } from '@dsys/core';
 * import { type SnapshotState, snapshotName, takeSnapshot } from '@dsys/core/snapshots';
 *
 * const state: SnapshotState = { snapshot: null, outdated: [], taking: null };
 * const outputs: Output<ProtocolTypes>[] = [];
 * takeSnapshot(state, { name: snapshotName('taken', 100, 1, 1), index: 100, term: 3 }, outputs);
 * ```
 */
export function takeSnapshot<S extends SnapshotHead>(
  state: SnapshotState<S>,
  point: NonNullable<SnapshotState<S>['taking']>,
  out: SnapshotOutputs,
): void {
  const { name, index } = point;
  state.taking = point;
  out.push({ type: 'snapshot', index, name });
}

/**
 * Handles a `snapshotted` input. After `'taken'`, this is the newest snapshot: the protocol must name it in a record,
 * and may trim the log. `'overtaken'` means that a newer snapshot has superseded it.
 */
export function snapshotTaken<S extends SnapshotHead>(
  state: SnapshotState<S>,
  {
    name,
    info,
  }: {
    /** Name of the snapshot in storage. */
    readonly name: string;
    /** Size and checksum of the snapshot, or `null` if it could not be written. */
    readonly info: SnapshotInfo | null;
  },
  out: SnapshotOutputs,
): 'taken' | 'failed' | 'overtaken' {
  const { taking } = state;
  if (taking?.name !== name) return 'overtaken';
  state.taking = null;
  if (info === null) return 'failed';
  if (!supersedesSnapshot(state, taking.index)) {
    out.push({ type: 'removeSnapshot', name }); // A snapshot that was received in the meantime is newer.
    return 'overtaken';
  }
  replaceSnapshot(state, { ...taking, bytes: info.bytes, checksum: info.checksum } as S);
  return 'taken';
}

/** The log methods that {@link compactLog} needs. */
export interface CoverableLog<S extends SnapshotHead = SnapshotHead> {
  /** Whether the log has, or had before compaction, an entry with this index and term. */
  matches(index: number, term: number): boolean;
  /** Discards all entries up to `index`, which is in the log. */
  trimTo(index: number): void;
  /** Empties the log, which then continues after the snapshot. */
  restart(snapshot: S): void;
}

/**
 * Replaces the log up to the end of a received snapshot. Later entries are kept only if the log has the snapshot's last
 * entry. Otherwise they belong to a divergent history and are discarded (Raft Figure 13, steps 6 and 7).
 *
 * @returns Whether the later entries were kept. If not, their pending writes must no longer be counted.
 */
export function compactLog<S extends SnapshotHead>(
  state: SnapshotState<S>,
  log: CoverableLog<NoInfer<S>>,
  snapshot: S,
): boolean {
  const { index, term } = snapshot;
  const isSuffixKept = log.matches(index, term);
  if (isSuffixKept) {
    log.trimTo(index);
  } else {
    log.restart(snapshot);
  }
  replaceSnapshot(state, snapshot);
  return isSuffixKept;
}

function replaceSnapshot<S extends SnapshotHead>(state: SnapshotState<S>, snapshot: S): void {
  if (state.snapshot !== null) state.outdated = [...state.outdated, state.snapshot.name];
  state.snapshot = snapshot;
}

/**
 * Removes the superseded snapshots, except those that a peer is receiving. Call it only once the record that names the
 * newest snapshot is durable.
 */
export function removeOutdated(state: SnapshotState, peers: Iterable<PeerProgress>, out: SnapshotOutputs): void {
  const inTransfer = new Set<string>();
  for (const { sending } of peers) if (sending !== null) inTransfer.add(sending.point.name);
  for (const name of state.outdated) if (!inTransfer.has(name)) out.push({ type: 'removeSnapshot', name });
  state.outdated = state.outdated.filter((name) => inTransfer.has(name));
}
