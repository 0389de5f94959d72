/** The share of the heap that a replicated log may use. */
import { DEFAULT_SNAPSHOT_AFTER_ENTRIES, ENTRY_HEAP_BYTES } from '../../snapshots/log-limits.ts';
import { type Clock, isSystemClock } from '../time/clock.ts';
import { heapLimitBytes } from './heap.ts';

/** A large state and a lagging follower multiply it, and a process may run several nodes. */
const HEAP_SHARE = 1 / 16;

/** @internal Returns the default `snapshotAfterEntries` of a node in this process. */
export function defaultSnapshotAfterEntries(clock: Clock | undefined): number {
  // A simulation must not depend on the process that runs it.
  const limitBytes = typeof clock?.now === 'function' && !isSystemClock(clock) ? null : heapLimitBytes();
  return limitBytes === null ? DEFAULT_SNAPSHOT_AFTER_ENTRIES : Math.ceil((HEAP_SHARE * limitBytes) / ENTRY_HEAP_BYTES);
}
