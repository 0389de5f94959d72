/** Cluster configuration of Multi-Paxos. */
import { ByteWriter, maskArgument, type OptionNames, outOfRange, writeString, wrongType } from '@dsys/codec';
import type { Identity } from '@dsys/core';
import type { NodeId } from '@dsys/transport';
import type { QuorumSystem } from '../../quorums.ts';
import { MAX_CLUSTER_BYTES } from '../codec/limits.ts';
import { checkMembers, type LogMember, type LogMembers, MAX_MEMBERS } from './configuration.ts';

/** An initial member of a Multi-Paxos cluster. */
export interface InitialMember {
  /** The node's ID. */
  readonly id: NodeId;
  /**
   * Transport address. Optional if the transport already knows it, but required for membership changes.
   *
   * @defaultValue `''`
   */
  readonly address?: string;
  /**
   * Generation number of the node's storage.
   *
   * @defaultValue 1
   */
  readonly incarnation?: number;
}

/** Name, initial members and quorums of a Multi-Paxos cluster. */
export interface MultiPaxosGroup {
  /** The name of the cluster, the same on all nodes. 1 to 64 bytes of UTF-8. */
  readonly cluster: string;
  /**
   * The initial voters, up to 100. Must be the same on all of them. A node with empty storage that is not listed waits
   * to be added. Omit this option on a node that joins or restarts.
   *
   * @defaultValue none
   */
  readonly members?: readonly InitialMember[];
  /**
   * Quorum systems for electing a leader (`phase1`) and choosing a command (`phase2`). They must intersect. For
   * example, five members can choose with two votes if an election needs four.
   *
   * @defaultValue majorities of `members`
   */
  readonly quorums?: { readonly phase1: QuorumSystem; readonly phase2: QuorumSystem };
}

export const LOG_GROUP_NAMES: OptionNames<MultiPaxosGroup> = { cluster: true, members: true, quorums: true };

/**
 * A validated `MultiPaxosGroup`.
 *
 * @internal
 */
export interface Group {
  readonly cluster: string;
  /** The initial configuration, or `null` on a joining node. */
  readonly founders: LogMembers | null;
  /**
   * Configuration hash: a 32-bit checksum of the initial members and quorums, which distinguishes clusters with the
   * same name.
   */
  readonly mark: number;
}

/** Validates the cluster options. Throws `RangeError`, `TypeError` or `NonIntersectingQuorums`. */
export function checkGroup(of: MultiPaxosGroup): Group {
  const { cluster, members = [], quorums } = of;
  checkName(cluster);
  if (!Array.isArray(members)) throw wrongType('members', 'an array of { id }', maskArgument(members));
  if (members.length > MAX_MEMBERS) throw outOfRange('members', `1..${MAX_MEMBERS} members`, members.length);
  if (members.length === 0) return { cluster, founders: null, mark: 0 };
  const voters = members as readonly LogMember[];
  const checked = checkMembers({ voters, ...(quorums !== undefined && { quorums }) }, 'members');
  // 0 is reserved for an unknown cluster.
  return { cluster, founders: checked.members, mark: (checked.mark ^ LOG) >>> 0 || 1 };
}

/** Distinguishes Multi-Paxos from a single-decree instance with the same name and nodes. */
const LOG = 0x6c6f_67aa;

function checkName(cluster: string): void {
  if (typeof cluster !== 'string') throw wrongType('cluster', 'a string', cluster);
  const expected = `1 to ${MAX_CLUSTER_BYTES} bytes of UTF-8`;
  if (cluster === '' || cluster.length > MAX_CLUSTER_BYTES) throw outOfRange('cluster', expected, cluster);
  try {
    writeString(new ByteWriter(), cluster, MAX_CLUSTER_BYTES);
  } catch {
    throw outOfRange('cluster', expected, cluster);
  }
}

/** Returns the identity stored on a node's disk. */
export const identityOf = ({ cluster }: Pick<Group, 'cluster'>, id: NodeId, incarnation: number): Identity => ({
  cluster,
  group: 0,
  id,
  incarnation,
});
