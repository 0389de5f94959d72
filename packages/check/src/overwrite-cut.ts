/**
 * Drops the operations before an overwrite (a blind write), which cannot affect what follows it.
 *
 * The cut never makes a legal history illegal. Take a linearization of the whole history, and a completed overwrite w.
 * From the part before w, delete everything except the overwrites that the cut keeps. The rest is still a valid
 * sequence, because an overwrite is possible in every state, and the state after w does not depend on the one before.
 * It is also a linearization of the cut history, because a deleted operation either ended before w started, and is
 * dropped, or it overlaps w, and has lost its response and become optional.
 *
 *     dropped   ├──┤
 *     opened       ├─────────┤
 *     w                  ├──────┤
 *     kept                         ├──┤
 */
import { type Operation, opened } from './history.ts';
import { ILLEGAL, type Model } from './model.ts';
import { initialState, stateText, stepModel } from './states.ts';

/** Returns a weaker history that starts at `overwrite`, which must be one of the operations and have a response. */
export function cutAtOverwrite<S>(
  model: Model<S>,
  operations: readonly Operation[],
  overwrite: Operation,
): Operation[] {
  return operations
    .filter(({ end }) => end > overwrite.start)
    .map((each) => (each.start > overwrite.end || model.isOverwrite?.(each) === true ? each : opened(each)));
}

/**
 * Tests the model's `isOverwrite` on one run through the operations: each overwrite must lead to the same state as it
 * does from the initial state. A model that also declares a write to a part of its state, or a write with a
 * precondition, can still get right verdicts. A cut would then blame correct operations.
 */
export function areOverwritesBlind<S>(model: Model<S>, operations: readonly Operation[]): boolean {
  const init = initialState(model);
  let state = init;
  for (const operation of operations) {
    const next = stepModel(model, state, opened(operation));
    if (model.isOverwrite?.(operation) === true) {
      const fromInit = stepModel(model, init, operation);
      if (next === ILLEGAL || fromInit === ILLEGAL || stateText(model, next) !== stateText(model, fromInit)) {
        return false;
      }
    }
    if (next !== ILLEGAL) state = next;
  }
  return true;
}
