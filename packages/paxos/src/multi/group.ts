/** The log to which a node belongs, and the nodes with which it begins. */
import { ByteWriter, type OptionNames, outOfRange, requireOptions, writeString, wrongType } from '@dsys/codec';
import type { Identity } from '@dsys/core';
import type { NodeId } from '@dsys/transport';
import type { QuorumSystem } from '../quorums.js';
import { MAX_CLUSTER_BYTES } from './codec/limits.js';
import { checkMembers, type LogMember, type LogMembers, MOST_MEMBERS } from './members.js';

/** One of the nodes with which a log begins. */
export interface FirstMember {
  readonly id: NodeId;
  /** Where the others reach it, for the transport. Default `''`: the transport knows. A log whose members are to change needs it. */
  readonly address?: string;
  /** The incarnation of its disk. Default 1. */
  readonly incarnation?: number;
}

/** The name of a log, and the nodes with which it begins. Plain data. */
export interface MultiPaxosGroup {
  /** The name of the cluster, the same on all nodes. 1 to 64 bytes of UTF-8. */
  readonly cluster: string;
  /**
   * The nodes that vote at first, up to 100, the same on all of them. A node whose disk is empty and that is not among them waits
   * until a leader lets it in. Default: none, for nodes that join or go on from their disks.
   */
  readonly members?: readonly FirstMember[];
  /**
   * Members that are enough to elect a leader (`phase1`), and to choose a command (`phase2`). Default: majorities. With five members
   * two are enough to choose, if four have to elect.
   */
  readonly quorums?: { readonly phase1: QuorumSystem; readonly phase2: QuorumSystem };
}

export const LOG_GROUP_NAMES: OptionNames<MultiPaxosGroup> = { cluster: true, members: true, quorums: true };

/**
 * The same, checked.
 *
 * @internal
 */
export interface Group {
  readonly cluster: string;
  /** Null for a node that joins. */
  readonly founders: LogMembers | null;
  /** A checksum of the first members and their quorums, 32 bits, by which a log is told from another of its name. */
  readonly mark: number;
}

/** Throws `RangeError` or `TypeError` naming the option, and `NonIntersectingQuorums`. */
export function checkGroup(of: MultiPaxosGroup): Group {
  const { cluster, members = [], quorums } = requireOptions(of);
  checkName(cluster);
  if (!Array.isArray(members)) throw wrongType('members', 'an array of { id }', members);
  if (members.length > MOST_MEMBERS) throw outOfRange('members', `1..${MOST_MEMBERS} members`, members.length);
  if (members.length === 0) return { cluster, founders: null, mark: 0 };
  const voters = members as readonly LogMember[];
  const checked = checkMembers({ voters, ...(quorums !== undefined && { quorums }) }, 'members');
  // 0 stands for a log that a node doesn't know yet.
  return { cluster, founders: checked.members, mark: (checked.mark ^ LOG) >>> 0 || 1 };
}

/** Tells a log from a single decision of the same name and nodes. */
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

/** The name on a node's disk. */
export const identityOf = ({ cluster }: Pick<Group, 'cluster'>, id: NodeId, incarnation: number): Identity => ({
  cluster,
  group: 0,
  id,
  incarnation,
});
