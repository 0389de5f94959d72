/** Topologies for the tests of the pure functions. */
import { initialTopology, transition } from '../../src/topology/transition.ts';

export const TWO = ['n1', 'n2'];
export const THREE = [...TWO, 'n3'];
export const FOUR = [...THREE, 'n4'];
export const FIVE = [...FOUR, 'n5'];

export const membersOf = (ids) => ids.map((id) => ({ id }));

/** Returns the first epoch of a store with these members. The disk of `nX` has the ID X. */
export function firstTopology(ids) {
  const disks = ids.map((id) => ({ id, diskId: Number(id.slice(1)), incarnation: 1, since: 0, state: 'filled' }));
  const ring = { version: 1, follows: 0n, members: membersOf(ids) };
  return { ...initialTopology(ring, { origin: 7, lost: [], disks }), epoch: 1 };
}

export const change = (ids, { lost = [], replace = false } = {}) => ({
  type: 'change',
  members: membersOf(ids),
  lost,
  replace,
});
export const admit = (id, diskId, incarnation = 1) => ({ type: 'admit', id, diskId, incarnation });
export const ADVANCE = { type: 'advance', isPrefixUsed: false };

/** Applies the commands in order. */
export const after = (topology, ...commands) => commands.reduce(transition, topology);

/** Returns the command that advances, repeated. */
export const advances = (count) => Array(count).fill(ADVANCE);
