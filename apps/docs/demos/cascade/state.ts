/** The demo's state and actions: six nodes with a fixed capacity share a constant load. */
import { Ring } from '@dsys/hashring';
import type { DemoNode } from '../hashring/strategies.ts';
import { fieldsOf, oneOf, unknownStep } from '../kit/read.ts';

/** With one virtual node per node, these addresses hash to almost evenly spaced positions, in clockwise order. */
export const ADDRESSES: readonly string[] = [
  '10.0.0.41',
  '10.0.0.163',
  '10.0.0.79',
  '10.0.0.103',
  '10.0.0.76',
  '10.0.0.236',
];
/** The nodes' names in the picture, in the same order. */
export const NAMES: readonly string[] = ['A', 'B', 'C', 'D', 'E', 'F'];
/** Number of keys. Each receives one request per second. */
export const KEY_COUNT = 6_000;
export const POINTS: readonly number[] = [1, 10, 200];
export const CAPACITIES: readonly number[] = [1_450, 1_800, 2_200];

const KEYS = Array.from({ length: KEY_COUNT }, (_, i) => `key:${i}`);

export interface Settings {
  readonly pointsPerNode: number;
  /** Maximum number of requests per second that a node survives. */
  readonly capacity: number;
}

export type Action =
  | { readonly type: 'crash'; readonly node: string }
  /** The node with the highest load fails, if that load exceeds the capacity. */
  | { readonly type: 'overload' }
  /** Restarts all nodes with these settings. */
  | ({ readonly type: 'reset' } & Settings);

export interface State extends Settings {
  /** The ring of the nodes that are up, or null if all are down. A node's `slot` is its index in `NAMES`. */
  readonly ring: Ring<DemoNode> | null;
  /** Requests per second of each node, by slot. */
  readonly loads: readonly number[];
  /** The loads while all nodes were up. */
  readonly initialLoads: readonly number[];
  /** The nodes that are down, in the order of their failures. */
  readonly failures: readonly { readonly slot: number; readonly cause: 'crash' | 'overload' }[];
}

function loadsOf(ring: State['ring']): number[] {
  const loads = NAMES.map(() => 0);
  for (const { slot } of ring?.ownerMany(KEYS) ?? []) loads[slot]!++;
  return loads;
}

export function start({ pointsPerNode, capacity }: Settings): State {
  const ring = Ring.of(
    ADDRESSES.map((id, slot): DemoNode => ({ id, slot, weight: 1 })),
    { pointsPerNode },
  );
  const loads = loadsOf(ring);
  return { pointsPerNode, capacity, ring, loads, initialLoads: loads, failures: [] };
}

/** The slot of the node with the highest load, or null if no node exceeds its capacity. */
export function overloadedIn({ loads, capacity }: State): number | null {
  const highest = Math.max(...loads);
  return highest > capacity ? loads.indexOf(highest) : null;
}

/** The state after `action`. Throws `RangeError` with a message for the user if the action is not possible. */
export function step(state: State, action: Action): State {
  if (action.type === 'reset') return start(action);
  const slot = action.type === 'crash' ? NAMES.indexOf(action.node) : overloadedIn(state);
  if (slot === null) throw new RangeError('No node is overloaded. Crash one first.');
  if (state.failures.some((failure) => failure.slot === slot))
    throw new RangeError(`${NAMES[slot]} is already down. Restart all nodes to try again.`);
  const ring = state.ring!.size === 1 ? null : state.ring!.without(ADDRESSES[slot]!);
  return { ...state, ring, loads: loadsOf(ring), failures: [...state.failures, { slot, cause: action.type }] };
}

export function readSettings(value: unknown): Settings {
  const { pointsPerNode, capacity } = fieldsOf(value);
  return {
    pointsPerNode: oneOf('The number of virtual nodes per node', pointsPerNode, POINTS),
    capacity: oneOf('The capacity', capacity, CAPACITIES),
  };
}

export function readAction(value: unknown): Action {
  const { type, node } = fieldsOf(value);
  if (type === 'crash') return { type, node: oneOf('A node', node, NAMES) };
  if (type === 'overload') return { type };
  if (type === 'reset') return { type, ...readSettings(value) };
  throw unknownStep(type);
}
