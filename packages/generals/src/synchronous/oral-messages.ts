/**
 * Oral messages, OM(m): Lamport, Shostak and Pease 1982, §3. It tolerates m traitors among at least 3m + 1 generals.
 *
 * The commander sends an order. Each lieutenant then relays it as the commander of a smaller instance:
 *
 *     round 1    0 sends "attack"                   path 0
 *     round 2    2 relays what 0 sent               path 0.2
 *     round 3    3 relays what 2 relayed            path 0.2.3
 *
 * Finally, a lieutenant resolves the paths from longest to shortest. The order for path 0.2 is the majority of the
 * order received from 2 and the other lieutenants' reports of it.
 */
import { integerWithin, type OptionNames, resolveOptions } from '@dsys/codec';
import { majority } from '../majority.ts';
import { checkValues, isListOfGenerals, isValue, MAX_NODES } from '../validation.ts';
import { COMMANDER, generalsOutside, pathsTo } from './relay-paths.ts';
import type { Rounds, SendContext, Value } from './rounds.ts';

const OPTION_NAMES: OptionNames<OralOptions<Value>> = { traitors: true, values: true };

/** The commander's order, relayed along a path of generals. The last general in the path is the sender. */
export interface Report<V extends Value = Value> {
  readonly path: readonly number[];
  readonly order: V;
}

/** A general's state in {@link oralMessages}. */
export interface OralState<V extends Value = Value> {
  readonly me: number;
  readonly nodes: number;
  /** The commander's order. Lieutenants hold the default value here. */
  readonly order: V;
  /** Orders by path, `0.2.3`. */
  readonly told: Readonly<Record<string, V>>;
}

/** Options of {@link oralMessages}. */
export interface OralOptions<V extends Value> {
  /** Number of traitors to tolerate (the paper's m), from 0 to 4. The protocol takes m + 1 rounds. */
  readonly traitors: number;
  /**
   * The possible orders. The first is used for missing messages and ties.
   *
   * @defaultValue `['retreat', 'attack']`
   */
  readonly values?: readonly V[];
}

/** Maximum number of messages in the last round. This many take a few seconds and a few hundred megabytes. */
const MAX_MESSAGES = 500_000;

/**
 * Returns OM(m) with general 0 as the commander. It requires n > 3m.
 *
 * The last round has (n−1)(n−2)…(n−m−1) messages. The total is 156 for 7 generals and m = 2, and 3,609 for 10 generals
 * and m = 3. The size is therefore limited to 29 generals for m = 3, and 16 for m = 4.
 *
 * @throws TypeError or RangeError if an option is invalid.
 * @example
 * ```ts
 * import { oralMessages, run } from '@dsys/generals';
 *
 * console.log(run(oralMessages({ traitors: 2 }), { nodes: 7, input: 'attack' }).said.length); // → 156
 * ```
 */
export function oralMessages<V extends Value = 'retreat' | 'attack'>(
  options: OralOptions<V>,
): Rounds<OralState<V>, Report<V>, V> {
  const { traitors } = resolveOptions('oralMessages', options, OPTION_NAMES);
  const rounds = integerWithin('traitors', traitors, 0, 4) + 1;
  const values = checkValues(options.values, ['retreat', 'attack']);
  const otherwise = values[0]!;
  let maxNodes = MAX_NODES;
  while (messagesOf(maxNodes, rounds) > MAX_MESSAGES) maxNodes--;

  /** Resolves the order for a path by recursive majority. */
  const settled = ({ me, nodes, told }: OralState<V>, path: readonly number[]): V => {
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
    begin: (me, order, nodes) => ({ me, nodes: integerWithin('nodes', nodes, 1, maxNodes), order, told: {} }),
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
          // Ignore duplicate reports, unknown orders and invalid paths, which only a traitor sends.
          if (path !== null && expected.delete(path) && values.includes(message.order)) told[path] = message.order;
        }
      }
      return { ...state, told };
    },
    decide: (state) => (state.me === COMMANDER ? state.order : settled(state, [COMMANDER])),
    lies: ({ round, from, to, nodes }: SendContext<Report<V>, V>) =>
      pathsTo(round, from, to, nodes).map((path) => values.map((order) => ({ path, order }))),
  };
}

/** Returns the number of messages in a round. */
function messagesOf(nodes: number, round: number): number {
  let messages = 1;
  for (let i = 1; i <= round; i++) messages *= nodes - i;
  return messages;
}

/** Returns a message's path as a string, or null if the message is malformed. */
function nameOf(message: Report): string | null {
  return isListOfGenerals(message?.path) && isValue(message.order) ? message.path.join('.') : null;
}
