/**
 * Snapshots that a node takes itself (Raft §7): when it takes one, and which facts about the log go with it. The rest
 * is in `@dsys/core/snapshots`. On disk everything up to the snapshot goes, in memory some entries stay behind it.
 */
import {
  keptBehind,
  removeOutdated as removeUnused,
  snapshotName,
  snapshotTaken,
  takeSnapshot as take,
} from '@dsys/core/snapshots';
import type { SnapshotInfo } from '@dsys/wal';
import { endOfName, numberAt } from './cluster-uid.js';
import { configurationAt, configurationsTrimmed } from './membership.js';
import type { Outputs, RaftState } from './state.js';
import { versionAt } from './version.js';

const snapshotIndex = (s: RaftState): number => s.snapshot?.index ?? 0;

/** Takes a snapshot when enough was applied since the last one. */
export function maybeTakeSnapshot(s: RaftState, now: number, out: Outputs): void {
  const { snapshotAfterBytes } = s.settings;
  if (snapshotAfterBytes === null || now < s.takeAgainAt) return;
  if (s.log.bytesBetween(snapshotIndex(s), s.handedIndex) > snapshotAfterBytes) takeSnapshot(s, out);
}

/** Takes a snapshot of everything that the state machine was handed, if that is more than the last one has. */
export function takeSnapshot(s: RaftState, out: Outputs): void {
  const { log, handedIndex: index } = s;
  // After damage the state machine may be ahead of the commit index.
  if (s.taking !== null || index <= snapshotIndex(s) || index < log.baseIndex || index > s.commitIndex) return;
  const { configuration, index: configurationIndex } = configurationAt(s, index);
  const term = log.termAt(index);
  const timeMs = index === log.baseIndex ? log.base.timeMs : log.at(index).timeMs;
  const name = newSnapshotName(s, 'taken', index, numberAt(s, index));
  const point = { name, index, term, timeMs, configuration, configurationIndex, version: versionAt(s, index) };
  take(s, point, out);
}

/** The snapshot is on disk, or came to nothing. */
export function onSnapshotted(s: RaftState, name: string, info: SnapshotInfo | null, now: number, out: Outputs): void {
  const index = s.taking?.index ?? 0;
  const what = snapshotTaken(s, { name, info }, out);
  if (what === 'overtaken') return;
  if (what === 'failed') s.takeAgainAt = now + s.settings.electionTimeoutMs.max;
  else {
    s.log.trimTo(keptBehind(s.log, s.snapshot!, s.progress.values(), s.settings));
    configurationsTrimmed(s);
  }
  out.push({ type: 'event', event: { type: 'snapshot', what, index } });
}

/**
 * A name that this disk has not seen: it has the number of the boot, and of the snapshot in that boot. Its end keeps
 * the number of the cluster.
 */
export function newSnapshotName(
  s: RaftState,
  what: 'taken' | 'received',
  index: number,
  clusterNumber: number,
): string {
  return snapshotName(what, index, s.boot, ++s.snapshotNumber) + endOfName(clusterNumber);
}

/** Removes snapshots that no record names any more, but for those that a follower is being fed from. */
export function removeOutdated(s: RaftState, out: Outputs): void {
  if (s.outdated.length === 0 || s.durable.snapshotIndex !== snapshotIndex(s)) return;
  removeUnused(s, s.progress.values(), out);
}
