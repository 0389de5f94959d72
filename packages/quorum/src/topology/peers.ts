/** Keeps the transport's peer list in step with the membership. */
import type { NodeId } from '@dsys/transport';
import type { QuorumMember } from '../configuration/cluster.ts';
import type { Outputs, QuorumState } from '../state.ts';
import { allMembersOf, type Topology } from './topology.ts';

/** Passes the addresses of all nodes to the transport, if there are any. The nodes of `before` stay for now. */
export function reach({ rings, initialPlacement }: QuorumState, out: Outputs, before?: Topology): void {
  const { now, next, topology, standing } = rings;
  const all = new Map<NodeId, QuorumMember>();
  for (const member of [
    ...(topology !== undefined && standing === 'new' ? initialPlacement.members : []),
    ...(before === undefined ? [] : allMembersOf(before)),
    ...(topology?.draining ?? []),
    ...now.members,
    ...(next?.members ?? []),
  ]) {
    if (member.address !== undefined || !all.has(member.id)) all.set(member.id, member);
  }

  const members = [...all.values()];
  if (members.some(({ address }) => address !== undefined)) {
    out.push({ type: 'peers', peers: members.map(({ id, address = '' }) => ({ id, address })) });
  }
}

/**
 * Removes departed nodes from the transport after a delay, during which they can still learn that the change has
 * finished.
 */
export function maybeForgetPeers(s: QuorumState, now: number, out: Outputs): void {
  if (s.forgetPeersAt === null || now < s.forgetPeersAt) return;
  s.forgetPeersAt = null;
  if (s.rings.standing === 'member') reach(s, out);
}
