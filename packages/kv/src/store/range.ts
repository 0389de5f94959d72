/** Range reads. `select` finds the versions without copying them, and `arrange` filters and sorts them in slices. */
import { compareBytes, isSingleKey } from '../keys.ts';
import type { RangeRequest, RangeResponse } from '../model.ts';
import type { Leaf, LeafVisitor } from './key-index.ts';
import { SLICE_ITEMS, type Sliced } from './slices.ts';
import type { Store } from './store.ts';
import { NO_SLOT, type Versions } from './versions.ts';

export interface Selection {
  /**
   * The candidates, in descending key order if the request asks for that, and otherwise in ascending key order. There is
   * at least one more than the limit, if that many exist.
   */
  readonly slots: readonly number[];
  /** Number of keys in the range. */
  readonly count: number;
  /** Number of keys and leaves that were visited. */
  readonly steps: number;
}

/** Up to this limit, a partial sort makes no more comparisons than a full sort of a few hundred keys. */
const MAX_PARTIAL_SORT = 8;
/** Thousands of entries of this size can be copied in one turn of the event loop. */
const MAX_LOOKUP_BYTES = 4_096;
/** Number of concurrent scans whose counts a leaf remembers. So many take about as much memory as the leaf itself. */
const MAX_PAST_COUNTS = 100;

const isFiltered = (request: RangeRequest): boolean =>
  !!(request.minModRevision || request.maxModRevision || request.minCreateRevision || request.maxCreateRevision);
const isByKey = ({ sortBy = 'key' }: RangeRequest): boolean => sortBy === 'key';

/** A shortcut for the most common read: the current version of one small entry. Returns `null` for any other. */
export function lookUp(store: Store, request: RangeRequest): RangeResponse | null {
  if (!isSingleKey(request) || request.revision || request.countOnly || isFiltered(request)) return null;
  const { versions, revision } = store;
  const slot = store.get(request.key);
  if (slot === NO_SLOT) return { type: 'range', revision, entries: [], count: 0, more: false };
  if (versions.size(slot) > MAX_LOOKUP_BYTES) return null;
  return { type: 'range', revision, entries: [versions.read(slot, request.keysOnly)], count: 1, more: false };
}

/** Returns the number of keys that a leaf had at a revision, or `null` if they have to be counted. */
function knownCount({ changedAt, live, pastCounts }: Leaf, revision: number): number | null {
  if (changedAt <= revision) return live;
  return pastCounts?.get(revision) ?? null;
}

/** Remembers a count that `knownCount` lacks. If there are too many, it forgets the one that was remembered first. */
function rememberCount(leaf: Leaf, revision: number, live: number): void {
  const counts = (leaf.pastCounts ??= new Map<number, number>());
  counts.set(revision, live);
  if (counts.size > MAX_PAST_COUNTS) counts.delete(counts.keys().next().value!);
}

export function select({ versions, index, revision: latest }: Store, request: RangeRequest): Selection {
  const revision = request.revision || latest;
  const isReversed = isByKey(request) && !!request.descending;
  const needsAll = !request.limit || isFiltered(request) || !isByKey(request);
  const wanted = request.countOnly ? 0 : needsAll ? Number.POSITIVE_INFINITY : request.limit! + 1;
  const slots: number[] = [];
  let [count, steps] = [0, 0];

  const visitor: LeafVisitor = (leaf, from, to) => {
    const isWhole = to - from === leaf.length;
    const known = isWhole ? knownCount(leaf, revision) : null;
    if (known === 0 || (known !== null && slots.length >= wanted)) {
      count += known;
      steps++;
      return true;
    }

    let live = 0;
    for (let i = 0; i < to - from; i++) {
      const slot = versions.visibleAt(leaf.slots[isReversed ? to - 1 - i : from + i]!, revision);
      if (slot === NO_SLOT) continue;
      live++;
      if (slots.length < wanted) slots.push(slot);
    }

    if (isWhole && known === null) rememberCount(leaf, revision, live);
    count += live;
    steps += to - from;
    return true;
  };

  index.visit(request, visitor, isReversed);
  return { slots, count, steps };
}

/** Applies a request's filters and order to its candidates. It keeps at least one more than the limit. */
export function* arrange(
  versions: Versions,
  request: RangeRequest,
  slots: readonly number[],
): Sliced<readonly number[]> {
  const kept = isFiltered(request) ? yield* filter(versions, request, slots) : slots;
  const { sortBy = 'key', descending, limit } = request;
  if (sortBy === 'key') return kept;
  const ascending = (a: number, b: number): number =>
    sortBy === 'value'
      ? compareBytes(versions.valueView(a), versions.valueView(b))
      : versions[sortBy](a) - versions[sortBy](b);
  const compare = descending ? (a: number, b: number): number => ascending(b, a) : ascending;
  return yield* limit && limit <= MAX_PARTIAL_SORT ? partialSort(kept, compare, limit + 1) : sort(kept, compare);
}

function* filter(versions: Versions, request: RangeRequest, slots: readonly number[]): Sliced<number[]> {
  const isWithin = (value: number, min = 0, max = 0): boolean => value >= min && (max === 0 || value <= max);
  const kept: number[] = [];
  for (let i = 0; i < slots.length; i++) {
    const slot = slots[i]!;
    if (
      isWithin(versions.modRevision(slot), request.minModRevision, request.maxModRevision) &&
      isWithin(versions.createRevision(slot), request.minCreateRevision, request.maxCreateRevision)
    ) {
      kept.push(slot);
    }
    if ((i + 1) % SLICE_ITEMS === 0) yield;
  }
  return kept;
}

/** Returns the first `count` slots of a stable sort in linear time. Each waiter for a lock makes such a request. */
function* partialSort(
  slots: readonly number[],
  compare: (a: number, b: number) => number,
  count: number,
): Sliced<number[]> {
  const first: number[] = [];
  for (let i = 0; i < slots.length; i++) {
    const slot = slots[i]!;
    let at = first.length;
    while (at > 0 && compare(slot, first[at - 1]!) < 0) at--;
    if (at < count) first.splice(at, 0, slot);
    if (first.length > count) first.pop();
    if ((i + 1) % SLICE_ITEMS === 0) yield;
  }
  return first;
}

/** A stable bottom-up merge sort. Unlike `Array.prototype.sort`, it can pause. */
function* sort(slots: readonly number[], compare: (a: number, b: number) => number): Sliced<number[]> {
  let [source, target] = [slots.slice(), slots.slice()];
  let steps = 0;
  for (let width = 1; width < slots.length; width *= 2) {
    for (let start = 0; start < slots.length; start += 2 * width) {
      const middle = Math.min(start + width, slots.length);
      const end = Math.min(middle + width, slots.length);
      for (let at = start, left = start, right = middle; at < end; at++) {
        const isLeft = right === end || (left < middle && compare(source[left]!, source[right]!) <= 0);
        target[at] = source[isLeft ? left++ : right++]!;
        if (++steps % (4 * SLICE_ITEMS) === 0) yield;
      }
    }
    [source, target] = [target, source];
  }
  return source;
}
