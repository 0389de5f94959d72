/**
 * Receiving a snapshot (Raft §7, Figure 13). `@dsys/core/snapshots` stores the chunks. When the snapshot is complete, a
 * snapshot record replaces the entries that it covers. Once that record is durable, the state machine installs the
 * snapshot.
 */
import { assert } from '@dsys/codec';
import { abortReceiving, chunkWritten, compactLog, receiveChunk } from '@dsys/core/snapshots';
import type { NodeId } from '@dsys/transport';
import type { SnapshotInfo } from '@dsys/wal';
import { onLeaderContact } from '../election/follower.ts';
import { settleUid, uidInName } from '../membership/cluster-uid.ts';
import { configurationsCovered } from '../membership/membership.ts';
import type { InstallSnapshot } from '../message.ts';
import { answerUnknown } from '../replication/commit.ts';
import { checkLeaderEntry } from '../safety-violations.ts';
import { send } from '../send.ts';
import type { Outputs, RaftState } from '../state.ts';
import { lowerDurableIndex } from '../storage/durability.ts';
import { isTooNew, versionsCovered } from '../upgrades/version.ts';
import { newSnapshotName } from './compaction.ts';
import type { SnapshotPoint } from './snapshot-point.ts';

/** Stores a chunk from the current leader (Figure 13, rules 2 to 4). `receive` has rejected earlier terms (rule 1). */
export function onInstallSnapshot(
  s: RaftState,
  from: NodeId,
  message: InstallSnapshot,
  now: number,
  out: Outputs,
): void {
  assert(message.term === s.term, 'the term was checked on arrival');
  onLeaderContact(s, from, message.round, now, out);

  const { snapshot } = message;
  checkLeaderEntry(s, snapshot.index, snapshot.term);
  if (snapshot.index <= s.commitIndex) {
    // The snapshot is not needed. The leader learns this from this response or from the next AppendEntries response.
    if (s.durable.lastIndex >= snapshot.index && s.durable.term === s.term) sendOffset(s, snapshot, null, out);
    return;
  }

  if (isTooNew(s, snapshot.version, snapshot.index, out)) return;

  const name = (): string => newSnapshotName(s, 'received', snapshot.index, uidInName(snapshot.name) || s.settledUid);
  const offset = receiveChunk(s, message, { name }, out);
  if (offset !== null) sendOffset(s, snapshot, offset, out);
}

/** Handles a chunk write that has completed or failed. */
export function onSnapshotWritten(
  s: RaftState,
  written: { readonly name: string; readonly offset: number | null; readonly info: SnapshotInfo | null },
  out: Outputs,
): void {
  const taken = chunkWritten(s, written, out);
  if (taken === null) return;

  const { snapshot, offset } = taken;
  if (offset !== null) {
    sendOffset(s, snapshot, offset, out);
  } else if (snapshot.index > s.commitIndex) {
    replaceLogWithSnapshot(s, snapshot, out);
  } else {
    // The entries were committed in the meantime, and are acknowledged in the usual way.
    out.push({ type: 'removeSnapshot', name: snapshot.name });
  }
}

/** Removes a partly received snapshot, such as an earlier leader's, once all of its entries are committed here. */
export function discardObsoleteSnapshot(s: RaftState, out: Outputs): void {
  if (s.receiving !== null && s.receiving.point.index <= s.commitIndex) abortReceiving(s, out);
}

/**
 * Replaces the log up to the snapshot's index (Figure 13, rules 5 to 7). Later entries are kept only if the log has the
 * snapshot's last entry.
 */
function replaceLogWithSnapshot(s: RaftState, point: SnapshotPoint, out: Outputs): void {
  const { index } = point;
  assert(s.role !== 'leader', 'a leader never receives a snapshot');
  const isSuffixKept = compactLog(s, s.log, point);

  // The stored entries match the leader's only up to the commit index. Later entries must no longer be acknowledged.
  if (!isSuffixKept) lowerDurableIndex(s, s.commitIndex);
  s.commitIndex = index;
  if (s.matchedIndex < index) s.matchedIndex = index;

  const keptAbove = isSuffixKept ? index : Number.MAX_SAFE_INTEGER;
  configurationsCovered(s, point, keptAbove, out);
  versionsCovered(s, point, keptAbove, out);
  settleUid(s);
  answerUnknown(s, (orphan) => orphan.index <= index, out);
}

/**
 * Installs the latest snapshot once its record is durable (Figure 13, rule 8), unless the state machine is already past
 * it.
 */
export function maybeInstall(s: RaftState, out: Outputs): void {
  const { snapshot } = s;
  if (snapshot === null || s.durable.snapshotIndex !== snapshot.index || snapshot.index <= s.applyingIndex) return;
  const { index, name } = snapshot;
  s.applyingIndex = index;
  out.push({ type: 'install', index, name }, { type: 'event', event: { type: 'snapshot', what: 'installed', index } });
  if (s.leader !== null && s.role === 'follower' && s.durable.term === s.term) sendOffset(s, snapshot, null, out);
}

function sendOffset(s: RaftState, { index, term }: SnapshotPoint, offset: number | null, out: Outputs): void {
  if (s.leader === null || s.role !== 'follower') return;
  send(out, s.leader, {
    type: 'installSnapshotResult',
    term: s.term,
    incarnation: s.identity.incarnation,
    index,
    snapshotTerm: term,
    offset,
    round: s.recovery === null ? s.receivedRound : 0,
  });
}
