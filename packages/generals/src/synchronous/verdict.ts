import type { Value } from './rounds.ts';

/** Whether an execution satisfied agreement and validity. */
export interface Verdict {
  /** All loyal generals decide the same. With a commander: all loyal lieutenants, the paper's IC1. */
  readonly agreement: boolean;
  /**
   * If all loyal generals have the same input, they decide it. With a commander: a loyal commander is obeyed, the
   * paper's IC2.
   */
  readonly validity: boolean;
}

/** Returns the value that validity requires, or `undefined` if any value is allowed. */
export function dueValue<V extends Value>(
  inputs: readonly V[],
  loyal: readonly number[],
  commander: number | undefined,
): V | undefined {
  if (commander !== undefined) return loyal.includes(commander) ? inputs[commander] : undefined;
  const first = inputs[loyal[0]!];
  return loyal.every((general) => inputs[general] === first) ? first : undefined;
}

/** Checks the decisions of the loyal generals, excluding the commander. */
export function verdictOn<V extends Value>(decisions: readonly V[], due: V | undefined): Verdict {
  return {
    agreement: decisions.every((value) => value === decisions[0]),
    validity: due === undefined || decisions.every((value) => value === due),
  };
}
