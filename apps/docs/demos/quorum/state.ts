/** The demo's state and actions: two clients share one shopping cart. */
import type { Dot } from '@dsys/quorum';
import { fieldsOf, oneOf, unknownStep } from '../kit/read.ts';
import { type Cluster, COORDINATOR, type Nodes, REPLICAS, send, setUp, startCluster, textOf } from './cluster.ts';

export const TOPICS = { siblings: 'Siblings', repair: 'Read repair', handoff: 'Hinted handoff' } as const;
export type Topic = keyof typeof TOPICS;

export interface Options {
  /** Only `handoff` uses a sloppy quorum. */
  readonly topic: Topic;
}

export const CLIENTS = ['Ada', 'Bob'] as const;
export type Client = (typeof CLIENTS)[number];

/** The replicas that can crash. The coordinator stays up. */
export const CRASHABLE: readonly string[] = ['n2', 'n3'];
export const ITEMS: readonly string[] = ['milk', 'tea', 'eggs', 'jam', 'rice'];

export type Action =
  | { readonly type: 'add' | 'read'; readonly client: Client }
  | { readonly type: 'crash' | 'restart'; readonly node: string };

/** The result of a client's last successful read. */
export interface Read {
  readonly values: readonly string[];
  readonly context: readonly Dot[];
}

export interface State extends Options {
  readonly cluster: Cluster;
  readonly reads: Readonly<Record<Client, Read | null>>;
  readonly actions: readonly Action[];
}

export const start = ({ topic }: Options): State => ({
  topic,
  cluster: { ...startCluster(), rounds: [] },
  reads: { Ada: null, Bob: null },
  actions: [],
});

/** The item that the next write adds, or undefined if all have been added. */
export const nextItem = ({ actions }: State): string | undefined =>
  ITEMS[actions.filter(({ type }) => type === 'add').length];

/** The state after `action`. Throws `RangeError` with a message for the user if the action is not possible. */
export function step(state: State, action: Action): State {
  const next = { ...state, actions: [...state.actions, action] };
  switch (action.type) {
    case 'add': {
      const item = nextItem(state);
      if (item === undefined)
        throw new RangeError(`All ${ITEMS.length} items have been added. Press Reset to begin again.`);
      const { values = [], context = [] } = state.reads[action.client] ?? {};
      // The client merges the siblings that it has read by taking their union.
      const value = ITEMS.filter((each) => each === item || values.some((cart) => cart.includes(each))).join(', ');
      return {
        ...next,
        cluster: send(state.cluster, { f: 'put', value, context, isSloppy: state.topic === 'handoff' }),
      };
    }
    case 'read': {
      const cluster = send(state.cluster, { f: 'get' });
      if (cluster.answer?.outcome !== 'found') return { ...next, cluster };
      const read = { values: cluster.answer.values.map(textOf), context: cluster.answer.seen };
      return { ...next, cluster, reads: { ...state.reads, [action.client]: read } };
    }
    case 'crash':
    case 'restart': {
      const isUp = action.type === 'restart';
      if (state.cluster.nodes[action.node]!.isUp === isUp)
        throw new RangeError(`${action.node} is already ${isUp ? 'up' : 'down'}.`);
      return { ...next, cluster: setUp(state.cluster, action.node, isUp) };
    }
  }
}

/** Whether a replica is missing a write. The coordinator is the reference, because it applies every write first. */
export const isStale = (nodes: Nodes, id: string): boolean =>
  REPLICAS.includes(id) && nodes[id]!.values.join(';') !== nodes[COORDINATOR]!.values.join(';');

/** The receivers of the last event's messages with this label. */
export const receiversOf = ({ cluster }: State, label: string): string[] =>
  cluster.rounds.flatMap(({ flights }) =>
    flights.filter((each) => each.label === label && !each.isLost).map(({ to }) => to),
  );

export const readOptions = (value: unknown): Options => ({
  topic: oneOf('The topic', fieldsOf(value)['topic'], Object.keys(TOPICS) as Topic[]),
});

export function readAction(value: unknown): Action {
  const { type, client, node } = fieldsOf(value);
  if (type === 'add' || type === 'read') return { type, client: oneOf('A client', client, CLIENTS) };
  if (type === 'crash' || type === 'restart') return { type, node: oneOf('A node that can crash', node, CRASHABLE) };
  throw unknownStep(type);
}
