/**
 * User actions, each of which is one event. In addition to simulator actions, two kinds of user action map to several
 * simulator actions, or none:
 *
 *     sever n1>n2,n2>n1     cuts these links                              a drawn line
 *     heal all              restores all links (`mend all` in older saved links)
 *     hold n1>n2:5f3a90c1   delays this message: it stays in flight and is not delivered automatically
 *     release …             ends the delay
 */
import type { ProtocolTypes } from '@dsys/core';
import { named, parseAction, type SimAction, type World } from '@dsys/sim';
import { counted } from '../kit/format.ts';

/** A directed link. */
export interface Link {
  readonly from: string;
  readonly to: string;
}

export type Act =
  | SimAction
  | { readonly type: 'sever'; readonly id: string; readonly links: readonly Link[] }
  | { readonly type: 'healAll'; readonly id: string }
  | { readonly type: 'hold' | 'release'; readonly id: string; readonly frame: string };

/** `n1>n2`, as it is written in names. */
export const linkName = ({ from, to }: Link): string => `${from}>${to}`;

/** The name of the action that cuts these links. */
export const severing = (links: readonly Link[]): string => `sever ${links.map(linkName).join()}`;

/** All links between one side and the rest, or only those in one direction. */
export function linksBetween(
  side: readonly string[],
  rest: readonly string[],
  direction: 'both' | 'out' | 'in',
): Link[] {
  return side.flatMap((one) =>
    rest.flatMap((other) => [
      ...(direction === 'in' ? [] : [{ from: one, to: other }]),
      ...(direction === 'out' ? [] : [{ from: other, to: one }]),
    ]),
  );
}

const LINK = /^[^ >,]+>[^ >,]+$/;
const FRAME = /^[^ >]+>[^ >:]+:[0-9a-f]{8}(\.\d+)?$/;

/** Parses an action name. Throws `RangeError` if it is invalid. */
export function readAct(id: string): Act {
  const [type, rest = '', more] = id.split(' ');
  if (more === undefined) {
    if (id === 'heal all' || id === 'mend all') return { type: 'healAll', id };
    if ((type === 'hold' || type === 'release') && FRAME.test(rest)) return { type, id, frame: rest };
    if (type === 'sever' && rest.split(',').every((name) => LINK.test(name))) {
      const links = rest.split(',').map((name) => {
        const [from, to] = name.split('>') as [string, string];
        return { from, to };
      });
      return { type, id, links };
    }
  }
  return parseAction(id);
}

/**
 * The simulator actions for a user action, in order. `hasOneClock` comes from the variant. Throws `RangeError` for
 * unknown links.
 */
export function worldActions<V extends ProtocolTypes>(
  world: World<V, unknown>,
  act: Act,
  { hasOneClock = false }: { readonly hasOneClock?: boolean } = {},
): readonly SimAction[] {
  switch (act.type) {
    case 'timeout':
      return hasOneClock ? [...jumpsUntilTimeout(world, act.node), act] : [act];
    case 'hold':
    case 'release':
      return [];
    case 'healAll':
      return cutLinks(world).map((link) => named({ type: 'heal', ...link }));
    case 'sever': {
      const { nodes, network } = world;
      const invalidLink = act.links.find(({ from, to }) => from === to || !nodes.has(from) || !nodes.has(to));
      if (invalidLink !== undefined) throw new RangeError(`There is no link ${linkName(invalidLink)}.`);
      return act.links
        .filter(({ from, to }) => !network.isCut(from, to))
        .map((link) => named({ type: 'cut', ...link }));
    }
    default:
      return [act];
  }
}

/** A timeout moves the clock of its node to the deadline. These actions move the other clocks as far. */
function jumpsUntilTimeout<V extends ProtocolTypes>({ nodes, now }: World<V, unknown>, id: string): SimAction[] {
  const node = nodes.get(id);
  const ms = node?.isUp === true ? (node.deadline() ?? 0) - node.nowMs(now) : 0;
  const others = [...nodes.keys()].filter((other) => other !== id);
  return ms > 0 ? others.map((other) => named({ type: 'jump', node: other, ms })) : [];
}

/** The nodes that the picture marks before this act. A message that is about to arrive or get lost travels instead. */
export function actorsOf<V extends ProtocolTypes>(world: World<V, unknown>, act: Act): string[] {
  if ('node' in act) return [act.node];
  if (act.type === 'hold') return [world.network.get(act.frame)!.from];
  return worldActions(world, act).flatMap((action) => ('from' in action ? [action.from] : []));
}

/** The links that are cut. */
export function cutLinks<V extends ProtocolTypes>({ nodes, network }: World<V, unknown>): Link[] {
  const ids = [...nodes.keys()];
  return ids.flatMap((from) => ids.filter((to) => to !== from && network.isCut(from, to)).map((to) => ({ from, to })));
}

/** Describes these cuts as a partition, a direction or a list. */
export function cutSentence(links: readonly Link[]): string {
  const names = new Set(links.map(linkName));
  const all = [...new Set(links.flatMap(({ from, to }) => [from, to]))].sort();
  const covers = (side: readonly string[], rest: readonly string[], direction: 'both' | 'out'): boolean => {
    const wanted = linksBetween(side, rest, direction);
    return wanted.length === names.size && wanted.every((link) => names.has(linkName(link)));
  };
  const first = links[0]!.from;
  const near = all.filter((id) => id === first || !names.has(`${first}>${id}`));
  const far = all.filter((id) => !near.includes(id));
  if (covers(near, far, 'both')) return `A partition: ${listed(near)} on one side, ${listed(far)} on the other.`;
  const [senders, receivers] = [[...new Set(links.map(({ from }) => from))], [...new Set(links.map(({ to }) => to))]];
  if (covers(senders, receivers, 'out'))
    return `Nothing gets from ${listed(senders)} to ${listed(receivers)} any more.`;
  return `Nothing gets through any more from ${listed(links.map(({ from, to }) => `${from} to ${to}`))}.`;
}

/** `n1`, `n1 and n2`, `n1, n2 and n3`. */
export const listed = (words: readonly string[]): string =>
  words.length < 2 ? words.join() : `${words.slice(0, -1).join(', ')} and ${words.at(-1)}`;

/** The action's name in the history. */
export function shortLabel(action: Act): string {
  switch (action.type) {
    case 'sever':
      return `cut ${counted(action.links.length, 'link')}`;
    case 'healAll':
      return 'heal all';
    case 'hold':
    case 'release':
      return `${action.type === 'hold' ? 'delay' : 'release'} ${action.frame.split(':')[0]!.replace('>', '→')}`;
    case 'deliver':
    case 'repeat':
    case 'drop':
    case 'garble':
      return `${{ deliver: '', repeat: 'again ', drop: 'lose ', garble: 'garble ' }[action.type]}${action.frame.split(':')[0]!.replace('>', '→')}`;
    case 'flushed':
      return `${action.node} disk`;
    case 'rot':
      return `${action.node} corrupted`;
    case 'cut':
    case 'heal':
      return `${action.type} ${action.from}→${action.to}`;
    default:
      return `${action.node} ${action.type}`;
  }
}
