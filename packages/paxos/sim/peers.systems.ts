/** Simulates membership changes of the node classes, with enforced peer lists, long outages and an unwise operator. */
import { keyValue, linearizable } from '@dsys/check';
import { casProtocol, logProtocol, membershipSystem } from '@dsys/scenario-kit/membership';
import type { Judge, SystemModule } from '@dsys/sim';
import { CasRegister, MultiPaxosNode } from '../src/driver/index.ts';

const judge: Judge = (history) => linearizable(history, keyValue);

export const systems: Readonly<Record<string, SystemModule>> = {
  'multi-paxos-peers': membershipSystem('multi-paxos-peers', logProtocol(MultiPaxosNode), judge),
  'cas-peers': membershipSystem('cas-peers', casProtocol(CasRegister), judge),
};
