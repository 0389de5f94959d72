/** The PBFT demo definition (four replicas, up to two Byzantine): actions, narration and goals. */
import { digestOf } from '../kit/digest.ts';
import type { Demo, Goal } from '../kit/run.ts';
import type { Rules } from '../kit/use-play.ts';
import { initialOf, type Kind, ledgerOf, stateIn } from './messages.ts';
import { intro, narrate } from './narration.ts';
import {
  type Action,
  canWait,
  differenceIn,
  hasClient,
  honestIn,
  nextBuyer,
  nextRound,
  type Options,
  readAction,
  readOptions,
  repliesIn,
  type State,
  start,
  step,
  timersIn,
} from './state.ts';
import type { Buyer, Scene } from './system.ts';

/** `a>b`: from acme to bolt. */
const deliveries = (kind: Kind, says: Buyer, links: string): Action[] =>
  links.split(' ').map((link) => {
    const [from, to] = ['acme', 'bolt', 'corn', 'dune'].reduce<string[]>(
      (ends, id) => ends.map((end) => (end === initialOf(id) ? id : end)),
      link.split('>'),
    );
    return { type: 'deliver', kind, from: from!, to: to!, says };
  });

const ASK: Action = { type: 'ask' };
const ROUND: Action = { type: 'round' };
const TIME: Action = { type: 'time' };

/** Delivers one version of the proposal to a replica, from the two Byzantine replicas only. */
const deliverVersion = (to: string, says: Buyer): Action[] => [
  ...deliveries('PRE-PREPARE', says, `a>${to}`),
  ...deliveries('PREPARE', says, `d>${to}`),
  ...deliveries('COMMIT', says, `a>${to} d>${to}`),
];

/** A goal belongs to one scene. */
export interface SceneGoal extends Goal<Action, State> {
  readonly scene: Scene;
}

const isSoldEverywhere = (state: State): boolean => honestIn(state).every((id) => ledgerOf(state.net, id).length > 0);

export const goals: readonly SceneGoal[] = [
  {
    id: 'three',
    scene: 'none',
    title: 'Sell the house to Ann without delivering any message to dune.',
    hint: 'Three of four are a quorum. Click the messages to the other three.',
    solution: () => ({
      options: { scene: 'none' },
      actions: [
        ASK,
        ...deliveries('PRE-PREPARE', 'Ann', 'a>b a>c'),
        ...deliveries('PREPARE', 'Ann', 'b>a c>a c>b b>c'),
        ...deliveries('COMMIT', 'Ann', 'b>a c>a a>b c>b a>c b>c'),
      ],
    }),
    reachedBy: (_before, _action, { scene, net }) =>
      scene === 'none' &&
      ['acme', 'bolt', 'corn'].every((id) => ledgerOf(net, id).length > 0) &&
      stateIn(net, 'dune').slots.size === 0,
  },
  {
    id: 'one',
    scene: 'one',
    title: 'Have the house sold twice, with one traitor.',
    hint: 'Deliver the proposal for Ann to bolt first, and the proposal for Bob to the others. Then try other orders.',
    reachedBy: (_before, _action, after) => after.scene === 'one' && differenceIn(after) !== null,
    explainFailure: (before, _action, after) =>
      after.scene === 'one' && !isSoldEverywhere(before) && isSoldEverywhere(after)
        ? 'It is sold once, whatever you deliver. Any two quorums share an honest replica.'
        : null,
  },
  {
    id: 'two',
    scene: 'two',
    title: 'Have the house sold twice, with two traitors and eight messages.',
    hint: 'Deliver acme’s and dune’s messages for Ann to bolt, and their messages for Bob to corn. Keep bolt and corn apart.',
    solution: () => ({
      options: { scene: 'two' },
      actions: [ASK, ...deliverVersion('b', 'Ann'), ...deliverVersion('c', 'Bob')],
    }),
    reachedBy: (_before, _action, after) =>
      after.scene === 'two' && differenceIn(after) !== null && after.delivered <= 8,
  },
  {
    id: 'silent',
    scene: 'silent',
    title: 'Sell the house without acme.',
    hint: 'Let time pass until a replica times out, deliver its SUSPECT, and repeat.',
    solution: () => ({
      options: { scene: 'silent' },
      actions: [ASK, TIME, ROUND, TIME, ...Array.from({ length: 6 }, () => ROUND)],
    }),
    reachedBy: (_before, _action, after) => after.scene === 'silent' && isSoldEverywhere(after),
  },
];

export const pbftDemo: Demo<Options, Action, State> = {
  name: 'pbft',
  version: 1,
  defaults: { scene: 'none' },
  start,
  step,
  label(action) {
    if (action.type === 'deliver') return `${action.kind} ${initialOf(action.from)}→${initialOf(action.to)}`;
    return { ask: 'a request', round: 'next messages', time: 'time passes' }[action.type];
  },
  narrate,
  intro,
  goals,
  hasDigestInLink: true,
  digest: ({ net, replies }) => digestOf([net.digest(), replies]),
  readOptions,
  readAction,
};

/**
 * Whether all requests are complete: the honest ledgers contain them and the client has its replies. A scene with
 * traitors shows no replies, and plays until nothing is left to happen.
 */
const isServed = (state: State): boolean =>
  hasClient(state) && isSoldEverywhere(state) && repliesIn(state).length === 0 && timersIn(state).size === 0;

export const rules: Rules<Action, State> = {
  next(state) {
    if (differenceIn(state) !== null) return null;
    if (nextRound(state).length > 0) return ROUND;
    return canWait(state) ? TIME : null;
  },
  begin: (state) => (differenceIn(state) === null && nextBuyer(state) !== null ? ASK : null),
  isStop: (before, after) => differenceIn(after) !== null || (!isServed(before) && isServed(after)),
};
