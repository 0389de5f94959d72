import type { QuorumState } from '../state.ts';

/** Returns the topology's random origin, which distinguishes stores of the same name, or null if it is not known yet. */
export function storeIdOf({ id, rings, durableMembership }: QuorumState): string | null {
  // The origin is the disk that proposes the first epoch. A sole member does that only when it adds a node.
  const isAlone = rings.now.ids.every((each) => each === id);
  return (rings.topology?.origin ?? (isAlone ? durableMembership.diskId : null))?.toString(16) ?? null;
}
