/**
 * The states that have not been expanded yet. A state can take kilobytes, so only about a thousand are kept in memory.
 * The others are recomputed from their nearest cached ancestor. Neighbors share most of their path, so this costs
 * little more than one step per state.
 */
import type { ParentTree } from './parents.ts';

/** Recomputes the successor of a state for an action. */
type Again<S> = (state: S, action: string) => S;

interface FrontierOptions<S> {
  readonly tree: ParentTree;
  readonly initial: (id: number) => S;
  /** Recomputes a successor. If it is undefined, all states are kept in memory. */
  readonly again: Again<S> | undefined;
  readonly order: 'breadth' | 'depth';
}

const KEPT = 1_024;

/** A queue (breadth-first) or stack (depth-first) of unexpanded states. */
export class Frontier<S> {
  private readonly options: FrontierOptions<S>;
  private ids: number[] = [];
  private head = 0;
  private readonly kept = new Map<number, S>();
  /** The path to the most recently recomputed state, indexed by depth. */
  private readonly cachedPath: { id: number; state: S }[] = [];

  constructor(options: FrontierOptions<S>) {
    this.options = options;
  }

  get size(): number {
    return this.ids.length - this.head;
  }

  push(id: number, state: S): void {
    this.ids.push(id);
    if (this.options.again === undefined || this.kept.size < KEPT) this.kept.set(id, state);
  }

  take(): { readonly id: number; readonly state: S } {
    const id = this.options.order === 'depth' ? this.ids.pop()! : this.first();
    const kept = this.kept.get(id);
    this.kept.delete(id);
    return { id, state: kept ?? this.make(id) };
  }

  private first(): number {
    const id = this.ids[this.head]!;
    this.head++;
    // Periodically release the consumed part of the queue.
    if (this.head > 4096 && this.head * 2 > this.ids.length) {
      this.ids = this.ids.slice(this.head);
      this.head = 0;
    }
    return id;
  }

  /**
   * Recomputes a state from its nearest cached ancestor. Iterative, because a long path would overflow the call stack.
   */
  private make(id: number): S {
    const { tree, again, initial } = this.options;
    const missing: number[] = [];
    let at = id;
    for (; !this.isCached(at) && tree.parentOf(at) !== -1; at = tree.parentOf(at)) missing.push(at);

    let state = this.isCached(at) ? this.cachedPath[tree.depthOf(at)]!.state : initial(at);
    this.cachedPath[tree.depthOf(at)] = { id: at, state };
    for (const next of missing.reverse()) {
      state = again!(state, tree.actionOf(next));
      this.cachedPath[tree.depthOf(next)] = { id: next, state };
    }

    return state;
  }

  private isCached(id: number): boolean {
    return this.cachedPath[this.options.tree.depthOf(id)]?.id === id;
  }
}
