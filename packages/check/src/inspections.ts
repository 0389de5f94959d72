/**
 * Chooses the steps of a model that are inspected for changes in place (`in-place-changes.ts`).
 *
 * An inspection visits every value in the state, which can cost a hundred times as much as the step. So it is paid from a
 * budget, which covers the first steps, and to which every step adds a little. That is enough for all steps on a small
 * state, and for a sample of the steps on a large one. Once a change is found, all steps of the model are inspected.
 * A rare change to a large state can be missed (decision 171).
 */
import { warn } from './warn.js';

/** Visiting this many values takes about a twentieth of a second. */
const INITIAL_BUDGET = 100_000;
/** A model whose states have at most this many values never exhausts a budget. */
const BUDGET_PER_STEP = 12;

export class Inspections {
  private readonly modelName: string;
  /**
   * The number of values that may still be visited, by kind of operation (`f`), so that the first steps of a rare kind
   * are inspected too. A budget is negative until later steps have paid for the latest inspection.
   */
  private readonly budgets = new Map<string, number>();
  private hasSkipped = false;
  private hasFoundChange = false;

  constructor(modelName: string) {
    this.modelName = modelName;
  }

  /** Counts a step, and returns whether it must be inspected. */
  countStep(kind: string): boolean {
    const budget = (this.budgets.get(kind) ?? INITIAL_BUDGET) + BUDGET_PER_STEP;
    this.budgets.set(kind, budget);

    const mustInspect = this.hasFoundChange || budget > 0;
    if (!mustInspect) this.hasSkipped = true;
    return mustInspect;
  }

  /** Records the cost and the result of a counted step's inspection. */
  record(kind: string, visitedValues: number, hasChanged: boolean): void {
    this.budgets.set(kind, this.budgets.get(kind)! - visitedValues);
    if (!hasChanged || this.hasFoundChange) return;

    this.hasFoundChange = true;
    if (this.hasSkipped) {
      warn(
        `model "${this.modelName}" changed its state in place at an operation "${kind}". Earlier steps may have done so unnoticed, so its verdicts may be wrong. Make step return a changed copy.`,
      );
    }
  }
}

const byModel = new WeakMap<object, Inspections>();

/** All searches with one model share its budgets, because a witness or a simulation needs hundreds of short searches. */
export function inspectionsOf(model: { readonly name: string }): Inspections {
  if (!byModel.has(model)) byModel.set(model, new Inspections(model.name));
  return byModel.get(model)!;
}
