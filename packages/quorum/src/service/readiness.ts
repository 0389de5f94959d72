import type { Peer } from '@dsys/core';
import * as shared from '@dsys/core/service/internal';
import type { QuorumNode } from '../driver/quorum-node.ts';

/**
 * Returns what a starting node is waiting for, or null if it is ready.
 *
 * @param hasRecord - Whether `openQuorum` created the disk. Another disk was restored or written by a `QuorumNode`, and may have
 * served without an epoch.
 * @throws StartupFailed if the node has left the cluster.
 */
export function awaitedBy(node: QuorumNode, { id, address }: Peer, hasRecord: boolean): string | null {
  const { membership, epoch, nodes, next } = node.status().ring;
  if (membership === 'left') throw shared.removed(id);
  if (membership === 'new' && !nodes.includes(id) && !next?.includes(id)) {
    return `a member to call members.add(${JSON.stringify(id)}, ${JSON.stringify(address)})`;
  }

  // Without an epoch, two emptied disks could confirm each other, and serve reads that miss every key.
  if (membership === 'member' && epoch === 0 && nodes.length > 1 && hasRecord) {
    return 'the members to agree on the topology, which the first time requires all of them';
  }

  // A full disk or a high load does not delay the start.
  const lagging = node.health().reasons.find(({ code }) => code === 'lagging');
  return lagging === undefined ? null : `readiness: ${lagging.detail}`;
}
