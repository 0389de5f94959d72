/**
 * Intersection check for two counted or weighted systems: can the members be partitioned so that each side contains a
 * quorum of its system? Trying every partition takes 2ⁿ steps, so this solves a knapsack problem instead. For each
 * weight that the first side can reach, it computes the maximum weight left for the second. The cost is the member
 * count times `needed` of the first system, at most 10⁷ steps.
 */
import type { NodeId } from '@dsys/transport';
import { type Majority, majorityOf, type QuorumSystem, type ThresholdQuorums, type Weighted } from './quorums.ts';

type Weighed = Majority | ThresholdQuorums | Weighted;

export const isWeighed = (system: QuorumSystem): system is Weighed =>
  system.kind === 'majority' || system.kind === 'counted' || system.kind === 'weighted';

/**
 * Returns a set that contains a quorum of `first` and whose complement contains a quorum of `second`, or `null` if
 * there is none.
 */
export function partitionByWeight(first: Weighed, second: Weighed): NodeId[] | null {
  const [firstWeights, secondWeights] = [weightsOf(first), weightsOf(second)];
  const members = [...new Set([...firstWeights.keys(), ...secondWeights.keys()])];
  const needed = neededOf(first);

  // left[w] is the maximum weight of `second` outside a side of weight w, or -1 if there is no such side. The last
  // element covers all weights from `needed` up.
  const left = new Int32Array(needed + 1).fill(-1);
  left[0] = 0;
  const width = needed + 1;

  // For each member and weight: the previous weight if the member was put on the first side, otherwise -1.
  const cameFrom = new Int16Array(members.length * width).fill(-1);

  for (const [i, member] of members.entries()) {
    const [firstWeight, secondWeight] = [firstWeights.get(member) ?? 0, secondWeights.get(member) ?? 0];
    // Iterate downward, so that no member is counted twice.
    for (let weight = needed; weight >= 0; weight--) {
      const before = left[weight]!;
      if (before < 0) continue;
      const reached = Math.min(weight + firstWeight, needed);
      left[weight] = before + secondWeight;
      if (firstWeight > 0 && before > left[reached]!) {
        left[reached] = before;
        cameFrom[i * width + reached] = weight;
      }
    }
  }

  if (left[needed]! < neededOf(second)) return null;
  return sideOf(members, cameFrom, width);
}

function sideOf(members: readonly NodeId[], cameFrom: Int16Array, width: number): NodeId[] {
  const side: NodeId[] = [];
  let weight = width - 1;
  for (let i = members.length - 1; i >= 0; i--) {
    const from = cameFrom[i * width + weight]!;
    if (from < 0) continue;
    side.push(members[i]!);
    weight = from;
  }
  return side.reverse();
}

function weightsOf(system: Weighed): Map<NodeId, number> {
  return system.kind === 'weighted'
    ? new Map(Object.entries(system.weights))
    : new Map(system.members.map((member) => [member, 1]));
}

function neededOf(system: Weighed): number {
  return system.kind === 'majority' ? majorityOf(system.members.length) : system.needed;
}
