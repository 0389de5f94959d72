/** Cluster configuration of CASPaxos. Every frame and every disk identifies its cluster. */
import { maskArgument, type OptionNames, wrongType } from '@dsys/codec';
import type { Identity } from '@dsys/core';
import type { NodeId } from '@dsys/transport';
import { checkInstance } from '../instance.ts';
import { type ChangeFunction, type Changes, withBuiltIn } from './change.ts';
import { type CasMembers, checkVoters, NO_MEMBERS } from './members.ts';

/** Configuration of a CASPaxos cluster. */
export interface CasGroup {
  /** The name of the cluster. 1 to 64 bytes of UTF-8. */
  readonly cluster: string;
  /**
   * The initial voters, 1 to 100. Must be the same on all of them. Membership changes need each `address`, unless the
   * transport already knows it. Omit this option on a node that joins or restarts.
   *
   * @defaultValue none
   */
  readonly members?: readonly { readonly id: NodeId; readonly address?: string }[];
  /**
   * Custom change functions by name, in addition to `get`, `set`, `delete`, `compareAndSet` and `add`. They can differ
   * between nodes.
   *
   * @defaultValue `{}`
   */
  readonly changes?: Changes;
}

export const CAS_GROUP_NAMES: OptionNames<CasGroup> = { cluster: true, members: true, changes: true };

/**
 * A validated `CasGroup`.
 *
 * @internal
 */
export interface CheckedGroup {
  readonly cluster: string;
  /** The initial configuration. Empty on a joining node. */
  readonly founders: CasMembers;
  readonly changes: ReadonlyMap<string, ChangeFunction>;
  /** Configuration hash: a 32-bit checksum of the initial members, or 0 if they are unknown. */
  readonly mark: number;
}

/** Validates the cluster options. Throws `RangeError` or `TypeError`. */
export function checkGroup(of: CasGroup): CheckedGroup {
  const { cluster, members, changes = {} } = of;
  const all = withBuiltIn(changes);
  if (members === undefined) {
    checkInstance({ name: cluster, acceptors: ['joins'] }, NAMES);
    return { cluster, founders: NO_MEMBERS, changes: all, mark: 0 };
  }

  if (!Array.isArray(members)) throw wrongType('members', 'an array of { id }', maskArgument(members));

  const voters = checkVoters(members, 'members', 1).map((voter) => ({ ...voter, incarnation: 1 }));
  const { mark } = checkInstance({ name: cluster, acceptors: voters.map(({ id }) => id) }, NAMES);
  const founders = { era: 1, voters, next: null, floor: null };
  return { cluster, founders, changes: all, mark: (mark ^ REGISTERS) >>> 0 || 1 };
}

/** Distinguishes CASPaxos from the other protocols with the same name and nodes. */
const REGISTERS = 0x7265_6773;

/** Option names for error messages. */
const NAMES = { name: 'cluster', acceptors: 'members' } as const;

/** Returns the identity stored on a node's disk. */
export const identityOf = ({ cluster }: CheckedGroup, id: NodeId, incarnation: number): Identity => ({
  cluster,
  group: 0,
  id,
  incarnation,
});
