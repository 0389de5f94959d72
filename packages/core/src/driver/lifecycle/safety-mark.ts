/**
 * The safety mark keeps a node stopped after a `SafetyViolation`. A restarted node no longer knows all that it had
 * committed, so the leader could overwrite the last copy of acknowledged writes, and supervisors restart a node within
 * seconds.
 *
 * The mark is an empty file in the snapshot store, which every `Storage` has. Backups and recoveries copy only the
 * snapshot that the log names, so they do not inherit it.
 */
import { wrongType } from '@dsys/codec';
import type { SnapshotStore, Storage } from '@dsys/wal';
import type { Clock } from '../time/clock.ts';

export const SAFETY_MARK = 'safety-violation';

/** Maximum time by which a hung disk delays the report of the failure. */
const WRITE_TIMEOUT_MS = 5_000;

/** Resolves once the mark is durable. Rejects if the write fails or times out. */
export function writeSafetyMark({ snapshots }: Storage, clock: Clock): Promise<unknown> {
  const write = async () => (await snapshots.create(SAFETY_MARK)).finish();
  return new Promise((resolve, reject) => {
    const cancel = clock.wakeAfter(WRITE_TIMEOUT_MS, () => reject(new Error('the write timed out')));
    write().finally(cancel).then(resolve, reject);
  });
}

/**
 * Returns whether a node has stopped with `SafetyViolation` on this storage.
 *
 * @internal
 */
export async function hasSafetyMark(storage: { readonly snapshots: Pick<SnapshotStore, 'list'> }): Promise<boolean> {
  return (await storage.snapshots.list()).some(({ name }) => name === SAFETY_MARK);
}

/**
 * Lets a Raft or Multi-Paxos node start again after a `SafetyViolation`, as `dsys raft clear-mark` does for a directory.
 *
 * Use it only if a majority still has this node's history. First stop every member that has the other history, and discard
 * its storage. Otherwise it can overwrite this node's history without another error.
 *
 * @param storage - The open storage of the stopped node. Close it afterwards, or start the node on it.
 * @returns Whether the storage had a safety mark.
 * @example
 * ```ts
 * import { clearSafetyMark } from '@dsys/core/driver';
 * import type { Storage } from '@dsys/wal';
 *
 * declare const storage: Storage;
 * if (await clearSafetyMark(storage)) console.log('The node can start again.');
 * ```
 */
export async function clearSafetyMark(storage: Storage): Promise<boolean> {
  if (typeof storage?.snapshots?.remove !== 'function') throw wrongType('storage', 'a storage', storage);
  if (!(await hasSafetyMark(storage))) return false;

  await storage.snapshots.remove(SAFETY_MARK);
  return true;
}
