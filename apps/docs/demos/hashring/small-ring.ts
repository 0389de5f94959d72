/** The rings of the widgets. Their nodes are named A, B, C and so on. */
import { Ring } from '@dsys/hashring';
import type { DemoNode } from './strategies.ts';

export const nameOf = (slot: number): string => 'ABCDEFGH'[slot]!;

export function smallRing(nodeCount: number, pointsPerNode: number): Ring<DemoNode> {
  const nodes = Array.from({ length: nodeCount }, (_, slot) => ({ id: nameOf(slot), weight: 1, slot }));
  return Ring.of(nodes, { pointsPerNode });
}
