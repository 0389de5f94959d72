/**
 * Guards a restored node that lists further members. Restoring a backup on every member would create one store each.
 *
 * As with `replicate()`, a node answers before it asks, so if two can reach each other, at least one stops before it serves
 * a call. Its disk record keeps it from starting later, when the other is down. If they meet only later, one of them stops
 * then. That is not recorded, because its data must stay readable.
 */
import type { Peer } from '@dsys/core';
import * as shared from '@dsys/core/service/internal';
import type { QuorumNode } from '../driver/quorum-node.ts';
import type { Settings } from './options.ts';

/** Whether the node is the only member, and has never begun to add another. */
export function isSoleInitialMember(node: QuorumNode): boolean {
  const { epoch, version, nodes, next } = node.status().ring;
  return epoch === 0 && version === 1 && next === null && nodes.length === 1 && nodes[0] === node.id;
}

/** Returns the listed nodes that are members of a separate store of the same name, with the size of that store. */
export async function separateStores(
  node: QuorumNode,
  { id, members }: Settings,
  sender: shared.Sender,
): Promise<(Peer & { readonly size: number })[]> {
  if (!isSoleInitialMember(node)) return [];
  const others = shared.mergePeers(id, members);
  const answers = await shared.askAll(sender, others, { type: 'status' });
  // The node may have added one of them meanwhile.
  if (!isSoleInitialMember(node)) return [];
  return others.flatMap((other) => {
    const answer = answers.get(other.id)!;
    return answer.type === 'ring' && !answer.isEmpty ? [{ ...other, size: answer.nodes.length }] : [];
  });
}
