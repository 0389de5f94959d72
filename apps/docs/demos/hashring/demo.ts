/** The hash ring demo definition: actions, narration and goals. */
import { Ring } from '@dsys/hashring';
import { digestOf } from '../kit/digest.ts';
import { counted } from '../kit/format.ts';
import type { Demo, Goal } from '../kit/run.ts';
import type { RunInPage } from '../kit/use-run.ts';
import { intro, narrate } from './narration.ts';
import type { Load, Movement } from './report.ts';
import type { KeySource } from './source.ts';
import { type Action, DEFAULTS, type Options, readAction, readOptions, type State, start, step } from './state.ts';
import { strategyOf } from './strategies.ts';

export type HashRingDemo = Demo<Options, Action, State>;
export type HashRingRun = RunInPage<Options, Action, State>;

/** The demo on these keys. */
export function hashRingDemo(source: KeySource): HashRingDemo {
  return {
    name: 'hashring',
    version: 1,
    defaults: DEFAULTS,
    start,
    step,
    label,
    narrate: (before, action, after) => narrate(source.measure(after.field), before, action, after),
    intro: (state) => intro(source.measure(state.field), state),
    goals: goals(source),
    digest,
    readOptions,
    readAction,
  };
}

/** The name of a step in the history: a word or two. */
function label(action: Action): string {
  switch (action.type) {
    case 'add':
      return action.weight === 1 ? `+ ${action.id}` : `+ ${action.id} × ${action.weight}`;
    case 'remove':
      return `− ${action.id}`;
    case 'reweight':
      return `${action.id} × ${action.weight}`;
    case 'strategy':
      return strategyOf(action.strategy).title;
    case 'points':
      return counted(action.pointsPerNode, 'virtual node');
  }
}

/** Goals count distinct keys, whatever the page counts: the claim is about keys. */
function goals(source: KeySource): Goal<Action, State>[] {
  const moved = (before: State, after: State): Movement => source.measure(after.field).movement(before, after, 'keys');
  const loads = (state: State): Load[] => source.measure(state.field).loads(state, 'keys');
  return [
    {
      id: 'minimal-removal',
      title: 'Remove a node and move fewer than 1/N + 1 % of the keys.',
      hint: 'Removing an overloaded node moves more keys. More virtual nodes, or another strategy, even out the shares.',
      reachedBy: (before, action, after) =>
        action.type === 'remove' && moved(before, after).share < 1 / before.nodes.length + 0.01,
    },
    {
      id: 'sole-heir',
      title: 'Make one node inherit the whole load of a removed node.',
      hint: 'Give each node a single virtual node, then remove a node while at least two others are left.',
      reachedBy: (before, action, after) =>
        action.type === 'remove' &&
        after.nodes.length >= 2 &&
        moved(before, after).moved > 0 &&
        new Set(moved(before, after).flows.map(({ to }) => to)).size === 1,
    },
    {
      id: 'avalanche',
      title: 'Move more than half of all keys by adding or removing one node.',
      hint: 'Try the strategy that does not use consistent hashing.',
      reachedBy: (before, action, after) =>
        (action.type === 'add' || action.type === 'remove') &&
        before.nodes.length >= 3 &&
        moved(before, after).share > 0.5,
    },
    {
      id: 'strong-node',
      title: 'Add a node with twice the capacity, and give it twice the share, within 10 %.',
      hint: 'Weight 2, and enough virtual nodes that the shares are even.',
      reachedBy: (_before, action, after) => {
        if (action.type !== 'add' || action.weight !== 2) return false;
        const load = loads(after).at(-1)!;
        return Math.abs(load.share / load.expected - 1) <= 0.1;
      },
    },
    {
      id: 'even',
      title: 'Bring every one of five or more nodes within 10 % of its share.',
      hint: 'More virtual nodes improve the balance. The other strategies are balanced by construction.',
      reachedBy: (_before, _action, after) =>
        after.nodes.length >= 5 && loads(after).every(({ share, expected }) => Math.abs(share / expected - 1) <= 0.1),
    },
  ];
}

/** The package's fingerprint for a ring, otherwise a hash of the configuration. */
export function digest(state: State): string {
  if (state.strategy === 'ring') return Ring.of(state.nodes, { pointsPerNode: state.pointsPerNode }).fingerprint;
  return digestOf([state.strategy, state.nodes.map(({ id, weight }) => [id, weight])]);
}
