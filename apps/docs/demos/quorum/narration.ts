/** One short caption per event, derived from the nodes' records and messages. */
import { COORDINATOR, FALLBACK, HANDOFF, REPAIR, REPLICAS } from './cluster.ts';
import { type Action, type Client, isStale, nextItem, receiversOf, type State, type Topic } from './state.ts';

export const INTROS: Readonly<Record<Topic, string>> = {
  siblings: 'Ada and Bob share one cart. What if both write?',
  repair: 'A replica that is down misses writes. How does it catch up?',
  handoff: 'With a sloppy quorum, n4 accepts writes for a replica that is down.',
};

const listed = (names: readonly string[]): string => names.join(' and ');

export function narrate(before: State, action: Action, after: State): string {
  switch (action.type) {
    case 'add':
      return `${action.client} adds ${nextItem(before)}. ${resultOfWrite(before, after)}`;
    case 'read':
      return resultOfRead(action.client, after);
    case 'crash': {
      const up = REPLICAS.filter((id) => after.cluster.nodes[id]!.isUp);
      return `${action.node} crashes. ${up.length > 1 ? 'Two replicas are still a quorum.' : 'One replica is not a quorum.'}`;
    }
    case 'restart':
      if (receiversOf(after, HANDOFF).includes(action.node))
        return `${action.node} restarts. ${FALLBACK} hands off its hint, then deletes it.`;
      return `${action.node} restarts. ${isStale(after.cluster.nodes, action.node) ? 'Its copy is stale.' : 'It has missed no write.'}`;
  }
}

function resultOfWrite(before: State, after: State): string {
  const { nodes, answer } = after.cluster;
  if (answer?.outcome !== 'stored')
    return `Only ${COORDINATOR} stores it, so the write times out. It may still spread.`;
  const down = REPLICAS.filter((id) => !nodes[id]!.isUp);
  const hinted = down.find((id) => receiversOf(after, `hint for ${id}`).length > 0);
  if (hinted !== undefined)
    return `${FALLBACK} stores a hint for ${hinted}${down.length > 1 ? ', which counts toward W = 2' : ', which is down'}.`;
  if (down.length > 0) return `Two replicas acknowledge the write, and ${listed(down)} misses it.`;
  const [had, has] = [before.cluster.nodes[COORDINATOR]!.values, nodes[COORDINATOR]!.values];
  if (has.length > 1) return `This write has not seen an earlier one, so ${has.length} siblings remain.`;
  return had.length > 1
    ? 'The merged cart replaces the siblings that were read.'
    : 'All three replicas store the cart.';
}

function resultOfRead(client: Client, after: State): string {
  if (after.cluster.answer?.outcome !== 'found')
    return `${client}’s read fails: it needs R = 2 replicas, and only one responds.`;
  const { values } = after.reads[client]!;
  const result = `${client} reads ${values.length > 1 ? `${values.length} siblings` : values.length === 0 ? 'an empty cart' : `“${values[0]}”`}`;
  const repaired = receiversOf(after, REPAIR);
  if (repaired.length > 0)
    return `${result}. ${COORDINATOR} notices the stale response and repairs ${listed(repaired)}.`;
  return values.length > 1 ? `${result}, and a context that covers them.` : `${result}.`;
}
