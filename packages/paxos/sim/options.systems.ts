/** Simulates the node classes and `replicate()` with options that are drawn from the seed. */
import { keyValue, linearizable } from '@dsys/check';
import { casNodes, drawnOptionsSystem, logNodes, replicatedTexts } from '@dsys/scenario-kit/lasting';
import { REPLICATE, serviceSpace } from '@dsys/scenario-kit/log-tables';
import type { Judge } from '@dsys/sim';
import { CasRegister, MultiPaxosNode } from '../src/driver/index.ts';
import { CAS_REGISTER, MULTI_PAXOS_NODE, MULTI_PAXOS_TUNING, PAXOS_NODE } from './option-tables.ts';
import { singleDecree } from './single-decree-nodes.ts';

const judge: Judge = (history) => linearizable(history, keyValue);
const SERVICE = serviceSpace(REPLICATE, MULTI_PAXOS_TUNING);

export const systems = {
  'paxos-options': drawnOptionsSystem('paxos-options', singleDecree, PAXOS_NODE),
  'multi-paxos-options': drawnOptionsSystem('multi-paxos-options', logNodes(MultiPaxosNode, judge), MULTI_PAXOS_NODE),
  'cas-options': drawnOptionsSystem('cas-options', casNodes(CasRegister, judge), CAS_REGISTER),
  'paxos-service-options': drawnOptionsSystem('paxos-service-options', replicatedTexts(MultiPaxosNode, judge), SERVICE),
};
