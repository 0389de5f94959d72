import type { Registry } from '../replicated/registry.ts';
import type { ConfiguredMember, ServiceNode } from './protocol.ts';
import type { MemberInfo } from './types.ts';

/** Combines the protocol's configuration with the pending changes in the registry. */
export function listMembers(node: Pick<ServiceNode, 'status'>, registry: Registry): MemberInfo[] {
  const { members, leader } = node.status();
  const all = new Map<string, MemberInfo>();

  const add = ({ id, address }: Pick<ConfiguredMember, 'id' | 'address'>, state: MemberInfo['state']): void => {
    all.set(id, { id, address: address || (all.get(id)?.address ?? ''), state, isLeader: id === leader });
  };

  for (const voter of members?.voters ?? []) add(voter, 'voter');
  for (const learner of members?.learners ?? []) add(learner, 'learner');
  for (const member of registry.members) {
    const { id, state, isLearner, invitedAs } = member;
    if (state === 'invited' || state === 'joining' || state === 'leaving') {
      add(member, state);
      if (isLearner) all.set(id, { ...all.get(id)!, asLearner: true });
    }
    if (invitedAs !== '' && all.has(id)) all.set(id, { ...all.get(id)!, invitedAs });
  }

  return [...all.values()].sort((a, b) => (a.id < b.id ? -1 : 1));
}
