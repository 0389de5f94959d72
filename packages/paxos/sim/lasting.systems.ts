/** Simulates the node classes and `replicate()` in the liveness mode, in which faults outside a majority never end. */
import { keyValue, linearizable } from '@dsys/check';
import { casNodes, lastingFaultsSystem, logNodes, replicatedTexts } from '@dsys/scenario-kit/lasting';
import type { Judge, SystemModule } from '@dsys/sim';
import { CasRegister, MultiPaxosNode } from '../src/driver/index.ts';
import { singleDecree } from './single-decree-nodes.ts';

const judge: Judge = (history) => linearizable(history, keyValue);

export const systems: Readonly<Record<string, SystemModule>> = {
  'paxos-lasting': lastingFaultsSystem('paxos-lasting', singleDecree),
  'multi-paxos-lasting': lastingFaultsSystem('multi-paxos-lasting', logNodes(MultiPaxosNode, judge)),
  'cas-lasting': lastingFaultsSystem('cas-lasting', casNodes(CasRegister, judge)),
  'paxos-service-lasting': lastingFaultsSystem('paxos-service-lasting', replicatedTexts(MultiPaxosNode, judge)),
};
