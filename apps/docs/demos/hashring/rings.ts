/** The rings that a state stands for. */
import { Ring } from '@dsys/hashring';
import type { State } from './state.ts';
import type { DemoNode } from './strategies.ts';

const rings = new WeakMap<State, Ring<DemoNode>>();

/** The ring of a state, built once. */
export function ringOf(state: State): Ring<DemoNode> {
  let ring = rings.get(state);
  if (ring === undefined) rings.set(state, (ring = Ring.of(state.nodes, { pointsPerNode: state.pointsPerNode })));
  return ring;
}

/** The same points, searched as HAProxy does: the nearest one either way. */
export function nearestRingOf(state: State): Ring<DemoNode> {
  const { dialect } = ringOf(state);
  return Ring.of(state.nodes, {
    pointsPerNode: state.pointsPerNode,
    dialect: { ...dialect, name: `${dialect.name},nearest`, search: 'nearest' },
  });
}
