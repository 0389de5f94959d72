/** Writes files again from memory after the storage has reported that snapshots were deleted. */
import type { Storage } from '@dsys/wal';
import type { Clock } from '../time/clock.ts';

const RETRY_MS = 1_000;

/** Calls `listener` after each loss. Returns a function that unsubscribes, if the storage has a directory. */
export function onSnapshotLoss(storage: Storage, listener: () => void): (() => void) | undefined {
  let known: number | undefined;
  return storage.onDirectoryChange?.(() => {
    const { snapshotLosses } = storage.status();
    if (snapshotLosses === known) return;

    known = snapshotLosses;
    listener();
  });
}

/** Repeats `attempt` until it resolves to true. A rejection counts as false, because the disk may be full. */
export async function retryUntilDone(clock: Clock, attempt: () => Promise<boolean>): Promise<void> {
  while (!(await attempt().catch(() => false))) {
    await new Promise<void>((resolve) => clock.wakeAfter(RETRY_MS, resolve));
  }
}
