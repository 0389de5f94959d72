/**
 * Sending a snapshot to a follower whose next entry is gone (Raft §7, Figure 13). `@dsys/core/snapshots` reads and
 * sends it chunk by chunk; here are the messages with the chunks, and the step that follows once the follower has them
 * all.
 *
 *     readSnapshot ─► snapshotRead ─► InstallSnapshot ─► … ─► InstallSnapshotResult { offset } ─► readSnapshot …
 */
import * as chunks from '@dsys/core/snapshots';
import { withinCapacity } from './entry-size-limit.js';
import type { InstallSnapshotResult } from './message.js';
import { becomeSnapshot, endSnapshot, type Progress } from './progress.js';
import type { Outputs, RaftState } from './state.js';

/** Sends the newest snapshot from its beginning. */
export function startSending(s: RaftState, progress: Progress, now: number, out: Outputs): void {
  becomeSnapshot(progress);
  chunks.startSending(s, progress, s.snapshot, optionsOf(s), now, out);
}

/** Called with each heartbeat. */
export function retrySending(s: RaftState, progress: Progress, now: number, out: Outputs): void {
  chunks.retrySending(s, progress, s.snapshot, optionsOf(s), now, out);
}

function optionsOf(s: RaftState): chunks.SendingOptions {
  const { chunkBytes, electionTimeoutMs } = s.settings;
  // Half of a member's largest entry is for the chunk, the rest for the message's facts about the snapshot.
  return { chunkBytes: Math.ceil(withinCapacity(s, 2 * chunkBytes) / 2), retryMs: electionTimeoutMs.max };
}

export function onSnapshotRead(
  s: RaftState,
  read: { readonly name: string; readonly offset: number; readonly bytes: Uint8Array | null; readonly isLast: boolean },
  now: number,
  out: Outputs,
): void {
  const sent = chunks.chunkRead(s, s.progress, read, now);
  const { offset, bytes, isLast } = read;
  if (sent === null || bytes === null) return;
  const { to, point: snapshot } = sent;
  const { term, round, identity } = s;
  const { incarnation } = identity;
  const message = { type: 'installSnapshot', term, incarnation, snapshot, offset, bytes, isLast, round } as const;
  out.push({ type: 'send', to, message, lane: 'bulk' });
}

/** The follower says where it goes on. Returns whether it has the whole snapshot: then entries may follow. */
export function onInstallSnapshotResult(
  s: RaftState,
  progress: Progress,
  { index, snapshotTerm: term, offset }: InstallSnapshotResult,
  now: number,
  out: Outputs,
): boolean {
  if (!chunks.goOnSending(s, progress, { index, term, offset }, optionsOf(s), now, out)) return false;
  out.push({ type: 'event', event: { type: 'snapshot', what: 'sent', index } });
  endSnapshot(progress, index);
  return true;
}
