/** Runs the oral-messages protocol with the reader's decision, against everything that one traitor can do. */
import { exploreAll, type OralState, oralMessages } from '@dsys/generals';
import type { OrderExecution } from '../../demos/generals/execution.ts';
import { ORDERS, type Order } from '../../demos/generals/state.ts';
import { number } from '../../demos/kit/format.ts';
import type { Counterexample } from '../model.ts';
import { type Check, reject, type Solution, show } from '../worker/solution.ts';
import { range } from './range.ts';

const COMMANDER = 0;

const lieutenantsExcept = (general: number, nodes: number): number[] =>
  range(nodes).filter((other) => other !== COMMANDER && other !== general);

function explain(execution: OrderExecution): Counterexample {
  const { nodes, traitors, said, decisions, inputs } = execution;
  const traitor = traitors[0]!;
  const loyal = lieutenantsExcept(traitor, nodes);
  const orderOf = (from: number, to: number): Order | null =>
    said.find((sent) => sent.from === from && sent.to === to)?.message.order ?? null;
  const lies = loyal.map((to) => `${orderOf(traitor, to) ?? 'nothing'} to ${to}`).join(', ');

  const isCommanderLoyal = traitor !== COMMANDER;
  const dissenter = loyal.find(
    (general) => decisions[general] !== (isCommanderLoyal ? inputs[COMMANDER] : decisions[loyal[0]!]),
  )!;
  return {
    text: isCommanderLoyal
      ? `A loyal commander was disobeyed: the order was to ${inputs[COMMANDER]}, but lieutenant ${dissenter} ${decisions[dissenter]}s.`
      : `The army is split: lieutenant ${loyal[0]} ${decisions[loyal[0]!]}s, and lieutenant ${dissenter} ${decisions[dissenter]}s.`,
    steps: [
      {
        text: isCommanderLoyal
          ? `The commander sends ${inputs[COMMANDER]} to everyone.`
          : `The commander is the traitor, and sends ${lies}.`,
        picture: { type: 'generals', execution, round: 1, caption: 'A means attack, and R means retreat.' },
      },
      {
        text: `The loyal lieutenants relay their orders.${isCommanderLoyal ? ` Lieutenant ${traitor} is the traitor, and sends ${lies}.` : ''}`,
        picture: { type: 'generals', execution, round: 3 },
      },
      ...loyal.map((me) => {
        const relayed = lieutenantsExcept(me, nodes).map((from) => orderOf(from, me));
        return {
          text: `Lieutenant ${me} calls decide(${show(orderOf(COMMANDER, me))}, ${show(relayed)}), and ${decisions[me]}s.`,
        };
      }),
    ],
  };
}

function checkArmy(solution: Solution, nodes: number, silence: boolean): string {
  function decide({ me, order, told }: OralState<Order>): Order {
    if (me === COMMANDER) return order;
    const relayed = lieutenantsExcept(me, nodes).map((from) => told[`${COMMANDER}.${from}`] ?? null);
    return solution.oneOf('decide', [told[COMMANDER] ?? null, relayed], ORDERS);
  }

  const protocol = { ...oralMessages<Order>({ traitors: 1 }), decide };
  const { example, executions } = exploreAll(protocol, { nodes, traitors: 1, silence });
  if (example) reject(explain(example));
  return `The loyal lieutenants agree, and obey a loyal commander, in all ${number(executions)} possible runs.`;
}

export const byzantineGenerals: Check = {
  'Four generals': (solution) => checkArmy(solution, 4, false),
  'Missing messages': (solution) => checkArmy(solution, 4, true),
  'Five generals': (solution) => checkArmy(solution, 5, true),
};
