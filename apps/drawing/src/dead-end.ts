/**
 * Finds the state that a counterexample contradicts.
 *
 * A witness omits the operations and responses that its contradiction does not need. So replaying its `prefix` gives states
 * that the object never had: after appending a, b and c, it may consist of the last append alone. An explanation instead
 * replays an order of all operations up to the contradiction, each with its real result.
 */
import {
  type HistoryEvent,
  ILLEGAL,
  linearizable,
  type Model,
  type Operation,
  operationsOf,
  type Witness,
} from '@dsys/check';
import type { LocatedEvent } from './places.ts';

/** A history with the model that it was checked against. If its events have lines, the sentences name them. */
export interface Checked {
  readonly history: readonly LocatedEvent[];
  readonly model: Model<unknown>;
  /** Names a process. */
  readonly nameOf?: (process: string | number) => string;
}

/** A linearization of one key's history up to the refused operations of a witness, none of which can come next. */
export interface DeadEnd {
  readonly order: readonly Operation[];
  /** The end of `order`, which a sentence names and a picture must show. */
  readonly named: readonly Operation[];
  readonly state: unknown;
}

/** Maximum number of operations that a sentence names in one list. */
export const MAX_NAMED = 10;
/** The search cannot be interrupted, so these limits keep it within about a second. */
const MAX_OPERATIONS = 50_000;
const MAX_STEPS = 200_000;

/** A sentence and its picture both need the result. */
const known = new WeakMap<Witness, DeadEnd | null>();

/** Returns null if the search reaches a limit, or the history has an earlier contradiction. No state may then be shown. */
export function deadEndOf(witness: Witness, checked: Checked): DeadEnd | null {
  if (!known.has(witness)) known.set(witness, findDeadEnd(witness, checked));
  return known.get(witness)!;
}

/** Returns the operations to draw if the history is too long: those of the witness, and those that its sentence names. */
export function counterexampleOf(witness: Witness, checked: Checked): Operation[] {
  const ids = idsOf([...witness.operations, ...(deadEndOf(witness, checked)?.named ?? [])]);
  return operationsOf(checked.history).filter(({ id }) => ids.has(id));
}

function findDeadEnd({ key, prefix, refused }: Witness, { history, model }: Checked): DeadEnd | null {
  if (refused.length === 0) return null;

  const stuckAt = Math.min(...refused.map(({ end }) => end));
  const refusedIds = idsOf(refused);
  const reached = operationsOf(history).filter(
    (each) => each.key === key && each.start < stuckAt && !refusedIds.has(each.id),
  );
  if (reached.length > MAX_OPERATIONS) return null;

  const answeredIds = idsOf(prefix.filter(({ end }) => Number.isFinite(end)));
  const order = orderOf(reached, model, ({ id, end }) => end < stuckAt || answeredIds.has(id));
  if (order === null) return null;

  const state = order.reduce((before, each) => model.step(before, each), model.init);
  if (refused.some((each) => model.step(state, each) !== ILLEGAL)) return null;
  return { order, named: namedIn(order, idsOf(prefix)), state };
}

/** Linearizes the required operations, with any others that they need. Returns null if it finds no order. */
function orderOf(
  operations: readonly Operation[],
  model: Model<unknown>,
  isRequired: (operation: Operation) => boolean,
): Operation[] | null {
  // An operation without a response is optional. Its process is its index, which leads back to its real result.
  const events = operations
    .flatMap((each, process): [number, HistoryEvent][] => {
      const { f, input, output, start, end } = each;
      const invocation: [number, HistoryEvent] = [start, { process, type: 'invoke', f, value: input }];
      return isRequired(each) ? [invocation, [end, { process, type: 'ok', f, value: output }]] : [invocation];
    })
    .sort(([a], [b]) => a - b)
    .map(([, event]) => event);
  const real = ({ process }: Operation): Operation => operations[Number(process)]!;
  const withRealResults: Model<unknown> = { ...model, step: (state, each) => model.step(state, real(each)) };

  const verdict = linearizable(events, withRealResults, { steps: MAX_STEPS, explainSteps: 0 });
  return verdict.verdict === 'ok' ? (verdict.order.get('') ?? []).map(real) : null;
}

/** A long order is named from the first of its last operations that belongs to the witness. */
function namedIn(order: readonly Operation[], witnessIds: ReadonlySet<number>): readonly Operation[] {
  if (order.length <= MAX_NAMED) return order;
  const last = order.slice(-MAX_NAMED);
  const first = last.findIndex(({ id }) => witnessIds.has(id));
  return last.slice(first === -1 ? MAX_NAMED - 1 : first);
}

const idsOf = (operations: readonly Operation[]): Set<number> => new Set(operations.map(({ id }) => id));
