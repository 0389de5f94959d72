/** Turns the addition or removal of one node into the complete member list that `changeMembers` takes. */
import { wrongType } from '@dsys/codec';
import { NotApplied } from '@dsys/core/service';
import * as shared from '@dsys/core/service/internal';
import type { QuorumMember } from '../configuration/cluster.ts';
import type { ChangeNodesResult } from '../driver/requests.ts';
import { idsOf } from '../topology/topology.ts';
import { Call } from './call.ts';
import type { Member } from './member.ts';
import { checkNewId } from './options.ts';
import type { StoreMembers } from './types.ts';

const POLL_MS = 20;
const CHANGED: ChangeNodesResult = { outcome: 'changed' };

export function membersOf(member: Member, checkAddress: (address: string) => void): StoreMembers {
  const { node, clock } = member;

  /** Returns the members after all requested changes. Each attempt reads them again, so it never undoes another change. */
  function target(): QuorumMember[] {
    const addresses = new Map(member.list().map(({ id, address }) => [id, address]));
    return node.status().ring.targetMembers.map((each) => ({ ...each, address: addresses.get(each.id)! }));
  }

  async function tryAdd(id: string, address: string, signal: AbortSignal): Promise<ChangeNodesResult> {
    const members = member.list();
    const known = members.find((each) => each.id === id);
    if (known?.state === 'leaving') throw rejected(`"${id}" is being removed. Add it when that has finished.`);
    if (known?.address === address) return CHANGED;
    if (known !== undefined) {
      throw rejected(`"${id}" is already a member, at ${known.address}. Remove it first, or choose another ID.`);
    }

    checkNewId('id', id);
    const neighbour = members.find((each) => each.address === address);
    if (neighbour !== undefined) {
      throw rejected(`${address} is the address of "${neighbour.id}". Remove that member first.`);
    }
    if (members.length >= shared.MAX_MEMBERS) throw rejected(`A cluster has at most ${shared.MAX_MEMBERS} members.`);

    // The change finishes only after the node has started, which the caller may do afterwards.
    const answered = new AbortController();
    const change = node.changeMembers([...target(), { id, address }], { signal }).finally(() => answered.abort());
    change.catch(() => undefined);

    while (!answered.signal.aborted) {
      if (target().some((each) => each.id === id && each.address === address)) return CHANGED;
      await shared.pause(clock, POLL_MS, answered.signal);
    }
    return change;
  }

  async function tryRemove(id: string, lost: boolean, signal: AbortSignal): Promise<ChangeNodesResult> {
    const state = member.list().find((each) => each.id === id)?.state;
    if (state === undefined) return CHANGED;
    const others = target().filter((each) => each.id !== id);
    if (others.length === 0) throw rejected(`"${id}" is the last member. To shut the cluster down, close it.`);
    const options = { lost: lost ? [id] : [], replacePending: state === 'joining', signal };
    const result = await node.changeMembers(others, options);
    // A member that removes itself stops as soon as it has left.
    return id === node.id && node.status().ring.membership === 'left' ? CHANGED : result;
  }

  return {
    list: async () => member.list(),

    async add(id, address, options = {}) {
      checkAddress(shared.peerOf('address', id, address).address);
      await new Call(member, 'members.add', id, options).run('write', (signal) => tryAdd(id, address, signal));
    },

    async remove(id, options = {}) {
      const call = new Call(member, 'members.remove', id, options, ['lost']);
      const { lost = false } = options;
      if (typeof lost !== 'boolean') throw wrongType('lost', 'a boolean', lost);
      const ids = idsOf(member.list());
      if (!ids.includes(id)) throw rejected(`"${String(id)}" is not a member. The members are ${ids.join(', ')}.`);
      await call.run('write', (signal) => tryRemove(id, lost, signal));
    },
  };
}

const rejected = (message: string): NotApplied => new NotApplied('rejected', message);
