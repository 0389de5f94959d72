/**
 * Sequential consistency (Lamport, *How to Make a Multiprocessor Computer*, 1979): there is one order of all operations
 * that preserves each process's order. Real-time order is ignored, so reads may be stale.
 *
 * The property is not compositional, so all keys are searched together. The cost is exponential in the number of
 * processes and of operations with an unknown outcome. Such an operation may take effect at any time after its
 * process's earlier operations.
 */
import { type OptionNames, resolveOptions } from '@dsys/codec';
import type { HistoryEvent, Operation } from './history.ts';
import { operationsOf } from './history.ts';
import type { LinearizableOptions } from './linearizable.ts';
import { checkModel, ILLEGAL, type Model, textOf } from './model.ts';
import { initialState, type SearchState, stateText, stepModel } from './states.ts';

const OPTION_NAMES: OptionNames<LinearizableOptions> = { steps: true, explainSteps: true, signal: true };

/**
 * The result of {@link sequentiallyConsistent}. `order` is a valid order, and `furthest` is the longest partial order
 * found.
 */
export type SequentialVerdict =
  | { readonly verdict: 'ok'; readonly steps: number; readonly order: readonly Operation[] }
  | { readonly verdict: 'illegal'; readonly steps: number; readonly furthest: readonly Operation[] }
  | { readonly verdict: 'unknown'; readonly steps: number };

/** Operations that keep their order. */
interface Queue {
  readonly operations: readonly Operation[];
  /** For an open operation, the number of its process's operations that must precede it. */
  readonly after: { readonly process: Queue; readonly count: number } | null;
}

interface Place<S> {
  /** How many operations of each queue have been passed. */
  readonly passed: ReadonlyMap<Queue, number>;
  readonly states: ReadonlyMap<string, SearchState<S>>;
  /** The operation that led here, and the previous position. */
  readonly last: { readonly operation: Operation; readonly from: Place<S> } | null;
}

/**
 * Checks whether a history is sequentially consistent with respect to a model. The cost is exponential in the number of
 * processes.
 *
 * @throws HistoryError if the history is malformed.
 * @throws ModelError if the model throws, or its `step` returns `false` or nothing instead of a state.
 * @example
 * ```ts
 * import { type HistoryEvent, register, sequentiallyConsistent } from '@dsys/check';
 *
 * declare const history: HistoryEvent[];
 * console.log(sequentiallyConsistent(history, register).verdict);
 * ```
 */
export function sequentiallyConsistent<S>(
  history: readonly HistoryEvent[],
  model: Model<S>,
  options: LinearizableOptions = {},
): SequentialVerdict {
  const { steps: limit = 5_000_000, signal } = resolveOptions('sequentiallyConsistent', options, OPTION_NAMES);
  checkModel(model);
  const queues = queuesOf(operationsOf(history), model);
  const init = initialState(model);
  const start: Place<S> = { passed: new Map(queues.map((queue) => [queue, 0])), states: new Map(), last: null };
  const seen = new Set<string>();
  const stack = [start];
  let furthest = start;
  let steps = 0;

  while (stack.length > 0) {
    const place = stack.pop()!;
    if (count(place) > count(furthest)) furthest = place;
    if (queues.every((queue) => queue.after !== null || place.passed.get(queue) === queue.operations.length)) {
      return { verdict: 'ok', steps, order: orderOf(place) };
    }

    for (const next of follow(place, model, init)) {
      steps++;
      const text = placeText(next, model);
      if (seen.has(text)) continue;
      seen.add(text);
      stack.push(next);
    }

    if (steps >= limit || signal?.aborted === true) return { verdict: 'unknown', steps };
  }

  return { verdict: 'illegal', steps, furthest: orderOf(furthest) };
}

/**
 * Lists open operations first, so that the stack tries them last. Open reads are dropped, because their result is
 * unknown.
 */
function queuesOf<S>(operations: readonly Operation[], model: Model<S>): Queue[] {
  const open: Queue[] = [];
  const byProcess = new Map<string | number, { readonly operations: Operation[]; readonly after: null }>();
  for (const operation of operations) {
    const process = byProcess.get(operation.process) ?? { operations: [], after: null };
    byProcess.set(operation.process, process);
    if (operation.end !== Number.POSITIVE_INFINITY) {
      process.operations.push(operation);
    } else if (model.isRead?.(operation) !== true) {
      open.push({ operations: [operation], after: { process, count: process.operations.length } });
    }
  }
  return [...open, ...byProcess.values()];
}

function* follow<S>(place: Place<S>, model: Model<S>, init: SearchState<S>): Iterable<Place<S>> {
  for (const [queue, count] of place.passed) {
    const operation = queue.operations[count];
    if (operation === undefined) continue;
    if (queue.after !== null && place.passed.get(queue.after.process)! < queue.after.count) continue;
    const state = place.states.has(operation.key) ? (place.states.get(operation.key) as SearchState<S>) : init;
    const next = stepModel(model, state, operation);
    if (next === ILLEGAL) continue;
    const passed = new Map(place.passed).set(queue, count + 1);
    yield { passed, states: new Map(place.states).set(operation.key, next), last: { operation, from: place } };
  }
}

function placeText<S>({ passed, states }: Place<S>, model: Model<S>): string {
  const texts = [...states].map(([key, state]) => [key, stateText(model, state)] as const);
  return `${[...passed.values()].join()}:${textOf(texts.sort(([a], [b]) => (a < b ? -1 : 1)))}`;
}

const count = (place: Place<unknown>): number => [...place.passed.values()].reduce((sum, each) => sum + each, 0);

function orderOf(place: Place<unknown>): Operation[] {
  const order: Operation[] = [];
  for (let at = place.last; at !== null; at = at.from.last) order.push(at.operation);
  return order.reverse();
}
