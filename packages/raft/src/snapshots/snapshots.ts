/**
 * Sends a snapshot to a follower whose next entry has been compacted (Raft §7, Figure 13). `@dsys/core/snapshots`
 * manages the chunks. This file builds the messages and resumes replication afterwards.
 *
 *     readSnapshot ─► snapshotRead ─► InstallSnapshot ─► … ─► InstallSnapshotResult { offset } ─► readSnapshot …
 */
import * as chunks from '@dsys/core/snapshots';
import type { InstallSnapshotResult } from '../message.ts';
import { withinSizeLimits } from '../replication/entry-size-limit.ts';
import { becomeSnapshot, endSnapshot, type Progress } from '../replication/progress.ts';
import type { Outputs, RaftState } from '../state.ts';

/** Starts sending the latest snapshot. */
export function startSending(s: RaftState, progress: Progress, now: number, out: Outputs): void {
  becomeSnapshot(progress);
  chunks.startSending(s, progress, s.snapshot, optionsOf(s), now, out);
}

/** Retries a stalled snapshot transfer. Called on each heartbeat. */
export function retrySending(s: RaftState, progress: Progress, now: number, out: Outputs): void {
  chunks.retrySending(s, progress, s.snapshot, optionsOf(s), now, out);
}

function optionsOf(s: RaftState): chunks.SendingOptions {
  const { chunkBytes, maxChunkBytes, electionTimeoutMs } = s.settings;
  // Use at most half of the smallest entry size limit for the chunk, and leave the rest for the snapshot metadata.
  const fitted = (bytes: number): number => Math.ceil(withinSizeLimits(s, 2 * bytes) / 2);
  return { chunkBytes: fitted(chunkBytes), maxChunkBytes: fitted(maxChunkBytes), retryMs: electionTimeoutMs.max };
}

/** Sends a chunk that has been read from the storage. */
export function onSnapshotRead(
  s: RaftState,
  read: { readonly name: string; readonly offset: number; readonly bytes: Uint8Array | null; readonly isLast: boolean },
  now: number,
  out: Outputs,
): void {
  // A recovering member acknowledges no rounds, so a retry must not wait for one.
  const awaitedRound = [...s.progress.values()].some(({ doubt }) => doubt !== null) ? null : s.round;
  const sent = chunks.chunkRead(s, s.progress, read, now, awaitedRound);
  const { offset, bytes, isLast } = read;
  if (sent === null || bytes === null) return;
  const { to, point: snapshot } = sent;
  const { term, round, identity } = s;
  const { incarnation } = identity;
  const message = { type: 'installSnapshot', term, incarnation, snapshot, offset, bytes, isLast, round } as const;
  out.push({ type: 'send', to, message, lane: 'bulk' });
}

/** Handles the follower's next offset. Returns whether it has the complete snapshot, so that replication can resume. */
export function onInstallSnapshotResult(
  s: RaftState,
  progress: Progress,
  { index, snapshotTerm: term, offset }: InstallSnapshotResult,
  now: number,
  out: Outputs,
): boolean {
  if (!chunks.continueSending(s, progress, { index, term, offset }, optionsOf(s), now, out)) return false;
  out.push({ type: 'event', event: { type: 'snapshot', what: 'sent', index } });
  endSnapshot(progress, index);
  return true;
}
