/**
 * Reliable broadcast for n > 3f: Bracha, *Asynchronous Byzantine Agreement Protocols* (1987), §2. If one loyal node
 * accepts a value, all do, even if the sender equivocates.
 *
 *     sender     initial v
 *     all        echo v       after the initial message, more than (n + f) / 2 echoes, or f + 1 readies
 *     all        ready v      after more than (n + f) / 2 echoes, or f + 1 readies
 *     all        accept v     after 2f + 1 readies
 *
 * Two sets of more than (n + f) / 2 nodes share a loyal node, which echoes only once. So loyal nodes are never ready
 * for different values.
 */
import { integerWithin, type OptionNames, outOfRange, resolveOptions } from '@dsys/codec';
import type { Protocol } from '@dsys/core';
import { protocolOf } from '../adapters/exchange-protocol.ts';
import type { Value } from '../synchronous/rounds.ts';
import { isValue } from '../validation.ts';
import type { Exchange, ExchangeTypes, Turn } from './exchange.ts';

const OPTION_NAMES: OptionNames<BroadcastOptions> = { traitors: true, sender: true };

/** Options of {@link reliableBroadcast}. */
export interface BroadcastOptions {
  /** Number of Byzantine nodes to tolerate (f), from 0 to 20. Requires n > 3f. */
  readonly traitors: number;
  /**
   * Index of the sender in the list of nodes.
   *
   * @defaultValue 0
   */
  readonly sender?: number;
}

/** A broadcast message. Only a node's first message of each type counts. */
export interface BroadcastMessage<V extends Value = Value> {
  readonly type: 'initial' | 'echo' | 'ready';
  readonly value: V;
}

/** A node's state: the first `echo` and `ready` from each node, or null. */
interface BroadcastState<V> {
  readonly nodes: number;
  readonly echo: readonly (V | null)[];
  readonly ready: readonly (V | null)[];
  readonly said: { readonly echo: boolean; readonly ready: boolean };
  readonly accepted: V | null;
}

/**
 * Returns Bracha's reliable broadcast protocol. Only the sender's `input` is used.
 *
 * @throws RangeError if an option is out of range.
 * @example
 * ```ts
 * import { reliableBroadcast } from '@dsys/generals';
 *
 * const protocol = reliableBroadcast<string>({ traitors: 1, sender: 0 }); // Needs at least 4 nodes.
 * ```
 */
export function reliableBroadcast<V extends Value = Value>(
  options: BroadcastOptions,
): Protocol<ExchangeTypes<BroadcastMessage<V>, V>> {
  const { traitors, sender = 0 } = resolveOptions('reliableBroadcast', options, OPTION_NAMES);
  integerWithin('traitors', traitors, 0, 20);
  integerWithin('sender', sender, 0, 63);
  return protocolOf(broadcastExchange<V>(traitors, sender));
}

export function broadcastExchange<V extends Value>(
  f: number,
  sender: number,
): Exchange<BroadcastState<V>, BroadcastMessage<V>, V> {
  const act = (state: BroadcastState<V>, hasInput: V | null): Turn<BroadcastState<V>, BroadcastMessage<V>> => {
    const { nodes, echo, ready, said } = state;
    const count = (received: readonly (V | null)[], value: V): number =>
      received.filter((each) => each === value).length;
    const isCertain = (value: V): boolean => 2 * count(echo, value) > nodes + f || count(ready, value) > f;
    const candidates = [...new Set([...echo, ...ready])].filter((value): value is V & {} => value !== null);
    const certain = candidates.find(isCertain) ?? null;
    const say: BroadcastMessage<V>[] = [];
    const echoed = hasInput ?? certain;
    if (echoed !== null && !said.echo) say.push({ type: 'echo', value: echoed });
    if (certain !== null && !said.ready) say.push({ type: 'ready', value: certain });

    const accepted = state.accepted ?? candidates.find((value) => count(ready, value) > 2 * f) ?? null;
    const next = { echo: said.echo || echoed !== null, ready: said.ready || certain !== null };
    return { state: { ...state, accepted, said: next }, say };
  };

  return {
    name: 'reliable-broadcast',
    maxByzantine: f,
    optionNames: {},
    check({ nodes, input }) {
      if (nodes.length <= 3 * f) throw outOfRange('nodes', `more than ${3 * f}`, nodes.length);
      if (sender >= nodes.length) {
        throw outOfRange('nodes', `a list that includes the sender (index ${sender})`, nodes.length);
      }
      if (!isValue(input)) throw outOfRange('input', 'a string, number or boolean', input);
    },
    begin({ me, options: { nodes, input } }) {
      const none = nodes.map(() => null);
      const said = { echo: false, ready: false };
      const state = { nodes: nodes.length, echo: none, ready: none, said, accepted: null };
      return { state, say: me === sender ? [{ type: 'initial', value: input }] : [] };
    },
    hear(state, from, { type, value }) {
      if (type === 'initial') return from === sender ? act(state, value) : { state, say: [] };
      if (state[type][from] !== null) return { state, say: [] };
      return act({ ...state, [type]: state[type].with(from, value) }, null);
    },
    decision: ({ accepted }) => accepted,
    isMessage(value) {
      const { type, value: of } = (value ?? {}) as Partial<BroadcastMessage>;
      return (type === 'initial' || type === 'echo' || type === 'ready') && isValue(of);
    },
  };
}
