/**
 * Symmetry reduction. Raft treats all nodes the same, so states that differ only in node names count as one. With three
 * nodes, the model checker visits one state in six.
 *
 * Nodes are renamed in the order of a name-independent signature: role, term, log, in-flight frames and so on. For
 * equal signatures, all orders are tried and the smallest fingerprint is used. This is sound for any signature, because
 * fingerprints are equal only for states that are renamings of each other. A more precise signature only saves work.
 */

import { permutations } from '@dsys/check';
import type { Rename } from '@dsys/core';
import type { SimNode, World } from '@dsys/sim';
import type { NodeId } from '@dsys/transport';
import type { RaftTypes } from '../src/index.ts';
import { stateOf } from './variants.ts';

/** Returns a fingerprint that is the same under any renaming of the nodes. */
export function symmetricFingerprint<Op>(world: World<RaftTypes, Op>): string {
  const signatures = new Map<NodeId, string>();
  for (const node of world.nodes.values()) signatures.set(node.id, signatureOf(world, node));
  const ids = [...signatures.keys()].sort((a, b) =>
    signatures.get(a)! < signatures.get(b)! ? -1 : signatures.get(a)! > signatures.get(b)! ? 1 : 0,
  );
  let smallest: string | null = null;
  for (const order of ordersOf(ids, (id) => signatures.get(id)!)) {
    const text = world.fingerprint(renaming(order));
    if (smallest === null || text < smallest) smallest = text;
  }
  return smallest!;
}

/** Returns a node's signature, which contains no names. */
function signatureOf<Op>(world: World<RaftTypes, Op>, { id, executor, state, disk }: SimNode<RaftTypes>): string {
  let sent = 0;
  let coming = 0;
  for (const { from, to } of world.network.inOrder())
    if (from === id) sent++;
    else if (to === id) coming++;
  const onWay = `${sent} ${coming} ${disk.inFlight} ${disk.boot}`;
  if (executor === null) return `${state} ${onWay}`;
  const { role, term, votedFor, leader, log, commitIndex, durable, inFlight, votes } = stateOf(executor.core);
  const whose = (of: NodeId | null): string => (of === null ? '-' : of === id ? 'own' : 'other');
  return `${role} ${term} ${whose(votedFor)} ${whose(leader)} ${log.lastIndex} ${log.lastTerm} ${commitIndex} ${durable.term} ${durable.lastIndex} ${inFlight.length} ${votes.length} ${onWay}`;
}

/** Returns all orders that permute only nodes with equal signatures. */
function ordersOf(ids: readonly NodeId[], signatures: (id: NodeId) => string): NodeId[][] {
  let orders: NodeId[][] = [[]];
  for (let from = 0; from < ids.length;) {
    let to = from + 1;
    while (to < ids.length && signatures(ids[to]!) === signatures(ids[from]!)) to++;
    const group = ids.slice(from, to);
    const ways = group.length === 1 ? [group] : permutations(group);
    orders = orders.flatMap((before) => ways.map((way) => [...before, ...way]));
    from = to;
  }
  return orders;
}

/** One function per order, because nodes and frames cache their fingerprints by that function. */
const RENAMINGS = /* @__PURE__ */ new Map<string, Rename>();

function renaming(order: readonly NodeId[]): Rename {
  const key = order.join();
  let rename = RENAMINGS.get(key);
  if (rename === undefined) {
    const names = new Map(order.map((id, i) => [id, `n${i + 1}`]));
    rename = (id) => names.get(id)!;
    RENAMINGS.set(key, rename);
  }
  return rename;
}
