/**
 * Replaces a snapshot that cannot be read with a new one, from the state in memory.
 *
 * The new snapshot may have the same index, because the peer that waits for it may be needed to commit another entry. So
 * a protocol must compare names, not indexes, to decide whether the newest snapshot's record is durable. Otherwise it
 * would remove the old file while the log still names it.
 */
import type { SnapshotState } from './retention.ts';
import { type ChunkRead, isValidChunk } from './sending.ts';

const MIN_BACKOFF_MS = 1_000;
/**
 * Maximum pause between two rewrites. The backoff outlasts it, because a disk that has damaged a file tends to do so
 * again.
 */
const MAX_BACKOFF_MS = 60_000;

/**
 * Returns whether a read shows that the newest snapshot is unreadable.
 *
 * @internal
 */
export const isFailedRead = ({ snapshot }: SnapshotState, read: ChunkRead): boolean =>
  read.name === snapshot?.name && !read.isRefused && !isValidChunk(snapshot, read);

/**
 * Records a failed read of the snapshot `name`, and returns whether to take a new snapshot now.
 *
 * A disk that damages every file must not be kept busy with snapshots, so the pause between two of them doubles up to
 * `MAX_BACKOFF_MS`. The backoff ends when twice that time has passed since the latest attempt.
 *
 * @internal
 */
export function requestRewrite(state: SnapshotState, name: string, now: number): boolean {
  if (name !== state.snapshot?.name) return false;

  const { rewrite } = state;
  const elapsedMs = now - (rewrite?.attemptedAt ?? Number.NEGATIVE_INFINITY);
  const backoffMs = elapsedMs < 2 * MAX_BACKOFF_MS ? rewrite!.backoffMs : 0;

  // A large snapshot can take longer than the pause, which therefore starts after it.
  if (state.taking !== null) {
    state.rewrite = { name, attemptedAt: now, backoffMs };
    return false;
  }

  if (elapsedMs < backoffMs) return false;
  state.rewrite = { name, attemptedAt: now, backoffMs: Math.min(2 * backoffMs || MIN_BACKOFF_MS, MAX_BACKOFF_MS) };
  return true;
}
