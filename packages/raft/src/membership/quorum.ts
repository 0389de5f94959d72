/**
 * Quorums. A quorum is a majority of the voters or, during joint consensus (Raft §6), a majority of each voter set.
 * Learners never count, and an empty voter set has no quorum.
 *
 *     3 voters: quorum 2, tolerates 1 failure          5 voters: quorum 3, tolerates 2 failures
 *
 * `hasQuorum` and `quorumIndex` take a callback for each node's value, so callers need not build a table.
 */
import type { NodeId } from '@dsys/transport';
import type { Configuration, Member } from './configuration.ts';

/** Returns the size of a majority of `voterCount` voters. */
export const majority = (voterCount: number): number => Math.floor(voterCount / 2) + 1;

/** Returns whether `has` is true for a quorum. */
export function hasQuorum({ voters, outgoing }: Configuration, has: (id: NodeId) => boolean): boolean {
  return hasMajority(voters, has) && (outgoing === null || hasMajority(outgoing, has));
}

/**
 * Returns the highest index that a quorum has reached. Calls `of` once per voter in each voter set, and allocates
 * nothing for up to 128 voters.
 */
export function quorumIndex({ voters, outgoing }: Configuration, of: (id: NodeId) => number): number {
  const index = majorityIndex(voters, of);
  return outgoing === null ? index : Math.min(index, majorityIndex(outgoing, of));
}

/** Returns whether the node is a voter in either voter set. */
export const isVoter = ({ voters, outgoing }: Configuration, id: NodeId): boolean =>
  find(voters, id) !== null || (outgoing !== null && find(outgoing, id) !== null);

/** Returns the voter, outgoing voter or learner with this ID, or null. */
export const memberOf = ({ voters, outgoing, learners }: Configuration, id: NodeId): Member | null =>
  find(voters, id) ?? (outgoing === null ? null : find(outgoing, id)) ?? find(learners, id);

/** Returns all members, without duplicates and sorted by ID. */
export function allMembers({ voters, outgoing, learners }: Configuration): Member[] {
  const byId = new Map<NodeId, Member>();
  for (const members of [learners, outgoing ?? [], voters]) for (const member of members) byId.set(member.id, member);
  return [...byId.values()].sort((a, b) => (a.id < b.id ? -1 : 1));
}

function hasMajority(voters: readonly Member[], has: (id: NodeId) => boolean): boolean {
  let missing = majority(voters.length);
  for (let i = 0; i < voters.length && missing > 0; i++) if (has(voters[i]!.id)) missing--;
  return missing === 0;
}

/** The highest indices in descending order, down to the median. Lower ones cannot affect the result. */
const scratch = /* @__PURE__ */ new Float64Array(65);

function majorityIndex(voters: readonly Member[], of: (id: NodeId) => number): number {
  const count = voters.length;
  const needed = majority(count);
  if (count < needed) return 0;

  const highest = needed <= scratch.length ? scratch : new Float64Array(needed);
  for (let i = 0, kept = 0; i < count; i++) {
    const index = of(voters[i]!.id);
    // Insertion sort is fastest for few voters, and the indices in a healthy cluster are nearly equal.
    let at = kept < needed ? kept++ : needed;
    if (at === needed) {
      if (index <= highest[needed - 1]!) continue;
      at--;
    }
    for (; at > 0 && highest[at - 1]! < index; at--) highest[at] = highest[at - 1]!;
    highest[at] = index;
  }

  return highest[needed - 1]!;
}

function find(members: readonly Member[], id: NodeId): Member | null {
  for (let i = 0; i < members.length; i++) if (members[i]!.id === id) return members[i]!;
  return null;
}
