/** Finds, names and explains the cycles that an isolation level forbids. */
import { type CycleRule, CycleSearch, type Edge, hasAdjacentRw, WITHOUT_ADJACENT_RW } from './cycle-search.ts';
import { type DependencyGraph, type Kind, keyIndexOf, kindOf } from './dependency-graph.ts';
import { titleOf } from './findings.ts';
import { label, quote, readText } from './text.ts';
import type { Anomaly, AnomalyName, CycleName, Dependency, IsolationLevel, Transaction } from './types.ts';
import { type Append, type KeyHistory, observedBy, UNREAD } from './version-order.ts';

const READ_COMMITTED: readonly CycleRule[] = [
  { kinds: ['ww'], allowsAdjacentRw: false },
  { kinds: ['ww', 'wr'], allowsAdjacentRw: false },
];
const SNAPSHOT_ISOLATION = [...READ_COMMITTED, WITHOUT_ADJACENT_RW];
const SERIALIZABLE = [...SNAPSHOT_ISOLATION, { ...WITHOUT_ADJACENT_RW, allowsAdjacentRw: true }];
const withRealtime = (rule: CycleRule): CycleRule => ({ ...rule, kinds: [...rule.kinds, 'realtime'] });

/** The last rule of a level decides the verdict. The others keep a mild anomaly from hiding a severe one. */
const RULES: Readonly<Record<IsolationLevel, readonly CycleRule[]>> = {
  'read-committed': READ_COMMITTED,
  'snapshot-isolation': SNAPSHOT_ISOLATION,
  serializable: SERIALIZABLE,
  'strict-serializable': [...SERIALIZABLE, ...SERIALIZABLE.map(withRealtime)],
};

/** Limits the search for shorter examples after a rule's first cycle. It does not affect the verdict. */
const MAX_STEPS_PER_RULE = 200_000;

/** Returns the shortest cycle found for each name. `vertices` must include every vertex that is on a cycle. */
export function cycleAnomalies(graph: DependencyGraph, vertices: readonly number[], level: IsolationLevel): Anomaly[] {
  const shortest = new Map<AnomalyName, Edge[]>();
  for (const rule of RULES[level]) {
    const search = new CycleSearch(graph, vertices, rule);
    for (const cycle of search.cycles()) {
      keepIfShorter(shortest, cycle);
      if (search.steps > MAX_STEPS_PER_RULE) break;
    }
  }
  return [...shortest].map(([name, cycle]) => explainCycle(graph, name, cycle));
}

function keepIfShorter(shortest: Map<AnomalyName, Edge[]>, cycle: Edge[]): void {
  const base = nameOf(cycle);
  const isRealtime = countOf(cycle, 'realtime') > 0;
  // A real-time variant adds nothing if the anomaly also occurs without the real-time order.
  if (isRealtime && shortest.has(base)) return;
  const name: AnomalyName = isRealtime ? `${base}-realtime` : base;
  if (cycle.length < (shortest.get(name)?.length ?? Number.POSITIVE_INFINITY)) shortest.set(name, cycle);
}

const countOf = (cycle: readonly Edge[], kind: Kind): number =>
  cycle.filter((edge) => kindOf(edge.label) === kind).length;

function nameOf(cycle: readonly Edge[]): CycleName {
  const antiDependencies = countOf(cycle, 'rw');
  if (antiDependencies === 0) return countOf(cycle, 'wr') === 0 ? 'G0' : 'G1c';
  if (antiDependencies === 1) return 'G-single';
  return hasAdjacentRw(cycle) ? 'G2-item' : 'G-nonadjacent';
}

function explainCycle(graph: DependencyGraph, name: AnomalyName, edges: readonly Edge[]): Anomaly {
  const transactions = edges.map(({ from }) => graph.transactions[from]!);
  const cycle = edges.map((edge) => explainEdge(graph, edge));
  const conclusion = `So ${label(transactions[0]!)} precedes itself, which is impossible.`;
  const explanation = [...cycle.map((each) => each.explanation), conclusion];
  return { name, title: titleOf(name), count: 1, transactions, cycle, explanation };
}

/** Looks up the evidence for an edge. The graph does not store it, because few edges are ever explained. */
export function explainEdge({ transactions, keys }: DependencyGraph, edge: Edge): Dependency {
  const kind = kindOf(edge.label);
  const from = transactions[edge.from]!;
  const to = transactions[edge.to]!;

  const because = (key: Dependency['key'], evidence: string): Dependency => ({
    from: from.id,
    to: to.id,
    kind,
    key,
    explanation: `${label(from)} precedes ${label(to)}, because ${evidence}.`,
  });

  if (kind === 'realtime') return because(null, `${label(from)} completed before ${label(to)} began`);

  const history = keys[keyIndexOf(edge.label)]!;
  return because(history.key, EVIDENCE[kind](history, from, to));
}

const appendsBy = ({ appends }: KeyHistory, writer: Transaction): Append[] =>
  [...appends.values()].filter(({ transaction }) => transaction === writer);

const EVIDENCE: Record<'ww' | 'wr' | 'rw', (history: KeyHistory, from: Transaction, to: Transaction) => string> = {
  ww(history, from, to) {
    const earlier = appendsBy(history, from)[0]!;
    const later = appendsBy(history, to).at(-1)!;
    const [first, second] = [quote(earlier.element), quote(later.element)];
    const seen = `${label(history.longest!.transaction)} read ${first} ${later.position === UNREAD ? 'without' : 'before'} ${second}`;
    return `${label(from)} appended ${first} to key ${quote(history.key)}, ${label(to)} appended ${second}, and ${seen}`;
  },
  wr(history, from, to) {
    const append = appendsBy(history, from).at(-1)!;
    const read = history.reads.find((each) => each.transaction === to && observedBy(history, each) === append)!;
    return `${readText(history.key, read)}, with the ${quote(append.element)} that ${label(from)} appended`;
  },
  rw(history, from, to) {
    const { element } = appendsBy(history, to).at(-1)!;
    const read = history.reads.find(({ transaction, list }) => transaction === from && !list.includes(element))!;
    return `${readText(history.key, read)}, without the ${quote(element)} that ${label(to)} appended`;
  },
};
