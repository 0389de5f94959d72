/** Graph algorithms for cycles and run lengths. */

/** The successors of each configuration. A terminal configuration has none. */
export type Steps = readonly (readonly number[])[];

/**
 * Returns the strongly connected components (Tarjan 1972) in reverse topological order. Every infinite run eventually
 * stays in one of them. Iterative, because a long run would overflow the call stack.
 */
export function stronglyConnectedComponents(steps: Steps): number[][] {
  const found: number[][] = [];
  const order = new Int32Array(steps.length).fill(-1);
  const lowest = new Int32Array(steps.length);
  const isOpen = new Uint8Array(steps.length);
  const open: number[] = [];
  const trail: { readonly id: number; place: number }[] = [];
  let count = 0;

  const enter = (id: number): void => {
    order[id] = lowest[id] = count++;
    isOpen[id] = 1;
    open.push(id);
    trail.push({ id, place: 0 });
  };

  for (let root = 0; root < steps.length; root++) {
    if (order[root] === -1) enter(root);
    while (trail.length > 0) {
      const at = trail.at(-1)!;
      const to = steps[at.id]![at.place++];
      if (to !== undefined) {
        if (order[to] === -1) {
          enter(to);
        } else if (isOpen[to] === 1) {
          lowest[at.id] = Math.min(lowest[at.id]!, order[to]!);
        }
        continue;
      }

      trail.pop();
      const before = trail.at(-1);
      if (before !== undefined) lowest[before.id] = Math.min(lowest[before.id]!, lowest[at.id]!);
      if (lowest[at.id] !== order[at.id]) continue;

      const component = open.splice(open.lastIndexOf(at.id));
      for (const id of component) isOpen[id] = 0;
      found.push(component);
    }
  }

  return found;
}

/** Returns whether the component contains a cycle. */
export const isLoop = (component: readonly number[], steps: Steps): boolean =>
  component.length > 1 || steps[component[0]!]!.includes(component[0]!);

/** Returns the length of the longest run in an acyclic graph. `inOrder` must be in reverse topological order. */
export function longestRun(steps: Steps, inOrder: Iterable<number>): number {
  const lengths = new Int32Array(steps.length);
  let longest = 0;
  for (const id of inOrder) {
    for (const to of steps[id]!) lengths[id] = Math.max(lengths[id]!, lengths[to]! + 1);
    longest = Math.max(longest, lengths[id]!);
  }
  return longest;
}

/** Work limit of `expectedRun`, which corresponds to a few seconds. */
const MAX_VISITS = 1_000_000_000;

/**
 * Returns the largest expected run length under uniformly random steps, by value iteration. Returns null if it does not
 * converge within the work limit. Every configuration must be able to reach a terminal one.
 */
export function expectedRun(steps: Steps, inOrder: readonly number[]): number | null {
  const lengths = new Float64Array(steps.length);
  for (let visits = 0; visits < MAX_VISITS; visits += steps.length) {
    let change = 0;
    let longest = 0;
    for (const id of inOrder) {
      const next = steps[id]!;
      if (next.length === 0) continue;
      visits += next.length;
      let sum = 0;
      for (const to of next) sum += lengths[to]!;
      const length = 1 + sum / next.length;
      change = Math.max(change, length - lengths[id]!);
      lengths[id] = length;
      longest = Math.max(longest, length);
    }
    if (change <= 1e-10 * longest) return longest;
  }
  return null;
}
