/**
 * Wraps a protocol core as a transition system. The network delivers each message exactly once in any order, and disks
 * are instant, so message order is the only source of nondeterminism apart from timeouts and proposals.
 */
import { type TransitionSystem, worldSystem } from '@dsys/check';
import { isMap, type OptionNames, outOfRange, resolveOptions, wrongType } from '@dsys/codec';
import type { CoreOf, Input, Protocol, ProtocolTypes } from '@dsys/core';
import { type SimAction, type System, World } from '@dsys/sim';
import { checkFunction } from './configuration-graph.ts';

const OPTION_NAMES: OptionNames<CoreSystemOptions<ProtocolTypes>> = {
  nodes: true,
  options: true,
  ask: true,
  timeouts: true,
  maxInFlight: true,
  complete: true,
};

/** Options of {@link coreSystem}. */
export interface CoreSystemOptions<V extends ProtocolTypes> {
  /** The value that each node eventually proposes, or null, by node ID. */
  readonly nodes: Readonly<Record<string, string | null>>;
  /**
   * Returns the protocol options for a node.
   *
   * @defaultValue `() => ({})`
   */
  readonly options?: (id: string) => V['options'];
  /**
   * Builds the input that proposes a value.
   *
   * @defaultValue a `propose` input with the value's UTF-8 bytes
   */
  readonly ask?: (value: string, ref: number) => Input<V>;
  /**
   * Maximum number of timeouts per node. Timeouts happen only after all proposals. Use `Infinity` to let {@link lasso}
   * find loops.
   *
   * @defaultValue 0
   */
  readonly timeouts?: number;
  /**
   * Maximum number of messages in flight at which a timeout may fire. A limit keeps the state space finite.
   *
   * @defaultValue unlimited
   */
  readonly maxInFlight?: number;
  /**
   * Called after each step. Drop obsolete messages here to reduce the number of states.
   *
   * @defaultValue none
   */
  readonly complete?: (world: World<V, string>) => void;
}

/**
 * Wraps an unmodified `@dsys/core` protocol as a transition system. Use {@link coresOf} to read its states.
 *
 * @throws TypeError or RangeError if an option is invalid.
 * @example
 * ```ts
 * import type { Protocol, ProtocolTypes } from '@dsys/core';
 * import { coreSystem } from '@dsys/theorems';
 *
 * declare const protocol: Protocol<ProtocolTypes>;
 * const system = coreSystem(protocol, { nodes: { n1: 'yes', n2: 'no' }, timeouts: 1 });
 * ```
 */
export function coreSystem<V extends ProtocolTypes>(
  protocol: Protocol<V>,
  options: CoreSystemOptions<V>,
): TransitionSystem<World<V, string>> {
  resolveOptions('coreSystem', options, OPTION_NAMES);
  const { nodes, options: optionsFor = () => ({}), ask = propose, timeouts = 0 } = options;
  const { maxInFlight = Number.POSITIVE_INFINITY, complete } = options;
  if (typeof protocol?.recover !== 'function') throw wrongType('protocol', 'a Protocol from @dsys/core', protocol);
  if (typeof nodes !== 'object' || nodes === null || Array.isArray(nodes)) {
    throw wrongType('nodes', 'an object that maps node IDs to values', nodes);
  }

  for (const [id, value] of Object.entries(nodes)) {
    if (typeof value !== 'string' && value !== null) throw wrongType(`nodes.${id}`, 'a string or null', value);
  }

  checkFunction('options', optionsFor);
  checkFunction('ask', ask);
  if (complete !== undefined) checkFunction('complete', complete);

  for (const [name, count] of Object.entries({ timeouts, maxInFlight })) {
    if (typeof count !== 'number' || !(count >= 0)) throw outOfRange(name, '0 or more', count);
  }

  const asks = Object.entries(nodes).flatMap(([node, op], i) => (op === null ? [] : [{ node, client: i + 1, op }]));
  const system: System<V, string> = {
    name: protocol.name,
    protocol,
    nodes: Object.keys(nodes),
    options: optionsFor,
    enforcesPeers: false, // The theorems are about the protocol's own steps, without the peer exchange.
    workload: {
      next: (_random, client) => `${client}`,
      describe: (value) => ({ f: 'propose', value }),
      input: (value, ref) => ask(value, ref),
      outcome: () => ({ type: 'ok' }),
    },
  };

  const world = new World(system, { fused: true, recordHistory: false, budget: { timeouts, asks } }).boot();
  return worldSystem<World<V, string>, SimAction>(world, {
    ...(complete !== undefined && { complete }),
    actions(state) {
      const possible = state.enabled();
      const mayWait = state.network.inOrder().length <= maxInFlight && possible.every(({ type }) => type !== 'ask');
      return mayWait ? possible : possible.filter(({ type }) => type !== 'timeout');
    },
  });
}

const propose = (value: string, ref: number) =>
  ({ type: 'propose', commands: [{ ref, bytes: new TextEncoder().encode(value) }] }) as const;

/**
 * Returns the cores in a state of {@link coreSystem}, in the order of `nodes`.
 *
 * @example
 * ```ts
 * import type { Protocol, ProtocolTypes } from '@dsys/core';
 * import { coreSystem, coresOf } from '@dsys/theorems';
 *
 * declare const protocol: Protocol<ProtocolTypes>;
 * for (const state of coreSystem(protocol, { nodes: { n1: 'yes' } }).initial()) console.log(coresOf(state));
 * ```
 */
export function coresOf<V extends ProtocolTypes>(world: World<V, string>): CoreOf<V>[] {
  if (!isMap(world?.nodes)) throw wrongType('world', 'a state of a system created by coreSystem()', world);
  return [...world.nodes.values()].flatMap(({ executor }) => (executor === null ? [] : [executor.core]));
}
