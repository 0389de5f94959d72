/** The demo's state and actions. */
import { below, seededRandom } from '@dsys/core';
import { checkLasso } from '@dsys/theorems';
import { fieldsOf, oneOf, unknownStep } from '../kit/read.ts';
import {
  ACCEPTORS,
  canonicalize,
  decided,
  decisionIn,
  ESCAPES,
  type Escape,
  type InFlightMessage,
  initialNet,
  messagesIn,
  type Net,
  PROPOSERS,
  SYSTEMS,
  stateIn,
} from './system.ts';

export interface State {
  readonly net: Net;
  /** The thing that the proposers rely on. */
  readonly under: Escape;
  readonly deliveries: number;
  /** All events since the opening: `deliver A>x`, and `timeout A` when A retried. */
  readonly steps: readonly string[];
  /** The places since the reader last chose what they rely on, each with the delivery that led away from it. */
  readonly trail: readonly { readonly net: Net; readonly text: string; readonly action: string }[];
  /** The number of most recent deliveries that form a cycle, or null if there is no cycle. */
  readonly loop: number | null;
}

export type Options = Readonly<Record<string, never>>;

export type Action =
  | { readonly type: 'deliver'; readonly from: string; readonly to: string }
  | { readonly type: 'under'; readonly under: Escape };

export const start = (): State => ({
  ...{ net: initialNet(), under: 'nothing', deliveries: 0 },
  ...{ steps: [], trail: [], loop: null },
});

/** The default next message: the oldest one, or a randomly chosen one. */
export function nextMessage({ net, under, deliveries }: State): InFlightMessage | null {
  if (decisionIn(net) !== null) return null;
  const messages = messagesIn(net).sort((a, b) => a.number - b.number);
  return messages[under === 'a coin' ? below(seededRandom(deliveries), messages.length) : 0]!;
}

/** The state after `action`. Throws `RangeError` with a sentence when it can't be done. */
export function step(state: State, action: Action): State {
  if (action.type === 'under') return { ...state, under: action.under, trail: [], loop: null };
  const { net, under, deliveries } = state;
  if (decisionIn(net) !== null) throw new RangeError('They have decided. Go back, or press Reset.');
  const inFlight = messagesIn(net).find(({ from, to }) => from === action.from && to === action.to);
  if (inFlight === undefined) throw new RangeError(`No message is in flight from ${action.from} to ${action.to}.`);
  if (under === 'a coin' && inFlight.action !== nextMessage(state)!.action)
    throw new RangeError('The coin has picked another message. Press Play.');
  const after = [...SYSTEMS[under].next(net)].find((each) => each.action === inFlight.action)!.state;
  const trail = [...state.trail, { net, text: canonicalize(net), action: inFlight.action }];
  const started = PROPOSERS.filter((id) => stateIn(after, id).attempts > stateIn(net, id).attempts);
  const steps = [...state.steps, `deliver ${action.from}>${action.to}`, ...started.map((id) => `timeout ${id}`)];
  return { net: after, under, deliveries: deliveries + 1, steps, trail, loop: loopTo(after, trail, under) };
}

/** The length of the cycle that ends here, if `checkLasso` confirms that it can repeat forever. */
function loopTo(net: Net, trail: State['trail'], under: Escape): number | null {
  const text = canonicalize(net);
  const from = trail.findLastIndex((place) => place.text === text);
  if (from === -1 || under === 'a coin') return null;
  const loop = trail.slice(from).map(({ action }) => action);
  const system = { ...SYSTEMS[under], initial: () => [trail[from]!.net] };
  const problem = checkLasso(system, { from: 0, path: [], loop }, { decided, canonicalize, turns: 2 });
  return problem === null ? loop.length : null;
}

/** An action from a link. Throws `RangeError` on anything else. */
export function readAction(value: unknown): Action {
  const { type, from, to, under } = fieldsOf(value);
  const all = [...PROPOSERS, ...ACCEPTORS];
  switch (type) {
    case 'deliver':
      return { type, from: oneOf('A sender', from, all) as string, to: oneOf('A receiver', to, all) as string };
    case 'under':
      return { type, under: oneOf('The thing to rely on', under, ESCAPES) as Escape };
    default:
      throw unknownStep(type);
  }
}
