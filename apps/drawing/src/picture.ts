/** Converts operations and a verdict into a timeline and a summary. */
import type { Model, Operation, Verdict } from '@dsys/check';
import { callText, listed, valueText } from './labels.ts';
import type { Bar, Copy, Point, TimeLine, Tone } from './time-line.ts';

/** An operation with its place in the picture. */
export interface Placed {
  readonly operation: Operation;
  /** Unique ID of the bar. */
  readonly id: string;
  readonly lane: number;
  /** Horizontal extent; `to` is null if the operation has no response. */
  readonly from: number;
  readonly to: number | null;
}

/** The parts of a picture. Without a verdict only the bars are drawn. */
export interface Pictured {
  readonly placed: readonly Placed[];
  readonly lanes: readonly string[];
  readonly horizon: number;
  readonly verdict: Verdict | null;
  readonly model: Model<unknown>;
}

/** The time line of a history with its verdict. */
export function pictureOf({ placed, lanes, horizon, verdict, model }: Pictured): TimeLine {
  const orders = ordersOf(verdict);
  const points = new Map<number, Point>();
  const copies: Copy[] = [];
  const of = new Map(placed.map((each) => [each.operation.id, each]));
  for (const [key, order] of orders) {
    const shown = order.flatMap((operation) => of.get(operation.id) ?? []);
    const times = moments(shown, horizon);
    const states = statesOf(
      model,
      shown.map(({ operation }) => operation),
    );
    for (const [i, { operation }] of shown.entries()) points.set(operation.id, { at: times[i]!, nth: i + 1 });

    copies.push({
      name: key === '' ? 'state' : `key ${key.length > 7 ? `${key.slice(0, 6)}…` : key}`,
      initial: stateText(model, model.init),
      states: shown.map((_, i) => ({ at: times[i]!, nth: i + 1, text: states[i]! })),
      isStuck: verdict?.verdict === 'illegal',
    });
  }

  return {
    lanes,
    horizon,
    copies,
    bars: placed.map((each) => barOf(each, lanes[each.lane] ?? '', verdict, points.get(each.operation.id) ?? null)),
  };
}

/** Maximum number of operations that a sentence names in one list. */
const MAX_NAMED = 10;

/** Returns the list item that counts the remaining operations, if there are any. */
function unnamed({ length }: readonly Operation[]): string[] {
  const count = length - MAX_NAMED;
  return count > 0 ? [`${count.toLocaleString('en-US')} other operation${count === 1 ? '' : 's'}`] : [];
}

/** Explains a verdict. `nameOf` names a process. */
export function verdictSentence(
  verdict: Verdict,
  model: Model<unknown>,
  nameOf: (process: string | number) => string = (process) => `process ${process}`,
): string {
  switch (verdict.verdict) {
    case 'ok': {
      const count = [...verdict.order.values()].reduce((sum, order) => sum + order.length, 0);
      if (count === 0) return 'The history has no operations.';
      return 'One order of the operations explains all results, and each takes effect between its call and its response.';
    }
    case 'unknown':
      return 'The search reached its step limit before it had tried every order.';
    case 'illegal': {
      const { prefix, refused, key, operations } = verdict.witness;
      const quoted = (each: Operation): string => `“${callText({ ...each, key: '' })}”`;
      const describe = (each: Operation): string => `${quoted(each)} of ${nameOf(each.process)}`;
      const held = statesOf(model, prefix).at(-1) ?? stateText(model, model.init);
      const object = key === '' ? 'the state' : `the state of ${key}`;
      const before =
        prefix.length === 0
          ? `Initially, ${object} is ${held}`
          : `After ${listed([...unnamed(prefix), ...prefix.slice(-MAX_NAMED).map(quoted)])}, ${object} is ${held}`;
      if (refused.length === 0) {
        return `No order of these ${operations.length} operations explains all their results.`;
      }
      const blamed = listed([...refused.slice(0, MAX_NAMED).map(describe), ...unnamed(refused)]);
      const results =
        refused.length === 1 ? `The result of ${blamed} contradicts` : `The results of ${blamed} contradict`;
      return `${before}. ${results} that state. No other order that the operations’ times allow explains all results.`;
    }
  }
}

function ordersOf(verdict: Verdict | null): readonly (readonly [string, readonly Operation[]])[] {
  if (verdict?.verdict === 'ok') return [...verdict.order].sort(([a], [b]) => (a < b ? -1 : 1));
  if (verdict?.verdict === 'illegal') return [[verdict.witness.key, verdict.witness.prefix]];
  return [];
}

function barOf(
  { operation, id, lane, from, to }: Placed,
  nameOf: string,
  verdict: Verdict | null,
  point: Point | null,
): Bar {
  const [tone, note] = roleOf(operation, verdict, point);
  const label = callText(operation);
  const answered = to === null ? 'without an answer' : `from ${from} to ${to}`;
  const effect = point === null ? '' : `, takes effect as number ${point.nth}`;
  return {
    id,
    lane,
    label,
    start: from,
    end: to,
    tone,
    point,
    note,
    title: `${label}, ${nameOf}, ${answered}${effect}${note === null ? '' : `, ${note}`}`,
  };
}

function roleOf({ id, end }: Operation, verdict: Verdict | null, point: Point | null): readonly [Tone, string | null] {
  if (verdict?.verdict === 'illegal') {
    const { operations, refused } = verdict.witness;
    if (refused.some((each) => each.id === id)) return ['refused', 'can’t come next'];
    return [operations.some((each) => each.id === id) ? 'involved' : 'aside', null];
  }
  if (verdict?.verdict === 'ok' && !Number.isFinite(end)) {
    return ['plain', point === null ? 'need not have happened' : 'no answer'];
  }
  return ['plain', Number.isFinite(end) ? null : 'no answer'];
}

/** Formats a model's state. */
function stateText(model: Model<unknown>, state: unknown): string {
  if (model.name === 'lock') return state === null ? 'free' : `held by ${String(state)}`;
  if (model.name === 'queue' && Array.isArray(state) && state.length === 0) return 'empty';
  return valueText(state);
}

/** The state of the object after each operation. */
function statesOf(model: Model<unknown>, order: readonly Operation[]): string[] {
  let state = model.init;
  return order.map((operation) => {
    const next = model.step(state, operation);
    if (typeof next !== 'symbol') state = next;
    return stateText(model, state);
  });
}

/**
 * Chooses strictly increasing linearization points, each inside its operation's bar. A point can be no earlier than the
 * latest invocation up to it, and no later than the earliest response from it onward. The middle of that interval is
 * easiest to see.
 */
export function moments(order: readonly Pick<Placed, 'from' | 'to'>[], horizon: number): number[] {
  const early: number[] = [];
  const late: number[] = new Array<number>(order.length);
  let bound = 0;
  for (const { from } of order) early.push((bound = Math.max(bound, from)));
  bound = horizon;
  for (let i = order.length - 1; i >= 0; i--) late[i] = bound = Math.min(bound, order[i]!.to ?? horizon);

  const found: number[] = [];
  for (let i = 0; i < order.length;) {
    let end = i + 1;
    // Operations with the same bounds are spread evenly between them.
    while (end < order.length && early[end] === early[i] && late[end] === late[i]) end++;
    for (let j = i; j < end; j++) found.push(early[i]! + ((j - i + 1) / (end - i + 1)) * (late[i]! - early[i]!));
    i = end;
  }

  // Groups may still overlap. If so, move the later points forward within their bounds.
  for (let i = 1; i < found.length; i++) {
    if (found[i]! <= found[i - 1]!) {
      found[i] = found[i - 1]! + Math.max(0, late[i]! - found[i - 1]!) / (found.length - i + 1);
    }
  }
  return found;
}
