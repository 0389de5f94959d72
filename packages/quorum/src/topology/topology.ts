/**
 * The topology: which nodes and disks form the store, and how far a membership change has progressed. Every change of it
 * is a new *epoch*, which the nodes decide by Paxos. Reads and writes use the last known epoch, and never wait for one.
 *
 *     transition.ts    computes the next epoch from a command
 *     agreement.ts     the rules by which one value is chosen for an epoch
 *     proposer.ts      proposes operator requests, new disks and the next step
 *     acceptor.ts      promises and votes
 *     adoption.ts      stores a decided epoch and puts it into effect
 *     barrier.ts       tracks which nodes have finished their work for the current epoch
 *     requests.ts      operator requests
 *     first-epoch.ts   starts a node that has no epoch yet
 *     pre-epoch-*.ts   membership changes and refills before the first epoch
 *
 * `docs/decisions/0069-quorum-membership-changes.md` has the reasons and the rejected alternatives.
 */
import type { NodeId } from '@dsys/transport';
import type { QuorumMember, RingPlan } from '../configuration/cluster.ts';
import type { ResolvedPrefixConfig } from '../configuration/prefix-config.ts';
import { NEW, REST } from '../rebalancing/ring-transition.ts';

/** The disk that a node was admitted with. Messages from any other disk of that node are ignored. */
export interface Disk {
  /** The node. */
  readonly id: NodeId;
  /** The random ID of the disk. */
  readonly diskId: number;
  /** Higher than that of the node's earlier disks, which makes its request IDs and actor ID unique. */
  readonly incarnation: number;
  /** The epoch that admitted the disk, or 0 if it was in use before the first epoch. */
  readonly since: number;
  /**
   * A replacement disk is `fencing` until every node rejects acknowledgements from its predecessor, and then
   * `refilling` until every node has sent it its keys. It serves reads only once it is `filled`.
   */
  readonly state: 'fencing' | 'refilling' | 'filled';
}

/** Identifies an epoch. */
export interface Epoch {
  /** Number of the epoch, starting at 1. */
  readonly epoch: number;
  /** Number of epochs so far that were decided without a majority. It takes precedence over `epoch`. */
  readonly forced: number;
}

/** The value of one epoch. Immutable. */
export interface Topology extends Epoch {
  /** A random number that distinguishes this store from another one with the same name. */
  readonly origin: number;
  /** The current ring. */
  readonly now: RingPlan;
  /** The next ring, or null between changes. After a rollback it has the members of `now`. */
  readonly next: RingPlan | null;
  /** Index of the step of the change, from 0 (`rest`) to 5 (`new`). */
  readonly step: number;
  /** Whether all nodes use only the next ring, so that old copies are being deleted. */
  readonly isCleaning: boolean;
  /** The members after all requested changes, sorted by ID. */
  readonly target: readonly QuorumMember[];
  /** Nodes outside both rings that may still hold copies. */
  readonly draining: readonly QuorumMember[];
  /** Members of either ring that an operator has declared lost. */
  readonly lost: readonly NodeId[];
  /** The admitted disks, sorted by node ID. A lost node has none, and a joining node may have none yet. */
  readonly disks: readonly Disk[];
  /** The prefixes that were added after bootstrap. */
  readonly prefixes: readonly ResolvedPrefixConfig[];
  /** A prefix that is being added. Writes to it are refused while the nodes verify that it has no keys. */
  readonly reserved: ResolvedPrefixConfig | null;
}

/** Returns a negative number if `a` precedes `b`, 0 if they are the same epoch, and a positive number otherwise. */
export const compareEpochs = (a: Epoch, b: Epoch): number => a.forced - b.forced || a.epoch - b.epoch;

/** Returns the admitted disk of a node. */
export const diskOf = ({ disks }: Topology, id: NodeId): Disk | undefined => disks.find((disk) => disk.id === id);

/** Whether this disk is the one that the node was admitted with. */
export const isAdmitted = (topology: Topology | null, id: NodeId, diskId: number | undefined): boolean =>
  topology !== null && diskId !== undefined && diskOf(topology, id)?.diskId === diskId;

/** Returns the IDs of these members. */
export const idsOf = (members: readonly { readonly id: NodeId }[]): NodeId[] => members.map(({ id }) => id);

/** Returns the members of both rings, and the draining nodes. A node can occur twice. */
export const allMembersOf = ({ now, next, draining }: Topology): QuorumMember[] => [
  ...draining,
  ...now.members,
  ...(next?.members ?? []),
];

/** Returns the nodes that take part in the topology and are not lost, sorted by ID. */
export const participantsOf = (topology: Topology): NodeId[] =>
  [...new Set(idsOf(allMembersOf(topology)))].filter((id) => !topology.lost.includes(id)).sort();

/** Returns the ring that is known to have all keys: the next one from the step `new` on. */
export const completeRingOf = ({ now, next, step }: Topology): RingPlan => (step === NEW ? next! : now);

/** Whether a replacement disk is not filled yet. */
export const hasRefill = ({ disks }: Topology): boolean => disks.some(({ state }) => state !== 'filled');

/** Whether no membership change, refill or new prefix is in progress. */
export const isSettled = (topology: Topology): boolean =>
  topology.step === REST &&
  topology.reserved === null &&
  !hasRefill(topology) &&
  isSameMembers(topology.target, topology.now.members);

/**
 * Returns the nodes that must finish their work for this epoch before the topology can advance. A joining node that has
 * not started yet blocks only its own change.
 */
export const awaitedIn = (topology: Topology): NodeId[] =>
  hasRefill(topology) || topology.reserved !== null ? idsOf(topology.disks) : participantsOf(topology);

/** Whether two sorted member lists are equal, including their addresses. */
export const isSameMembers = (a: readonly QuorumMember[], b: readonly QuorumMember[]): boolean =>
  a.length === b.length &&
  a.every(({ id, zone, weight = 1, address, url }, i) => {
    const { weight: otherWeight = 1, ...other } = b[i]!;
    return (
      id === other.id && zone === other.zone && weight === otherWeight && address === other.address && url === other.url
    );
  });
