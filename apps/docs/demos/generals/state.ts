/** The demo's state and actions, as plain data and pure functions. */
import { fieldsOf, integerIn, oneOf, unknownStep } from '../kit/read.ts';

export type Order = 'attack' | 'retreat';
export type Means = 'spoken' | 'signed';

export interface State {
  /** How many generals; number 0 commands. */
  readonly nodes: number;
  readonly order: Order;
  readonly traitors: readonly number[];
  /** The traitors' words that the reader has turned round, as `2>1`. */
  readonly turned: readonly string[];
  readonly means: Means;
  /** How many traitors the protocol is made for: it has a round more. */
  readonly withstands: number;
  /** Rounds that are over; one more than there are once all have decided. */
  readonly round: number;
}

export type Options = Readonly<Record<string, never>>;

export type Action =
  | { readonly type: 'round' }
  | { readonly type: 'generals'; readonly nodes: number }
  | { readonly type: 'order'; readonly order: Order }
  | { readonly type: 'turn'; readonly general: number }
  | { readonly type: 'tell'; readonly from: number; readonly to: number }
  | { readonly type: 'means'; readonly means: Means }
  | { readonly type: 'withstands'; readonly traitors: number };

export const NODES: readonly number[] = [3, 4, 5, 6, 7];
export const ORDERS: readonly Order[] = ['attack', 'retreat'];
export const MEANS: readonly Means[] = ['spoken', 'signed'];
export const WITHSTANDS: readonly number[] = [1, 2];

export const start = (): State => ({
  ...{ nodes: 4, order: 'attack', traitors: [2], turned: [] },
  ...{ means: 'spoken', withstands: 1, round: 0 },
});

export const roundsOf = ({ withstands }: State): number => withstands + 1;
export const isOver = (state: State): boolean => state.round > roundsOf(state);

/**
 * A traitor's order to another general. A commander sends different orders to odd and even generals; a lieutenant sends
 * “retreat”.
 */
export function wordOf({ turned }: Pick<State, 'turned'>, from: number, to: number): Order {
  const isAttack = from === 0 && to % 2 === 1;
  return isAttack === turned.includes(`${from}>${to}`) ? 'retreat' : 'attack';
}

/** The state after `action`. Throws `RangeError` with a sentence when it can't be done. */
export function step(state: State, action: Action): State {
  if (action.type === 'round') {
    if (isOver(state)) throw new RangeError('All have decided. Change a setting to start a new run.');
    return { ...state, round: state.round + 1 };
  }
  return { ...changed(state, action), round: 0 };
}

function changed(state: State, action: Exclude<Action, { type: 'round' }>): State {
  switch (action.type) {
    case 'generals': {
      const traitors = state.traitors.filter((general) => general < action.nodes);
      if (traitors.length === action.nodes) throw new RangeError('One general must stay loyal.');
      return { ...state, nodes: action.nodes, traitors };
    }
    case 'order':
      return { ...state, order: action.order };
    case 'turn': {
      if (action.general >= state.nodes) throw new RangeError(`There is no general ${action.general}.`);
      if (!state.traitors.includes(action.general) && state.traitors.length === state.nodes - 1)
        throw new RangeError('One general must stay loyal.');
      return { ...state, traitors: toggled(state.traitors, action.general).sort((a, b) => a - b) };
    }
    case 'tell':
      return { ...state, turned: toggled(state.turned, `${action.from}>${action.to}`) };
    case 'means':
      return { ...state, means: action.means };
    case 'withstands':
      return { ...state, withstands: action.traitors };
  }
}

const toggled = <T>(all: readonly T[], one: T): T[] =>
  all.includes(one) ? all.filter((each) => each !== one) : [...all, one];

/** An action from a link. Throws `RangeError` on anything else. */
export function readAction(value: unknown): Action {
  const { type, nodes, order, general, from, to, means, traitors } = fieldsOf(value);
  switch (type) {
    case 'round':
      return { type };
    case 'generals':
      return { type, nodes: oneOf('The number of generals', nodes, NODES) };
    case 'order':
      return { type, order: oneOf('An order', order, ORDERS) };
    case 'turn':
      return { type, general: integerIn('A general', general, 0, 6) };
    case 'tell':
      return { type, from: integerIn('A general', from, 0, 6), to: integerIn('A general', to, 1, 6) };
    case 'means':
      return { type, means: oneOf('A message', means, MEANS) };
    case 'withstands':
      return { type, traitors: oneOf('The number of traitors', traitors, WITHSTANDS) };
    default:
      throw unknownStep(type);
  }
}
