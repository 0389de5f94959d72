/** Fails a dry run for which the heap has no room. Otherwise the member would die at every start with that release. */
import { hasHeapRoom, heapLimitBytes, usedHeapBytes } from '../../driver/configuration/heap.ts';
import { type Clock, isSystemClock } from '../../driver/time/clock.ts';
import type { HeapGuard } from '../../replicated/releases/migration-steps.ts';

export const NO_ROOM = 'heap has no room for the migration';

/** A simulation has no guard, because it must not depend on the process that runs it. */
export const heapGuardFor = (clock: Clock): HeapGuard | undefined => (isSystemClock(clock) ? { watchCopy } : undefined);

function watchCopy(furtherCopies: number): () => void {
  // The growth of the heap measures the copy, so garbage that is freed meanwhile would hide a part of it. This collects the
  // garbage, unless the copies would fit even if the state were the whole heap.
  if (furtherCopies > 0) hasHeapRoom(() => (1 + furtherCopies) * usedHeapBytes());
  const startBytes = usedHeapBytes();

  return () => {
    if (hasHeapRoom(() => furtherCopies * (usedHeapBytes() - startBytes))) return;
    const limitMiB = Math.round(heapLimitBytes()! / 2 ** 20);
    throw new Error(`the ${limitMiB} MiB ${NO_ROOM}, which holds the state, a copy and the result`);
  };
}
