/**
 * Takes snapshots and installs the leader's, using the shared logic in `@dsys/core/snapshots`. A snapshot replaces the
 * slots that it covers. Votes in later slots are kept, whatever their ballot.
 */
import type { Receiver, Sender, SnapshotState } from '@dsys/core/snapshots';
import {
  chunkWritten,
  compactLog,
  isSnapshotDue,
  receiveChunk,
  removeOutdated as removeUnused,
  requestRewrite,
  responsivePeers,
  retentionIndex,
  snapshotName,
  snapshotTaken,
  supersedesSnapshot,
  takeSnapshot as take,
} from '@dsys/core/snapshots';
import type { NodeId } from '@dsys/transport';
import type { SnapshotInfo } from '@dsys/wal';
import { isFromLeader, sendAccepted } from '../acceptor.ts';
import { TERM } from '../codec/snapshot.ts';
import { answerUnknown } from '../election/leader.ts';
import { epochsAfter } from '../membership/configuration.ts';
import { learnSnapshotEpochs } from '../membership/membership.ts';
import type { LogMessage } from '../message.ts';
import type { LogSnapshot } from '../replication/entry.ts';
import { isPromiseDurable, type LogState, type Outputs } from '../state.ts';

/** The fields of a node's state for snapshots. */
export interface SnapshotFields extends SnapshotState<LogSnapshot>, Receiver<LogSnapshot>, Sender {
  /** The earliest time to retry after a failed snapshot. */
  snapshotRetryAt: number;
  /** A counter that makes snapshot names unique within a boot. */
  snapshotNumber: number;
}

/** Takes a snapshot if the entries applied since the last one exceed the threshold. */
export function maybeTakeSnapshot(s: LogState, now: number, out: Outputs): void {
  if (now >= s.snapshotRetryAt && isSnapshotDue(s.log, s.snapshot, s.applyingIndex, s.settings)) takeSnapshot(s, out);
}

/** Takes a snapshot of everything passed to the state machine, unless a readable snapshot already covers it. */
export function takeSnapshot(s: LogState, out: Outputs): void {
  const { applyingIndex: index } = s;
  if (s.taking !== null || !supersedesSnapshot(s, index)) return;

  const point = applyingPoint(s);
  if (point !== null) take(s, { name: nameOf(s, 'taken', index), ...point }, out);
}

/** Returns the metadata for a snapshot of everything passed to the state machine, or null if the log lacks it. */
export function applyingPoint(s: LogState): Omit<LogSnapshot, 'name' | 'bytes' | 'checksum'> | null {
  const { applyingIndex: index, applyingTimeMs: timeMs } = s;
  // After corruption, the state machine may be ahead of the chosen index.
  if (index > s.chosenIndex || index < s.log.baseIndex) return null;

  // Exclude reconfigurations from later slots.
  const epochs = epochsAfter(
    s.epochs.filter((epoch) => epoch.index <= index),
    index,
  );
  return { index, term: TERM, timeMs, eras: epochs };
}

/** Replaces a snapshot that could not be read, unless the previous attempt was too recent. */
export function onSnapshotUnreadable(s: LogState, name: string, now: number, out: Outputs): void {
  if (requestRewrite(s, name, now)) takeSnapshot(s, out);
}

/** Handles the completion or failure of a snapshot. */
export function onSnapshotted(s: LogState, name: string, info: SnapshotInfo | null, now: number, out: Outputs): void {
  const index = s.taking?.index ?? 0;
  const what = snapshotTaken(s, { name, info }, out);
  if (what === 'overtaken') return;

  if (what === 'failed') {
    s.snapshotRetryAt = now + s.settings.electionTimeoutMs.max;
  } else {
    const peers = responsivePeers(s.leading?.peers.values() ?? [], now, s.settings.electionTimeoutMs.max);
    s.log.trimTo(retentionIndex(s.log, s.snapshot!, peers, s.settings));
    s.epochs = epochsAfter(s.epochs, s.log.baseIndex);
  }

  out.push({ type: 'event', event: { type: 'snapshot', what, index } });
}

/** Handles a snapshot chunk, which the leader sends in place of compacted slots. */
export function onChunk(
  s: LogState,
  from: NodeId,
  message: Extract<LogMessage, { type: 'chunk' }>,
  now: number,
  out: Outputs,
): void {
  if (!isFromLeader(s, from, message, now, out)) return;
  const { snapshot, offset, bytes } = message;
  if (snapshot.index > s.chosenIndex) {
    // `@dsys/core/snapshots` needs a term that increases with each leader, so use the number of ballots joined.
    const chunk = { term: s.joinedCount, snapshot, offset, bytes, isLast: offset + bytes.length === snapshot.bytes };
    if (receiveChunk(s, chunk, { name: () => nameOf(s, 'received', snapshot.index) }, out) === null) return;
  }
  if (isPromiseDurable(s)) sendAccepted(s, 0, out);
}

/** Handles the completion or failure of a chunk write. */
export function onSnapshotWritten(
  s: LogState,
  written: { readonly name: string; readonly offset: number | null; readonly info: SnapshotInfo | null },
  out: Outputs,
): void {
  const taken = chunkWritten(s, written, out);
  if (taken === null) return;
  const { snapshot, offset } = taken;
  if (offset === null && snapshot.index > s.chosenIndex) {
    cover(s, snapshot, out);
  } else if (offset === null) {
    out.push({ type: 'removeSnapshot', name: snapshot.name });
  }
  if (s.leader !== null && s.role === 'follower' && isPromiseDurable(s)) sendAccepted(s, 0, out);
}

function cover(s: LogState, snapshot: LogSnapshot, out: Outputs): void {
  const { log } = s;
  const { index } = snapshot;
  const slots = {
    matches: () => index <= log.lastIndex,
    trimTo: () => log.trimTo(index),
    restart: () => log.restart(snapshot),
  };
  compactLog(s, slots, snapshot);
  log.base = { index, timeMs: snapshot.timeMs };
  s.chosenIndex = index;
  learnSnapshotEpochs(s, snapshot, out);
  s.acceptedIndex = Math.max(s.acceptedIndex, index);
  answerUnknown(s, (each) => each <= index, out);
}

/** Installs the latest snapshot once its record is durable, unless the state machine is already past it. */
export function maybeInstall(s: LogState, out: Outputs): void {
  const { snapshot, durable } = s;
  if (snapshot === null || durable.snapshotName !== snapshot.name) return;
  if (s.outdated.length > 0) removeUnused(s, s.leading?.peers.values() ?? [], out);
  const { index, name, timeMs } = snapshot;
  if (index <= s.applyingIndex) return;
  s.applyingIndex = index;
  s.applyingTimeMs = timeMs;
  out.push({ type: 'install', index, name }, { type: 'event', event: { type: 'snapshot', what: 'installed', index } });
}

/** Returns a snapshot name that is unique on this disk. */
const nameOf = (s: LogState, what: 'taken' | 'received', index: number): string =>
  snapshotName(what, index, s.boot, ++s.snapshotNumber);
