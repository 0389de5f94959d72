import { ILLEGAL, type Model, type Operation } from '../src/index.ts';

/** Whether one operation must come before another. */
type Order = (one: Operation, other: Operation) => boolean;

const realTime: Order = (one, other) => one.end < other.start;

/** Process order: both operations belong to one process, and the first completed before the second was invoked. */
export const processOrder: Order = (one, other) => one.process === other.process && realTime(one, other);

/**
 * Checks linearizability directly from its definition. Tries the completed operations with every subset of the open
 * ones, in every order that respects real time (or the given order). Feasible only for a few operations.
 */
export function hasOrder<S>(model: Model<S>, operations: readonly Operation[], comesFirst = realTime): boolean {
  const answered = operations.filter(({ end }) => end !== Number.POSITIVE_INFINITY);
  const open = operations.filter(({ end }) => end === Number.POSITIVE_INFINITY);
  for (let chosen = 0; chosen < 1 << open.length; chosen++) {
    const joined = [...answered, ...open.filter((_, i) => (chosen >> i) & 1)];
    if (orders(model, model.init, joined, comesFirst)) return true;
  }
  return false;
}

function orders<S>(model: Model<S>, state: S, left: readonly Operation[], comesFirst: Order): boolean {
  if (left.length === 0) return true;
  return left.some((next) => {
    if (left.some((other) => other !== next && comesFirst(other, next))) return false;
    const after = model.step(state, next);
    const others = left.filter((other) => other !== next);
    return after !== ILLEGAL && orders(model, after, others, comesFirst);
  });
}
