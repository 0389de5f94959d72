/** The Byzantine generals demo definition: actions, narration and goals. */
import { digestOf } from '../kit/digest.ts';
import { counted } from '../kit/format.ts';
import type { Demo, Goal } from '../kit/run.ts';
import type { Rules } from '../kit/use-play.ts';
import type { RunInPage } from '../kit/use-run.ts';
import { executionOf, messagesUntil, verdictOf } from './execution.ts';
import { type Action, isOver, type Options, readAction, roundsOf, type State, start, step, wordOf } from './state.ts';

export type GeneralsRun = RunInPage<Options, Action, State>;

const DECIDE: readonly Action[] = [{ type: 'round' }, { type: 'round' }, { type: 'round' }];

/** Four generals of whom the commander and one lieutenant are traitors. */
const TWO_TRAITORS: readonly Action[] = [0, 2, 3].map((general) => ({ type: 'turn', general }));

const goals: readonly Goal<Action, State>[] = [
  {
    id: 'disobey',
    title: 'Make a lieutenant disobey a loyal commander.',
    hint: 'With three generals, one traitor is enough: it relays a different order than it received.',
    solution: () => ({ options: {}, actions: [{ type: 'generals', nodes: 3 }, ...DECIDE] }),
    reachedBy: (_before, _action, after) => isOver(after) && !executionOf(after).validity,
  },
  {
    id: 'split',
    title: 'Split the loyal lieutenants of four generals.',
    hint: 'One traitor cannot do it. The commander and a lieutenant can, if both send the same order to each general.',
    solution: () => ({
      options: {},
      actions: [...TWO_TRAITORS, { type: 'tell', from: 3, to: 1 }, ...DECIDE],
    }),
    reachedBy: (_before, _action, after) => isOver(after) && after.nodes === 4 && !executionOf(after).agreement,
  },
  {
    id: 'sign',
    title: 'Guarantee that two loyal lieutenants agree in spite of two traitors, one of them the commander.',
    hint: 'Four generals, signed orders, and one round more than there are traitors.',
    solution: () => ({
      options: {},
      actions: [
        ...TWO_TRAITORS,
        { type: 'means', means: 'signed' },
        { type: 'withstands', traitors: 2 },
        ...DECIDE,
        { type: 'round' },
      ],
    }),
    reachedBy: (_before, _action, after) =>
      isOver(after) &&
      after.means === 'signed' &&
      after.withstands === 2 &&
      after.nodes === 4 &&
      after.traitors.length === 2 &&
      after.traitors.includes(0) &&
      executionOf(after).agreement,
  },
];

export const generalsDemo: Demo<Options, Action, State> = {
  name: 'generals',
  version: 1,
  defaults: {},
  start,
  step,
  label,
  narrate,
  intro: () => 'General 0 will order an attack. General 2 is a traitor. Press Play, and see whether the others obey.',
  goals,
  digest: (state) => digestOf([state, executionOf(state).decisions]),
  readOptions: () => ({}),
  readAction,
};

export const rules: Rules<Action, State> = {
  next: (state) => (isOver(state) ? null : { type: 'round' }),
  begin: () => null,
  isStop: (_before, after) => isOver(after),
};

function label(action: Action): string {
  switch (action.type) {
    case 'round':
      return 'next round';
    case 'generals':
      return `${action.nodes} generals`;
    case 'order':
      return `order: ${action.order}`;
    case 'turn':
      return `${action.general} changes sides`;
    case 'tell':
      return `${action.from} changes its message to ${action.to}`;
    case 'means':
      return `${action.means} messages`;
    case 'withstands':
      return counted(action.traitors + 1, 'round');
  }
}

function narrate(_before: State, action: Action, after: State): string {
  switch (action.type) {
    case 'round':
      return describeRound(after);
    case 'generals':
      return `${after.nodes} generals now. ${describeTolerance(after.nodes)}`;
    case 'order':
      return `General 0 will order: ${after.order}.`;
    case 'turn':
      return `General ${action.general} is ${after.traitors.includes(action.general) ? 'a traitor' : 'loyal'} now.`;
    case 'tell':
      return `General ${action.from} will send to ${action.to}: ${wordOf(after, action.from, action.to)}.`;
    case 'means':
      return after.means === 'signed'
        ? 'Orders are signed now: a lieutenant can hold one back, but not change it.'
        : 'Orders are now unsigned: a lieutenant can report what it likes.';
    case 'withstands':
      return `${counted(roundsOf(after), 'round')} now: made for ${counted(after.withstands, 'traitor')}.`;
  }
}

function describeTolerance(nodes: number): string {
  const traitors = Math.floor((nodes - 1) / 3);
  if (traitors === 0) return 'Oral messages tolerate no traitor among them.';
  return `Oral messages tolerate ${counted(traitors, 'traitor')} among them, in ${traitors + 1} rounds.`;
}

function describeRound(after: State): string {
  const execution = executionOf(after);
  if (isOver(after)) return verdictOf(after);
  if (after.round === 1)
    return after.traitors.includes(0)
      ? 'The commander is a traitor, and gives each lieutenant the order that suits him.'
      : `General 0 orders: ${after.order}.`;
  const how =
    after.means === 'signed'
      ? 'passes on each order that is new to it, with its own signature'
      : 'relays the orders that it received';
  return `Each lieutenant ${how}. ${counted(messagesUntil(execution, after.round), 'message')} so far.`;
}
