/**
 * Receiving a snapshot (Raft §7, Figure 13). `@dsys/core/snapshots` takes it in chunk by chunk. Once the snapshot is
 * whole, a record names it and takes the place of the log that it covers; once that is durable, the state machine
 * installs it.
 */
import { assert } from '@dsys/codec';
import { chunkWritten, coverLog, takeChunk } from '@dsys/core/snapshots';
import type { NodeId } from '@dsys/transport';
import type { SnapshotInfo } from '@dsys/wal';
import { numberInName, settleNumber } from './cluster-uid.js';
import { answerUnknown } from './commit.js';
import { newSnapshotName } from './compaction.js';
import { forgetDurable } from './durability.js';
import { hearLeader } from './follower.js';
import { configurationsCovered } from './membership.js';
import type { InstallSnapshot } from './message.js';
import { send } from './send.js';
import type { SnapshotPoint } from './snapshot-point.js';
import type { Outputs, RaftState } from './state.js';
import { isTooNew, versionsCovered } from './version.js';

/** A chunk of this term's leader. */
export function onInstallSnapshot(
  s: RaftState,
  from: NodeId,
  message: InstallSnapshot,
  now: number,
  out: Outputs,
): void {
  hearLeader(s, from, message.round, now, out);
  const { snapshot } = message;
  if (snapshot.index <= s.commitIndex) {
    // The snapshot is not needed. The leader learns which entries are durable here, by this answer or by that to the
    // next append.
    if (s.durable.lastIndex >= snapshot.index && s.durable.term === s.term) sayOffset(s, snapshot, null, out);
    return;
  }
  if (isTooNew(s, snapshot.version, snapshot.index, out)) return;
  const name = (): string =>
    newSnapshotName(s, 'received', snapshot.index, numberInName(snapshot.name) || s.settledNumber);
  const offset = takeChunk(s, message, { name }, out);
  if (offset !== null) sayOffset(s, snapshot, offset, out);
}

/** A chunk is on disk, or writing has failed. */
export function onSnapshotWritten(
  s: RaftState,
  written: { readonly name: string; readonly offset: number | null; readonly info: SnapshotInfo | null },
  out: Outputs,
): void {
  const taken = chunkWritten(s, written, out);
  if (taken === null) return;
  const { snapshot, offset } = taken;
  if (offset !== null) sayOffset(s, snapshot, offset, out);
  else if (snapshot.index > s.commitIndex) cover(s, snapshot, out);
  // Entries that were committed meanwhile are acknowledged like any others.
  else out.push({ type: 'removeSnapshot', name: snapshot.name });
}

/** The snapshot takes the place of the log up to its end. */
function cover(s: RaftState, point: SnapshotPoint, out: Outputs): void {
  const { index } = point;
  assert(s.role !== 'leader', 'a leader is sent no snapshot');
  const isSuffixKept = coverLog(s, s.log, point);
  // Up to the commit index the disk has the leader's entries. Entries behind it may not be acknowledged any more.
  if (!isSuffixKept) forgetDurable(s, s.commitIndex);
  s.commitIndex = index;
  if (s.agreedIndex < index) s.agreedIndex = index;
  const keptAbove = isSuffixKept ? index : Number.MAX_SAFE_INTEGER;
  configurationsCovered(s, point, keptAbove, out);
  versionsCovered(s, point, keptAbove, out);
  settleNumber(s);
  answerUnknown(s, (orphan) => orphan.index <= index, out);
}

/** The record that names the newest snapshot is durable: the state machine may have it, if it is not further already. */
export function maybeInstall(s: RaftState, out: Outputs): void {
  const { snapshot } = s;
  if (snapshot === null || s.durable.snapshotIndex !== snapshot.index || snapshot.index <= s.handedIndex) return;
  const { index, name } = snapshot;
  s.handedIndex = index;
  out.push({ type: 'install', index, name }, { type: 'event', event: { type: 'snapshot', what: 'installed', index } });
  if (s.leader !== null && s.role === 'follower' && s.durable.term === s.term) sayOffset(s, snapshot, null, out);
}

function sayOffset(s: RaftState, { index, term }: SnapshotPoint, offset: number | null, out: Outputs): void {
  if (s.leader === null || s.role !== 'follower') return;
  send(out, s.leader, {
    type: 'installSnapshotResult',
    term: s.term,
    incarnation: s.identity.incarnation,
    index,
    snapshotTerm: term,
    offset,
    round: s.doubt === null ? s.heardRound : 0,
  });
}
