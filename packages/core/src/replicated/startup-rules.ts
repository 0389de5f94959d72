/**
 * Decides what a node does with a disk that has not run in a cluster yet. The node queries all listed members in
 * rounds, and passes each round's replies to {@link nextStep}. Silence never means that the cluster is new.
 *
 *     empty ──► recorded ──► started       initial member
 *       └──────────────────► started       joins through the log of a running cluster
 *
 * 1. The member with the lowest ID records the initial members and their disk IDs, after two consecutive rounds in
 *    which all members were empty, had the same disks and agreed on the list. There was then an instant at which all
 *    of them were empty.
 * 2. Another member adopts that list if it contains its own disk. It confirms the list in a second round, during which
 *    it does not report itself as empty. Otherwise a delayed reply from a disk that has since been emptied could make
 *    it adopt one list while the lowest ID records another.
 * 3. A member starts once every listed disk has recorded the list or has been replaced. No write is acknowledged
 *    earlier, so a second cluster cannot form while any of these disks survives.
 */
import type { NodeId } from '@dsys/transport';
import type { Peer } from '../protocol/output.ts';

/** An initial member, and the disk that may vote as its first incarnation. */
export interface InitialMember extends Peer {
  readonly diskId: string;
}

/** A node's reply to a start-up query. */
export interface StartupStatus {
  readonly diskId: string;
  /** `busy` is an empty disk that is about to record a list. */
  readonly stage: 'empty' | 'busy' | 'recorded' | 'started';
  /** The cluster's random ID, or `''` before it is recorded. */
  readonly clusterId: string;
  readonly initialMembers: readonly InitialMember[];
  /** The sorted IDs in the node's `members` option. */
  readonly listed: readonly NodeId[];
  /** Whether the node's options allow it to create a cluster. */
  readonly mayCreate: boolean;
}

/** The replies of one round. A member that did not reply has no entry. */
export type Round = ReadonlyMap<NodeId, StartupStatus>;

export type StartupStep =
  /** Run another round. `disks` is the evidence for rule 1, to be passed to the next call. */
  | { readonly type: 'wait'; readonly reason: string; readonly disks?: string }
  /** Run another round immediately, and reply `busy` during it. */
  | { readonly type: 'confirm' }
  | { readonly type: 'record'; readonly clusterId: string; readonly initialMembers: readonly InitialMember[] }
  | { readonly type: 'bootstrap' }
  | { readonly type: 'join' };

/** The inputs of {@link nextStep}, apart from the round. */
export interface StartingNode {
  readonly id: NodeId;
  /** The `members` option, sorted by ID. */
  readonly members: readonly Peer[];
  /** This node's status during the round. */
  readonly status: StartupStatus;
  /** The `disks` of the previous step. */
  readonly previousDisks: string | undefined;
}

export function nextStep(node: StartingNode, round: Round): StartupStep {
  if (node.status.stage === 'recorded') return afterRecording(node, round);

  const replies = [...round.values()];
  const listsThisDisk = ({ initialMembers }: StartupStatus): boolean =>
    initialMembers.some(({ id, diskId }) => id === node.id && diskId === node.status.diskId);
  const source = replies.find(listsThisDisk);
  if (source !== undefined) {
    return node.status.stage === 'busy'
      ? { type: 'record', clusterId: source.clusterId, initialMembers: source.initialMembers }
      : { type: 'confirm' };
  }
  if (replies.some(({ stage }) => stage === 'started')) return { type: 'join' };
  if (replies.some(({ stage }) => stage === 'recorded')) return wait('the other members to start the cluster');
  return create(node, round);
}

const wait = (reason: string): StartupStep => ({ type: 'wait', reason });

/** Rule 1. */
function create({ id, members, status, previousDisks }: StartingNode, round: Round): StartupStep {
  const statusOf = (member: Peer): StartupStatus | undefined => (member.id === id ? status : round.get(member.id));
  const names = (isIncluded: (peerStatus: StartupStatus | undefined) => boolean): string =>
    members.flatMap((member) => (isIncluded(statusOf(member)) ? [member.id] : [])).join(', ');
  if (!status.mayCreate) return wait("a running member, because create is 'never'");

  const silent = names((peerStatus) => peerStatus === undefined);
  if (silent !== '') {
    return wait(`${silent}, because a new cluster is created only when all listed members are running`);
  }

  const differing = names((peerStatus) => JSON.stringify(peerStatus!.listed) !== JSON.stringify(status.listed));
  if (differing !== '') return wait(`${differing} to list the same members as this node (${status.listed.join(', ')})`);

  const nonCreators = names((peerStatus) => !peerStatus!.mayCreate);
  if (nonCreators !== '') return wait(`a running member, because create is 'never' on ${nonCreators}`);

  const creator = members[0]!.id;
  if (id !== creator || names((peerStatus) => peerStatus!.stage !== 'empty') !== '') {
    return wait(`${creator} to create the cluster`);
  }

  const initialMembers = members.map((member) => ({ ...member, diskId: statusOf(member)!.diskId }));
  const disks = initialMembers.map(({ diskId }) => diskId).join();

  // A disk records at most one list, so its random ID also identifies the cluster.
  if (disks === previousDisks) return { type: 'record', clusterId: status.diskId, initialMembers };
  return { type: 'wait', reason: 'a second round of replies', disks };
}

/** Rule 3. */
function afterRecording({ id, status }: StartingNode, round: Round): StartupStep {
  const agrees = (peerStatus: StartupStatus): boolean => peerStatus.clusterId === status.clusterId;
  if ([...round.values()].some((peerStatus) => peerStatus.stage === 'started' && agrees(peerStatus))) {
    return { type: 'bootstrap' };
  }
  const pending = status.initialMembers.filter((member) => {
    const peerStatus = round.get(member.id);
    return (
      member.id !== id && (peerStatus === undefined || (peerStatus.diskId === member.diskId && !agrees(peerStatus)))
    );
  });
  if (pending.length === 0) return { type: 'bootstrap' };
  return wait(`${pending.map((member) => member.id).join(', ')} to record the initial members`);
}
