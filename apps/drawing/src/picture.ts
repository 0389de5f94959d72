/** Converts operations and a verdict into a timeline. */
import type { Model, Operation, Verdict } from '@dsys/check';
import { type Checked, deadEndOf } from './dead-end.ts';
import { callText, stateText } from './labels.ts';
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
export interface Pictured extends Checked {
  readonly placed: readonly Placed[];
  readonly lanes: readonly string[];
  readonly horizon: number;
  readonly verdict: Verdict | null;
}

/** The time line of a history with its verdict. */
export function pictureOf(pictured: Pictured): TimeLine {
  const { placed, lanes, horizon, verdict, model } = pictured;
  const points = new Map<number, Point>();
  const copies: Copy[] = [];
  const placeOf = new Map(placed.map((each) => [each.operation.id, each]));
  for (const [key, order] of ordersOf(pictured)) {
    const shown = order.flatMap(({ id }) => placeOf.get(id) ?? []);
    const times = moments(shown, horizon);
    for (const [i, { operation }] of shown.entries()) points.set(operation.id, { at: times[i]!, nth: i + 1 });

    const [initial, ...states] = statesOf(model, order, ({ id }) => placeOf.has(id));
    copies.push({
      name: key === '' ? 'state' : `key ${key.length > 7 ? `${key.slice(0, 6)}…` : key}`,
      initial: initial!,
      states: states.map((text, i) => ({ at: times[i]!, nth: i + 1, text })),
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

/** Explains the grey bars of a counterexample, or returns null if the picture has none. */
export function legendOf({ bars }: TimeLine): string | null {
  const hasBoth = (['aside', 'refused'] as const).every((tone) => bars.some((bar) => bar.tone === tone));
  return hasBoth ? 'The contradiction does not depend on the grey operations.' : null;
}

function ordersOf(pictured: Pictured): readonly (readonly [string, readonly Operation[]])[] {
  const { verdict } = pictured;
  if (verdict?.verdict === 'ok') return [...verdict.order].sort(([a], [b]) => (a < b ? -1 : 1));
  if (verdict?.verdict !== 'illegal') return [];

  // A row without steps would seem to blame the initial state, although an overlapping write may have changed it.
  const order = deadEndOf(verdict.witness, pictured)?.order ?? [];
  return order.length === 0 ? [] : [[verdict.witness.key, order]];
}

/**
 * Returns the initial state, and the state after each operation that is drawn. An ellipsis follows a state that lasts
 * only until an operation which is not drawn.
 */
function statesOf(
  model: Model<unknown>,
  order: readonly Operation[],
  isDrawn: (operation: Operation) => boolean,
): string[] {
  let state = model.init;
  const drawn = [{ state, isChanged: false }];
  for (const operation of order) {
    state = model.step(state, operation);
    if (isDrawn(operation)) {
      drawn.push({ state, isChanged: false });
    } else if (model.isRead?.(operation) !== true) {
      drawn.at(-1)!.isChanged = true;
    }
  }
  return drawn.map((each) => stateText(model, each.state) + (each.isChanged ? ' …' : ''));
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
