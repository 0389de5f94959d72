/**
 * Asks peers about this node outside the peer transport, which connects only current members. A node that was removed
 * while it was unreachable learns it in this way. So does a member that has lost its disk and created a second cluster.
 *
 * Epochs are comparable only within one cluster, which the topology's random origin identifies. A status reply has no
 * origin, so the node also exchanges views with each peer.
 */
import type { Peer } from '@dsys/core';
import * as shared from '@dsys/core/service/internal';
import type { NodeId } from '@dsys/transport';
import type { QuorumNode } from '../driver/quorum-node.ts';
import { storeIdOf } from '../topology/store-id.ts';
import { latestRingIn } from './discovery.ts';

/** The result of one round of requests. */
export interface PeerReport {
  readonly statuses: Map<NodeId, shared.Answer>;
  /** Whether a later ring of this node's cluster does not include it. */
  readonly isRemoved: boolean;
}

/** Returns the node's view of its cluster, or null if its origin is not known. A store has no log, and so no index. */
export function viewOf(node: QuorumNode, members: readonly Peer[]): shared.ClusterView | null {
  const clusterId = storeIdOf(node['core'].state);
  return clusterId === null ? null : { clusterId, lastIndex: 0, members };
}

export async function checkPeers(
  sender: shared.Sender,
  node: Pick<QuorumNode, 'id' | 'status'>,
  view: shared.ClusterView | null,
  peers: readonly Peer[],
): Promise<PeerReport> {
  const { id } = node;
  const { membership, epoch, version } = node.status().ring;
  const [statuses, views] = await Promise.all([
    shared.askAll(sender, peers, { type: 'status' }),
    view && shared.askAll(sender, peers, { type: 'introduce', id, ...view }),
  ]);
  const own = [...statuses].filter(([peer]) => view === null || isInCluster(views!.get(peer)!, view));
  const ring = latestRingIn(new Map(own));
  const isLater = ring !== undefined && ring.epoch > epoch && ring.ringVersion > version;
  return { statuses, isRemoved: membership === 'member' && isLater && !ring.known.includes(id) };
}

const isInCluster = (answer: shared.Answer, { clusterId }: shared.ClusterView): boolean =>
  answer.type === 'view' && answer.clusterId === clusterId;
