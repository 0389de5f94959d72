/**
 * Decides registers with distinct writes by sorting, because each read identifies its write. Gibbons and Korach,
 * *Testing Shared Memories* (1997).
 *
 * A write and its reads form a group, and groups cannot interleave. If one operation of a group ended before another
 * started, the group holds the register for that whole interval, and two such intervals must not overlap. Any other
 * group fits into a single instant, which must lie outside these intervals.
 *
 *     write 1 ├──┤        read 1 ├──┤          write 2 ├─────────┤
 *                └─ held by 1 ─┘                 read 2  ├──┤
 *                                                        └──┘ any instant in here
 */
import type { Operation } from './history.ts';
import type { Model } from './model.ts';
import { initialState, type SearchState, stateText, stepModel } from './states.ts';

/** A linearization, or a few operations that have none. */
export type Found = { readonly order: readonly Operation[] } | { readonly contradiction: readonly Operation[] };

class Group {
  /** Null for the initial state. */
  readonly write: Operation | null;
  readonly reads: Operation[] = [];
  /** The first operation to end and the last to start. Null represents the initial state, which precedes all events. */
  private first: Operation | null;
  private last: Operation | null;

  constructor(write: Operation | null) {
    this.write = write;
    this.first = write;
    this.last = write;
  }

  get firstEnd(): number {
    return this.first?.end ?? -1;
  }

  get lastStart(): number {
    return this.last?.start ?? -2;
  }

  get isHeld(): boolean {
    return this.firstEnd < this.lastStart;
  }

  add(read: Operation): void {
    this.reads.push(read);
    if (read.end < this.firstEnd) this.first = read;
    if (read.start > this.lastStart) this.last = read;
  }

  /** The operations that determine the group's interval. */
  get edges(): Operation[] {
    return [this.write, this.first, this.last].filter((each) => each !== null);
  }
}

/**
 * Returns null if the method does not apply: there are other kinds of operation, or two writes are equal. `operations`
 * must be in invocation order.
 */
export function orderOfUniqueWrites<S>(model: Model<S>, operations: readonly Operation[]): Found | null {
  const groups = groupsOf(model, operations);
  if (groups === null || !Array.isArray(groups)) return groups;

  const held = groups.filter((each) => each.isHeld).sort((a, b) => a.firstEnd - b.firstEnd);
  for (const [i, group] of held.entries()) {
    const next = held[i + 1];
    if (next !== undefined && next.firstEnd < group.lastStart) return contradiction(group, next);
  }

  const places = held.map((group) => ({ group, at: group.firstEnd }));
  let passed = 0;
  for (const group of groups.filter((each) => !each.isHeld).sort((a, b) => a.lastStart - b.lastStart)) {
    while (passed < held.length && held[passed]!.lastStart < group.lastStart) passed++;
    const holder = held[passed];
    const mustWait = holder !== undefined && holder.firstEnd < group.lastStart;
    if (mustWait && group.firstEnd < holder.lastStart) return contradiction(holder, group);
    places.push({ group, at: mustWait ? holder.lastStart + 0.5 : group.lastStart });
  }

  places.sort((a, b) => a.at - b.at);
  return { order: places.flatMap(({ group: { write, reads } }) => (write === null ? reads : [write, ...reads])) };
}

/** Groups reads with their writes. Open writes that were never read are omitted. */
function groupsOf<S>(model: Model<S>, operations: readonly Operation[]): Group[] | Found | null {
  const { seen, isOverwrite } = model;
  if (seen === undefined || isOverwrite === undefined) return null;

  const init = initialState(model);
  const groups = new Map([[stateText(model, init), new Group(null)]]);
  const reads: Operation[] = [];
  for (const operation of operations) {
    if (isOverwrite.call(model, operation)) {
      const text = stateText(model, stepModel(model, init, operation) as SearchState<S>);
      if (groups.has(text)) return null;
      groups.set(text, new Group(operation));
    } else if (model.isRead?.(operation) !== true) {
      return null;
    } else if (operation.end !== Number.POSITIVE_INFINITY) {
      reads.push(operation);
    }
  }

  for (const read of reads) {
    const state = seen.call(model, read);
    if (state === undefined) return null;
    const group = groups.get(stateText(model, state));
    if (group === undefined) return { contradiction: [read] };
    if (group.write !== null && read.end < group.write.start) return { contradiction: [read, group.write] };
    group.add(read);
  }

  return [...groups.values()].filter(({ write, reads }) => write?.end !== Number.POSITIVE_INFINITY || reads.length > 0);
}

function contradiction(one: Group, other: Group): Found {
  const operations = [...new Set([...one.edges, ...other.edges])];
  return { contradiction: operations.sort((a, b) => a.start - b.start) };
}
