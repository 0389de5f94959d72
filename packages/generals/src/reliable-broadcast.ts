/**
 * Reliable broadcast: Bracha, *Asynchronous Byzantine Agreement Protocols* (1987), §2. If one loyal node accepts a value, all
 * do, even if the sender tells each another one. n > 3f.
 *
 *     sender     initial v
 *     all        echo v       after the sender's word, or more than (n + f) / 2 echoes, or f + 1 readies
 *     all        ready v      after more than (n + f) / 2 echoes, or f + 1 readies
 *     all        accept v     after 2f + 1 readies
 *
 * Two sets of more than (n + f) / 2 nodes share a loyal one, which echoes once. So no two loyal nodes are ready for two values.
 */
import { type OptionNames, outOfRange, resolveOptions } from '@dsys/codec';
import type { Protocol } from '@dsys/core';
import { checkInteger, isValue } from './checked.js';
import type { Exchange, ExchangeTypes, Turn } from './exchange/exchange.js';
import { protocolOf } from './exchange/protocol-of.js';
import type { Value } from './rounds.js';

const OPTION_NAMES: OptionNames<BroadcastOptions> = { traitors: true, sender: true };

/** The faults that the broadcast is made for, and its sender. */
export interface BroadcastOptions {
  /** The number of liars that it is to withstand, f: 0..20. */
  readonly traitors: number;
  /** The node that has something to say, by its place in the list of nodes. Default 0. */
  readonly sender?: number;
}

/** A word of the broadcast. The first of each kind from a node counts. */
export interface BroadcastMessage<V extends Value = Value> {
  readonly type: 'initial' | 'echo' | 'ready';
  readonly value: V;
}

/** The first word of each kind that was heard from each node; null for none. */
interface Heard<V> {
  readonly nodes: number;
  readonly echo: readonly (V | null)[];
  readonly ready: readonly (V | null)[];
  readonly said: { readonly echo: boolean; readonly ready: boolean };
  readonly accepted: V | null;
}

/** The broadcast as a protocol for `Driver` and worlds. `input` counts at the sender alone. Throws `RangeError`. */
export function reliableBroadcast<V extends Value = Value>(
  options: BroadcastOptions,
): Protocol<ExchangeTypes<BroadcastMessage<V>, V>> {
  const { traitors, sender = 0 } = resolveOptions('reliableBroadcast', options, OPTION_NAMES);
  checkInteger('traitors', traitors, 0, 20);
  checkInteger('sender', sender, 0, 63);
  return protocolOf(broadcastExchange<V>(traitors, sender));
}

export function broadcastExchange<V extends Value>(
  f: number,
  sender: number,
): Exchange<Heard<V>, BroadcastMessage<V>, V> {
  const act = (state: Heard<V>, isTold: V | null): Turn<Heard<V>, BroadcastMessage<V>> => {
    const { nodes, echo, ready, said } = state;
    const count = (heard: readonly (V | null)[], value: V): number => heard.filter((each) => each === value).length;
    const isCertain = (value: V): boolean => 2 * count(echo, value) > nodes + f || count(ready, value) > f;
    const candidates = [...new Set([...echo, ...ready])].filter((value): value is V & {} => value !== null);
    const certain = candidates.find(isCertain) ?? null;
    const say: BroadcastMessage<V>[] = [];
    const echoed = isTold ?? certain;
    if (echoed !== null && !said.echo) say.push({ type: 'echo', value: echoed });
    if (certain !== null && !said.ready) say.push({ type: 'ready', value: certain });
    const accepted = state.accepted ?? candidates.find((value) => count(ready, value) > 2 * f) ?? null;
    const next = { echo: said.echo || echoed !== null, ready: said.ready || certain !== null };
    return { state: { ...state, accepted, said: next }, say };
  };
  return {
    name: 'reliable-broadcast',
    liars: f,
    check({ nodes, input }) {
      if (nodes.length <= 3 * f) throw outOfRange('nodes', `more than ${3 * f}`, nodes.length);
      if (sender >= nodes.length) throw outOfRange('nodes', `more than the sender's number, ${sender}`, nodes.length);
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
