/**
 * The revisions that a group of watchers has to read. The key index has every version of a range since the last
 * compaction, so it shows which revisions changed the range, without a look at the changes of other keys.
 *
 * The result may include too many revisions, but never too few. If the index would cost more than it saves, as for a
 * large and busy range, all revisions count as missed.
 */
import type { KeyRange } from '../../model.ts';
import { SLICE_ITEMS, type Sliced } from '../../store/slices.ts';
import type { Store } from '../../store/store.ts';
import { NEVER, NO_SLOT } from '../../store/versions.ts';

/** A range, and its first revision to read. That revision must not be compacted. */
interface Position {
  readonly request: KeyRange;
  readonly from: number;
}

/** A search of the index cannot pause, so this bounds the leaves, keys and versions that it visits for one range. */
const MAX_STEPS = 32 * SLICE_ITEMS;

/** Returns a function that gives the first missed revision at or after a revision. Its argument must never decrease. */
export function* missedRevisions(store: Store, positions: Iterable<Position>): Sliced<(from: number) => number> {
  const { history } = store;
  const found = new Set<number>();
  // From this revision on, all count as missed.
  let allFrom = store.revision + 1;
  let steps = 0;
  let yieldAt = MAX_STEPS;

  for (const position of positions) {
    if (position.from >= allFrom) continue;

    // All searches together may cost as much as reading the history.
    const maxSteps = Math.min(MAX_STEPS, history.end - history.positionOf(position.from) - steps);
    const taken = search(store, position, maxSteps, found);
    if (taken > maxSteps) allFrom = position.from;

    steps += taken;
    if (steps < yieldAt) continue;
    yieldAt = steps + MAX_STEPS;
    yield;
  }

  const sorted = Float64Array.from(found).sort();
  let at = 0;
  return (from) => {
    while (at < sorted.length && sorted[at]! < from) at++;
    return Math.max(from, Math.min(allFrom, sorted[at] ?? allFrom));
  };
}

/** Adds the revisions that changed a range to `found`. Returns its steps, which exceed `maxSteps` if it gave up. */
function search({ index, versions }: Store, { request, from }: Position, maxSteps: number, found: Set<number>): number {
  let steps = 0;
  index.visit(request, ({ slots, changedAt, putAt }, start, end) => {
    const hasChanged = Math.max(changedAt, putAt) >= from;
    for (let at = start; at < end && hasChanged; at++) {
      steps++;
      for (let slot = slots[at]!; slot !== NO_SLOT && versions.endRevision(slot) >= from; slot = versions.older(slot)) {
        if (++steps > maxSteps) return false;
        if (versions.modRevision(slot) >= from) found.add(versions.modRevision(slot));
        if (versions.endRevision(slot) !== NEVER) found.add(versions.endRevision(slot));
      }
    }
    return ++steps <= maxSteps;
  });
  return steps;
}
