/** The quorum store demo definition: the script of each topic, and the goals. */
import { digestOf } from '../kit/digest.ts';
import type { Demo, Goal } from '../kit/run.ts';
import type { Rules } from '../kit/use-play.ts';
import { EVENT_MS } from '../replicas/use-rounds.ts';
import { COORDINATOR, HANDOFF, REPAIR } from './cluster.ts';
import { INTROS, narrate } from './narration.ts';
import {
  type Action,
  type Client,
  CRASHABLE,
  type Options,
  readAction,
  readOptions,
  receiversOf,
  type State,
  start,
  step,
  type Topic,
} from './state.ts';

const add = (client: Client): Action => ({ type: 'add', client });
const read = (client: Client): Action => ({ type: 'read', client });
const crash = (node: string): Action => ({ type: 'crash', node });
const restart = (node: string): Action => ({ type: 'restart', node });

/** The events that Play performs for each topic. */
export const SCRIPTS: Readonly<Record<Topic, readonly Action[]>> = {
  siblings: [add('Ada'), add('Bob'), read('Ada'), add('Ada')],
  repair: [crash('n3'), add('Ada'), restart('n3'), read('Ada')],
  handoff: [crash('n3'), add('Ada'), restart('n3')],
};

const siblingsIn = ({ cluster }: State): number => cluster.nodes[COORDINATOR]!.values.length;

/** A goal belongs to the topic of its solution. */
interface TopicGoal extends Goal<Action, State> {
  readonly solution: () => { readonly options: Options; readonly actions: readonly Action[] };
}

const TOPIC_GOALS: readonly TopicGoal[] = [
  {
    id: 'siblings',
    title: 'Create siblings.',
    hint: 'Write without reading the previous write first.',
    solution: () => ({ options: { topic: 'siblings' }, actions: SCRIPTS.siblings.slice(0, 2) }),
    reachedBy: (_before, _action, after) => siblingsIn(after) > 1,
  },
  {
    id: 'resolve',
    title: 'Merge the siblings into one cart.',
    hint: 'A write replaces the values that its client has read.',
    solution: () => ({ options: { topic: 'siblings' }, actions: SCRIPTS.siblings }),
    reachedBy: (before, _action, after) => siblingsIn(before) > 1 && siblingsIn(after) === 1,
  },
  {
    id: 'repair',
    title: 'Update a stale replica without writing.',
    hint: 'Let a replica miss a write, restart it, and read.',
    solution: () => ({ options: { topic: 'repair' }, actions: SCRIPTS.repair }),
    reachedBy: (_before, _action, after) => receiversOf(after, REPAIR).length > 0,
  },
  {
    id: 'handoff',
    title: 'Update a stale replica without any request.',
    hint: 'Write while a replica is down, then restart it.',
    solution: () => ({ options: { topic: 'handoff' }, actions: SCRIPTS.handoff }),
    reachedBy: (_before, _action, after) => receiversOf(after, HANDOFF).length > 0,
  },
  {
    id: 'sloppy',
    title: 'Write successfully while two of the three replicas are down.',
    hint: 'A hint counts toward W. Under “Read repair”, which uses a strict quorum, the same write times out.',
    solution: () => ({ options: { topic: 'handoff' }, actions: [crash('n2'), crash('n3'), add('Ada')] }),
    reachedBy: (_before, _action, { cluster }) =>
      cluster.answer?.outcome === 'stored' && CRASHABLE.every((id) => !cluster.nodes[id]!.isUp),
  },
];

const topicOf = (goal: TopicGoal): Topic => goal.solution().options.topic;

const goals = TOPIC_GOALS.map(
  (goal): TopicGoal => ({
    ...goal,
    reachedBy: (before, action, after) => after.topic === topicOf(goal) && goal.reachedBy(before, action, after),
  }),
);

export const goalsOf = (topic: Topic): readonly Goal<Action, State>[] =>
  goals.filter((goal) => topicOf(goal) === topic);

const label = (action: Action): string =>
  'client' in action ? `${action.client} ${action.type}s` : `${action.type} ${action.node}`;

export const quorumDemo: Demo<Options, Action, State> = {
  name: 'quorum',
  version: 1,
  defaults: { topic: 'siblings' },
  start,
  step,
  label,
  narrate,
  intro: ({ topic }) => `${INTROS[topic]} Press Play.`,
  goals,
  hasDigestInLink: true,
  digest: ({ cluster, reads }) => digestOf([cluster.nodes, reads.Ada?.values, reads.Bob?.values]),
  readOptions,
  readAction,
};

/** Play follows the topic's script, unless the user has left it. */
export const rules: Rules<Action, State> = {
  next({ topic, actions }) {
    const script = SCRIPTS[topic];
    const isOnScript =
      actions.length < script.length && actions.every((action, i) => label(action) === label(script[i]!));
    return isOnScript ? script[actions.length]! : null;
  },
  begin: () => null,
  isStop: () => false,
  tickMs: EVENT_MS,
};
