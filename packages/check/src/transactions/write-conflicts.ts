/**
 * Completes the check of snapshot isolation. Two transactions that append to one key must not be concurrent, even if
 * no read shows their order. Either order is a `ww` edge, which may close a forbidden cycle.
 *
 * Transactions in different strongly connected components can follow the order of the components. Within a component,
 * the search guesses the order of completion. If that closes a cycle, one of the guesses on the cycle must be reversed,
 * and it tries each in turn.
 */
import { explainEdge } from './cycle-anomalies.ts';
import { CycleSearch, type Edge, WITHOUT_ADJACENT_RW } from './cycle-search.ts';
import { type DependencyGraph, keyIndexOf, labelOf } from './dependency-graph.ts';
import type { Findings } from './findings.ts';
import { label, quote } from './text.ts';

/** Transactions of one component with unread appends to one key, in order of completion. */
interface Conflict {
  readonly label: number;
  readonly writers: number[];
}

/** Bounds the memory of the search, which keeps one guess for each pair of conflicting transactions. */
const MAX_GUESSES = 1_000_000;

/** Reports the components whose unread appends have no valid order. Returns false if a limit was reached. */
export function checkWriteConflicts(
  graph: DependencyGraph,
  components: readonly number[][],
  steps: number,
  findings: Findings,
): boolean {
  const budget = { steps };
  for (const [component, conflicts] of conflictsByComponent(graph, components)) {
    const pairs = conflicts.reduce((sum, { writers: { length } }) => sum + (length * (length - 1)) / 2, 0);
    if (pairs > MAX_GUESSES) return false;
    const guesses = conflicts.flatMap(({ label, writers }) =>
      writers.flatMap((from, i) => writers.slice(i + 1).map((to) => ({ from, to, label }))),
    );
    const result = searchOrder(graph, component, guesses, budget);
    if (result === 'unknown') return false;
    if (result !== 'ok') report(graph, result, guesses, findings);
  }
  return true;
}

function conflictsByComponent(graph: DependencyGraph, components: readonly number[][]): Map<number[], Conflict[]> {
  const componentOf = new Map(components.flatMap((component) => component.map((vertex) => [vertex, component])));
  const found = new Map<number[], Conflict[]>(components.map((component) => [component, []]));
  for (const [index, writers] of graph.unreadWriters.entries()) {
    const label = labelOf('ww', index);
    for (const { id } of writers.toSorted((a, b) => a.end - b.end)) {
      const component = componentOf.get(id);
      if (component === undefined) continue;
      const conflicts = found.get(component)!;
      if (conflicts.at(-1)?.label !== label) conflicts.push({ label, writers: [] });
      conflicts.at(-1)!.writers.push(id);
    }
  }
  return new Map([...found].filter(([, conflicts]) => conflicts.some(({ writers }) => writers.length > 1)));
}

/** Depth-first search over the guesses. If every order closes a cycle, it returns the last such cycle. */
function searchOrder(
  graph: DependencyGraph,
  component: readonly number[],
  guesses: readonly Edge[],
  budget: { steps: number },
): 'ok' | 'unknown' | Edge[] {
  // A branch maps each guess that it has decided to the chosen edge.
  const branches = [new Map<Edge, Edge>()];
  for (;;) {
    if (budget.steps <= 0) return 'unknown';

    const decided = branches.pop()!;
    const assumed = guesses.map((guess) => decided.get(guess) ?? guess);
    const search = new CycleSearch(graph, component, WITHOUT_ADJACENT_RW, assumed);
    budget.steps -= search.edgeCount;

    const [cycle] = search.cycles();
    if (cycle === undefined) return 'ok';

    for (const edge of cycle) {
      const guess = guessFor(guesses, edge);
      if (guess === undefined || decided.has(guess)) continue;
      branches.push(new Map(decided).set(guess, { ...guess, from: guess.to, to: guess.from }));
      decided.set(guess, guess);
    }

    if (branches.length === 0) return cycle;
  }
}

/** Returns the guess that an edge follows or reverses. */
const guessFor = (guesses: readonly Edge[], { from, to, label }: Edge): Edge | undefined =>
  guesses.find((guess) => guess.label === label && [guess.from, guess.to].every((id) => id === from || id === to));

function report(graph: DependencyGraph, cycle: readonly Edge[], guesses: readonly Edge[], findings: Findings): void {
  const sentences = cycle.map((edge) => {
    if (guessFor(guesses, edge) === undefined) return explainEdge(graph, edge).explanation;
    const [from, to] = [edge.from, edge.to].map((id) => label(graph.transactions[id]!));
    const key = quote(graph.keys[keyIndexOf(edge.label)]!.key);
    return `${from} and ${to} both appended to key ${key}, and no read shows the order. Suppose that ${from} precedes ${to}.`;
  });

  findings.add(
    'write-conflict',
    cycle.map(({ from }) => graph.transactions[from]!),
    ...sentences,
    'Snapshot isolation forbids this cycle, and every other order of the unread appends also closes one.',
  );
}
