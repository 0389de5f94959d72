/** The cascading failure demo definition: captions, goals and playback. */
import { digestOf } from '../kit/digest.ts';
import { counted, number, plural } from '../kit/format.ts';
import type { Demo, Goal } from '../kit/run.ts';
import type { Rules } from '../kit/use-play.ts';
import {
  type Action,
  NAMES,
  overloadedIn,
  readAction,
  readSettings,
  type Settings,
  type State,
  start,
  step,
} from './state.ts';

const ONE_POINT: Settings = { pointsPerNode: 1, capacity: 1_450 };
const VIRTUAL_NODES: Settings = { ...ONE_POINT, pointsPerNode: 200 };
const CRASH: Action = { type: 'crash', node: 'A' };
const OVERLOAD: Action = { type: 'overload' };
const CASCADE: readonly Action[] = [CRASH, ...NAMES.slice(1).map(() => OVERLOAD)];

const crashesIn = ({ failures }: State): number => failures.filter(({ cause }) => cause === 'crash').length;
const survivesCrash = (state: State): boolean => state.failures.length === 1 && overloadedIn(state) === null;

const goals: readonly Goal<Action, State>[] = [
  {
    id: 'cascade',
    title: 'Bring down all six nodes with one crash.',
    hint: 'With one virtual node per node, a single neighbour receives the whole load of a failed node.',
    solution: () => ({ options: ONE_POINT, actions: CASCADE }),
    reachedBy: (_before, _action, after) => after.ring === null && crashesIn(after) === 1,
  },
  {
    id: 'survive',
    title: 'Survive a crash with a capacity of 1,450.',
    hint: 'More virtual nodes divide the load among more neighbours.',
    solution: () => ({ options: VIRTUAL_NODES, actions: [CRASH] }),
    reachedBy: (_before, _action, after) => after.capacity === ONE_POINT.capacity && survivesCrash(after),
  },
  {
    id: 'limit',
    title: 'Overload a node although there are 200 virtual nodes per node.',
    hint: 'Virtual nodes add no capacity. How many nodes do 6,000 requests per second need?',
    solution: () => ({ options: VIRTUAL_NODES, actions: [CRASH, { type: 'crash', node: 'B' }] }),
    reachedBy: (_before, _action, after) =>
      after.pointsPerNode === VIRTUAL_NODES.pointsPerNode && overloadedIn(after) !== null,
  },
];

const summaryOf = ({ pointsPerNode }: Settings): string =>
  `Six nodes are up, with ${counted(pointsPerNode, 'virtual node')} each.`;

function narrate(before: State, action: Action, after: State): string {
  if (action.type === 'reset') return summaryOf(after);
  const failure = `${NAMES[after.failures.at(-1)!.slot]} ${action.type === 'crash' ? 'crashes' : 'fails under the load'}.`;
  if (after.ring === null)
    return `${failure} All nodes are down after ${plural(crashesIn(after), 'one crash', `${crashesIn(after)} crashes`)}.`;
  const successors = NAMES.filter((_, slot) => after.loads[slot]! > before.loads[slot]!);
  const overloaded = overloadedIn(after);
  if (successors.length === 1 && NAMES[overloaded ?? -1] === successors[0])
    return `${failure} ${successors[0]} receives all its keys, and is overloaded.`;
  const moved = plural(
    successors.length,
    `${successors[0]} receives all its keys`,
    `${successors.length} nodes share its keys`,
  );
  return `${failure} ${moved}, and ${overloaded === null ? 'no node' : NAMES[overloaded]} is overloaded.`;
}

export const cascadeDemo: Demo<Settings, Action, State> = {
  name: 'cascade',
  version: 1,
  defaults: ONE_POINT,
  start,
  step,
  label(action) {
    if (action.type === 'reset')
      return `${counted(action.pointsPerNode, 'virtual node')}, capacity ${number(action.capacity)}`;
    return action.type === 'crash' ? `crash ${action.node}` : 'overload';
  },
  narrate,
  intro: (state) => `${summaryOf(state)} Press Play, or crash a node.`,
  goals,
  digest: ({ pointsPerNode, capacity, loads, failures }) => digestOf([pointsPerNode, capacity, loads, failures]),
  readOptions: readSettings,
  readAction,
};

/** Play crashes a node and runs the cascade to its end. The next press repeats the crash with virtual nodes. */
export const rules: Rules<Action, State> = {
  next(state) {
    if (overloadedIn(state) !== null) return OVERLOAD;
    return state.failures.length === 0 ? CRASH : null;
  },
  begin: ({ ring, pointsPerNode }) =>
    ring === null && pointsPerNode < VIRTUAL_NODES.pointsPerNode ? { type: 'reset', ...VIRTUAL_NODES } : null,
  isStop: () => false,
  tickMs: 1_500,
};
