/** The group of nodes that keeps the registers, as a node is told of it: each frame and each disk says to which group it belongs. */
import { type OptionNames, requireOptions, wrongType } from '@dsys/codec';
import type { Identity } from '@dsys/core';
import type { NodeId } from '@dsys/transport';
import { checkInstance } from '../instance.js';
import { type ChangeFunction, type Changes, withBuiltIn } from './change.js';
import { type CasMembers, checkVoters, NO_MEMBERS } from './members.js';

/** Says which nodes keep the registers, and how these can be changed. */
export interface CasGroup {
  /** The name of the cluster. 1 to 64 bytes of UTF-8. */
  readonly cluster: string;
  /**
   * The nodes that vote at first, 1 to 100, the same on all of them. A group whose members are to change needs their addresses, unless the transport
   * knows them. Default: none, for a node that joins or goes on from its disk.
   */
  readonly members?: readonly { readonly id: NodeId; readonly address?: string }[];
  /** Change functions of your own, by name, beside `get`, `set`, `delete`, `compareAndSet` and `add`. Nodes may differ in them. */
  readonly changes?: Changes;
}

export const CAS_GROUP_NAMES: OptionNames<CasGroup> = { cluster: true, members: true, changes: true };

/**
 * The same, checked.
 *
 * @internal
 */
export interface CheckedGroup {
  readonly cluster: string;
  /** None for a node that joins. */
  readonly founders: CasMembers;
  readonly changes: ReadonlyMap<string, ChangeFunction>;
  /** A checksum of the first members, 32 bits; 0 where they are not known. */
  readonly mark: number;
}

/** Throws `RangeError` or `TypeError` naming the option. */
export function checkGroup(of: CasGroup): CheckedGroup {
  const { cluster, members, changes = {} } = requireOptions(of);
  const all = withBuiltIn(changes);
  if (members === undefined) {
    checkInstance({ name: cluster, acceptors: ['joins'] }, NAMES);
    return { cluster, founders: NO_MEMBERS, changes: all, mark: 0 };
  }
  if (!Array.isArray(members)) throw wrongType('members', 'an array of { id }', members);
  const voters = checkVoters(members, 'members', 1).map((voter) => ({ ...voter, incarnation: 1 }));
  const { mark } = checkInstance({ name: cluster, acceptors: voters.map(({ id }) => id) }, NAMES);
  const founders = { era: 1, voters, next: null, floor: null };
  return { cluster, founders, changes: all, mark: (mark ^ REGISTERS) >>> 0 || 1 };
}

/** Tells registers from a log and a single decision of the same name and nodes. */
const REGISTERS = 0x7265_6773;

/** The options' names here, for errors. */
const NAMES = { name: 'cluster', acceptors: 'members' } as const;

/** The name on a node's disk. */
export const identityOf = ({ cluster }: CheckedGroup, id: NodeId, incarnation: number): Identity => ({
  cluster,
  group: 0,
  id,
  incarnation,
});
