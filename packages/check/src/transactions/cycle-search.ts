/**
 * Searches part of the dependency graph for the cycles that a rule admits.
 *
 * Each vertex has two states: 2i, and 2i + 1 for "entered by an anti-dependency". If the rule excludes adjacent
 * anti-dependencies, none leaves the second state. Every cycle of states then obeys the rule.
 */
import { type DependencyGraph, type Kind, kindOf } from './dependency-graph.ts';
import { Digraph } from './digraph.ts';

/** A dependency between two transactions. */
export interface Edge {
  readonly from: number;
  readonly to: number;
  readonly label: number;
}

export interface CycleRule {
  readonly kinds: readonly Kind[];
  readonly allowsAdjacentRw: boolean;
}

/** The cycles that snapshot isolation forbids. */
export const WITHOUT_ADJACENT_RW: CycleRule = { kinds: ['ww', 'wr', 'rw'], allowsAdjacentRw: false };

export class CycleSearch {
  /** Number of edges that the breadth-first searches have followed. */
  steps = 0;
  readonly #graph: DependencyGraph;
  readonly #vertices: readonly number[];
  readonly #states: Digraph;

  /** @param assumed - Edges to add to those of the graph. */
  constructor(graph: DependencyGraph, vertices: readonly number[], rule: CycleRule, assumed: readonly Edge[] = []) {
    this.#graph = graph;
    this.#vertices = vertices;
    this.#states = new Digraph(2 * vertices.length);

    const stateOf = new Map<number, number>();
    for (const vertex of vertices) stateOf.set(vertex, 2 * stateOf.size);

    const add = (from: number, to: number, label: number): void => {
      const kind = kindOf(label);
      if (!rule.kinds.includes(kind) || !stateOf.has(to)) return;
      const isRestricted = kind === 'rw' && !rule.allowsAdjacentRw;
      const source = stateOf.get(from)!;
      const target = stateOf.get(to)! + (isRestricted ? 1 : 0);
      this.#states.addEdge(source, target, label);
      if (!isRestricted || graph.isAuxiliary(from)) this.#states.addEdge(source + 1, target, label);
    };

    for (const from of vertices) graph.edges.forEachEdge(from, (to, label) => add(from, to, label));
    for (const { from, to, label } of assumed) add(from, to, label);
  }

  get edgeCount(): number {
    return this.#states.edgeCount;
  }

  /** Yields a short cycle for each transaction that is on one. */
  *cycles(): Generator<Edge[], void> {
    for (const component of this.#states.cyclicComponents()) {
      const members = new Set(component);
      for (const state of component) {
        if (!this.#isAuxiliary(state)) yield withoutRepeats(this.#shortestCycle(state, members));
      }
    }
  }

  #vertexOf(state: number): number {
    return this.#vertices[state >> 1]!;
  }

  #isAuxiliary(state: number): boolean {
    return this.#graph.isAuxiliary(this.#vertexOf(state));
  }

  /** Breadth-first search within a strongly connected component. Auxiliary vertices do not add to a path's length. */
  #shortestCycle(start: number, members: ReadonlySet<number>): Edge[] {
    const arrivals = new Map<number, Edge>();
    const queue = [start];
    for (let i = 0; !arrivals.has(start); i++) {
      const from = queue[i]!;
      const sources = [from];
      for (const source of sources) {
        this.#states.forEachEdge(source, (to, label) => {
          this.steps++;
          if (arrivals.has(to) || !members.has(to)) return;
          arrivals.set(to, { from, to, label });
          if (this.#isAuxiliary(to)) {
            sources.push(to);
          } else {
            queue.push(to);
          }
        });
      }
    }

    const cycle: Edge[] = [];
    let state = start;
    do {
      const { from, to, label } = arrivals.get(state)!;
      cycle.push({ from: this.#vertexOf(from), to: this.#vertexOf(to), label });
      state = from;
    } while (state !== start);

    return cycle.reverse();
  }
}

export const hasAdjacentRw = (cycle: readonly Edge[]): boolean =>
  cycle.some(({ label }, i) => kindOf(label) === 'rw' && kindOf(cycle.at(i - 1)!.label) === 'rw');

/**
 * A cycle of states may visit a transaction in both its states. It then consists of two loops, of which at least one
 * has no adjacent anti-dependencies.
 */
function withoutRepeats(cycle: Edge[]): Edge[] {
  const departures = new Map<number, number>();
  for (const [i, { from }] of cycle.entries()) {
    const first = departures.get(from);
    if (first !== undefined) {
      const inner = cycle.slice(first, i);
      return hasAdjacentRw(inner) ? withoutRepeats(cycle.toSpliced(first, inner.length)) : inner;
    }
    departures.set(from, i);
  }
  return cycle;
}
