/** The network of the FLP theorem: it delivers every message eventually, but in an order that prevents a decision. */
import { type Action, type State, start, step } from './state.ts';
import { ACCEPTORS, canonicalize, type InFlightMessage, messagesIn, type Net, numberOf, stateIn } from './system.ts';

export const deliveries = (links: string): Action[] =>
  links.split(' ').map((link) => ({ type: 'deliver', from: link[0]!, to: link[2]! }));

/** Each proposer gets one promise; then A overtakes B, B overtakes A, and all is as before. */
export const LIVELOCK: readonly Action[] = deliveries('A>x B>y A>y x>A y>A A>x y>B B>x x>B B>y A>y x>A y>A A>x');

let livelockSteps: ReadonlyMap<string, Action> | undefined;

/**
 * Follows the short livelock if the run is on it. Otherwise delivers the oldest message that does not choose a value.
 * The other proposer can always proceed meanwhile, and its higher ballot makes the delayed message harmless.
 */
export function stallingDelivery({ net }: State): Action {
  livelockSteps ??= stepsByState(LIVELOCK);
  const scripted = livelockSteps.get(canonicalize(net));
  if (scripted !== undefined) return scripted;
  const messages = messagesIn(net).sort((a, b) => a.number - b.number);
  const { from, to } = messages.find((message) => !choosesValue(net, message)) ?? messages[0]!;
  return { type: 'deliver', from, to };
}

function stepsByState(actions: readonly Action[]): Map<string, Action> {
  const steps = new Map<string, Action>();
  let state = start();
  for (const action of actions) {
    steps.set(canonicalize(state.net), action);
    state = step(state, action);
  }
  return steps;
}

/** Returns whether the message would get the second vote of its ballot. */
function choosesValue(net: Net, { to, message }: InFlightMessage): boolean {
  if (message.type !== 'accept') return false;
  const ballot = numberOf(message.ballot);
  const { vote } = stateIn(net, ACCEPTORS.find((id) => id !== to)!).saved;
  return vote !== null && numberOf(vote.ballot) === ballot && numberOf(stateIn(net, to).saved.promised!) <= ballot;
}
