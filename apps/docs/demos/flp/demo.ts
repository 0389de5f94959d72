/** The FLP demo definition: actions, narration and goals. */
import { digestOf } from '../kit/digest.ts';
import type { Demo, Goal } from '../kit/run.ts';
import type { Rules } from '../kit/use-play.ts';
import { deliveries, LIVELOCK, stallingDelivery } from './adversary.ts';
import { narrate } from './narration.ts';
import { type Action, nextMessage, type Options, readAction, type State, start, step } from './state.ts';
import { canonicalize, decisionIn } from './system.ts';

const goals: readonly Goal<Action, State>[] = [
  {
    id: 'dance',
    title: 'Prevent a decision until the state repeats.',
    hint: 'Never let a proposer have both promises. Before its second message arrives, deliver a higher number to that acceptor.',
    solution: () => ({ options: {}, actions: LIVELOCK }),
    reachedBy: (_before, _action, after) => after.loop !== null,
  },
  {
    id: 'escape',
    title: 'Add partial synchrony (a pause), randomness (a coin) or a leader, and try again.',
    hint: 'You will fail, because each of the three assumptions limits the schedules that you can choose.',
    solution: () => ({
      options: {},
      actions: [
        ...LIVELOCK,
        { type: 'under', under: 'a pause' },
        ...deliveries('y>B B>x x>B A>y x>A y>A A>x A>y x>A y>A'),
      ],
    }),
    reachedBy: (_before, action, after) =>
      action.type === 'deliver' && after.under !== 'nothing' && decisionIn(after.net) !== null,
  },
];

export const flpDemo: Demo<Options, Action, State> = {
  name: 'flp',
  version: 1,
  defaults: {},
  start,
  step,
  label: (action) => (action.type === 'deliver' ? `${action.from} → ${action.to}` : `rely on ${action.under}`),
  narrate,
  intro: () =>
    'A wants tea and B wants coffee. Each needs both x and y. Press Play to see the network prevent a decision.',
  goals,
  hasDigestInLink: true,
  digest: ({ net, under, deliveries: count }) => digestOf([canonicalize(net), under, count]),
  readOptions: () => ({}),
  readAction,
};

export const rules: Rules<Action, State> = {
  next(state) {
    const inFlight = nextMessage(state);
    if (inFlight === null) return null;
    if (state.under === 'nothing') return stallingDelivery(state);
    return { type: 'deliver', from: inFlight.from, to: inFlight.to };
  },
  begin: () => null,
  isStop: (before, after) => decisionIn(after.net) !== null || (before.loop === null && after.loop !== null),
};
