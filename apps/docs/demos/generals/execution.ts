/** The protocol execution for a state of the demo, and the views derived from it. */
import {
  type AdversaryView,
  type Execution,
  oralMessages,
  run,
  type SentMessage,
  signedMessages,
} from '@dsys/generals';
import { counted, plural } from '../kit/format.ts';
import { listed } from '../player/acts.ts';
import { ORDERS, type Order, type State, wordOf } from './state.ts';

interface Ordered {
  readonly order: Order;
}

export type OrderExecution = Execution<Ordered, Order>;

/** Runs the protocol with these traitors, which send the orders that the user chose. */
export function executionOf({ nodes, order, traitors, turned, means, withstands }: State): OrderExecution {
  const strategy = <M extends Ordered>({ choices, from, to }: AdversaryView<M, Order>): M[] =>
    choices.flatMap((versions) => versions.filter((each): each is M => each?.order === wordOf({ turned }, from, to)));
  const options = { nodes, input: order, traitors, strategy };
  const given = { traitors: withstands };
  return means === 'spoken' ? run(oralMessages<Order>(given), options) : run(signedMessages<Order>(given), options);
}

/** The messages from one general to another in a round. */
export interface Arrow {
  readonly from: number;
  readonly to: number;
  readonly orders: readonly Order[];
  readonly count: number;
}

export function arrowsOf({ said }: OrderExecution, round: number): Arrow[] {
  const arrows = new Map<string, SentMessage<Ordered>[]>();
  for (const each of said)
    if (each.round === round) {
      const name = `${each.from}>${each.to}`;
      arrows.set(name, [...(arrows.get(name) ?? []), each]);
    }
  return [...arrows.values()].map((messages) => {
    const orders = [...new Set(messages.map(({ message }) => message.order))].sort();
    return { from: messages[0]!.from, to: messages[0]!.to, orders, count: messages.length };
  });
}

export const messagesUntil = ({ said }: OrderExecution, round: number): number =>
  said.filter((each) => each.round <= round).length;

/** `attack`; `attack, retreat`; `3 × attack, 1 × retreat`; `nothing`. */
export function receivedBy({ said }: OrderExecution, general: number, round: number): string {
  const orders = said.filter((each) => each.to === general && each.round === round).map(({ message }) => message.order);
  const kinds = [...new Set(orders)].sort();
  if (kinds.length === 0) return 'nothing';
  if (orders.length === kinds.length) return kinds.join(', ');
  return kinds.map((kind) => `${orders.filter((order) => order === kind).length} × ${kind}`).join(', ');
}

/** The first assumption of the algorithm that these settings break, or null if it guarantees agreement. */
export function brokenAssumption({ nodes, traitors: { length }, means, withstands }: State): string | null {
  if (length === 0) return null;
  const traitors = counted(length, 'traitor');
  if (means === 'spoken' && nodes <= 3 * length)
    return `With oral messages, ${traitors} ${plural(length, 'requires', 'require')} ${3 * length + 1} generals, not ${nodes}.`;
  if (length > withstands) return `${traitors} require ${length + 1} rounds, not ${withstands + 1}.`;
  if (means === 'spoken' && nodes <= 3 * withstands)
    return `With oral messages, ${withstands + 1} rounds require ${3 * withstands + 1} generals. Choose ${length + 1} rounds.`;
  return null;
}

/** The outcome, and the assumption that failed, if any. */
export function verdictOf(state: State): string {
  const execution = executionOf(state);
  const assumption = brokenAssumption(state);
  if (assumption === null) return outcomeOf(execution);
  const isHarmless = execution.agreement && execution.validity;
  return `${outcomeOf(execution)} ${isHarmless ? 'That was not guaranteed. ' : ''}${assumption}`;
}

function outcomeOf({ agreement, validity, decisions, traitors }: OrderExecution): string {
  const loyal = decisions.flatMap((order, general) => (order === null || general === 0 ? [] : [{ order, general }]));
  if (loyal.length === 0) return 'No lieutenant is loyal, so agreement is trivial.';
  if (!agreement) {
    const [attacking, retreating] = ORDERS.map((wanted) => {
      const generals = loyal.filter(({ order }) => order === wanted).map(({ general }) => `${general}`);
      return plural(generals.length, `general ${generals[0]} ${wanted}s`, `generals ${listed(generals)} ${wanted}`);
    });
    return `Split: ${attacking}, and ${retreating}.`;
  }
  const many = loyal.length === 2 ? 'Both loyal lieutenants' : `All ${loyal.length} loyal lieutenants`;
  const { order } = loyal[0]!;
  const does = plural(loyal.length, `The loyal lieutenant ${order}s`, `${many} ${order}`);
  if (!validity) return `${does}, against the order of a loyal commander.`;
  const traitorsText = traitors.length === 0 ? '' : ` ${counted(traitors.length, 'traitor')} did no harm.`;
  return `${does}${traitors.includes(0) ? ', though the commander is a traitor' : ', as ordered'}.${traitorsText}`;
}
