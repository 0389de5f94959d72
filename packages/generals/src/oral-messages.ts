/**
 * Oral messages, OM(m): Lamport, Shostak and Pease 1982, §3. It withstands m traitors among 3m + 1 generals or more.
 *
 * The commander orders; then each lieutenant is the commander of a smaller round in which it repeats what it was told:
 *
 *     round 1    0 says "attack"                    path 0
 *     round 2    2 says: "0 told me 'attack'"       path 0.2
 *     round 3    3 says: "2 said: 0 told it …"      path 0.2.3
 *
 * A message is a path and the order that came along it. At the end a lieutenant settles the paths from the longest to the
 * shortest: the order of path 0.2 is the majority of that which 2 said itself and of that which the others say that 2 said.
 */
import { type OptionNames, resolveOptions } from '@dsys/codec';
import { checkInteger, checkValues, isListOfGenerals, isValue, MOST_NODES } from './checked.js';
import { majority } from './majority.js';
import { COMMANDER, generalsOutside, pathsTo } from './paths.js';
import type { Place, Rounds, Value } from './rounds.js';

const OPTION_NAMES: OptionNames<OralOptions<Value>> = { traitors: true, values: true };

/** The commander's order, as it came along a path of generals; the last of them is the sender. */
export interface Report<V extends Value = Value> {
  readonly path: readonly number[];
  readonly order: V;
}

/** All that one general has been told. */
export interface Told<V extends Value = Value> {
  readonly me: number;
  readonly nodes: number;
  /** The commander's own order; for all others the default. */
  readonly order: V;
  /** Orders by path, `0.2.3`. */
  readonly told: Readonly<Record<string, V>>;
}

/** The size of OM(m), and its orders. */
export interface OralOptions<V extends Value> {
  /** The number of traitors that it is to withstand, the paper's m: 0..4. There are m + 1 rounds. */
  readonly traitors: number;
  /** The orders; the first stands for silence and for a tie. Default `['retreat', 'attack']`. */
  readonly values?: readonly V[];
}

/** Most messages in the last round. So many take some seconds, and a few hundred megabytes. */
const MOST_MESSAGES = 500_000;

/**
 * OM(m) with general 0 as the commander. Sends (n−1)(n−2)…(n−m−1) messages in the last round alone: 156 in all for 7 generals
 * and m = 2, 3,609 for 10 and m = 3. So it takes at most 29 generals for m = 3, and 16 for m = 4. Throws `RangeError` or
 * `TypeError`.
 */
export function oralMessages<V extends Value = 'retreat' | 'attack'>(
  options: OralOptions<V>,
): Rounds<Told<V>, Report<V>, V> {
  const { traitors } = resolveOptions('oralMessages', options, OPTION_NAMES);
  const rounds = checkInteger('traitors', traitors, 0, 4) + 1;
  const values = checkValues(options.values, ['retreat', 'attack']);
  const otherwise = values[0]!;
  let mostNodes = MOST_NODES;
  while (messagesOf(mostNodes, rounds) > MOST_MESSAGES) mostNodes--;

  /** The order that came along this path, as its last general is believed after all have been heard. */
  const settled = ({ me, nodes, told }: Told<V>, path: readonly number[]): V => {
    const own = told[path.join('.')] ?? otherwise;
    if (path.length === rounds) return own;
    const others = generalsOutside([...path, me], nodes);
    return majority(
      [own, ...others.map((next) => settled({ me, nodes, order: own, told }, [...path, next]))],
      otherwise,
    );
  };

  return {
    rounds,
    values,
    commander: COMMANDER,
    begin: (me, order, nodes) => ({ me, nodes: checkInteger('nodes', nodes, 1, mostNodes), order, told: {} }),
    say({ me, nodes, order, told }, round, to) {
      if (round === 1) return me === COMMANDER ? [{ path: [COMMANDER], order }] : [];
      return pathsTo(round, me, to, nodes).map((path) => {
        const before = path.slice(0, -1).join('.');
        return { path, order: told[before] ?? otherwise };
      });
    },
    hear(state, round, heard) {
      const told: Record<string, V> = { ...state.told };
      for (const [from, messages] of heard.entries()) {
        const expected = new Set(pathsTo(round, from, state.me, state.nodes).map((path) => path.join('.')));
        for (const message of messages) {
          const path = nameOf(message);
          // A second version of the same report, an unknown order, a path that can't end here: a traitor, whom nobody hears.
          if (path !== null && expected.delete(path) && values.includes(message.order)) told[path] = message.order;
        }
      }
      return { ...state, told };
    },
    decide: (state) => (state.me === COMMANDER ? state.order : settled(state, [COMMANDER])),
    lies: ({ round, from, to, nodes }: Place<Report<V>, V>) =>
      pathsTo(round, from, to, nodes).map((path) => values.map((order) => ({ path, order }))),
  };
}

/** The messages of a round: one for each way through so many generals and to one more. */
function messagesOf(nodes: number, round: number): number {
  let messages = 1;
  for (let i = 1; i <= round; i++) messages *= nodes - i;
  return messages;
}

/** The path of a message as text; null for what is no report. */
function nameOf(message: Report): string | null {
  return isListOfGenerals(message?.path) && isValue(message.order) ? message.path.join('.') : null;
}
