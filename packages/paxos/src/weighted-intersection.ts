/**
 * Two systems that count votes or weights: can the members be dealt out to two sides so that each side has a quorum of its
 * own system? Trying all sides would take 2ⁿ steps. This is a knapsack instead: for each weight that the first side can
 * reach, the most weight that can remain for the second. Steps: members times `needed` of the first system, 10⁷ at most.
 */
import type { NodeId } from '@dsys/transport';
import { type Counted, type Majority, majorityOf, type QuorumSystem, type Weighted } from './quorums.js';

type Weighed = Majority | Counted | Weighted;

export const isWeighed = (system: QuorumSystem): system is Weighed =>
  system.kind === 'majority' || system.kind === 'counted' || system.kind === 'weighted';

/** The first side, with a quorum of `first` in it and one of `second` outside; null if no side is like that. */
export function dealtByWeight(first: Weighed, second: Weighed): NodeId[] | null {
  const [ours, theirs] = [weightsOf(first), weightsOf(second)];
  const members = [...new Set([...ours.keys(), ...theirs.keys()])];
  const needed = neededOf(first);

  // left[w]: the most weight of `second` outside a side of weight w; the last place is for w and all above. -1: no such side.
  const left = new Int32Array(needed + 1).fill(-1);
  left[0] = 0;
  const width = needed + 1;
  // For each member and weight: was this member put on the first side, and from which weight did it come?
  const cameFrom = new Int16Array(members.length * width).fill(-1);

  for (const [i, member] of members.entries()) {
    const [our, their] = [ours.get(member) ?? 0, theirs.get(member) ?? 0];
    // From above, so that no member is counted twice.
    for (let weight = needed; weight >= 0; weight--) {
      const before = left[weight]!;
      if (before < 0) continue;
      const reached = Math.min(weight + our, needed);
      left[weight] = before + their;
      if (our > 0 && before > left[reached]!) {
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
